package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Masks a program's output as it arrives. All other bytes stay as they are, because Latin-1 maps each byte to one
 * character and back. An unfinished line is held back, because it may end inside a secret.
 */
public final class LogMasker {
    /** A longer line is passed on in pieces, so that it can't exhaust the heap. */
    private static final int MAX_HELD_CHARS = 1 << 20;

    /** This much of a long line waits for the next piece, which may contain the rest of a secret. */
    private static final int OVERLAP_CHARS = 1 << 16;

    /** Each secret in a line is compared with each of its IDs. */
    private static final int MAX_IDS_PER_LINE = 100;

    private final Secrets secrets;
    private final List<Pattern> idPatterns;
    private final StringBuilder held = new StringBuilder();

    /** The first group of each pattern captures a record's ID, which a later check of the log needs unchanged. */
    public LogMasker(Secrets secrets, List<Pattern> idPatterns) {
        this.secrets = secrets;
        this.idPatterns = idPatterns;
    }

    /** Writes the lines that these bytes complete. */
    public void copy(byte[] bytes, OutputStream out) throws IOException {
        String text = new String(bytes, ISO_8859_1);
        StringBuilder masked = new StringBuilder();
        int start = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n' || bytes[i] == '\r') {
                held.append(text, start, i + 1);
                masked.append(takeLine());
                start = i + 1;
            }
        }

        held.append(text, start, bytes.length);
        if (held.length() > MAX_HELD_CHARS) {
            masked.append(takePiece());
        }
        out.write(masked.toString().getBytes(ISO_8859_1));
    }

    /** Writes the unfinished line. Call this only if no more of that line can follow. */
    public void finish(OutputStream out) throws IOException {
        out.write(takeLine().getBytes(ISO_8859_1));
    }

    private String takeLine() {
        String line = held.toString();
        held.setLength(0);

        // The user's patterns can be slow, so they see only the lines that would change.
        String masked = secrets.hide(line);
        return LoggedPasswords.mask(
                masked.equals(line) || idPatterns.isEmpty()
                        ? masked
                        : secrets.hide("", line, SecretValue.Reach.IN_FOREIGN_TEXT, namesIn(line)));
    }

    /** A cut is safe if the text after it is masked in the same way without the text before it. */
    private String takePiece() {
        String masked = LoggedPasswords.mask(secrets.hide(held.toString()));
        for (int cut = held.length() - OVERLAP_CHARS; ; cut++) {
            String maskedRest = LoggedPasswords.mask(secrets.hide(held.substring(cut)));
            if (masked.endsWith(maskedRest)) {
                held.delete(0, cut);
                return masked.substring(0, masked.length() - maskedRest.length());
            }
        }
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
