package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.Nodes;
import scripts.WatchIsr;
import scripts.WatchLeaders;
import scripts.lib.core.util.Daemons;
import support.ChildArchive;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Tests what scripts make of clusters that know less than the version they are written for. */
@Tag("slow")
@Tag("nightly")
class KafkaVersionsTest {
    private static TestCluster.Run ask(PlantedBrokers brokers, TestCluster.Script script, String... args) {
        TestCluster.Run run = TestCluster.run(script, TestCluster.with(args, "-b", brokers.address()));
        assertEquals(0, run.code(), run.toString());
        return run;
    }

    private static final String[] DRY = {"controller", "--dry-run", "--kill-command", "false"};

    @ParameterizedTest
    @EnumSource
    void aClusterIsSeenWithWhatItsVersionTells(PlantedBrokers.Kind kind) throws Exception {
        boolean hasQuorum = kind != PlantedBrokers.Kind.ZOOKEEPER;
        try (PlantedBrokers brokers = new PlantedBrokers(kind, 0)) {
            String none = "no KRaft quorum reported";
            List<String> state = List.of(
                    hasQuorum ? "controller 2 epoch 7" : none,
                    "brokers 1,2,3",
                    "online 3 of 3",
                    "URP 0",
                    "in-sync replicas 9 of 9 (t 9 of 9)");
            assertEquals(
                    state, ask(brokers, WatchIsr::run, "--once").out().lines().toList());
            ask(brokers, WatchIsr::run, "--until", "in-sync");

            String voters = hasQuorum
                    ? "With this fault, 2 of 3 voters remain, so the quorum holds."
                            + " The links between the remaining nodes can't be checked."
                    : "The cluster reports no KRaft quorum.";
            String victim = "node 2 (kafka02)" + (hasQuorum ? ", the active controller" : "");
            boolean isRefused = kind == PlantedBrokers.Kind.PART_LISTENER;
            String impact = TestCluster.run(KillNode::run, TestCluster.with(DRY, "-b", brokers.address()))
                    .exits(isRefused ? 12 : 0)
                    .err();
            String ending = isRefused
                    ? "More partitions may reject writes, because the state of broker 3 is unknown."
                            + " This client can't reach the next leader of t-2.\nThis fault requires --force. "
                    : "This assumes that the other in-sync replicas work, which './jbang health -b " + brokers.address()
                            + " --restart 2' checks.\n";
            String partitions = " Of 3 partitions, 0 fall under min ISR and 0 go offline. ";
            assertEquals("Would kill " + victim + ".\n" + voters + partitions + ending + "Nothing was done.\n", impact);

            TestCluster.Run controller = ask(brokers, FindController::run);
            assertEquals("2", controller.out().strip());
            assertEquals(hasQuorum, controller.err().isEmpty(), controller.err());

            String[] four = {"four", "--replication-factor", "4", "-b", brokers.address()};
            String refusal = TestCluster.run(CreateTopic::run, four).err();
            assertTrue(refusal.contains(" brokers are registered (1, 2"), refusal);
        }
    }

    /** Kafka's client may wait for minutes if it is closed while it still asks a broker that is dead. */
    @Test
    void aBrokerThatWasJustKilledIsNotWaitedFor() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_7, 0)) {
            brokers.portOfThird = OptionalInt.of(Ports.reserve());

            TestCluster.Run nodes = assertTimeoutPreemptively(
                    Duration.ofMinutes(1), () -> ask(brokers, Nodes::run, "--runtime", "external", "--timeout", "10m"));

            assertTrue(nodes.out().contains(":" + brokers.portOfThird.getAsInt()), nodes.toString());
        }
    }

    @Test
    void untilWaitsForAClusterThatDoesNotListenYet() throws Exception {
        int port = Ports.reserve();
        String[] until = {"--until", "in-sync", "--timeout", "1s", "-b", "localhost:" + port};
        TestCluster.Run none = TestCluster.run(WatchIsr::run, until);
        assertEquals(10, none.code(), none.toString());
        assertTrue(none.err().contains("nothing is listening there"), none.err());

        until[3] = "2m";
        Future<TestCluster.Run> waiting =
                CompletableFuture.supplyAsync(() -> TestCluster.run(WatchIsr::run, until), Daemons.NEW_THREAD);
        assertThrows(TimeoutException.class, () -> waiting.get(700, TimeUnit.MILLISECONDS));
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, port)) {
            assertEquals(0, waiting.get().code(), waiting.get().toString());
        }
    }

    /** With {@code &&} behind it, the next node goes down. */
    @Test
    void nobodyIsToldThatTopicsAreInSyncWhichHeMayNotSee() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_9, 0)) {
            List<String> until = List.of("--until", "in-sync", "-b", brokers.address());
            String seen = "0 Checked 1 topic with 3 partitions. Only topics that the principal is authorized to see are"
                    + " included.\n";
            assertInSync(seen, until);
            brokers.hidesTopics = true;
            brokers.deniedTopics = Set.of("t");
            String hidden = "14 Cannot tell whether the topics that ACLs hide are in sync. Grant the principal DESCRIBE"
                    + " on all topics, or choose some with --topic.\n";
            assertInSync(hidden, until);
            brokers.storedTopic = Optional.empty();
            assertInSync(hidden, until);
            brokers.storedTopic = Optional.of("__consumer_offsets");
            assertInSync("0 ", until);
        }
    }

    private static void assertInSync(String expected, List<String> until) {
        for (String[] once : new String[][] {{}, {"--once"}}) {
            TestCluster.Run run = TestCluster.run(WatchIsr::run, TestCluster.with(once, until.toArray(String[]::new)));
            assertEquals(expected, run.code() + " " + run.err());
        }
    }

    /** It has nothing to print, and so does not see it by itself. */
    @Test
    void aWatchOfAQuietClusterEndsWithItsReader() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_7, 0)) {
            awaitEndWithoutReader("\"isr\"", WatchIsr.class, "--json", "-b", brokers.address());
            awaitEndWithoutReader("in-sync replicas", WatchIsr.class, "-b", brokers.address());
            awaitEndWithoutReader("\"controller\"", FindController.class, "--watch", "--json", "-b", brokers.address());
            awaitEndWithoutReader("\"partition\":2", WatchLeaders.class, "--json", "-b", brokers.address());
        }
    }

    /** @param last is in the last line that it prints while nothing changes */
    private static void awaitEndWithoutReader(String last, Class<?> script, String... args) throws Exception {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.add(script.getName());
        command.addAll(List.of(args));
        Process watch = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            for (String line = ""; !line.contains(last); ) {
                line = Objects.requireNonNull(watch.inputReader().readLine(), script + " has ended");
            }
            watch.getInputStream().close();
            assertTrue(watch.waitFor(60, TimeUnit.SECONDS), script + " goes on");
            assertEquals(0, watch.exitValue());
        } finally {
            watch.destroyForcibly();
        }
    }
}
