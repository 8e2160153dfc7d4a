package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.health.NodeProblem.Kind;

/** Checks the brokers' log directories, and finds out which topics they store. */
final class LogDirQuery {
    private static final double MIN_FREE_DISK_RATIO = 0.01;

    private final Map<Integer, KafkaFuture<Map<String, LogDirDescription>>> responses;

    private final List<NodeProblem> problems = new ArrayList<>();
    private final Set<String> topicsOnDisk = new TreeSet<>();
    private final Map<String, List<Integer>> failedBrokersByReason = new TreeMap<>();

    /** Sends the requests. Call {@link #await} before the other methods. */
    LogDirQuery(Admin admin, List<Integer> brokerIds, int timeoutMs) {
        var options = new DescribeLogDirsOptions().timeoutMs(timeoutMs);
        responses = new TreeMap<>(admin.describeLogDirs(brokerIds, options).descriptions());
    }

    void await() throws InterruptedException {
        for (var response : responses.entrySet()) {
            int brokerId = response.getKey();
            try {
                response.getValue().get().forEach((path, logDir) -> checkLogDir(brokerId, path, logDir));
            } catch (ExecutionException e) {
                String reason = Unchecked.reasonFor(e, Unchecked.NEEDS_DESCRIBE);
                failedBrokersByReason
                        .computeIfAbsent(reason, key -> new ArrayList<>())
                        .add(brokerId);
            }
        }
    }

    List<NodeProblem> problems() {
        return problems;
    }

    /** Returns the topics in the log directories, including topics that the principal isn't allowed to describe. */
    Set<String> topicsOnDisk() {
        return topicsOnDisk;
    }

    /** Without the log directories, it is also unknown whether the principal can see all topics. */
    List<Unchecked> unchecked() {
        List<Unchecked> unchecked = new ArrayList<>();
        failedBrokersByReason.forEach((reason, brokerIds) -> {
            String subject = reason.equals(Unchecked.NEEDS_DESCRIBE)
                    ? "the disks and any hidden topics"
                    : "the disks of " + HealthText.nodes("broker", brokerIds);
            unchecked.add(Unchecked.of(subject, reason));
        });
        return unchecked;
    }

    private void checkLogDir(int brokerId, String path, LogDirDescription logDir) {
        for (TopicPartition partition : logDir.replicaInfos().keySet()) {
            topicsOnDisk.add(partition.topic());
        }

        if (logDir.error() != null) {
            problems.add(new NodeProblem(Kind.OFFLINE_DIRECTORY, brokerId, path));
        } else if (isFull(logDir)) {
            problems.add(new NodeProblem(Kind.FULL_DISK, brokerId, path));
        }
    }

    private static boolean isFull(LogDirDescription logDir) {
        long totalBytes = logDir.totalBytes().orElse(0);
        return totalBytes > 0 && logDir.usableBytes().orElse(totalBytes) < MIN_FREE_DISK_RATIO * totalBytes;
    }
}
