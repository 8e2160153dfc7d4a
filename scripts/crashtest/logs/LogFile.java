package scripts.crashtest.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;

/**
 * Reads the output of a program. No text from it is escaped.
 *
 * @param path the masked copy, which messages name
 * @param original the file to which the program prints
 */
public record LogFile(Path path, Path original, Secrets secrets) {
    /** A program in a tight error loop can print gigabytes. */
    private static final int MAX_READ_BYTES = 4_000_000;

    private static final int TAIL_BYTES = 100_000;
    private static final int TAIL_LINES = 10;
    private static final int MAX_SHOWN_LENGTH = 300;

    public LogFile(CapturedLog log, Secrets secrets) {
        this(log.path(), log.original(), secrets);
    }

    public long size() {
        return original.toFile().length();
    }

    /** Returns the lines between two positions, or the first few megabytes of them, without the known secrets. */
    public Stream<String> lines(long from, long to) {
        return rawLines(from, to).map(secrets::hide);
    }

    /** These lines must never be shown or stored. */
    public Stream<String> rawLines(long from, long to) {
        try (RandomAccessFile in = new RandomAccessFile(original.toFile(), "r")) {
            byte[] bytes = new byte[Math.clamp(Math.min(to, in.length()) - from, 0, MAX_READ_BYTES)];
            in.seek(from);
            in.readFully(bytes);
            return new String(bytes, UTF_8).lines();
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    /** The first line is left out if it may be cut, because a part of a secret wouldn't be recognized. */
    private Stream<String> lastLines(long earliest, int bytes) {
        long from = Math.max(earliest, size() - bytes);
        return lines(from, Long.MAX_VALUE).skip(from == earliest ? 0 : 1);
    }

    /** Returns the errors in the last few megabytes. */
    public List<LogError> recentErrors() {
        return LogErrors.in(lastLines(0, MAX_READ_BYTES));
    }

    /** Masks and shortens a line of this file. */
    public String toShown(String line) {
        String masked = ProgramSecrets.hideInQuotedLine(secrets, line.strip()).replace("\t", "    ");
        return masked.length() <= MAX_SHOWN_LENGTH ? masked : masked.substring(0, MAX_SHOWN_LENGTH) + "...";
    }

    /** Returns the last lines that aren't stack frames. */
    private List<String> tail(long from) {
        List<String> lines = lastLines(from, TAIL_BYTES)
                .filter(line -> !line.isBlank() && !LogErrors.isFrame(line))
                .toList();
        return lines.stream()
                .skip(Math.max(0, lines.size() - TAIL_LINES))
                .map(this::toShown)
                .toList();
    }

    /** Returns the end of a sentence about a failed command: a colon and the last line, or else a period. */
    public String lastWords() {
        return tail(0).stream()
                .reduce((first, second) -> second)
                .map(text -> ": " + text)
                .orElse(".");
    }

    /**
     * Returns the most frequent error and the last one, or else the end of the file, each under a heading. The result
     * is empty if the program printed nothing.
     *
     * @param tailFrom the position before which the end of the file may not begin
     */
    public List<String> summarize(long tailFrom) {
        List<LogError> errors = recentErrors();
        List<LogErrors.Frequency> kinds = LogErrors.byFrequency(errors);
        List<String> lines = new ArrayList<>();
        if (!kinds.isEmpty()) {
            LogErrors.Frequency top = kinds.get(0);
            lines.add("The most frequent " + (top.example().isWarning() ? "warning" : "error") + " in " + path + " ("
                    + (top.count() == 1 ? "once" : Quantity.of(top.count()) + " times") + "):");
            lines.add("  " + toShown(top.example().message()));
        }

        Optional<LogError> last =
                errors.stream().filter(error -> !error.isWarning()).reduce((first, second) -> second);
        if (last.isEmpty() && !tail(tailFrom).isEmpty()) {
            lines.add("The end of " + path + ":");
            tail(tailFrom).forEach(line -> lines.add("  " + line));
        } else if (last.isPresent()
                && !last.get().kind().equals(kinds.get(0).example().kind())) {
            lines.add("The last error:");
            lines.add("  " + toShown(last.get().message()));
        }
        return lines;
    }
}
