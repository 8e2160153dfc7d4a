package scripts.lib.faults.power;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Collectors;
import jdk.jfr.consumer.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.CheckDelivery;
import scripts.CheckProcessing;
import scripts.CheckReplicas;
import scripts.PerfTest;
import scripts.PowerOff;
import scripts.ResilientConsumer;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.resilientproducer.Sender;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.Golden;
import support.TestCluster;

/** Cuts the power of nodes, and compares what their disks lost with what they had really flushed. */
@Tag("lab")
class PowerOffTest {
    private static final String NOT_FLUSHED = "power-default";
    private static final String FLUSHED = "power-flushed";

    @TempDir
    Path folder;

    private static TestCluster.Run powerOff(int code, String... args) {
        TestCluster.Run run = TestCluster.run(PowerOff::run, TestCluster.with(args, "--data-dir", TestCluster.DATA));
        assertEquals(code, run.code(), run.toString());
        return run;
    }

    private Path load(String topic, int records, String acks) {
        Path ledger = folder.resolve(topic + ".jsonl");
        String load = "--topic " + topic + " --num-records " + records + " --record-size 100 --throughput 4000"
                + " --command-property batch.size=1000 acks=" + acks + " --ledger " + ledger;
        TestCluster.run(PerfTest::run, load.split(" ")).exits(0);
        return ledger;
    }

    private static void assertDelivery(int code, Path ledger) {
        // A check of a ledger with lost records may wait for them until the timeout.
        String timeout = code == 0 ? TestCluster.PATIENT : "--timeout=5s";
        TestCluster.Run check = TestCluster.run(CheckDelivery::run, ledger.toString(), timeout);
        assertEquals(code, check.code(), check.toString());
    }

    private static void startAll() throws Exception {
        TestCluster.startNode("all").exits(0);
        TestCluster.awaitInSync();
    }

