package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import support.Repository;

/** Reads tests/commands.txt, which describes each command for the tests that run against all commands. */
public final class CommandTable {
    private static final int COLUMNS = 5;

    /** How a command relates to a cluster. tests/commands.txt explains the values. */
    public enum Access {
        WRITES,
        READS,
        STARTS,
        OWN,
        NONE,
        FILES;

        public boolean needsRunningCluster() {
            return this == WRITES || this == READS;
        }
    }

    /**
     * One command.
     *
     * @param sample the command and its arguments for a run against a real cluster
     * @param requiredArguments the arguments without which the command would fail before it connects
     */
    public record Row(
            Access access, int exitCode, String expectedOutput, List<String> sample, List<String> requiredArguments) {
        public String command() {
            return sample.get(0);
        }

        @Override
        public String toString() {
            return String.join(" ", sample);
        }
    }

    private CommandTable() {}

    public static List<Row> rows() {
        try {
            return Files.readString(Repository.ROOT.resolve("tests/commands.txt"))
                    .replace("\\\n", "")
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(CommandTable::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Row row(String command) {
        return rows().stream()
                .filter(row -> row.command().equals(command))
                .findFirst()
                .orElseThrow(() -> new AssertionError("tests/commands.txt has no row for " + command));
    }

    private static Row parse(String line) {
        String[] cells = line.split(" *\\| *", -1);
        assertEquals(COLUMNS, cells.length, "the number of columns in: " + line);

        Access access = Access.valueOf(cells[0].toUpperCase(Locale.ROOT));
        return new Row(access, Integer.parseInt(cells[1]), cells[2], words(cells[3]), words(cells[4]));
    }

    private static List<String> words(String cell) {
        return cell.isBlank() ? List.of() : List.of(cell.strip().split(" +"));
    }
}
