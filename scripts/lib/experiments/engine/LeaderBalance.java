package scripts.lib.experiments.engine;

import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.cli.Cli;

/**
 * Gives the watched partitions back to their preferred leaders. Kafka does so only every five minutes, and until then,
 * a restarted node leads nothing, which would make its next failure look milder than it is.
 */
final class LeaderBalance {
    private LeaderBalance() {}

    /** Returns false if the principal may not elect leaders. */
    static boolean restore(Rig rig) throws Exception {
        Set<TopicPartition> partitions = rig.watch().awaitInSync().topics().entrySet().stream()
                .flatMap(topic -> topic.getValue().stream()
                        .map(partition -> new TopicPartition(topic.getKey(), partition.partition())))
                .collect(Collectors.toSet());

        try (Admin admin = rig.cluster().session.admin()) {
            admin.electLeaders(ElectionType.PREFERRED, partitions).partitions().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof AuthorizationException)) {
                throw e;
            }
            rig.journal().say("done.balance-denied", Cli.reason(e));
            return false;
        }

        rig.watch().await("balanced", now -> now.alive() && now.partitions().allMatch(LeaderBalance::isPreferred));
        return true;
    }

    private static boolean isPreferred(TopicPartitionInfo partition) {
        return partition.leader() != null
                && partition.leader().id() == partition.replicas().getFirst().id();
    }
}
