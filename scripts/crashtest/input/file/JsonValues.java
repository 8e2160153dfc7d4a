package scripts.crashtest.input.file;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.Reader;
import java.util.function.ObjIntConsumer;
import scripts.lib.core.util.JsonText;

/**
 * Splits a file into the texts of its JSON values, because an event must reach the application as it was written. The
 * parser reads through this class, which replaces the placeholders and remembers the current value's original text.
 */
final class JsonValues extends Reader {
    /** Even a record whose every byte is escaped takes less room. */
    private static final int MAX_VALUE_CHARACTERS = 7 * RecordList.MAX_RECORD_BYTES;

    private final RecordList records;
    private final InputLines lines;

    private String line = "";
    private String parsedLine = "";
    private int column;

    private final StringBuilder recent = new StringBuilder();
    private long recentOffset;

    /** The text before this offset is no longer needed. */
    private long neededOffset;

    private int startLine = 1;

    private interface Task<T> {
        T run(JsonValues values, JsonParser parser) throws IOException;
    }

    private JsonValues(RecordList records) {
        this.records = records;
        lines = new InputLines(records);
    }

    /** A placeholder may stand for a number. Its replacement has the same length, so that all positions stay valid. */
    static String withNumbers(String template) {
        return template.replace("{id}", "1111").replace("{now.ms}", "11111111");
    }

    static boolean isJson(String template) {
        return JsonText.isValid(withNumbers(template));
    }

    /** Passes on each value with its line number. If the only value is an array, its items are passed on instead. */
    static void forEach(RecordList records, ObjIntConsumer<String> action) {
        boolean isArray = parse(records, JsonValues::isOneArray);
        parse(records, (values, parser) -> {
            if (isArray) {
                parser.nextToken();
            }
            while (parser.nextToken() != null && !parser.currentToken().isStructEnd()) {
                action.accept(values.readValue(parser), values.startLine);
            }
            if (parser.nextToken() != null) {
                throw records.recordTooLarge(1);
            }
            return null;
        });
    }

    private static <T> T parse(RecordList records, Task<T> task) {
        JsonValues values = new JsonValues(records);
        try (JsonParser parser = JsonText.FACTORY.createParser(values)) {
            return task.run(values, parser);
        } catch (IOException e) {
            int lineNumber = e instanceof JsonProcessingException syntax && syntax.getLocation() != null
                    ? syntax.getLocation().getLineNr()
                    : values.startLine;
            throw records.error(
                    lineNumber,
                    "The file is read as JSON, but it isn't valid here. " + JsonText.explain(e)
                            + (values.startLine < lineNumber
                                    ? " The last value started in line " + values.startLine + "."
                                    : ""));
        }
    }

    /** An array that is too long for one record must be the list of the records, so its end needn't be found. */
    private boolean isOneArray(JsonParser parser) throws IOException {
        if (parser.nextToken() != JsonToken.START_ARRAY) {
            return false;
        }

        for (int tokens = 0; !parser.getParsingContext().inRoot(); tokens++) {
            if (tokens > RecordList.MAX_RECORD_BYTES) {
                return true;
            }
            parser.nextToken();
            neededOffset = parser.currentTokenLocation().getCharOffset();
        }
        return parser.nextToken() == null;
    }

    private String readValue(JsonParser parser) throws IOException {
        startLine = parser.currentTokenLocation().getLineNr();
        neededOffset = parser.currentTokenLocation().getCharOffset();

        // Each token takes at least one byte, and much more once it is in a tree.
        int depth = parser.currentToken().isStructStart() ? 1 : 0;
        for (int tokens = 0; depth > 0; tokens++) {
            if (tokens > RecordList.MAX_RECORD_BYTES) {
                throw records.recordTooLarge(startLine);
            }
            JsonToken token = parser.nextToken();
            depth += (token.isStructStart() ? 1 : 0) - (token.isStructEnd() ? 1 : 0);
        }

        parser.finishToken();
        long end = parser.currentLocation().getCharOffset();
        return recent.substring((int) (neededOffset - recentOffset), (int) (end - recentOffset))
                .strip();
    }

    @Override
    public int read(char[] buffer, int offset, int length) {
        if (column == line.length()) {
            String next = lines.nextPiece();
            if (next == null) {
                return -1;
            }
            line = next;
            parsedLine = withNumbers(line);
            column = 0;
            if (line.isEmpty()) {
                return read(buffer, offset, length);
            }
        }

        recent.delete(0, (int) (neededOffset - recentOffset));
        recentOffset = neededOffset;
        if (recent.length() > MAX_VALUE_CHARACTERS) {
            throw records.recordTooLarge(startLine);
        }

        int count = Math.min(length, line.length() - column);
        parsedLine.getChars(column, column + count, buffer, offset);
        recent.append(line, column, column + count);
        column += count;
        return count;
    }

    @Override
    public void close() {
        lines.close();
    }
}
