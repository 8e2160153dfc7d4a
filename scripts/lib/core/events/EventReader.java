//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1

package scripts.lib.core.events;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import scripts.lib.core.util.JsonText;

/**
 * Reads an event stream: a JSON object a line. A line that is damaged, or that who takes the events refuses with an
 * IllegalArgumentException, is reported and left out. A last line without its end is still being written.
 */
public final class EventReader {
    private static final int LONGEST_LINE = 16 << 20;

    /** A stream of events may be endless, so only other text has a limit. */
    private static final int MAX_LINES_WITHOUT_EVENT = 100_000;

    /** A line that is not an event, and what is wrong with it. */
    public record Damage(long line, String fault) {}

    private final Consumer<Event> events;
    private final Consumer<Damage> damaged;
    private byte[] buffer = new byte[1 << 16];
    private int kept;
    private long position;
    private long lines;
    private long lastEventLine;
    private boolean hasUnfinishedLine;

    public EventReader(Consumer<Event> events, Consumer<Damage> damaged) {
        this.events = events;
        this.damaged = damaged;
    }

    /** Returns how many bytes were read. */
    public long position() {
        return position;
    }

    /** Reads to the end, where a last line may be cut off, but not the only one. */
    public void readAll(InputStream in) throws IOException {
        readAvailable(in);
        line(
                0,
                kept,
                lines == 0 ? damaged : damage -> hasUnfinishedLine = true); // with nothing before it, it is no stream
    }

    /** Returns true if {@link #readAll} has left out a last line that was cut off. */
    public boolean hasUnfinishedLine() {
        return hasUnfinishedLine;
    }

    /** Reads what is there now, and keeps the beginning of a line until its end can be read. */
    public void readAvailable(InputStream in) throws IOException {
        byte[] chunk = new byte[1 << 16];
        for (int count; (count = in.read(chunk)) > 0; position += count) append(chunk, count);
    }

    /** Splits into lines what was read. A line that is too long is cut, and then no JSON any more. */
    private void append(byte[] chunk, int count) throws IOException {
        int end = kept + count;
        if (end > buffer.length) buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, end));
        System.arraycopy(chunk, 0, buffer, kept, count);
        int start = 0;
        for (int i = kept; i < end; i++) {
            if (buffer[i] == '\n') {
                line(start, i, damaged);
                start = i + 1;
            }
        }
        if (lines - lastEventLine > MAX_LINES_WITHOUT_EVENT) {
            throw new IOException("more than 100,000 lines in a row aren't events");
        }

        kept = Math.min(end - start, LONGEST_LINE);
        System.arraycopy(buffer, start, buffer, 0, kept);
    }

    private void line(int start, int end, Consumer<Damage> damaged) {
        lines++;
        try (JsonParser json = JSON.std.getStreamingFactory().createParser(buffer, start, end - start)) {
            if (json.nextToken() == null) {
                return; // a blank line
            }
            Map<String, Object> fields = JSON.std.mapFrom(json);
            if (json.nextToken() != null) throw new IOException("The line continues after the JSON object.");
            events.accept(new Event(fields));
            lastEventLine = lines;
        } catch (IllegalArgumentException e) {
            damaged.accept(new Damage(lines, e.getMessage()));
        } catch (IOException | RuntimeException e) {
            damaged.accept(new Damage(lines, fault(start, end)));
        }
    }

    private String fault(int start, int end) {
        if (end - start >= LONGEST_LINE) return "longer than 16 MB";
        return isUtf8(start, end) ? "not a JSON object" : "not valid UTF-8";
    }

    private boolean isUtf8(int start, int end) {
        try {
            return !JsonText.fromUtf8(Arrays.copyOfRange(buffer, start, end)).contains("\0");
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** Returns the fields of a single line of JSON, or none if it is damaged. */
    public static Map<String, Object> fieldsOf(String line) {
        try {
            return JSON.std.mapFrom(line);
        } catch (IOException damaged) {
            return Map.of();
        }
    }
}
