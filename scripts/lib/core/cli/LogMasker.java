package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Rewrites the log of a user's program without its secrets. All other bytes stay as they are. */
public final class LogMasker {
    private static final int BLOCK_BYTES = 1 << 16;

    /** Each secret in a line is compared with each of its IDs. */
    private static final int MAX_IDS_PER_LINE = 100;

    private final Secrets secrets;
    private final List<Pattern> idPatterns;
    private final BooleanSupplier isOutOfTime;

    /** The first group of each pattern captures a record's ID, which a later check of the log needs unchanged. */
    public LogMasker(Secrets secrets, List<Pattern> idPatterns, BooleanSupplier isOutOfTime) {
        this.secrets = secrets;
        this.idPatterns = idPatterns;
        this.isOutOfTime = isOutOfTime;
    }

    /** The file is replaced as a whole or not at all. */
    public void mask(Path file) throws IOException {
        if (!secrets.hasValues() || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }

        Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), "masking", ".tmp");
        try {
            if (copyMasked(file, draft)) {
                if (!WindowsAcl.governs(file)) {
                    Files.setPosixFilePermissions(draft, Files.getPosixFilePermissions(file));
                }
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Returns true if the copy differs. A reader of lines would lose the difference between the line endings. */
    private boolean copyMasked(Path source, Path target) throws IOException {
        try (InputStream in = Files.newInputStream(source);
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(target), BLOCK_BYTES)) {
            boolean differs = false;
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                if (isOutOfTime.getAsBoolean()) {
                    throw new IOException("there wasn't enough time after Ctrl-C");
                }

                int start = 0;
                for (int i = 0; i < block.length; i++) {
                    if (block[i] == '\n' || block[i] == '\r') {
                        line.write(block, start, i + 1 - start);
                        differs |= moveMasked(line, out);
                        start = i + 1;
                    }
                }
                line.write(block, start, block.length - start);
            }
            return moveMasked(line, out) || differs;
        }
    }

    /** Returns true if the line has changed. Latin-1 maps each byte to one character and back. */
    private boolean moveMasked(ByteArrayOutputStream bytes, OutputStream out) throws IOException {
        String line = bytes.toString(ISO_8859_1);
        bytes.reset();

        // The user's patterns can be slow, so they see only the lines that would change.
        String masked = secrets.hide(line);
        if (!masked.equals(line) && !idPatterns.isEmpty()) {
            masked = secrets.hide("", line, SecretValue.Reach.IN_FOREIGN_TEXT, namesIn(line));
        }

        out.write(masked.getBytes(ISO_8859_1));
        return !masked.equals(line);
    }

    private Set<String> namesIn(String line) {
        Set<String> names = new HashSet<>(secrets.typedNames);
        idPatterns.stream()
                .flatMap(pattern -> pattern.matcher(line).results().limit(MAX_IDS_PER_LINE))
                .map(match -> match.group(1))
                .filter(id -> id != null && !id.contains(" "))
                .forEach(names::add);
        return names;
    }
}
