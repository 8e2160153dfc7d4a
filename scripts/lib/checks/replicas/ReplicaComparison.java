package scripts.lib.checks.replicas;

import java.io.*;
import java.util.*;

/**
 * Compares the replicas of a partition batch by batch, up to the high watermark. What most of the replicas in sync
 * agree on is right; where two disagree, what the leader has. A replica that is not in sync may differ, and will follow
 * the leader when it is back. Of each replica the first difference is reported, since what follows it may have no other
 * cause.
 */
final class ReplicaComparison {
    /** What to compare. @param end the high watermark  @param leader -1 if there is none or it is unknown */
    record Task(String partition, long end, int leader, Set<Integer> inSync) {
        /** Returns what a difference means: only for a replica in sync it is one. */
        ReplicaFinding.Kind kind(int node, ReplicaFinding.Kind inSyncKind) {
            return inSync.isEmpty() || inSync.contains(node) ? inSyncKind : ReplicaFinding.Kind.CATCHING_UP;
        }

        /** Returns whose replicas say what is right: those in sync, or all if none of these can be read. */
        Set<Integer> voters(Set<Integer> readable) {
            Set<Integer> voters = new TreeSet<>(readable);
            voters.retainAll(inSync);
            return voters.isEmpty() ? readable : voters;
        }
    }

    private final Task task;
    private final Map<Integer, ReplicaLog> logs;
    private final Map<Integer, ReplicaBatch> now = new TreeMap<>();
    private final List<ReplicaFinding> findings = new ArrayList<>();

    /** @param logs the replicas, by the ids of their nodes */
    ReplicaComparison(Task task, Map<Integer, ReplicaLog> logs) {
        this.task = task;
        this.logs = new TreeMap<>(logs);
    }

    List<ReplicaFinding> run() throws IOException {
        long offset = start();
        while (offset < task.end && !logs.isEmpty()) {
            ReplicaBatch right = agreed(offset);
            for (int node : List.copyOf(logs.keySet())) compare(node, right, offset);
            if (right == null) break;
            offset = right.last() + 1;
            for (int node : logs.keySet()) now.put(node, logs.get(node).next());
        }
        return findings;
    }

    /** Returns the first offset that all have: retention deletes segments at other times on each node. */
    private long start() throws IOException {
        long start = logs.values().stream().mapToLong(ReplicaLog::start).max().orElse(0);
        for (int node : logs.keySet()) {
            ReplicaBatch batch = logs.get(node).next();
            while (batch != null && batch.last() < start) batch = logs.get(node).next();
            now.put(node, batch);
        }
        return beginning(start);
    }

    /** Returns where the batch begins that has an offset: DeleteRecords may have deleted a part of it. */
    private long beginning(long offset) {
        return now.values().stream()
                .filter(batch -> batch != null && batch.first() < offset)
                .mapToLong(ReplicaBatch::first)
                .max()
                .orElse(offset);
    }

    /** Returns the batch at an offset that most replicas have; null if none has a sound one. */
    private ReplicaBatch agreed(long offset) {
        List<ReplicaBatch> sound = task.voters(now.keySet()).stream()
                .map(now::get)
                .filter(batch -> batch != null && batch.isSound() && batch.first() == offset)
                .toList();
        if (!sound.isEmpty() && sound.stream().allMatch(sound.get(0)::isSame)) {
            return sound.get(0);
        }

        Comparator<ReplicaBatch> byVotes = Comparator.comparing(
                batch -> sound.stream().filter(batch::isSame).count());
        return sound.stream()
                .max(byVotes.thenComparing(batch -> batch == now.get(task.leader)))
                .orElse(null);
    }

    private void compare(int node, ReplicaBatch right, long offset) throws IOException {
        ReplicaBatch batch = now.get(node);
        if (batch != null && right != null && batch.isSame(right)) return;
        boolean isUnreachable = batch == null && logs.get(node).isUnreachable();
        ReplicaFinding.Kind kind =
                isUnreachable ? ReplicaFinding.Kind.UNREACHABLE : task.kind(node, kind(batch, offset));
        String place = batch == null ? logs.get(node).end() : batch.place();
        findings.add(new ReplicaFinding(task.partition, node, kind, offset, place));
        logs.remove(node).close();
        now.remove(node);
    }

    private static ReplicaFinding.Kind kind(ReplicaBatch batch, long offset) {
        if (batch == null) return ReplicaFinding.Kind.SHORT;
        if (!batch.isSound()) return ReplicaFinding.Kind.CORRUPT;
        if (batch.first() < offset) return ReplicaFinding.Kind.EXTRA;
        return batch.first() > offset ? ReplicaFinding.Kind.HOLE : ReplicaFinding.Kind.DIFFERENT;
    }
}
