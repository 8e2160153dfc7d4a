package scripts.lib.faults.power;

import java.io.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import java.util.stream.Stream;
import scripts.lib.cluster.embedded.LocalNode;

/** A node that loses its power, and what its disk does not have yet. */
final class DyingNode {
    /** KRaft flushes it before it acknowledges. */
    private static final String METADATA = "__cluster_metadata-0";

    private final LocalNode node;
    private final Map<String, FlushPolicy> policies;

    /** @param policies by topic */
    DyingNode(LocalNode node, Map<String, FlushPolicy> policies) {
        this.node = node;
        this.policies = policies;
    }

    /** Returns the ends of its partitions' logs that are lost. */
    List<DiskCut.End> unflushed(Instant death, Unsynced unsynced, boolean torn) throws IOException {
        Map<String, Long> recoveryPoints = recoveryPoints();
        List<DiskCut.End> ends = new ArrayList<>();
        for (Path folder : partitions()) {
            String partition = folder.getFileName().toString();
            String topic = partition.substring(0, partition.lastIndexOf('-'));
            FlushPolicy policy = policies.getOrDefault(topic, FlushPolicy.NONE).on(node);
            var known = new UnsyncedLog.Death(death, recoveryPoints.getOrDefault(partition, 0L), policy);
            new UnsyncedLog(folder).lost(known, unsynced, torn).ifPresent(ends::add);
        }
        return ends;
    }

    private List<Path> partitions() throws IOException {
        try (Stream<Path> folders = Files.list(node.data)) {
            return folders.filter(Files::isDirectory)
                    .filter(folder -> folder.getFileName().toString().matches(".+-\\d+"))
                    .filter(folder -> !folder.endsWith(METADATA))
                    .sorted()
                    .toList();
        }
    }

    /** Reads up to which offset the node knew each log to be flushed: a line is topic, partition and offset. */
    private Map<String, Long> recoveryPoints() throws IOException {
        Path file = node.data.resolve("recovery-point-offset-checkpoint");
        Map<String, Long> points = new HashMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] fields = line.split(" ");
            if (fields.length == 3) points.put(fields[0] + "-" + fields[1], Long.valueOf(fields[2]));
        }
        return points;
    }
}
