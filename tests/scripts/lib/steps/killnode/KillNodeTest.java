package scripts.lib.steps.killnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import scripts.KillNode;
import scripts.common.connection.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Interrupts;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.forecast.StopForecast;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.ExitCodes.Exit;
import support.PlantedBrokers;
import support.Terminal;
import support.TestCluster;

/** Checks kill-node and start-node without a cluster: the commands they run, the impact they report, Ctrl-C. */
class KillNodeTest {
    private static final Duration HANG_LIMIT = Duration.ofSeconds(60);

    /** Even on a busy machine, a command must be able to start its processes before this timeout expires. */
    private static final Duration EXPIRING_TIMEOUT = Duration.ofSeconds(5);

    @TempDir
    Path temp;

    // ---- Values in a command ----

    private static String filled(int id, String host, int port) {
        return External.filled(
                "ssh {host} stop {id} {name} {mode}",
                new Target(id, "kafka01", host, port, "broker", Target.State.UNKNOWN),
                "kill");
    }

    @Test
    void theHelpIsThatOfBothAliases() {
        TestCluster.Run help = TestCluster.run(KillNode::run, "--restore", "--help");
        assertEquals(0, help.code(), help.toString());
        String usage = "Usage: kill-node [OPTION...] NODE...\n       start-node [OPTION...] NODE...\n";
        assertTrue(help.out().contains(usage), help.out());
        assertTrue(help.out().matches("(?s)Examples:\n  ./jbang kill-node .*\n  ./jbang start-node .*"), help.out());
    }

    @Test
    void aHostThatIsNoneIsNotPutIntoACommand() {
        for (String host : List.of(
                "-oProxyCommand=touch${IFS}harm",
                "-l",
                "--",
                "a b",
                "a;b",
                "$(b)",
                "`b`",
                "a\nb",
                "a'b",
                "a%b",
                "\u0430",
                ".",
                "..",
                "",
                "a".repeat(300))) {
            Exit refused = assertThrows(Exit.class, () -> filled(1, host, 9092), host);
            assertEquals(12, refused.code, host);
            assertEquals(1, refused.getMessage().lines().count(), refused.getMessage());
        }
        assertEquals(12, assertThrows(Exit.class, () -> filled(-9, "broker", 9092)).code);
    }

    @Test
    void hostsAndAddressesArePutIntoACommand() {
        for (String host : List.of(
                "broker-1.example.com",
                "broker_1",
                "_kafka.svc.",
                "10.0.0.1",
                "::1",
                "fe80::1%eth0",
                "2001:db8::ff00:42:8329",
                "3com.example")) assertEquals("ssh " + host + " stop 3000 kafka01 kill", filled(3000, host, 9092));
    }

    @Test
    void aControllerWithoutAnAddressNeedsACommandWithoutIt() {
        Target unknown = new Target(3000, "kafka3000", "", -1, "controller", Target.State.UNKNOWN);
        assertEquals("stop 3000", External.filled("stop {id}", unknown, "kill"));
        Exit refused = assertThrows(Exit.class, () -> External.filled("ssh {host}", unknown, "kill"));
        assertTrue(refused.getMessage().contains("Use a command without {host}"), refused.getMessage());
    }

    // ---- Nodes ----

    @Test
    void aNodeIsKnownByEachOfItsNames() throws Exception {
        Target second = new Target(2, "kafka02", "localhost", 1, "broker", Target.State.RUNNING);
        List<Target> known = List.of(new Target(1, "kafka01", "", 1, "", Target.State.RUNNING), second);
        for (String typed : List.of("2", "kafka02", "KAFKA02", "kafka2", "node2", "Node2")) {
            assertEquals(List.of(second), new Selector(null, known).select(List.of(typed)), typed);
        }
    }

    // ---- Commands end ----

    @Test
    void aCommandThatPrintsMuchEndsAndIsQuotedInPart() throws Exception {
        External.run("head -c 10000000 /dev/zero | tr '\\0' x", HANG_LIMIT);
        Exit failed = assertThrows(
                Exit.class,
                () -> External.run("echo first; seq 1 200000; printf '\\033[31mlast\\n'; exit 7", HANG_LIMIT));
        assertEquals(1, failed.code);
        String said = failed.getMessage();
        assertTrue(said.contains("exited with code 7: ") && said.endsWith(" / 200000 / \u001b[31mlast"), said);
        assertTrue(said.length() < 1000, said);
    }

    @Test
    void theErrorOfACommandWithoutOutputIsACompleteSentence() {
        Exit failed = assertThrows(Exit.class, () -> External.run("exit 7", HANG_LIMIT));

        assertEquals("'exit 7' exited with code 7.", failed.getMessage());
    }

