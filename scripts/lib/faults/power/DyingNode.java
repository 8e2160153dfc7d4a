package scripts.lib.faults.power;

import java.io.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import scripts.lib.cluster.embedded.LocalNode;

/** A node that loses its power, and what its disk does not have yet. */
record DyingNode(LocalNode node, Map<String, FlushPolicy> policiesByTopic) {
    /** Returns the ends of its partitions' logs that are lost. KRaft always flushes the metadata log. */
    List<DiskCut.End> unflushed(Instant death, Unsynced unsynced, boolean torn) throws IOException {
        Map<String, Long> recoveryPoints = recoveryPoints();
        List<DiskCut.End> ends = new ArrayList<>();
        for (String partition : node.partitions()) {
            Path folder = node.data.resolve(partition);
            String topic = partition.substring(0, partition.lastIndexOf('-'));
            FlushPolicy policy =
                    policiesByTopic.getOrDefault(topic, FlushPolicy.NONE).on(node);
            var known = new UnsyncedLog.Death(death, recoveryPoints.getOrDefault(partition, 0L), policy);
            new UnsyncedLog(folder).lost(known, unsynced, torn).ifPresent(ends::add);
        }
        return ends;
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
