package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/**
 * Finds the runs in what students have handed in: folders, zip files, and both within each other, as course systems
 * pack them. A run from a zip file is unpacked only as long as it is read.
 */
final class Submissions {
    /** Who reads a run. */
    interface Reader {
        /** @param names from what was named on the command line down to the run */
        void read(List<String> names, Path run);

        /** @param why there is no run that can be read */
        void refuse(List<String> names, Remark why);
    }

    /** Reads a part of what was handed in, and returns whether there was a run, or something that was refused. */
    private interface Part {
        boolean read() throws IOException;
    }

    /** Reads what was unpacked into a folder. */
    private interface Unpacked {
        boolean read(Path room) throws IOException;
    }

    /** Zip files within each other. */
    private static final int DEEPEST = 6;

    private static final List<String> OTHER_ARCHIVES = List.of(".rar", ".7z", ".tar", ".tgz", ".gz");

    private final Reader reader;
    private final long mostBytes;
    /** How many zip files are open, each within the one before. */
    private int depth;

    Submissions(Reader reader, long mostBytes) {
        this.reader = reader;
        this.mostBytes = mostBytes;
    }

    /** Reads what a path of the command line has. */
    void read(Path named) {
        if (!Files.exists(named)) {
            throw new Cli.Exit(Cli.USAGE, "There is no " + Cli.printable(named) + ".");
        }
        boolean isHere = named.normalize().toString().isEmpty();
        List<String> names = List.of((isHere ? named.toAbsolutePath().normalize() : named).toString());
        if (!isAny(named, names)) {
            reader.refuse(names, Remark.missing("no-run"));
        }
    }

    private boolean isAny(Path path, List<String> names) {
        return orRefused(names, () -> {
            if (Files.isDirectory(path)) {
                return inFolder(path, names);
            }
            if (isArchive(path, ".zip")) {
                return inZip(path, names);
            }
            boolean isOther = OTHER_ARCHIVES.stream().anyMatch(end -> isArchive(path, end));
            if (isOther) {
                reader.refuse(names, Remark.missing("not-zip"));
            }
            return isOther;
        });
    }

    /** Refuses what cannot be read, whatever is wrong with it: it keeps nobody from the others. */
    private boolean orRefused(List<String> names, Part part) {
        String why;
        try {
            return part.read();
        } catch (IOException e) {
            why = OwnFiles.reason(e);
        } catch (RuntimeException e) {
            why = Cli.reason(e);
        }
        reader.refuse(names, Remark.missing("unreadable", Cli.printable(why)));
        return true;
    }

    private static boolean isArchive(Path file, String end) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(end);
    }

    // ---- Folders ----

    private boolean inFolder(Path folder, List<String> names) throws IOException {
        if (!hasAny(folder, RunFiles.SIGNS)) {
            if (isAnyInside(folder, names)) {
                return true;
            }
            if (!hasAny(folder, RunFiles.EDITED)) {
                return false;
            }
        }
        reader.read(names, folder);
        return true;
    }

    private boolean isAnyInside(Path folder, List<String> names) throws IOException {
        List<Path> inside;
        try (Stream<Path> all = Files.list(folder)) {
            inside = all.filter(path -> !Files.isSymbolicLink(path)).sorted().toList();
        }
        Set<String> without = new TreeSet<>();
        int found = 0;
        for (Path path : inside) {
            String name = path.getFileName().toString();
            if (isAny(path, with(names, name))) {
                found++;
            } else if (Files.isDirectory(path)) {
                without.add(name);
            }
        }
        if (found > 1) {
            refuse(names, without);
        }
        return found > 0;
    }

    /** Names the students who have handed in something else, where others have handed in runs beside them. */
    private void refuse(List<String> names, Set<String> without) {
        if (names.size() == 1) {
            without.forEach(name -> reader.refuse(with(names, name), Remark.missing("no-run")));
        }
    }

    private static boolean hasAny(Path folder, List<String> names) {
        return names.stream().anyMatch(name -> Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS));
    }

    // ---- Zip files ----

    private boolean inZip(Path file, List<String> names) throws IOException {
        if (depth == DEEPEST) {
            return false;
        }
        depth++;
        try (SafeZipExtractor zip = new SafeZipExtractor(file, mostBytes)) {
            Set<String> found = new TreeSet<>();
            for (String folder : zip.foldersWith(RunFiles.SIGNS)) {
                readRun(zip, folder, names);
                found.add(folder);
            }
            for (String archive : zip.archives()) {
                readArchive(zip, archive, with(names, archive.split("/")));
                found.add(archive);
            }
            List<String> edited = new ArrayList<>(zip.foldersWith(RunFiles.EDITED));
            Collections.reverse(edited); // those within others first
            for (String folder : edited) {
                if (found.stream().anyMatch(inside -> inside.startsWith(folder))) {
                    continue;
                }
                readRun(zip, folder, names);
                found.add(folder);
            }
            Set<String> students = found.stream().map(SafeZipExtractor::top).collect(Collectors.toSet());
            Set<String> without = new TreeSet<>(zip.students());
            without.removeAll(students);
            if (students.size() > 1) {
                refuse(names, without);
            }
            return !found.isEmpty();
        } finally {
            depth--;
        }
    }

    private void readRun(SafeZipExtractor zip, String folder, List<String> names) {
        List<String> deeper = with(names, folder.split("/"));
        orRefused(
                deeper,
                () -> inRoom(room -> {
                    zip.unpackFolder(folder, room);
                    reader.read(deeper, room);
                    return true;
                }));
    }

    private void readArchive(SafeZipExtractor zip, String archive, List<String> names) {
        boolean isAny = orRefused(
                names,
                () -> inRoom(room -> {
                    Path unpacked = room.resolve("archive.zip");
                    zip.unpackArchive(archive, unpacked);
                    return isAny(unpacked, names);
                }));
        if (!isAny) {
            reader.refuse(names, Remark.missing("no-run"));
        }
    }

    /** Has something unpacked and read, and deletes it. */
    private static boolean inRoom(Unpacked unpacked) throws IOException {
        Path room = Files.createTempDirectory("kraft-lab-grade"); // which only this user can read
        try {
            return unpacked.read(room);
        } finally {
            OwnFiles.delete(room);
        }
    }

    private static List<String> with(List<String> names, String... more) {
        List<String> all = new ArrayList<>(names);
        Stream.of(more).filter(name -> !name.isEmpty()).forEach(all::add);
        return all;
    }
}
