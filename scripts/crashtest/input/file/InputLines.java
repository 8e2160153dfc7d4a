package scripts.crashtest.input.file;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/** Reads the lines of an input file one at a time. Every method throws {@link Cli.Exit} if the file is unusable. */
final class InputLines implements AutoCloseable {
    /** The escapes and the metadata of a dump take more room than its records. */
    private static final int MAX_FILE_CHARACTERS = 3 * RecordList.MAX_TOTAL_BYTES;

    /** Only JSON can have a longer line, because it can have several records in one. */
    private static final int MAX_LINE_CHARACTERS = 3 * RecordList.MAX_RECORD_BYTES;

    private static final int PIECE_CHARACTERS = 1 << 16;
    private static final int MAX_BLANK_LINES = 50 * RecordList.MAX_RECORDS;
    private static final int SAMPLED_CHARACTERS = 8_000_000;

    /** Kafka's console consumer and kcat print these lines, partly to stderr, which often ends up in the file too. */
    private static final Pattern TOOL_MESSAGE = Pattern.compile("Processed a total of \\d+ messages"
            + "|% (Reached end of topic|Auto-selecting) .*"
            + "|(Option|Warning:) --[\\w.-]+ is deprecated[^\\t]*"
            + "|The consumer rebalance protocol \\(KIP-848\\)[^\\t]*");

    private final Matcher toolMessage = TOOL_MESSAGE.matcher("");
    private final RecordList records;
    private final LinePieces reader;
    private int number;
    private int blankLines;
    private long characters;

    InputLines(RecordList records) {
        this.records = records;
        try {
            reader = new LinePieces(TextFile.newReader(TextFile.openWithoutLimit(records.file.toFile())));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Returns null at the end. A line without a record is returned empty, so that the others keep their numbers. */
    private String next() {
        String line = nextPiece(MAX_LINE_CHARACTERS);
        if (!reader.hasEndedLine()) {
            throw records.recordTooLarge(number);
        }
        return line;
    }

    /** Returns the next line or a piece of it, after the line break that precedes it. Returns null at the end. */
    String nextPiece() {
        boolean followsBreak = number > 0 && reader.hasEndedLine();
        String piece = nextPiece(PIECE_CHARACTERS);
        return followsBreak && piece != null ? "\n" + piece : piece;
    }

    private String nextPiece(int maxCharacters) {
        boolean startsLine = reader.hasEndedLine();
        String text;
        try {
            text = reader.next(maxCharacters);
        } catch (IOException e) {
            throw unreadable(e);
        }
        if (text == null) {
            return null;
        }

        boolean isWholeLine = startsLine && reader.hasEndedLine();
        number += startsLine ? 1 : 0;
        characters += text.length() + 1;
        blankLines += isWholeLine && text.isBlank() ? 1 : 0;
        if (characters > MAX_FILE_CHARACTERS || blankLines > MAX_BLANK_LINES) {
            throw records.tooLarge(number);
        }

        String line = TextFile.requireUtf8(records.file, text);
        return isWholeLine && (line.isBlank() || toolMessage.reset(line).matches()) ? "" : line;
    }

    /** Returns the next line that isn't empty, or null at the end. */
    String nextFilled() {
        String line = next();
        while (line != null && line.isEmpty()) {
            line = next();
        }
        return line;
    }

    /** Returns the first lines that aren't empty, of which the last may be cut off. They show the format. */
    static List<String> sample(RecordList records) {
        List<String> sample = new ArrayList<>();
        try (InputLines lines = new InputLines(records)) {
            while (lines.characters < SAMPLED_CHARACTERS
                    && sample.size() < RecordList.MAX_RECORDS
                    && lines.reader.hasEndedLine()) {
                String line = lines.nextPiece(MAX_LINE_CHARACTERS);
                if (line == null) {
                    break;
                }
                if (!line.isEmpty()) {
                    sample.add(line);
                }
            }
        }
        return sample;
    }

    /** Returns true for a sampled line that is too long for any format but JSON. */
    static boolean isCutOff(String line) {
        return line.length() > MAX_LINE_CHARACTERS;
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
