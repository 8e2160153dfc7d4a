package scripts.lib.clients.witness;

import static scripts.lib.clients.witness.SimulatedCluster.COORDINATOR;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.SimulatedCluster.Action;

/** A simulated group member or operator. A member can skip records, like a program with a bug. */
final class SimulatedConsumer implements SimulatedCluster.Actor {
    private static final int NO_GENERATION = -1;

    /**
     * The next offset to fetch from a partition.
     *
     * @param generation the generation in which the partition was assigned, or -1 for an operator
     */
    record Position(long offset, int generation) {}

    /**
     * A fetch session.
     *
     * @param lastFetchOffset the offset that the broker remembers, or -1 in a new session
     */
    record Session(int id, long lastFetchOffset) {}

    final SimulatedConsumerGroup group;
    final Map<TopicIdPartition, Position> positions = new HashMap<>();

    private final String name;
    private final SimulatedCluster cluster;
    private final Map<SimulatedLog, Session> sessions = new HashMap<>();

    SimulatedConsumer(String name, SimulatedConsumerGroup group, SimulatedCluster cluster) {
        this.name = name;
        this.group = group;
        this.cluster = cluster;
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void run(Action action, SimulatedLog log, int roll) {
        Position position = positions.get(log.partition);
        switch (action) {
            case ASSIGN -> assign(log);
            case RESET_OFFSETS -> commit(log, new Position(Math.min(roll % 5, log.highWatermark), NO_GENERATION));
            case DELETE_RECORDS -> deleteRecords(log, roll % 5);
            case FETCH -> {
                if (position == null && cluster.network.isIdle(this, COORDINATOR)) {
                    assign(log);
                } else if (position != null && cluster.network.isIdle(this, log)) {
                    fetch(log, position.offset, 1 + roll % 3);
                }
            }
            case SKIP -> {
                boolean canSkip = position != null
                        && group.progress(log.partition).hasStarted()
                        && position.offset < log.highWatermark;
                if (canSkip) {
                    advance(log, position.offset, position.offset + 1);
                }
            }
            case COMMIT -> {
                if (position != null) {
                    commit(log, position);
                }
            }
            default -> {}
        }
    }

    /** Takes over the partition in a new generation, and fetches the committed offset. */
    private void assign(SimulatedLog log) {
        SimulatedConsumerGroup.Progress progress = group.progress(log.partition);
        int generation = ++progress.generation;
        positions.remove(log.partition);

        short version = cluster.network.version(ApiKeys.OFFSET_FETCH);
        var request = SimulatedRequest.offsetFetch(log.partition, group.name, version);
        cluster.network.send(this, COORDINATOR, request, () -> progress.committedOffset, (offset, reachedClient) -> {
            if (!reachedClient || progress.generation != generation) {
                return;
            }
            SimulatedLog leader = log.currentLeader();
            long resetOffset = cluster.setup.resetsToLatest() ? leader.highWatermark : leader.startOffset;
            positions.put(log.partition, new Position(offset < 0 ? resetOffset : offset, generation));
        });
    }

    private void fetch(SimulatedLog log, long fetchOffset, int maxRecords) {
        int partitionCount = cluster.topics.get(log.partition.topic()).logs().size();
        group.onFetch(log.partition, fetchOffset, partitionCount);

        // The session survives only if the response reaches the client.
        Session existing = sessions.remove(log);
        Session session = existing == null ? new Session(cluster.newSessionId(), -1) : existing;

        var request = SimulatedRequest.fetch(log.partition, fetchOffset, session);
        Supplier<Long> read = () -> Math.max(fetchOffset, Math.min(log.highWatermark, fetchOffset + maxRecords));
        cluster.network.send(this, log, request, read, (endOffset, reachedClient) -> {
            // The records count as delivered either way, because the proxy can't know that the client is gone.
            group.progress(log.partition).markDelivered(fetchOffset, endOffset);
            if (reachedClient) {
                sessions.put(log, new Session(session.id, fetchOffset));
                advance(log, fetchOffset, endOffset);
            }
        });
    }

    /** Moves the position forward, unless it has changed in the meantime. */
    private void advance(SimulatedLog log, long fromOffset, long toOffset) {
        Position position = positions.get(log.partition);
        if (position != null && position.offset == fromOffset) {
            positions.put(log.partition, new Position(toOffset, position.generation));
        }
    }

    private void commit(SimulatedLog log, Position position) {
        var request = SimulatedRequest.offsetCommit(log.partition, group.name, position);
        cluster.network.send(this, COORDINATOR, request, () -> handleCommit(log, position), (error, reachedClient) -> {
            boolean mustRejoin = reachedClient && error == Errors.ILLEGAL_GENERATION;
            if (mustRejoin) {
                positions.remove(log.partition);
            }
        });
    }

    /** Plays the group coordinator's part of a commit. */
    private Errors handleCommit(SimulatedLog log, Position position) {
        SimulatedConsumerGroup.Progress progress = group.progress(log.partition);
        boolean isMember = position.generation >= 0;
        if (!cluster.exists(log.partition)) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (isMember && position.generation != progress.generation) {
            return Errors.ILLEGAL_GENERATION;
        }
        if (cluster.roll % 8 == 6) {
            return Errors.NOT_COORDINATOR;
        }

        Errors response = cluster.maybeIndeterminate(Errors.NONE);
        if (isMember) {
            progress.commit(position.offset);
        } else {
            progress.reset(position.offset, response == Errors.NONE);
            progress.generation++; // The members have to rejoin.
        }
        return response;
    }

    private void deleteRecords(SimulatedLog log, int beforeOffset) {
        var request = SimulatedRequest.deleteRecords(log.partition, beforeOffset);
        cluster.network.send(this, log, request, () -> log.deleteBefore(beforeOffset), (error, reachedClient) -> {});
    }
}
