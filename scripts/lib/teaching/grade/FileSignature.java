package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/** Identifies a file's content by its size and CRC-32, which a zip file provides without extraction. */
final class FileSignature {
    /** The signature of an empty or unreadable file. Such files are never reported as copies. */
    static final String NONE = "";

    private FileSignature() {}

    static String of(long sizeBytes, long crc) {
        return sizeBytes <= 0 ? NONE : sizeBytes + ":" + crc;
    }

    static String of(Path file) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            long sizeBytes = in.transferTo(OutputStream.nullOutputStream());
            return of(sizeBytes, in.getChecksum().getValue());
        }
    }

    /** Returns the signature of several files, regardless of their names and their order. */
    static String combine(Collection<String> signatures) {
        return signatures.stream()
                .filter(signature -> !signature.equals(NONE))
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
