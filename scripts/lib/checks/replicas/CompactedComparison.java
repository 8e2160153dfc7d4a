package scripts.lib.checks.replicas;

import java.io.IOException;
import java.util.*;

/**
 * Compares the replicas of a partition of a compacted topic by the latest value of each key. As elsewhere, what most of
 * the replicas in sync agree on is right; where two disagree, what the leader has.
 */
final class CompactedComparison {
    private final ReplicaComparison.Task task;
    private final Map<Integer, ReplicaLog> logs;
    private final Map<Integer, CompactedReplica> replicas = new TreeMap<>();
    private final List<ReplicaFinding> findings = new ArrayList<>();

    /** @param logs the replicas, by the ids of their nodes */
    CompactedComparison(ReplicaComparison.Task task, Map<Integer, ReplicaLog> logs) {
        this.task = task;
        this.logs = logs;
    }

    List<ReplicaFinding> run() throws IOException {
        for (int node : logs.keySet()) read(node);
        // Where old segments are deleted as well, each node does that at another time.
        long start = replicas.keySet().stream()
                .mapToLong(node -> logs.get(node).start())
                .max()
                .orElse(0);
        replicas.values().forEach(replica -> replica.keepFrom(start));
        CompactedReplica right = task.voters(replicas.keySet()).stream()
                .max(Comparator.comparing(this::votes).thenComparing(node -> node == task.leader()))
                .map(replicas::get)
                .orElse(null);
        replicas.forEach((node, replica) -> {
            if (!replica.isSame(right)) {
                long offset = replica.firstDifference(right);
                add(node, ReplicaFinding.Kind.DIFFERENT, offset, logs.get(node).end());
            }
        });
        return findings;
    }

    private void read(int node) throws IOException {
        ReplicaLog log = logs.get(node);
        CompactedReplica replica = new CompactedReplica(log, task.end());
        if (log.isUnreachable()) {
            findings.add(
                    new ReplicaFinding(task.partition(), node, ReplicaFinding.Kind.UNREACHABLE, task.end(), log.end()));
        } else if (replica.corrupt().isPresent()) {
            ReplicaBatch corrupt = replica.corrupt().get();
            add(node, ReplicaFinding.Kind.CORRUPT, corrupt.first(), corrupt.place());
        } else {
            replicas.put(node, replica);
        }
    }

    private long votes(int candidate) {
        CompactedReplica one = replicas.get(candidate);
        return task.voters(replicas.keySet()).stream()
                .filter(node -> one.isSame(replicas.get(node)))
                .count();
    }

    private void add(int node, ReplicaFinding.Kind kind, long offset, String place) {
        findings.add(new ReplicaFinding(task.partition(), node, task.kind(node, kind), offset, place));
    }
}
