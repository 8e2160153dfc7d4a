package scripts.lib.crashtest.input.file;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/** Reads the lines of an input file one at a time. Every method throws {@link Cli.Exit} if the file is unusable. */
final class InputLines implements AutoCloseable {
    /** The escapes and the metadata of a dump take more room than its records. */
    private static final int MAX_FILE_CHARACTERS = 3 * RecordList.MAX_TOTAL_BYTES;

    private static final int MAX_BLANK_LINES = 50 * RecordList.MAX_RECORDS;
    private static final int SAMPLED_CHARACTERS = 8_000_000;

    /** Kafka's console consumer and kcat print these lines, partly to stderr, which often ends up in the file too. */
    private static final Pattern TOOL_MESSAGE = Pattern.compile("Processed a total of \\d+ messages"
            + "|% (Reached end of topic|Auto-selecting) .*"
            + "|(Option|Warning:) --[\\w.-]+ is deprecated[^\\t]*"
            + "|The consumer rebalance protocol \\(KIP-848\\)[^\\t]*");

    private final Matcher toolMessage = TOOL_MESSAGE.matcher("");
    private final RecordList records;
    private final BufferedReader reader;
    private int number;
    private int blankLines;
    private long characters;

    InputLines(RecordList records) {
        this.records = records;
        try {
            reader = TextFile.newReader(records.file.toFile());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Returns null at the end. A line without a record is returned empty, so that the others keep their numbers. */
    String next() {
        String text;
        try {
            text = reader.readLine();
        } catch (IOException e) {
            throw unreadable(e);
        }
        if (text == null) {
            return null;
        }

        number++;
        characters += text.length() + 1;
        blankLines += text.isBlank() ? 1 : 0;
        if (characters > MAX_FILE_CHARACTERS || blankLines > MAX_BLANK_LINES) {
            throw records.tooLarge(number);
        }

        // Concatenated files have a byte order mark in the middle.
        String line = TextFile.requireUtf8(records.file, text.startsWith("\ufeff") ? text.substring(1) : text);
        return line.isBlank() || toolMessage.reset(line).matches() ? "" : line;
    }

    /** Returns the next line that isn't empty, or null at the end. */
    String nextFilled() {
        String line = next();
        while (line != null && line.isEmpty()) {
            line = next();
        }
        return line;
    }

    /** Returns the first lines that aren't empty. They are enough to recognize a format. */
    static List<String> sample(RecordList records) {
        try (InputLines lines = new InputLines(records)) {
            return Stream.iterate(
                            lines.nextFilled(),
                            Objects::nonNull,
                            previous -> lines.characters < SAMPLED_CHARACTERS ? lines.nextFilled() : null)
                    .limit(RecordList.MAX_RECORDS)
                    .toList();
        }
    }

    /** Returns the number of the line that was read last. */
    int number() {
        return number;
    }

    @Override
    public void close() {
        try {
            reader.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private Cli.Exit unreadable(IOException problem) {
        return new Cli.Exit(Cli.USAGE, "Cannot read " + records.file + ": " + TextFile.describeError(problem) + ".");
    }
}
