package scripts.lib.teaching.grade;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import scripts.lib.core.os.ChecksumFile;

/**
 * Unpacks the runs of a zip file that may come from anybody: only files that a run has, and further zip files; into
 * folders of our own, so that no entry decides where it is written; one at a time, and no more than a run can have.
 */
final class SafeZipExtractor implements Closeable {
    /** The largest runs have some hundred megabytes of events. */
    static final long MOST_BYTES = 1L << 30;

    private static final int MOST_ENTRIES = 100_000;
    /** Windows writes names so where they are not in UTF-8. */
    private static final String DOS_CYRILLIC = "IBM866";

    private static final Set<String> KNOWN = new HashSet<>(RunFiles.SIGNS);

    static {
        KNOWN.addAll(RunFiles.RECORDED);
        KNOWN.addAll(RunFiles.EDITED);
        KNOWN.add(ChecksumFile.NAME);
    }

    private final ZipFile zip;
    private final long mostBytes;
    /** The files of each folder, by its name in the zip file: "" or one that ends with a slash. */
    private final SortedMap<String, List<ZipEntry>> folders = new TreeMap<>();
    /** The zip files in it, by their names there. */
    private final SortedMap<String, ZipEntry> archives = new TreeMap<>();

    /** The folders at its top, whatever they have. */
    private final Set<String> students = new TreeSet<>();

    /** @param mostBytes how much a folder or a zip file in it may have */
    SafeZipExtractor(Path file, long mostBytes) throws IOException {
        this.mostBytes = mostBytes;
        zip = open(file);
        if (zip.size() > MOST_ENTRIES) {
            zip.close();
            throw new ZipException("it has " + zip.size() + " files");
        }
        for (ZipEntry entry : Collections.list(zip.entries())) {
            list(entry);
        }
    }

    private static ZipFile open(Path file) throws IOException {
        try {
            return new ZipFile(file.toFile(), StandardCharsets.UTF_8);
        } catch (ZipException otherNames) {
            Charset names =
                    Charset.isSupported(DOS_CYRILLIC) ? Charset.forName(DOS_CYRILLIC) : StandardCharsets.ISO_8859_1;
            return new ZipFile(file.toFile(), names);
        }
    }

    private void list(ZipEntry entry) {
        String name = entry.getName().replace('\\', '/').replaceFirst("^/+", "");
        boolean isOfMac = name.startsWith("__MACOSX/") || name.contains("/._");
        if (isOfMac || name.isEmpty()) {
            return;
        }
        if (name.contains("/")) {
            students.add(top(name));
        }
        if (name.endsWith("/")) {
            return;
        }
        String folder = name.substring(0, name.lastIndexOf('/') + 1);
        String last = last(name);
        if (last.toLowerCase(Locale.ROOT).endsWith(".zip")) {
            archives.putIfAbsent(name, entry);
        } else if (KNOWN.contains(last)) {
            folders.computeIfAbsent(folder, none -> new ArrayList<>()).add(entry);
        }
    }

    private static String last(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Returns the first folder of a name. */
    static String top(String name) {
        return name.split("/", 2)[0];
    }

    /** Returns the folders that have one of some files, each before those in it. */
    List<String> foldersWith(List<String> names) {
        return folders.keySet().stream()
                .filter(folder -> folders.get(folder).stream().anyMatch(file -> names.contains(fileName(file))))
                .toList();
    }

    Set<String> archives() {
        return archives.keySet();
    }

    Set<String> students() {
        return students;
    }

    /** Unpacks the files of a folder into an empty one. */
    void unpackFolder(String name, Path to) throws IOException {
        long left = mostBytes;
        for (ZipEntry file : folders.get(name)) {
            left -= copy(file, to.resolve(fileName(file)), left);
        }
    }

    /** Unpacks a zip file that is in this one. */
    void unpackArchive(String name, Path to) throws IOException {
        copy(archives.get(name), to, mostBytes);
    }

    private static String fileName(ZipEntry file) {
        return last(file.getName().replace('\\', '/'));
    }

    /** Counts what really comes out: what the entry says of its size may be anything. @return the bytes */
    private long copy(ZipEntry entry, Path to, long most) throws IOException {
        byte[] buffer = new byte[1 << 16];
        long bytes = 0;
        if (Files.exists(to)) {
            throw new ZipException("it has two files of the name " + entry.getName());
        }
        try (InputStream in = zip.getInputStream(entry);
                OutputStream out = Files.newOutputStream(to)) {
            for (int count; (count = in.read(buffer)) > 0; ) {
                bytes += count;
                if (bytes > most) {
                    throw new ZipException("it unpacks to more than " + (mostBytes >> 20) + " MB");
                }
                out.write(buffer, 0, count);
            }
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
