package scripts.lib.clients.group;

import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

@Tag("records")
class FirstRebalanceTest {
    private static final String TOPIC = "first-rebalance";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstMemberRejoinsBeforeItsNextHeartbeat(boolean usesProcesses) throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC);

        GroupOptions options = new GroupOptions();
        options.topic = TOPIC;
        options.group = TOPIC + "-" + usesProcesses;
        options.members = 1;
        options.processes = usesProcesses;
        options.commandProperties =
                List.of("heartbeat.interval.ms=900000", "session.timeout.ms=1000000", "max.poll.interval.ms=1000000");
        ProcessingGroup group = new ProcessingGroup(
                options,
                Connection.of(
                        "resilient-consumer", TestCluster.quiet(), event -> {}, List.of("-b", Cli.Common.LAB_NODES)));
        FutureTask<ProcessingGroup.Summary> consumption = new FutureTask<>(group::consume);
        new Thread(consumption).start();

        try {
            TestCluster.await("the first assignment", group::isShared);
            group.members().add();

            TestCluster.await("both members to own partitions", () -> {
                group.hurryFirstRebalance();
                return group.history().isBalanced(2);
            });
        } finally {
            group.stop();
            consumption.get();
            TestCluster.deleteTopics(List.of(TOPIC));
        }
    }
}
