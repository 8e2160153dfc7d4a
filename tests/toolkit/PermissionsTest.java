package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.ProbeCluster;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.WatchLeaders;
import scripts.lib.cluster.leaders.LeaderWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.OddCluster;
import support.TestCluster;
import support.TestOrder;

/**
 * Tests the scripts on one node with listeners of every kind: what cannot be reached is exit 10 with the reason, and
 * what is not permitted names the permission.
 */
@Tag("records")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class PermissionsTest {
    @TempDir
    static Path temp;

    private static OddCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = OddCluster.single(temp);
        TestCluster.createTopic(
                "orders", "--partitions", "2", "--replication-factor", "1", "-b", cluster.address("plain"));
        AccessControlEntry describe =
                new AccessControlEntry("User:" + OddCluster.POOR, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
        ResourcePattern orders = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address("plain")))) {
            admin.createAcls(Set.of(new AclBinding(orders, describe))).all().get();
        }
    }

    @AfterAll
    static void end() throws Exception {
        if (cluster != null) cluster.close();
    }

    private static TestCluster.Run poor(TestCluster.Script script, String... options) throws Exception {
        String config = cluster.login(OddCluster.POOR).toString();
        return TestCluster.run(
                script, TestCluster.with(options, "-b", cluster.address("sasl"), "--command-config", config));
    }

    private static void assertFails(TestCluster.Run run, int code, String sentence) {
        assertEquals(code, run.code(), run.toString());
        assertTrue(run.err().contains(sentence), sentence + " expected: " + run);
        assertEquals(1, run.err().lines().count(), "one sentence: " + run.err());
    }

    @Test
    void watchIsrShowsTheTopicsThatMayBeDescribed() throws Exception {
        TestCluster.Run run = poor(WatchIsr::run, "--once", "--until", "in-sync");
        assertEquals(0, run.code(), run.toString());
        assertTrue(
                run.out().startsWith("controller not shown (the principal needs DESCRIBE on the cluster)\n"),
                run.out());
        assertTrue(run.out().contains("in-sync replicas 2 of 2"), run.out());
    }

    @Test
    void whatIsNotPermittedNamesThePermission() throws Exception {
        assertFails(poor(FindController::run), 1, "Grant it DESCRIBE on the cluster");
        assertFails(poor(WatchLeaders::run), 1, "Grant your principal the DESCRIBE permission on the cluster");
        assertFails(
                poor(CreateTopic::run, "invoices", "--replication-factor", "1"), 1, "topic invoices. Grant it CREATE");
        assertFails(
                poor(WatchIsr::run, "--once", "--topic", "secret"), 1, "topic secret. Grant it DESCRIBE on the topic");
        assertFails(poor(ResilientProducer::run, "--topic", "secret"), 1, "the principal needs WRITE on topic secret.");
        assertEquals("", poor(ProbeCluster::run).err(), "it has no topic to delete");
    }

    @Test
    void aProducerThatMayNotWriteSaysWhichPermissionItLacks() throws Exception {
        String sentence = ": the principal needs WRITE on topic orders.";
        for (String acks : List.of("all", "1")) {
            TestCluster.Run run =
                    poor(ResilientProducer::run, "--topic", "orders", "--count", "3", "--rate", "100", "--acks", acks);
            assertEquals(16, run.code(), run.toString());
            List<String> errors = run.out().lines().sorted().toList(); // answers of several leaders come in any order
            assertEquals(
                    List.of("Error sending 1" + sentence, "Error sending 2" + sentence, "Error sending 3" + sentence),
                    errors,
                    run.toString());
            assertTrue(run.err().endsWith(sentence + "\n"), run.toString());
        }
    }

    @Test
    void whatMayNotBeSeenIsNoEventOfALostController() throws Exception {
        List<Map<String, Object>> events =
                poor(WatchIsr::run, "--until", "in-sync", "--json").events();
        assertEquals(List.of(), TestCluster.ofType(events, "controller"));
        assertEquals(
                "DESCRIBE on the cluster",
                TestCluster.ofType(events, "isr").get(0).get("needs"));
    }

    /** The controllers' listener takes neither TLS nor a login, so the broker is asked for the controller too. */
    @Test
    @Timeout(60)
    void leadersAreWatchedWithTlsAndWithALogin(@TempDir Path folder) throws Exception {
        Path tls = Files.writeString(folder.resolve("tls.properties"), """
            security.protocol=SSL
            ssl.truststore.location=%s
            ssl.truststore.password=secret
            ssl.endpoint.identification.algorithm=
            """.formatted(cluster.keyStore()));
        assertLeadersAreSeen("tls", tls);
        assertLeadersAreSeen("sasl", cluster.login(OddCluster.ADMIN));
    }

    private static void assertLeadersAreSeen(String listener, Path config) throws Exception {
        List<Map<String, Object>> events = new ArrayList<>();
        List<String> options = List.of("-b", cluster.address(listener), "--command-config", "" + config);
        Cli.Common common = Connection.of(
                "watch-leaders",
                TestCluster.quiet(),
                event -> {
                    events.add(event);
                    if (events.size() == 3) {
                        Thread.currentThread().interrupt(); // as Ctrl-C does
                    }
                },
                options);
        assertFalse(new LeaderWatch(common, common, Set.of("orders"), false).watch(), "it was interrupted");
        assertEquals(1, TestCluster.ofType(events, "controller").size(), events.toString());
        List<Map<String, Object>> leaders = TestCluster.ofType(events, "leader");
        assertEquals(2, leaders.size(), events.toString());
        assertTrue(leaders.stream().allMatch(leader -> (int) leader.get("leaderEpoch") >= 0), leaders.toString());
    }

    @Test
    void aDynamicQuorumHasDirectoryIds() throws Exception {
        TestCluster.Run run = TestCluster.run(FindController::run, "--long", "-b", cluster.address("plain"));
        List<String> rows = run.out()
                .lines()
                .skip(1)
                .map(line -> line.replaceAll(" +", " "))
                .toList();
        assertEquals("NODE ROLE LAG CAUGHT UP ENDPOINT DIRECTORY ID", rows.get(0));
        assertTrue(rows.get(1).matches("0 leader .* " + cluster.address("plain") + " [\\w-]{22}"), run.toString());
        run = TestCluster.run(FindController::run, "--json", "-b", cluster.address("plain"));
        Map<?, ?> voter = (Map<?, ?>) ((List<?>) run.events().get(0).get("voters")).get(0);
        assertTrue(rows.get(1).endsWith(" " + voter.get("directoryId")), voter.toString());
    }

    @Test
    void everyScriptThatCannotTalkToTheClusterSaysWhy() {
        List<TestCluster.Script> scripts =
                List.of(FindController::run, WatchIsr::run, CreateTopic::run, ResilientProducer::run);
        for (TestCluster.Script script : scripts) {
            assertFails(
                    TestCluster.run(script, "-b", cluster.address("sasl")), 10, "the broker requires authentication");
            assertFails(TestCluster.run(script, "-b", cluster.address("tls")), 10, "the listener requires TLS");
            assertFails(TestCluster.run(script, "-b", cluster.address("lost")), 10, "nowhere.invalid");
        }
    }

    @Test
    void aLoginThatIsRefusedIsNoQuestionOfTheQuorum(@TempDir Path folder) throws Exception {
        String right = Files.readString(cluster.login(OddCluster.ADMIN));
        Path wrong = Files.writeString(folder.resolve("wrong.properties"), right.replace("\"admin\";", "\"guessed\";"));
        Path distrustful = Files.writeString(folder.resolve("tls.properties"), "security.protocol=SSL\n");
        List<TestCluster.Script> scripts =
                List.of(FindController::run, WatchIsr::run, CreateTopic::run, ProbeCluster::run, WatchLeaders::run);
        for (TestCluster.Script script : scripts) {
            assertRefused(script, cluster.address("sasl"), wrong, "Authentication failed");
            assertRefused(script, cluster.address("tls"), distrustful, "certification path");
        }
    }

    private static void assertRefused(TestCluster.Script script, String address, Path config, String reason) {
        TestCluster.Run run =
                TestCluster.run(script, "-b", address, "--command-config", config.toString(), TestCluster.PATIENT);
        assertFails(run, 10, reason);
        assertTrue(run.err().contains(address), run.toString());
    }

    @Test
    void aControllersPortAnswersAboutTheQuorumAndNothingElse() {
        String controller = cluster.address("controller");
        for (String option : List.of(TestCluster.PATIENT, "--long", "--json")) {
            TestCluster.Run asked = TestCluster.run(FindController::run, "-b", controller, option);
            assertEquals(0, asked.code(), asked.toString());
            assertEquals(
                    "Found a controller at " + controller + ". Querying the controllers directly.",
                    asked.err().strip());
        }
        for (TestCluster.Script script :
                List.<TestCluster.Script>of(WatchIsr::run, CreateTopic::run, ProbeCluster::run)) {
            assertFails(TestCluster.run(script, "-b", controller), 10, "the port belongs to a controller");
        }
        TestCluster.Run both = TestCluster.run(FindController::run, "-b", controller + "," + cluster.address("plain"));
        assertEquals("0 0", both.code() + " " + both.out().strip(), both.toString());
    }

    @Test
    void topicsAreGivenAsArgumentsOrAsOptions() {
        String[] where = {
            "-b", cluster.address("plain"), "--partitions", "2", "--replication-factor", "1", "--if-not-exists"
        };
        assertEquals(
                0,
                TestCluster.run(CreateTopic::run, TestCluster.with(where, "--topic", "orders", "--topic", "audit"))
                        .code());
        assertEquals(
                0,
                TestCluster.run(CreateTopic::run, TestCluster.with(where, "--topic", "orders", "orders"))
                        .code());
        TestCluster.Run both =
                TestCluster.run(CreateTopic::run, TestCluster.with(where, "--topic", "orders", "invoices"));
        assertFails(both, 2, "specify different topics");
    }
}
