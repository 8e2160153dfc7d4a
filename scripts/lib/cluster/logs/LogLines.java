package scripts.lib.cluster.logs;

import java.time.*;
import java.util.*;
import java.util.function.Consumer;
import java.util.regex.*;

/**
 * The lines of a log that say something, each with its time and its node, in the order in which they were written: the
 * logs of several nodes, or several files of one, may have been joined in any way, also with the newest line first.
 */
final class LogLines {
    /** What a line says of whether its node replays records of what happened before it started. */
    enum ReplayMarker {
        STARTS,
        HAS_CAUGHT_UP,
        LEADS_QUORUM,
        IS_RECORD,
        NONE
    }

    /**
     * A line that says something.
     *
     * @param node the id of the node that wrote it; empty: not known
     * @param values what the line's rule found in it
     * @param offset where the metadata log is at least, after this line; -1: not said
     * @param run the lines of the same node among which its time never goes back
     */
    record Line(int number, Instant at, String node, Rule rule, List<String> values, long offset, Run run) {
        String value(int index) {
            return values.get(index - 1);
        }
    }

    record Rule(Pattern pattern, ReplayMarker sign, Consumer<Line> action) {}

    /** A node's lines up to where its clock was set back, or another of its files begins. */
    static final class Run {
        private Instant end;

        Run(Instant begin) {
            end = begin;
        }

        boolean hasEndedBy(Instant time) {
            return !end.isAfter(time);
        }
    }

    private record Found(
            int number, LogTime.Moment moment, String id, String source, Rule rule, List<String> values, long offset) {}

    /** Threads of one node write their lines not quite in order. */
    private static final Duration JITTER = Duration.ofMillis(500);

    private static final Pattern ID = Pattern.compile("\\[(?:[A-Za-z]+ (?:id|nodeId)=|Controller )(\\d+)\\b");
    /** A broker's epoch is the offset at which it registered. */
    private static final Pattern OFFSET = Pattern.compile("(?:high water mark of |brokerEpoch=)(\\d{1,18})\\b");
    /** The container, pod, host or file that stands before a line. */
    private static final Pattern SOURCE =
            Pattern.compile("^(?:[A-Z][a-z]{2} +\\d{1,2} [\\d:.]+ )?(?!\\[?\\d+[-:/]|\\d{10})([^\\s:{\"]{1,200})");

    final LogTime time = new LogTime(LocalDate.now(ZoneOffset.UTC).plusDays(1));
    private final List<Found> found = new ArrayList<>();
    private final Map<String, Set<String>> idsOfSources = new HashMap<>();

    void add(String line, Rule rule, MatchResult match) {
        Matcher ids = ID.matcher(line);
        Matcher sources = SOURCE.matcher(line);
        String id = ids.find() ? ids.group(1) : "";
        String source = sources.find() ? sources.group(1) : "";
        if (!id.isEmpty()) {
            idsOfSources.computeIfAbsent(source, s -> new HashSet<>()).add(id);
        }
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= match.groupCount(); i++) {
            values.add(match.group(i));
        }
        Matcher offsets = OFFSET.matcher(line);
        long offset = offsets.find() ? Long.parseLong(offsets.group(1)) : -1;
        found.add(new Found(found.size(), time.moment(), id, source, rule, values, offset));
    }

    int count() {
        return found.size();
    }

    /** Returns the lines from the oldest to the newest. */
    List<Line> inOrder() {
        List<Found> written = new ArrayList<>(found);
        if (time.isNewestFirst()) {
            Collections.reverse(written);
        }
        Map<String, Run> runs = new HashMap<>();
        List<Line> lines = new ArrayList<>();
        for (Found one : written) {
            Instant at = time.at(one.moment);
            String node = node(one);
            Run run = runs.computeIfAbsent(node, n -> new Run(at));
            if (at.isBefore(run.end.minus(JITTER))) {
                run = new Run(at);
                runs.put(node, run);
            }
            if (at.isAfter(run.end)) {
                run.end = at;
            }
            lines.add(new Line(one.number, at, node, one.rule, one.values, one.offset, run));
        }
        lines.sort(Comparator.comparing(Line::at));
        return lines;
    }

    /** A line that does not name its node is of the one whose lines come from the same place. */
    private String node(Found one) {
        Set<String> ids = idsOfSources.getOrDefault(one.source, Set.of());
        return one.id.isEmpty() && ids.size() == 1 ? ids.iterator().next() : one.id;
    }
}
