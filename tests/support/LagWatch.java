package support;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;

/** Watches through Kafka's own admin client which nodes fall behind on the metadata log. */
public final class LagWatch implements AutoCloseable {
    /** This is below the lag at which health reports a node, because the two don't look at the same moment. */
    private static final int MAX_LAG_MS = 1_500;

    private static final int INTERVAL_MS = 250;

    private final Admin admin;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Set<Integer> lagging = ConcurrentHashMap.newKeySet();

    public LagWatch(Properties client) {
        admin = Admin.create(client);

        // The requests don't wait for each other, so a broker that hangs doesn't blind the watch.
        timer.scheduleAtFixedRate(
                () -> admin.describeMetadataQuorum()
                        .quorumInfo()
                        .thenApply(quorum -> lagging.addAll(laggingNodes(quorum))),
                0,
                INTERVAL_MS,
                MILLISECONDS);
    }

    public static List<Integer> laggingVoters(QuorumInfo quorum) {
        return quorum.voters().stream()
                .filter(voter -> isLagging(voter, quorum))
                .map(QuorumInfo.ReplicaState::replicaId)
                .toList();
    }

    /** The leader keeps listing a node's replaced disk as an observer, so any current entry of a node counts. */
    private static List<Integer> laggingNodes(QuorumInfo quorum) {
        List<QuorumInfo.ReplicaState> entries = Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .toList();
        return entries.stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .filter(id -> entries.stream().allMatch(entry -> entry.replicaId() != id || isLagging(entry, quorum)))
                .toList();
    }

    /** The leader reports its current time as the time at which it caught up. */
    private static boolean isLagging(QuorumInfo.ReplicaState entry, QuorumInfo quorum) {
        long nowMs = quorum.voters().stream()
                .mapToLong(voter -> voter.lastCaughtUpTimestamp().orElse(0))
                .max()
                .orElse(0);
        return nowMs - entry.lastCaughtUpTimestamp().orElse(0) >= MAX_LAG_MS;
    }

    public boolean hasLagged(int node) {
        return lagging.contains(node);
    }

    @Override
    public void close() {
        timer.close();
        admin.close(Duration.ZERO);
    }
}
