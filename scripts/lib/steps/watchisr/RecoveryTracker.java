package scripts.lib.steps.watchisr;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.util.Await;

/**
 * Estimates how much data each live broker lacks, by comparing the sizes of its replicas with their leaders'.
 * Retention and compaction run separately on each broker, so even replicas that are in sync can differ in size.
 */
final class RecoveryTracker {
    private static final int INTERVAL_MS = 5_000;

    /** The partitions in which each live broker is behind a live leader. */
    private Map<Integer, List<PartitionReplicas>> behind = Map.of();

    private final Map<Integer, Recovery> measured = new HashMap<>();
    private long measuredNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS);

    synchronized void follow(List<PartitionReplicas> partitions, Set<Integer> serving) {
        behind = new TreeMap<>();
        for (PartitionReplicas partition : partitions) {
            for (int id : partition.replicas()) {
                if (!partition.isr().contains(id) && serving.contains(id) && serving.contains(partition.leader())) {
                    behind.computeIfAbsent(id, any -> new ArrayList<>()).add(partition);
                }
            }
        }
        measured.keySet().retainAll(behind.keySet());
    }

    /** Returns true if it is time to call {@link #measure}. */
    synchronized boolean isDue() {
        return !behind.isEmpty() && Await.millisSince(measuredNanos) >= INTERVAL_MS;
    }

    synchronized List<Recovery> current() {
        List<Recovery> all = new ArrayList<>();
        behind.forEach((id, partitions) -> {
            Recovery last = measured.getOrDefault(id, Recovery.withoutSize(id, 0, Recovery.Progress.MEASURING));
            all.add(new Recovery(id, partitions.size(), last.progress(), last.bytes(), last.bytesPerSecond()));
        });
        return all;
    }

    synchronized void forgetSizes(Recovery.Progress reason) {
        behind.forEach((id, partitions) -> measured.put(id, Recovery.withoutSize(id, partitions.size(), reason)));
        measuredNanos = System.nanoTime();
    }

    void measure(Admin admin, int timeoutMs, Set<String> compacted) throws ExecutionException, InterruptedException {
        Map<Integer, List<PartitionReplicas>> wanted;
        synchronized (this) {
            wanted = behind;
        }
        Set<Integer> brokers = new TreeSet<>(wanted.keySet());
        wanted.values().forEach(partitions -> partitions.forEach(partition -> brokers.add(partition.leader())));

        Map<Integer, Collection<LogDirDescription>> logDirs = new HashMap<>();
        var responses = admin.describeLogDirs(brokers, new DescribeLogDirsOptions().timeoutMs(timeoutMs));
        responses.allDescriptions().get().forEach((id, byPath) -> logDirs.put(id, byPath.values()));

        synchronized (this) {
            for (var node : wanted.entrySet()) {
                Recovery unknown =
                        Recovery.withoutSize(node.getKey(), node.getValue().size(), Recovery.Progress.UNKNOWN);
                measured.put(
                        node.getKey(),
                        estimate(node.getKey(), node.getValue(), logDirs, compacted)
                                .orElse(unknown));
            }
            measuredNanos = System.nanoTime();
        }
    }

    private Optional<Recovery> estimate(
            int node,
            List<PartitionReplicas> partitions,
            Map<Integer, Collection<LogDirDescription>> logDirs,
            Set<String> compacted) {
        boolean hasFailedDisk = logDirs.get(node).stream().anyMatch(logDir -> logDir.error() != null);
        long bytes = 0;
        long possiblyOutdatedBytes = 0;
        for (PartitionReplicas partition : partitions) {
            Optional<Long> own = sizeOf(partition, logDirs.get(node));
            Optional<Long> full = sizeOf(partition, logDirs.getOrDefault(partition.leader(), List.of()));
            if (own.isEmpty() && hasFailedDisk) {
                return Optional.of(Recovery.withoutSize(node, partitions.size(), Recovery.Progress.OFFLINE_DIRECTORY));
            } else if (full.isEmpty()) {
                return Optional.empty();
            }
            bytes += Math.max(0, full.get() - own.orElse(0L));
            possiblyOutdatedBytes += compacted.contains(partition.topic()) ? own.orElse(0L) : 0;
        }

        // A compacted log can have the right size although all of its values are outdated.
        if (possiblyOutdatedBytes > bytes) {
            return Optional.empty();
        }

        Recovery previous = measured.get(node);
        if (previous == null || previous.bytes() == null) {
            return Optional.of(new Recovery(node, partitions.size(), Recovery.Progress.FIRST_ESTIMATE, bytes, null));
        }

        long perSecond = (previous.bytes() - bytes) * 1000 / Await.millisSince(measuredNanos);
        Recovery.Progress direction = perSecond > 0 ? Recovery.Progress.SHRINKING : Recovery.Progress.GROWING;
        return Optional.of(new Recovery(
                node,
                partitions.size(),
                perSecond == 0 ? Recovery.Progress.UNCHANGED : direction,
                bytes,
                Math.abs(perSecond)));
    }

    /** A future replica is a copy that is moving to another directory of the same broker. */
    private static Optional<Long> sizeOf(PartitionReplicas partition, Collection<LogDirDescription> logDirs) {
        return logDirs.stream()
                .map(logDir -> logDir.replicaInfos().get(partition.partition()))
                .filter(replica -> replica != null && !replica.isFuture())
                .map(replica -> replica.size())
                .findFirst();
    }
}
