package scripts.lib.core.os;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
 * Writes and verifies the SHA-256 checksums of a directory's files, in the format of {@code sha256sum}. The checksums
 * reveal later edits and corruption. They aren't a signature, because anyone who edits a file can update its checksum.
 */
public final class ChecksumFile {
    public static final String FILE_NAME = "SHA256SUMS";

    private static final Pattern ENTRY = Pattern.compile("([0-9a-f]{64}) [ *](.+)");
    private static final int MAX_CHECKSUM_FILE_BYTES = 100_000;
    private static final int BUFFER_BYTES = 1 << 16;

    private enum CarriageReturns {
        KEEP,
        REMOVE
    }

    private ChecksumFile() {}

    /** Records the checksums of the named files. Missing files are skipped. */
    public static void write(Path directory, List<String> names) throws IOException {
        StringBuilder entries = new StringBuilder();
        for (String name : names) {
            Path file = directory.resolve(name);
            if (isRegularFile(file) && !name.equals(FILE_NAME)) {
                entries.append(sha256(file, CarriageReturns.KEEP) + "  " + name + "\n");
            }
        }
        OwnFiles.replace(directory.resolve(FILE_NAME), entries.toString());
    }

    /** Returns the recorded checksums by file name, or an empty map if the directory has no checksum file. */
    public static Map<String, String> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!isRegularFile(file)) {
            return Map.of();
        }

        Map<String, String> checksums = new LinkedHashMap<>();
        try (InputStream in = Files.newInputStream(file)) {
            Matcher entry = ENTRY.matcher(new String(in.readNBytes(MAX_CHECKSUM_FILE_BYTES), StandardCharsets.UTF_8));
            while (entry.find()) {
                checksums.put(entry.group(2).strip(), entry.group(1));
            }
        }
        return checksums;
    }

    /** Returns the named files that differ from their recorded checksum. A missing file doesn't count as changed. */
    public static List<String> findChanged(Path directory, Map<String, String> recorded, List<String> names)
            throws IOException {
        List<String> changed = new ArrayList<>();
        for (String name : names) {
            Path file = directory.resolve(name);
            if (recorded.containsKey(name) && isRegularFile(file) && !matches(file, recorded.get(name))) {
                changed.add(name);
            }
        }
        return changed;
    }

    /** A file also matches if its line endings were converted to CRLF, which Git and mail programs may do. */
    private static boolean matches(Path file, String checksum) throws IOException {
        return sha256(file, CarriageReturns.KEEP).equals(checksum)
                || sha256(file, CarriageReturns.REMOVE).equals(checksum);
    }

    private static boolean isRegularFile(Path file) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static String sha256(Path file, CarriageReturns carriageReturns) throws IOException {
        MessageDigest digest = newSha256();
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                int length = carriageReturns == CarriageReturns.REMOVE ? removeCarriageReturns(buffer, count) : count;
                digest.update(buffer, 0, length);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            // Every Java implementation is required to support SHA-256.
            throw new IllegalStateException(e);
        }
    }

    /** Compacts the buffer in place and returns the new number of bytes. */
    private static int removeCarriageReturns(byte[] buffer, int count) {
        int keptCount = 0;
        for (int i = 0; i < count; i++) {
            if (buffer[i] != '\r') {
                buffer[keptCount++] = buffer[i];
            }
        }
        return keptCount;
    }
}
