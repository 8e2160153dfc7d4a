package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.PerfTest;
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

        GroupSettings options = new GroupSettings();
        options.topic = TOPIC;
        options.group = TOPIC + "-" + usesProcesses;
        options.members = 1;
        options.processes = usesProcesses;
        options.commandProperties =
                List.of("heartbeat.interval.ms=900000", "session.timeout.ms=1000000", "max.poll.interval.ms=1000000");
        List<Map<String, Object>> events = new CopyOnWriteArrayList<>();
        Cli.Common session = Connection.of(
                "resilient-consumer", TestCluster.quiet(), events::add, List.of("-b", Cli.Common.LAB_NODES));
        ProcessingGroup group = new ProcessingGroup(options, session, session);
        FutureTask<ProcessingGroup.Summary> consumption = new FutureTask<>(group::consume);
        new Thread(consumption).start();

        try {
            TestCluster.await("the first assignment", group::isShared);
            group.members().add();

            TestCluster.await("both members to own partitions", () -> {
                group.hurryFirstRebalance();
                return group.history().isBalanced(2);
            });

            // Both members have polled again once they have processed and committed new records.
            String load = "--topic " + TOPIC + " --num-records 200 --record-size 10 --throughput -1 --keys 100 -b "
                    + Cli.Common.LAB_NODES;
            TestCluster.run(PerfTest::run, load.split(" ")).exits(Cli.OK);
            try (CatchUpWatch watch = group.watchProgress()) {
                TestCluster.await("the group to catch up", watch::hasCaughtUp);
            }

            List<Object> revoked = events.stream()
                    .filter(event -> "revoked".equals(event.get("change")))
                    .map(event -> event.get("member"))
                    .toList();
            assertEquals(List.of("m-1"), revoked, "the group must rebalance only once");
        } finally {
            group.stop();
            consumption.get();
            TestCluster.deleteTopics(List.of(TOPIC));
        }
    }
}