    @Tag("slow")
    @Test
    void aCommandThatIsGivenUpEndsWithItsProcesses() throws Exception {
        assumeTrue(Terminal.has("perl"), "this test needs perl to start a session, because macOS has no setsid");

        Path pids = temp.resolve("pids");
        // A child, a grandchild, and a process in its own session.
        String line = ("sleep 301 & echo $! >> PIDS; (sleep 302 & echo $! >> PIDS; wait) &"
                        + " perl -MPOSIX -e 'setsid() > 0 or die $!; exec @ARGV'"
                        + " sh -c 'echo $$ >> PIDS; exec sleep 303' & wait")
                .replace("PIDS", pids.toString());
        Exit missed =
                assertTimeout(HANG_LIMIT, () -> assertThrows(Exit.class, () -> External.run(line, EXPIRING_TIMEOUT)));
        assertEquals(15, missed.code);
        List<Long> started =
                Files.readAllLines(pids).stream().map(Long::valueOf).toList();
        assertEquals(3, started.size());
        for (long pid : started) TestCluster.await("the end of " + pid, () -> !isAlive(pid));
    }

    @Test
    void whatACommandLeavesRunningIsLeft() throws Exception {
        Path pid = temp.resolve("pid");
        assertTimeout(HANG_LIMIT, () -> External.run("sleep 304 & echo $! > " + pid, TestCluster.PATIENCE));
        ProcessHandle left =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).trim())).orElseThrow();
        assertTrue(left.isAlive());
        left.destroyForcibly();
    }

    private static boolean isAlive(long pid) {
        try {
            return !Files.readString(Path.of("/proc/" + pid + "/stat")).matches("(?s).*\\) Z .*");
        } catch (IOException gone) {
            return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
        }
    }

    // ---- Impact ----

    private static final Node[] NODES =
            Stream.of(0, 1, 2, 3).map(i -> new Node(i, "h", 1)).toArray(Node[]::new);

    private static TopicDescription topic(String name, int[]... leaderAndIsr) {
        List<TopicPartitionInfo> partitions = new ArrayList<>();
        for (int[] p : leaderAndIsr) {
            List<Node> isr = Arrays.stream(p).skip(1).mapToObj(i -> NODES[i]).toList();
            partitions.add(new TopicPartitionInfo(partitions.size(), p[0] == 0 ? null : NODES[p[0]], isr, isr));
        }
        return new TopicDescription(name, false, partitions);
    }

    private static String partitions(ImpactModel quorum, Set<Integer> dead, int... killed) {
        List<TopicDescription> topics = List.of(
                topic("a", new int[] {1, 1, 2, 3}, new int[] {2, 2, 3, 1}, new int[] {3, 3, 1, 2}),
                topic("b", new int[] {1, 1}, new int[] {0, 3}));
        Map<String, Integer> minIsrs = Map.of("a", 2, "b", 1);
        var partitions = topics.stream()
                .flatMap(topic -> topic.partitions().stream().map(info -> PartitionReplicas.of(topic.name(), info)))
                .map(partition -> partition.withMinIsr(minIsrs.get(partition.topic()), MinIsrCap.CAPPED));
        var evidence = new StopEvidence(
                quorum.without(dead),
                List.of(),
                partitions.toList(),
                Set.of(),
                Set.of(),
                Set.of(),
                StopEvidence.Survey.NONE);
        var forecast = new StopForecast(evidence, Arrays.stream(killed).boxed().toList());
        Effect effect = ForecastText.aboutPartitions(forecast, 5).getLast();
        String counts = effect.sentence().replaceFirst(" Writes with acks=all stop in .*", "");
        boolean namesTopics = !counts.equals(effect.sentence());
        assertEquals(!counts.contains(" 0 go offline"), effect.isHarmful(), effect.sentence());
        assertEquals(counts.contains(" 0 fall") && !effect.isHarmful(), !namesTopics);
        return counts;
    }

    private static ImpactModel quorum(int leader, List<Integer> alive, int... voters) {
        return new ImpactModel(
                Arrays.stream(voters).boxed().toList(), alive, leader, Set.of(), Set.of(), ImpactModel.LinkFaults.NONE);
    }

    private static ImpactModel combined(int leader) {
        return quorum(leader, List.of(1, 2, 3), 1, 2, 3);
    }

    @Test
    void withAQuorumLeftAnotherReplicaInSyncLeads() {
        assertEquals("Of 5 partitions, 0 fall under min ISR and 1 goes offline.", partitions(combined(2), Set.of(), 1));
        ImpactModel dedicated = quorum(3000, List.of(3000), 3000);
        assertEquals("Of 5 partitions, 3 fall under min ISR and 0 go offline.", partitions(dedicated, Set.of(3), 2));
    }

    @Test
    void withoutAQuorumNobodyLeadsWhatTheKilledOnesLed() {
        // Killing two at once takes the quorum that would elect.
        String counts = "Of 5 partitions, 1 more falls under min ISR and 2 more go offline";
        assertEquals(counts + ".", partitions(combined(1), Set.of(), 2, 3));
        // The quorum is lost already, and node 3 is down with what it led: killing node 1 takes two more.
        assertEquals(
                counts + ", according to the last known metadata.",
                partitions(combined(ImpactModel.NONE), Set.of(3), 1));
    }

    private static void quorum(ImpactModel quorum, Set<Integer> dead, String sentence, boolean isHarmful) {
        Effect effect = ForecastText.aboutQuorum(quorum.without(dead));
        assertEquals(sentence, effect.sentence());
        assertEquals(isHarmful, effect.isHarmful());
    }

    @Test
    void whatIsUnknownIsSaidToBe() {
        ImpactModel lost = quorum(ImpactModel.NONE, List.of());
        quorum(lost, Set.of(101), "The active controller and the voters are unknown.", true);
        ImpactModel configured = quorum(ImpactModel.NONE, List.of(3000, 3001, 3002), 3000, 3001, 3002);
        quorum(
                configured,
                Set.of(3000, 3001),
                "No active controller was found. With this fault, 1 of 3 voters remains.",
                true);
    }

    @Test
    void aMajorityOfVotersIsAQuorum() {
        quorum(combined(1), Set.of(3), "With this fault, 2 of 3 voters remain, so the quorum holds.", false);
        quorum(combined(1), Set.of(2, 3), "With this fault, 1 of 3 voters remains, so the quorum is lost.", true);
        quorum(combined(3), Set.of(3), "With this fault, 2 of 3 voters remain, so the quorum holds.", false);
        ImpactModel oneSilent = quorum(1, List.of(1, 3), 1, 2, 3);
        quorum(oneSilent, Set.of(3), "With this fault, 1 of 3 voters remains, so the quorum is lost.", true);
    }

    @Test
    void theQuorumNeedsWorkingLinksBetweenTheRemainingVoters() {
        Map<String, String> endingsByRule = Map.of(
                "cut 1 2", "1 of 3 voters remains connected despite the cut links, so the quorum is lost.",
                "slow 1 2 5000", "2 of 3 voters remain, but slow links may cost the quorum.");

        endingsByRule.forEach((rule, ending) -> {
            var links = ImpactModel.LinkFaults.parse(List.of(rule));
            Effect effect = ForecastText.aboutQuorum(
                    new ImpactModel(List.of(1, 2, 3), List.of(1, 2, 3), 3, Set.of(), Set.of(), links)
                            .without(Set.of(3)));

            assertTrue(effect.isHarmful() && effect.sentence().endsWith(ending), effect.sentence());
        });
    }

    @Test
    void votersAreReadFromTheirConfiguration() {
        String voters = "3000@controller-1:9093,3001@[::1]:9093, 3002@10.0.0.3:9093";
        assertEquals(
                List.of("3000 controller-1 9093", "3001 ::1 9093", "3002 10.0.0.3 9093"),
                ClusterNodes.parseVoters(voters).stream()
                        .map(voter -> voter.id() + " " + voter.host() + " " + voter.port())
                        .toList());
        assertEquals(List.of(), ClusterNodes.parseVoters(""));
        assertEquals(List.of(), ClusterNodes.parseVoters(null));
    }

    // ---- Ctrl-C ----

    @Test
    void theCommandThatUndoesItReachesTheSameNodes() {
        KillNodeCommand script = new KillNodeCommand();
        script.runner()
                .commandLine
                .parseArgs(
                        "3",
                        "2",
                        "-b",
                        "b:1",
                        "--for",
                        "9s",
                        "--force",
                        "--kill-command",
                        "false",
                        "--start-command",
                        "ssh {host} 'sudo start'");
        String command =
                new FaultReport(script.output, new External(null, null, null), null).undoCommand(List.of(3, 2));
        assertTrue(command.startsWith("./jbang start-node 3 2 "), command);
        assertTrue(
                command.contains(" --bootstrap-server b:1")
                        && command.contains(" --start-command 'ssh {host} '\\''sudo start'\\'''"),
                command);
        assertFalse(
                command.contains("--for") || command.contains("--kill-command") || command.contains("--force"),
                command);
    }

    @Tag("slow")
    @Test
    void ctrlCUndoesATemporaryFaultBeforeKillNodeExits() throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String kill = "--kill-command=touch '" + temp + "/killed-{id}'";
            String start = "--start-command=touch '" + temp + "/started-{id}'";
            var child =
                    TestCluster.child(KillNode.class, "3", "--for=1h", "--force", kill, start, "-b", brokers.address());
            try {
                TestCluster.await("the fault", () -> Files.exists(temp.resolve("killed-3")));
                assertFalse(Files.exists(temp.resolve("started-3")));

                assertEquals(Cli.INTERRUPTED, child.interrupt());
                assertTrue(Files.exists(temp.resolve("started-3")), child.text());
                assertTrue(child.text().contains("Ran the start command for node 3"), child.text());
            } finally {
                child.process().destroyForcibly();
            }
        }
    }

    /** Runs in place of kill-node's work, and ignores interrupts. */
    static class StubbornKillNode extends KillNodeCommand {
        @Override
        public Integer call() {
            return new Stubborn().call();
        }

        public static void main(String... args) {
            Runner runner = new StubbornKillNode().runner();
            runner.limitCleanupTo(() -> Duration.ofMillis(300));
            runner.run(new PrintWriter(System.out, true, UTF_8), new PrintWriter(System.err, true, UTF_8), args);
        }
    }

    @Test
    void killNodeExitsAfterCtrlCEvenIfItsCleanupHangs() throws Exception {
        TestCluster.Child child = TestCluster.child(StubbornKillNode.class, "3");
        try {
            TestCluster.await("it runs", () -> lines(child).contains("up"));

            assertEquals(Cli.INTERRUPTED, child.interrupt());
        } finally {
            child.process().destroyForcibly();
        }
    }

    /** A command of the library that ignores interrupts, with the given patience. */
    @Command(name = "stubborn")
    static class Stubborn implements Callable<Integer> {
        @Mixin
        Cli.Common common = new Cli.Common();

        @Override
        public Integer call() {
            System.out.println("up");
            while (true)
                try {
                    Thread.sleep(60_000);
                } catch (InterruptedException e) {
                    System.out.println("interrupted");
                }
        }

        public static void main(String... args) {
            Stubborn script = new Stubborn();
            script.common.patience = Duration.parse(args[0]);
            new Interrupts(() -> System.out.println("cleaning up"), () -> System.out.println("left"));
            script.common.run(
                    script, new PrintWriter(System.out, true, UTF_8), new PrintWriter(System.err, true, UTF_8));
        }
    }

    private static List<String> lines(TestCluster.Child child) throws IOException {
        return child.text().lines().toList();
    }

    @Test
    void aScriptThatIgnoresCtrlCSaysWhatItDoesAndEndsWhenPatienceIsOver() throws Exception {
        TestCluster.Child child = TestCluster.child(Stubborn.class, "PT0.3S");
        TestCluster.await("it runs", () -> child.text().contains("up"));
        assertEquals(130, child.interrupt());
        assertEquals(Set.of("up", "interrupted", "cleaning up"), Set.copyOf(lines(child)));
    }

    @Test
    void aSecondCtrlCNamesWhatIsLeftAndEndsItAtOnce() throws Exception {
        TestCluster.Child child = TestCluster.child(Stubborn.class, "PT5M");
        TestCluster.await("it runs", () -> child.text().contains("up"));
        new ProcessBuilder("kill", "-INT", "" + child.process().pid()).start().waitFor();
        TestCluster.await("the first", () -> lines(child).size() == 3);
        TestCluster.await("the second", () -> {
            if (child.process().isAlive())
                new ProcessBuilder("kill", "-INT", "" + child.process().pid())
                        .start()
                        .waitFor();
            return !child.process().isAlive();
        });
        assertEquals(130, child.awaitExit());
        assertEquals(
                Set.of("up", "interrupted", "cleaning up"),
                Set.copyOf(lines(child).subList(0, 3)));
        assertEquals(List.of("left"), lines(child).subList(3, 4));
    }

    @Test
    void aKafkaThatDoesNotListANodeIsNotThatNode() throws Exception {
        try (ReachTest.Planted sevenAndEight = new ReachTest.Planted(ReachTest.Kind.LOST)) {
            int port = sevenAndEight.server.getLocalPort();
            var clients = new Clients(new Properties(), TestCluster.PATIENCE, "test");
            List<Node> nodes = List.of(new Node(3, "localhost", port), new Node(7, "localhost", port));
            assertEquals(
                    Map.of(nodes.get(0), PortState.SILENT, nodes.get(1), PortState.RESPONDS),
                    NodeClient.checkAll(clients, nodes, clients.timeoutMs()));
        }
    }
}