    /** Has a node's JVM record its fsyncs. */
    private static void jcmd(int node, String... command) throws Exception {
        List<String> line = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString()));
        line.add("" + TestCluster.node(node).get("pid"));
        line.addAll(List.of(command));
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertTrue(process.waitFor(120, TimeUnit.SECONDS) && process.exitValue() == 0, printed);
    }

    /** Returns the partitions of which a node has flushed a log, by the JVM's own record of its fsyncs. */
    private Set<String> flushedPartitions(int node) throws Exception {
        Path recording = folder.resolve("fsyncs.jfr");
        jcmd(node, "JFR.dump", "name=fsyncs", "filename=" + recording);
        return RecordingFile.readAllEvents(recording).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .map(event -> Path.of(event.getString("path")))
                .filter(file -> file.toString().endsWith(".log"))
                .map(file -> file.getParent().getFileName().toString())
                .collect(Collectors.toSet());
    }

    @Tag("nightly")
    @Test
    void allAtOnceLoseWhatTheyHadNotFlushed() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(NOT_FLUSHED, "--partitions", "3", "--if-not-exists");
        TestCluster.createTopic(FLUSHED, "--partitions", "3", "--config", "flush.messages=1", "--if-not-exists");
        Path settings = Files.writeString(folder.resolve("fsyncs.jfc"), """
            <?xml version="1.0" encoding="UTF-8"?>
            <configuration version="2.0"><event name="jdk.FileForce">
              <setting name="enabled">true</setting><setting name="threshold">0 ms</setting>
            </event></configuration>
            """);
        jcmd(1, "JFR.start", "name=fsyncs", "settings=" + settings);
        Path lost = load(NOT_FLUSHED, 4000, "all");
        Path kept = load(FLUSHED, 4000, "all");
        Set<String> flushed = flushedPartitions(1);
        for (int partition = 0; partition < 3; partition++) {
            assertTrue(flushed.contains(FLUSHED + "-" + partition), flushed.toString());
            assertFalse(flushed.contains(NOT_FLUSHED + "-" + partition), flushed.toString());
        }

        Path group = folder.resolve("group.jsonl");
        consume(NOT_FLUSHED, group);
        assertTrue(powerOff(12, "all").err().contains("--force"));
        TestCluster.Run cut = powerOff(0, "all", "--force", "--json");
        Golden.compare("power-off", cut);
        List<Map<String, Object>> cuts = TestCluster.ofType(cut.events(), "power-cut");
        assertEquals(3, cuts.size());
        cuts.forEach(one -> assertTrue((Integer) one.get("records") >= 4000, one.toString()));
        startAll();
        assertDelivery(13, lost);
        assertDelivery(0, kept);
        load(NOT_FLUSHED, 400, "all"); // these get offsets of lost ones
        consume(NOT_FLUSHED, group);
        TestCluster.Run check = TestCluster.run(CheckProcessing::run, group.toString(), "--json");
        Map<String, Object> verdict = check.event("processing-verdict");
        assertEquals(List.of(0, 0), List.of(check.code(), verdict.get("processedTwice")), check.toString());
        assertTrue((Integer) verdict.get("lostSince") >= 400, check.toString());
    }

    private static void consume(String topic, Path ledger) {
        String options =
                "--topic " + topic + " --group " + topic + " --until-caught-up --duration 60s --ledger " + ledger;
        TestCluster.run(ResilientConsumer::run, options.split(" ")).exits(0);
    }

    @Test
    void oneNodeLosesNothingThatOthersHave() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("power-one", "--partitions", "3", "--if-not-exists");
        Path ledger = load("power-one", 4000, "all");
        TestCluster.Run preview = powerOff(0, "leader:power-one-0", "--dry-run");
        assertTrue(preview.err().matches("(?s).*kafka0\\d would lose \\d{4,} unflushed records.*"), preview.toString());
        TestCluster.Run cut = powerOff(0, "leader:power-one-0", "--torn");
        assertTrue(cut.out().matches("kafka0\\d lost \\d{4,} unflushed records in \\d+ partitions.\\R"));
        startAll();
        assertDelivery(0, ledger);
        TestCluster.run(CheckReplicas::run, "--topic", "power-one", "--data-dir", TestCluster.DATA)
                .exits(0);
    }

    /** With acks=1 the leader alone has a record for a while: here its followers are paused meanwhile. */
    @Tag("nightly")
    @Test
    void whatOnlyTheLeaderHadIsLostWithIt() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("power-leader", "--partitions", "1", "--if-not-exists");
        TestCluster.awaitInSync();
        Path ledger = folder.resolve("leader.jsonl");
        String options = "--topic power-leader --acks 1 --rate 200 --ledger " + ledger;
        Sender producer = TestSenders.quiet(options.split(" "));
        Future<?> producing = Executors.newSingleThreadExecutor().submit(producer::produce);
        int leader = leaderOf("power-leader");
        String[] followers = NodeSpec.IDS.stream()
                .filter(id -> id != leader)
                .map(String::valueOf)
                .toArray(String[]::new);
        assertEquals(
                0,
                TestCluster.killNode(TestCluster.with(followers, "--mode", "pause", "--force"))
                        .code());
        long paused = System.nanoTime();
        assertTrue(producer.awaitAckAfter(0, paused, TestCluster.PATIENCE));
        powerOff(0, "" + leader, "--force");
        assertEquals(
                0,
                TestCluster.startNode(TestCluster.with(followers, "--no-wait")).code());
        startAll();
        producer.stop();
        producing.get();
        assertDelivery(13, ledger);
    }

    private static int leaderOf(String topic) throws Exception {
        try (var admin = TestCluster.admin()) {
            var description =
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
            return description.partitions().get(0).leader().id();
        }
    }

    // ---- Interrupted ----

    private static final int LOGS = 300;

    /** Cuts the disk of a made-up node, as a process that can be killed. */
    static class Cutter {
        public static void main(String... args) throws Exception {
            LocalNode node = node(Path.of(args[0]));
            List<DiskCut.End> ends = new ArrayList<>();
            for (int i = 0; i < LOGS; i++) ends.add(new DiskCut.End(log(node, i), 1000 + i, 1));
            System.out.println("begins");
            new DiskCut(node).make(ends);
            System.out.println("done");
        }
    }

    private static LocalNode node(Path dataDir) {
        return new LocalNode(ClusterShape.before().nodes().get(0), dataDir);
    }

    private static Path log(LocalNode node, int partition) {
        return node.data.resolve("t-" + partition + "/00000000000000000000.log");
    }

    private static byte[] before(int partition) {
        byte[] bytes = new byte[20_000];
        new Random(partition).nextBytes(bytes);
        return bytes;
    }

    private static void assertWhole(LocalNode node) throws Exception {
        for (int i = 0; i < LOGS; i++) assertArrayEquals(before(i), Files.readAllBytes(log(node, i)), "partition " + i);
    }

    private static void assertCut(LocalNode node) throws Exception {
        for (int i = 0; i < LOGS; i++) {
            assertArrayEquals(Arrays.copyOf(before(i), 1000 + i), Files.readAllBytes(log(node, i)), "partition " + i);
        }
    }

    private LocalNode fill(String name) throws IOException {
        LocalNode node = node(folder.resolve(name));
        for (int i = 0; i < LOGS; i++) {
            Files.createDirectories(log(node, i).getParent());
            Files.write(log(node, i), before(i));
        }
        return node;
    }

    /** Returns a process that has begun to cut. */
    private static TestCluster.Child cutter(LocalNode node) throws Exception {
        TestCluster.Child child =
                TestCluster.child(Cutter.class, node.folder.getParent().toString());
        TestCluster.await("the cut", () -> child.text().contains("begins"));
        return child;
    }

    /** Kills the script at ten moments of the cut: each time the disk is whole, cut, or refused until it is either. */
    @Tag("soak") // Repeats the kill at ten moments.
    @Test
    void aKilledPowerOffLeavesADiskAsBeforeOrAsAfter() throws Exception {
        long whole = System.nanoTime();
        TestCluster.Child uninterrupted = cutter(fill("whole"));
        TestCluster.await("the end", () -> uninterrupted.text().contains("done"));
        long stepMs = (System.nanoTime() - whole) / 10_000_000 + 1;
        Map<DiskCut.State, Integer> seen = new EnumMap<>(DiskCut.State.class);
        for (int step = 0; step < 10; step++) {
            LocalNode node = fill("cut-" + step);
            TestCluster.Child child = cutter(node);
            Thread.sleep(step * stepMs); // the moment is what is tried
            child.process().destroyForcibly().waitFor();

            DiskCut cut = new DiskCut(node);
            seen.merge(cut.state(), 1, Integer::sum);
            switch (cut.state()) {
                case WHOLE -> assertWhole(node);
                case MADE -> assertCut(node);
                case HALF_MADE -> {
                    Cli.Exit refused = assertThrows(Cli.Exit.class, node::requireUnusedData);
                    assertTrue(
                            refused.getMessage().contains("power cut on kafka01 was interrupted"),
                            refused.getMessage());
                    cut.complete();
                    assertCut(node);
                }
            }
            if (cut.state() == DiskCut.State.MADE) cut.undo();
            assertWhole(node);
            assertEquals(DiskCut.State.WHOLE, cut.state());
        }
        assertTrue(seen.size() > 1, "every kill met the same state: " + seen);
    }

    @Test
    void whatWasLostIsNotGivenBackToALogThatHasGoneOn() throws Exception {
        LocalNode node = fill("gone-on");
        DiskCut cut = new DiskCut(node);
        cut.make(List.of(new DiskCut.End(log(node, 1), 1000, 1), new DiskCut.End(log(node, 2), 1000, 1)));
        Files.write(log(node, 2), new byte[5], StandardOpenOption.APPEND);
        assertThrows(Cli.Exit.class, cut::undo);
        assertEquals(List.of(1000L, 1005L), List.of(Files.size(log(node, 1)), Files.size(log(node, 2))));
        assertEquals(DiskCut.State.MADE, cut.state());
    }

    @Tag("nightly")
    @Test
    void aHalfMadeCutIsRefusedByStartNodeAndCompletedByPowerOff() throws Exception {
        TestCluster.healthy();
        int node = TestCluster.follower();
        powerOff(0, "" + node);
        Path cut = Path.of(TestCluster.DATA, NodeSpec.name(node), "power-cut");
        Files.move(cut.resolve("made.properties"), cut.resolve(LocalNode.HALF_MADE));
        TestCluster.Run refused = TestCluster.startNode("" + node).exits(12);
        assertTrue(refused.err().contains("To complete it, run power-off again"), refused.err());
        assertTrue(powerOff(1, "" + node).err().contains("its unflushed data has been discarded"));
        assertTrue(powerOff(0, "" + node, "--undo").out().contains("its data is intact"));
        startAll();
        assertFalse(Files.exists(cut));
    }
}
