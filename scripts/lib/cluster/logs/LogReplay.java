package scripts.lib.cluster.logs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the lines that a starting node logs while it replays old metadata records. These lines look like new events.
 *
 * <p>The replay continues for a while after the node reports that it has caught up, because the node's controller reads
 * the same records independently.
 */
final class LogReplay {
    /** Old records are replayed in quick succession, so a record after a gap of this length is new. */
    private static final Duration REPLAY_GAP = Duration.ofSeconds(1);

    /**
     * A filtered log may lack the line that reports that the node has caught up. After this time, the node has either
     * started or is waiting for a quorum, and in both cases it isn't replaying records.
     */
    private static final Duration MAX_STARTUP_TIME = Duration.ofMinutes(1);

    private enum Phase {
        /** The lines so far don't show whether the node is starting or running. */
        UNKNOWN,
        STARTING,
        RUNNING
    }

    /** The state of one node after the lines that have been processed so far. */
    private static final class NodeState {
        private Phase phase = Phase.UNKNOWN;
        private Instant startTime;

        /** The time of the last line that may belong to the replay, or null if no replay is in progress. */
        private Instant lastReplayTime;

        /** The end of the metadata log when the node caught up. Records from this offset on are new. */
        private long replayEndOffset = Long.MAX_VALUE;

        /** The record lines since the last gap. They are old if the log turns out to begin during a startup. */
        private final List<Integer> undecidedLines = new ArrayList<>();
    }

    private final boolean hasTimestamps;
    private final Set<Integer> replayedLines = new HashSet<>();

    private LogReplay(boolean hasTimestamps) {
        this.hasTimestamps = hasTimestamps;
    }

    /** Returns the numbers of the lines that belong to a replay. The lines must be sorted by time. */
    static Set<Integer> findReplayedLines(List<LogLines.Line> lines, boolean hasTimestamps) {
        LogReplay replay = new LogReplay(hasTimestamps);
        Map<String, NodeState> nodes = new HashMap<>();
        for (LogLines.Line line : lines) {
            replay.process(line, nodes.computeIfAbsent(line.node(), key -> new NodeState()));
        }
        return replay.replayedLines;
    }

    private void process(LogLines.Line line, NodeState node) {
        if (node.phase == Phase.STARTING && line.at().isAfter(node.startTime.plus(MAX_STARTUP_TIME))) {
            node.phase = Phase.UNKNOWN;
        }

        switch (line.rule().marker()) {
            case STARTING -> {
                node.phase = Phase.STARTING;
                node.startTime = line.at();
            }
            case BECAME_ACTIVE_CONTROLLER -> {
                node.phase = Phase.RUNNING;
                node.lastReplayTime = null;
            }
            case CAUGHT_UP -> onCaughtUp(line, node);
            case METADATA_RECORD -> onRecord(line, node);
            default -> {
                if (node.phase == Phase.STARTING) {
                    replayedLines.add(line.number());
                }
            }
        }
    }

    private void onCaughtUp(LogLines.Line line, NodeState node) {
        if (node.phase == Phase.RUNNING) {
            return;
        }

        if (node.phase == Phase.UNKNOWN && followsWithoutGap(line, node)) {
            replayedLines.addAll(node.undecidedLines);
        }

        node.phase = Phase.RUNNING;
        node.lastReplayTime = line.at();
        node.replayEndOffset = line.offset() == LogLines.UNKNOWN_OFFSET ? Long.MAX_VALUE : line.offset();
    }

    private void onRecord(LogLines.Line line, NodeState node) {
        boolean continuesReplay = followsWithoutGap(line, node) && line.offset() < node.replayEndOffset;
        if (node.phase == Phase.RUNNING && !continuesReplay) {
            node.lastReplayTime = null;
            return;
        }

        node.lastReplayTime = line.at();
        if (node.phase == Phase.UNKNOWN) {
            if (!continuesReplay) {
                node.undecidedLines.clear();
            }
            node.undecidedLines.add(line.number());
        } else {
            replayedLines.add(line.number());
        }
    }

    private boolean followsWithoutGap(LogLines.Line line, NodeState node) {
        return hasTimestamps && node.lastReplayTime != null && line.at().isBefore(node.lastReplayTime.plus(REPLAY_GAP));
    }
}
