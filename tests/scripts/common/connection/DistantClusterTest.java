package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ProbeCluster;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.DashboardProcess;
import support.OwnCluster;
import support.SlowLink;
import support.TestCluster;

/** Runs the commands with their default timeouts through a slow link to a cluster with TLS and SCRAM. */
@Tag("shapes")
@Tag("nightly")
class DistantClusterTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(300);

    private final Path data = TestCluster.HOME.resolve("distant");
    private final OwnCluster cluster = new OwnCluster(data);
    private final List<SlowLink> links = new ArrayList<>();
    private Map<String, String> environment;

    @BeforeEach
    void startBehindSlowLinks(@TempDir Path directory) throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "Only Linux has 127.0.0.2 by default.");
        cluster.up("--security", "sasl-tls");
        for (int id = 1; id <= 3; id++) {
            links.add(new SlowLink(cluster.clientPort(id), ROUND_TRIP));
        }

        Path hosts = Files.writeString(directory.resolve("hosts"), SlowLink.ADDRESS + " localhost\n");
        environment = Map.of(
                "JAVA_TOOL_OPTIONS",
                "-Djdk.net.hosts.file=" + hosts,
                "KAFKA_COMMAND_CONFIG",
                data.resolve("client.properties").toString());
    }

    @AfterEach
    void stop() throws Exception {
        for (SlowLink link : links) {
            link.close();
        }
        TestCluster.cluster(data, "delete");
    }

    @Test
    void aHealthyClusterLooksHealthy() throws Exception {
        String created = assertPrints("All replicas were in sync", CreateTopic.class, "far --partitions 3");
        assertFalse(created.contains("can't be reached"), created);

        assertPrints("Active controller", FindController.class, "--long");
        String watched = assertPrints("in-sync replicas 9 of 9", WatchIsr.class, "--until in-sync");
        assertFalse(
                Pattern.compile("no active|lost|down|respond").matcher(watched).find(), watched);

        assertPrints("the quorum holds. ", KillNode.class, "controller --runtime external --dry-run");
        assertPrints("3 acknowledged", ResilientProducer.class, "--topic far --count 3");
        assertPrints("5 records sent", PerfTest.class, "--topic far --num-records 5 --record-size 9 --throughput -1");
        assertPrints("The cluster is healthy", Health.class, "--timeout 30s");
        String probed = assertPrints("produce acks=all", ProbeCluster.class, "--topic far");
        assertFalse(probed.contains("hangs"), probed);

        try (var dashboard = new DashboardProcess(environment, cluster.withAddress())) {
            TestCluster.await(
                    "the sizes on the dashboard",
                    () -> dashboard
                            .overview()
                            .filter(DistantClusterTest::hasSizes)
                            .isPresent());
            Event overview = dashboard.overview().orElseThrow();
            assertEquals(List.of(), overview.list("headline"));
            assertTrue(overview.whole("controller") > 0);
        }
    }

    private static boolean hasSizes(Event overview) {
        return overview.objects("topics").get(0).objects("partitions").stream()
                .allMatch(partition -> partition.has("bytes") && partition.has("records"));
    }

    private String assertPrints(String expected, Class<?> script, String arguments) throws Exception {
        var child = TestCluster.child(environment, script, cluster.withAddress(arguments.split(" ", -1)));
        int code = child.awaitExit();

        assertEquals(Cli.OK, code, child.text());
        assertTrue(child.text().contains(expected), child.text());
        return child.text();
    }
}
