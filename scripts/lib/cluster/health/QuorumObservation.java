package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumSample.Replica;

/**
 * Compares two samples of the quorum from the same leader epoch. One sample can't prove that a node is alive, because
 * a node that has just died still has a recent fetch time.
 */
record QuorumObservation(QuorumSample first, QuorumSample last) {

    /** This is the default of controller.quorum.fetch.timeout.ms, which Strimzi uses for the same decision. */
    private static final long MAX_LAG_MS = 2_000;

    /** A node that hasn't fetched for this long is unlikely to fetch if the observation continues. */
    private static final long MAX_FETCH_AGE_MS = 3_000;

    /** A live node fetches twice a second, so it has proved that it is alive by this time. */
    private static final long MIN_DURATION_MS = 1_500;

    private static final long MAX_DURATION_MS = 4_000;

    Progress progressOf(int node) {
        return progressOf(node, last.replica(node));
    }

    static Progress brokerProgress(Optional<QuorumObservation> observation, int node) {
        return observation
                .map(seen -> seen.progressOf(node, seen.last.brokerReplica(node)))
                .orElse(Progress.UNKNOWN);
    }

    private Progress progressOf(int node, Replica replica) {
        if (node == last.leader()) {
            return Progress.CAUGHT_UP;
        }

        long provingTimeMs = first.timeMs() + QuorumSample.HELD_FETCH_MS;
        boolean hasNewRecords =
                replica.logEndOffset() > first.replica(first.leader()).logEndOffset();
        boolean isRecent = last.timeMs() - replica.lastCaughtUpMs() < MAX_LAG_MS;
        if (isRecent && (hasNewRecords || replica.lastCaughtUpMs() > provingTimeMs)) {
            return Progress.CAUGHT_UP;
        }

        boolean isFetching = hasFetchedSinceStart(replica) && last.timeMs() - replica.lastFetchMs() < MAX_LAG_MS;
        return isFetching ? Progress.BEHIND : Progress.SILENT;
    }

    /** Returns true if watching any longer is unlikely to change the result. */
    boolean isComplete() {
        boolean areNamesakesSettled =
                namesakes().allMatch(replica -> hasFetchedSinceStart(replica) || !last.isRecent(replica.lastFetchMs()));
        return durationMs() >= MAX_DURATION_MS
                || (areNamesakesSettled
                        && last.fetchedSince(QuorumSample.NEVER).stream().allMatch(this::isSettled));
    }

    /** The leader also keeps listing a node's replaced disk for minutes, so each entry must prove that it is alive. */
    List<NodeProblem> findDuplicateIds() {
        Map<Integer, List<String>> directoriesByNode = namesakes()
                .filter(this::hasFetchedSinceStart)
                .collect(Collectors.groupingBy(
                        Replica::id,
                        Collectors.mapping(replica -> replica.directoryId().toString(), Collectors.toList())));
        return directoriesByNode.entrySet().stream()
                .filter(node -> node.getValue().size() > 1)
                .map(node -> new NodeProblem(
                        NodeProblem.Kind.DUPLICATE_ID, node.getKey(), String.join(",", node.getValue())))
                .toList();
    }

    /** Returns the entries that share their node ID with an entry for another directory. */
    private Stream<Replica> namesakes() {
        List<Replica> all =
                Stream.concat(last.voters().stream(), last.observers().stream()).toList();
        return all.stream()
                .filter(replica -> all.stream()
                        .anyMatch(other -> other.id() == replica.id()
                                && !other.directoryId().equals(replica.directoryId())));
    }

    private boolean hasFetchedSinceStart(Replica replica) {
        return replica.lastFetchMs() > first.timeMs() + QuorumSample.HELD_FETCH_MS;
    }

    /** Only the voters that are provably alive and caught up count as live. */
    QuorumHealth toHealth() {
        return new QuorumHealth(
                last.leader(),
                last.voterIds(),
                votersWith(Progress.CAUGHT_UP),
                votersWith(Progress.SILENT),
                last.observerIds(),
                "");
    }

    private List<Integer> votersWith(Progress progress) {
        return last.voterIds().stream().filter(id -> progressOf(id) == progress).toList();
    }

    private boolean isSettled(int node) {
        boolean isLongSilent = durationMs() >= MIN_DURATION_MS && fetchAgeMs(node) > MAX_FETCH_AGE_MS;
        return durationMs() > 0 && (isLongSilent || progressOf(node) == Progress.CAUGHT_UP);
    }

    private long fetchAgeMs(int node) {
        return last.timeMs() - last.replica(node).lastFetchMs();
    }

    private long durationMs() {
        return last.timeMs() - first.timeMs();
    }
}
