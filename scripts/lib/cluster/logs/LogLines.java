package scripts.lib.cluster.logs;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects the log lines that match a rule, works out the time and node of each line, and sorts them by time. The input
 * may combine several nodes or several files in any order, and it may list the newest line first.
 */
final class LogLines {
    /** Classifies a line for {@link LogReplay}, which detects the metadata replay during a node's startup. */
    enum ReplayMarker {
        /** The node is starting, so it is about to replay the metadata log. */
        STARTING,
        /** The node has caught up with the metadata log. */
        CAUGHT_UP,
        /** The node has become the active controller, so all later records are new. */
        BECAME_ACTIVE_CONTROLLER,
        /** The line describes a metadata record, which may be either old or new. */
        METADATA_RECORD,
        NONE
    }

    /**
     * A log line that matched a rule.
     *
     * @param number the position among the matching lines, in input order and starting at 0
     * @param node the ID of the node that wrote the line, or an empty string if it is unknown
     * @param groups the capturing groups of the rule's pattern
     * @param offset a lower bound for the metadata log's offset after this line, or {@link #UNKNOWN_OFFSET}
     */
    record Line(int number, Instant at, String node, Rule rule, List<String> groups, long offset, Stretch stretch) {
        /** Returns a capturing group. As in {@link Matcher}, the first group has index 1. */
        String group(int index) {
            return groups.get(index - 1);
        }
    }

    record Rule(Pattern pattern, ReplayMarker marker, Consumer<Line> action) {}

    /**
     * A stretch of one node's lines in which time doesn't go backward. A new stretch starts if the node's clock was set
     * back, or if an older log file follows a newer one.
     */
    static final class Stretch {
        private Instant end;

        Stretch(Instant start) {
            end = start;
        }

        boolean hasEndedBy(Instant time) {
            return !end.isAfter(time);
        }
    }

    /** A matching line whose time and node can't be determined until the whole log has been read. */
    private record UnresolvedLine(
            int number,
            LogTime.Moment moment,
            String nodeId,
            String source,
            Rule rule,
            List<String> groups,
            long offset) {}

    static final long UNKNOWN_OFFSET = -1;

    /** A node's threads can write their lines slightly out of order. */
    private static final Duration MAX_JITTER = Duration.ofMillis(500);

    private static final Pattern NODE_ID = Pattern.compile("\\[(?:[A-Za-z]+ (?:id|nodeId)=|Controller )(\\d+)\\b");

    /** A broker epoch counts as an offset, because it is the offset of the broker's registration record. */
    private static final Pattern OFFSET = Pattern.compile("(?:high water mark of |brokerEpoch=)(\\d{1,18})\\b");

    /** Matches a prefix that names the container, pod, host or file that the line came from. */
    private static final Pattern SOURCE =
            Pattern.compile("^(?:[A-Z][a-z]{2} +\\d{1,2} [\\d:.]+ )?(?!\\[?\\d+[-:/]|\\d{10})([^\\s:{\"]{1,200})");

    /** The date is tomorrow's, because the log may come from a time zone that is ahead of UTC. */
    final LogTime time = new LogTime(LocalDate.now(ZoneOffset.UTC).plusDays(1));

    private final List<UnresolvedLine> unresolvedLines = new ArrayList<>();
    private final Map<String, Set<String>> nodeIdsBySource = new HashMap<>();

    /** Adds a matching line. The caller must already have passed the line to {@link #time}. */
    void add(String line, Rule rule, MatchResult match) {
        String nodeId = firstGroup(NODE_ID, line).orElse("");
        String source = firstGroup(SOURCE, line).orElse("");
        if (!nodeId.isEmpty()) {
            nodeIdsBySource.computeIfAbsent(source, key -> new HashSet<>()).add(nodeId);
        }

        List<String> groups = new ArrayList<>();
        for (int i = 1; i <= match.groupCount(); i++) {
            groups.add(match.group(i));
        }

        long offset = firstGroup(OFFSET, line).map(Long::parseLong).orElse(UNKNOWN_OFFSET);
        unresolvedLines.add(new UnresolvedLine(count(), time.currentMoment(), nodeId, source, rule, groups, offset));
    }

    private static Optional<String> firstGroup(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    int count() {
        return unresolvedLines.size();
    }

    /** Returns the lines from oldest to newest. */
    List<Line> sortedByTime() {
        List<UnresolvedLine> inWriteOrder = new ArrayList<>(unresolvedLines);
        if (time.isNewestFirst()) {
            Collections.reverse(inWriteOrder);
        }

        Map<String, Stretch> currentByNode = new HashMap<>();
        List<Line> lines = new ArrayList<>();
        for (UnresolvedLine line : inWriteOrder) {
            Instant timestamp = time.resolve(line.moment);
            String node = resolveNode(line);
            Stretch stretch = currentByNode.compute(node, (key, current) -> extendOrStart(current, timestamp));
            lines.add(new Line(line.number, timestamp, node, line.rule, line.groups, line.offset, stretch));
        }

        lines.sort(Comparator.comparing(Line::at));
        return lines;
    }

    private static Stretch extendOrStart(Stretch current, Instant timestamp) {
        if (current == null || timestamp.isBefore(current.end.minus(MAX_JITTER))) {
            return new Stretch(timestamp);
        }

        if (timestamp.isAfter(current.end)) {
            current.end = timestamp;
        }
        return current;
    }

    /** A line without a node ID is attributed to a node only if no other node's lines come from the same source. */
    private String resolveNode(UnresolvedLine line) {
        Set<String> candidates = nodeIdsBySource.getOrDefault(line.source, Set.of());
        if (line.nodeId.isEmpty() && candidates.size() == 1) {
            return candidates.iterator().next();
        }
        return line.nodeId;
    }
}
