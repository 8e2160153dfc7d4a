package scripts.lib.analysis.events;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;

/**
 * Finds missing lines by their numbers, and wrong clocks by the order of the lines. A line that stands between two
 * lines of one process was written between them, so its time must lie between theirs. Files that were joined have no
 * such lines. A busy process can also write a line late, so a clock counts as wrong only if all of its lines agree.
 */
final class LineOrder {
    /** A busy machine may write an event this long after it has taken its time. */
    static final long TOLERANCE_MICROS = 2_000_000;

    /** A higher number would take too much memory, and can only come from a damaged line. */
    private static final long MAX_NUMBER = 1_000_000_000;

    private record Line(String process, String source, long number, long at) {
        String command() {
            return number > 0 ? process : source;
        }
    }

    /** The lines of one file, as far as they have been read. */
    private static final class Input {
        private final Map<String, Line> latestByProcess = new HashMap<>();

        /** The line that followed each process's latest line, if another command wrote it. */
        private final Map<String, Line> followers = new HashMap<>();

        private Line latest;
    }

    private final Map<Object, Input> inputs = new HashMap<>();
    private final Map<String, BitSet> numbersByProcess = new HashMap<>();
    private final Set<Pair> suspected = new HashSet<>();
    private final Set<Pair> cleared = new HashSet<>();
    private boolean wasClockSet;

    /** The first command's clock may be behind that of the second. */
    private record Pair(String behind, String ahead) {}

    /** @param input identifies the file */
    void add(Object input, Event event, RunEvent parsed) {
        long number = event.has("process") ? Math.clamp(event.whole("line", 0), 0, MAX_NUMBER) : 0;
        if (number > 0) {
            numbersByProcess
                    .computeIfAbsent(event.text("process", ""), _ -> new BitSet())
                    .set((int) number - 1);
        }

        String source = event.text("source", "");
        String process = number > 0 ? event.text("process", "") : OlderEvents.processOf(parsed);
        check(inputs.computeIfAbsent(input, _ -> new Input()), new Line(process, source, number, event.time()));
    }

    private void check(Input input, Line line) {
        Line latest = input.latest;
        boolean isAfterAnother = latest != null && !isSameCommand(latest, line);
        if (isAfterAnother && !latest.process.isEmpty()) {
            input.followers.put(latest.process, line);
        }

        Line previous = line.process.isEmpty() ? null : input.latestByProcess.put(line.process, line);
        Line follower = input.followers.remove(line.process);
        boolean continues =
                previous != null && (line.number > 0 ? line.number == previous.number + 1 : line.at > previous.at);
        if (continues) {
            wasClockSet |= previous.source.equals(line.source) && isOutOfOrder(previous, line);
            if (isAfterAnother) {
                compare(latest, line);
            }
            if (follower != null) {
                compare(previous, follower);
            }
        }
        input.latest = line;
    }

    private static boolean isSameCommand(Line one, Line other) {
        return one.number > 0 && other.number > 0 ? one.process.equals(other.process) : one.source.equals(other.source);
    }

    private static boolean isOutOfOrder(Line earlier, Line later) {
        return earlier.at > later.at + TOLERANCE_MICROS;
    }

    /** If a line follows promptly by both clocks, the clock of the line before it isn't behind. */
    private void compare(Line earlier, Line later) {
        if (isOutOfOrder(earlier, later)) {
            suspected.add(new Pair(later.command(), earlier.command()));
        } else if (Math.abs(later.at - earlier.at) <= TOLERANCE_MICROS) {
            cleared.add(new Pair(earlier.command(), later.command()));
        }
    }

    boolean hasWrongClock() {
        return wasClockSet || !cleared.containsAll(suspected);
    }

    boolean hasMissingLines() {
        return numbersByProcess.values().stream().anyMatch(numbers -> numbers.cardinality() < numbers.length());
    }
}
