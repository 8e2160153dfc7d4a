package scripts.lib.cluster.logs;

import java.time.*;
import java.util.*;

/**
 * Finds the lines in which nodes that start repeat records of what happened before. A node goes on with that for a
 * while after it says that it has caught up, since its controller reads the same records by itself.
 */
final class LogReplay {
    /** Old records follow one another at once: what comes after a pause is new. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /**
     * A start that lasts longer has ended, or waits for a quorum and repeats nothing: a log that was filtered may not
     * say that the node has caught up.
     */
    private static final Duration LONGEST_START = Duration.ofMinutes(1);

    private final boolean hasTimes;
    private final Set<Integer> replayed = new HashSet<>();

    /** What a node does, as far as its lines were read. */
    private static final class Node {
        private boolean isStarting;
        private Instant start;
        private boolean isUp;
        /** When it wrote the latest record that may be an old one; null: from now on, all are new. */
        private Instant latest;
        /** Where the metadata log ended when the node had caught up. */
        private long end = Long.MAX_VALUE;
        /** Records since the last pause: they are old if the log begins while the node starts. */
        private final List<Integer> first = new ArrayList<>();
    }

    private LogReplay(boolean hasTimes) {
        this.hasTimes = hasTimes;
    }

    /** Returns the numbers of these lines. */
    static Set<Integer> of(List<LogLines.Line> lines, boolean hasTimes) {
        LogReplay replay = new LogReplay(hasTimes);
        Map<String, Node> nodes = new HashMap<>();
        for (LogLines.Line line : lines) {
            replay.read(line, nodes.computeIfAbsent(line.node(), n -> new Node()));
        }
        return replay.replayed;
    }

    private void read(LogLines.Line line, Node node) {
        if (node.isStarting && line.at().isAfter(node.start.plus(LONGEST_START))) {
            node.isStarting = false;
        }
        switch (line.rule().sign()) {
            case STARTS -> {
                node.isStarting = true;
                node.start = line.at();
                node.isUp = false;
            }
            case LEADS_QUORUM -> {
                node.isStarting = false;
                node.isUp = true;
                node.latest = null;
            }
            case HAS_CAUGHT_UP -> catchUp(line, node);
            case IS_RECORD -> record(line, node);
            default -> {
                if (node.isStarting) {
                    replayed.add(line.number());
                }
            }
        }
    }

    private void catchUp(LogLines.Line line, Node node) {
        if (node.isUp) {
            return;
        }
        if (!node.isStarting && follows(line, node)) {
            replayed.addAll(node.first);
        }
        node.isStarting = false;
        node.isUp = true;
        node.latest = line.at();
        node.end = line.offset() < 0 ? Long.MAX_VALUE : line.offset();
    }

    private void record(LogLines.Line line, Node node) {
        boolean follows = follows(line, node) && line.offset() < node.end;
        if (node.isStarting || node.isUp && follows) {
            replayed.add(line.number());
        }
        if (!node.isStarting && !node.isUp) {
            if (!follows) {
                node.first.clear();
            }
            node.first.add(line.number());
        }
        node.latest = node.isUp && !follows ? null : line.at();
    }

    /** Returns whether a line comes without a pause after a record that may be old. */
    private boolean follows(LogLines.Line line, Node node) {
        return hasTimes && node.latest != null && line.at().isBefore(node.latest.plus(PAUSE));
    }
}
