package scripts.lib.core.os;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SHA-256 checksums of a folder's files, in a file that {@code sha256sum --check} reads as well. They show that a
 * file was changed or damaged later. They are no signature: who changes a file on purpose can write its new checksum.
 */
public final class ChecksumFile {
    public static final String NAME = "SHA256SUMS";

    private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) [ *](.+)");
    private static final int MOST_BYTES = 100_000;

    private ChecksumFile() {}

    /** Notes the checksums of those files that are there. */
    public static void write(Path folder, List<String> names) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (String name : names) {
            Path file = folder.resolve(name);
            boolean isThere = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
            if (isThere && !name.equals(NAME)) {
                lines.append(of(file, false)).append("  ").append(name).append('\n');
            }
        }
        OwnFiles.replace(folder.resolve(NAME), lines.toString());
    }

    /** Returns what was noted of each file; nothing if there is no such note. */
    public static Map<String, String> noted(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Map.of();
        }
        Map<String, String> sums = new LinkedHashMap<>();
        try (InputStream in = Files.newInputStream(file)) {
            Matcher lines = LINE.matcher(new String(in.readNBytes(MOST_BYTES), "UTF-8"));
            while (lines.find()) {
                sums.put(lines.group(2).strip(), lines.group(1));
            }
        }
        return sums;
    }

    /** Returns those of some files that have another checksum than was noted. One that is not there is not changed. */
    public static List<String> changed(Path folder, Map<String, String> noted, List<String> names) throws IOException {
        List<String> changed = new ArrayList<>();
        for (String name : names) {
            Path file = folder.resolve(name);
            boolean isThere = noted.containsKey(name) && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
            if (isThere && !isSame(file, noted.get(name))) {
                changed.add(name);
            }
        }
        return changed;
    }

    /** Returns whether it is as it was, but for the ends of its lines, which Git and mail programs change. */
    private static boolean isSame(Path file, String sum) throws IOException {
        return of(file, false).equals(sum) || of(file, true).equals(sum);
    }

    private static String of(Path file, boolean isWithoutReturns) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every Java has it
        }
        byte[] bytes = new byte[1 << 16];
        try (InputStream in = Files.newInputStream(file)) {
            for (int count; (count = in.read(bytes)) > 0; ) {
                digest.update(bytes, 0, isWithoutReturns ? withoutReturns(bytes, count) : count);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static int withoutReturns(byte[] bytes, int count) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (bytes[i] != '\r') {
                bytes[kept++] = bytes[i];
            }
        }
        return kept;
    }
}
