package scripts.failovermatrix;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.FailoverMatrix;
import scripts.lib.cluster.embedded.NodeSpec;
import support.Golden;
import support.TestCluster;
import toolkit.ScreenTest;

/** Checks which cells failover-matrix runs, and, on a real cluster, its runs, how they resume, and Ctrl-C. */
@Tag("records")
class FailoverMatrixTest {
    @TempDir
    Path folder;

    private static List<String> list(String... args) {
        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, TestCluster.with(args, "--list"));
        assertEquals(0, run.code(), run.toString());
        return run.out().lines().toList();
    }

    @Test
    @Order(1)
    void choicesAreMultipliedAndTheImpossibleIsLeftOut() {
        assertEquals(10, list().size());
        assertEquals(10, Set.copyOf(list()).size());
        assertEquals(List.of("acks=all min-isr=2 idempotent kill-leader fast"), list("--acks", "all"));
        assertEquals(
                List.of(
                        "acks=all min-isr=2 idempotent power-off-last fast",
                        "acks=all min-isr=2 idempotent no-elr power-off-last fast"),
                list("--elr", "true,false", "--fault", "power-off-last"));
        List<String> some =
                list("--acks", "1,all", "--idempotence", "true,false", "--fault", "stop-leader,two-of-three");
        assertEquals(
                List.of(
                        "acks=1 min-isr=2 stop-leader fast",
                        "acks=1 min-isr=2 two-of-three fast",
                        "acks=all min-isr=2 idempotent stop-leader fast",
                        "acks=all min-isr=2 not-idempotent stop-leader fast",
                        "acks=all min-isr=2 idempotent two-of-three fast",
                        "acks=all min-isr=2 not-idempotent two-of-three fast"),
                some);
        for (String bad : List.of(
                "--acks 2",
                "--min-isr 4",
                "--min-isr x",
                "--fault burn",
                "--repeat 0",
                "--rate 0",
                "--timeouts slow",
                "--min-isr 3")) {
            TestCluster.Run run = TestCluster.run(FailoverMatrix::run, TestCluster.with(bad.split(" "), "--list"));
            assertEquals(2, run.code(), bad + ": " + run);
            assertEquals(1, run.err().lines().count(), run.err());
        }
    }

    @Test
    @Order(2)
    void consumersHaveCellsOfTheirOwn() {
        assertEquals(14, list("--consumers").size());
        assertEquals(14, Set.copyOf(list("--consumers")).size());
        assertEquals(
                List.of("at-most-once classic kill-member fast", "at-most-once classic pause-member fast"),
                list("--consumers", "at-most-once"));
        assertEquals(
                List.of(
                        "at-least-once classic kill-coordinator fast",
                        "at-least-once consumer kill-coordinator fast",
                        "exactly-once classic kill-coordinator fast",
                        "exactly-once consumer kill-coordinator fast"),
                list(
                        "--consumers",
                        "at-least-once,exactly-once",
                        "--protocol",
                        "classic,consumer",
                        "--fault",
                        "kill-coordinator"));
        for (String bad : List.of(
                "--consumers twice",
                "--consumers --acks 1",
                "--consumers --protocol share",
                "--consumers --fault two-of-three",
                "--protocol classic",
                "--fault kill-member")) {
            TestCluster.Run run = TestCluster.run(FailoverMatrix::run, TestCluster.with(bad.split(" "), "--list"));
            assertEquals(2, run.code(), bad + ": " + run);
            assertEquals(1, run.err().lines().count(), run.err());
        }
    }

    /** What is up to a program is no choice: only the faults and the topic's settings are. */
    @Test
    @Order(2)
    void aProgramOfYourOwnHasCellsOfItsOwn() {
        assertEquals(
                List.of(
                        "acks=own min-isr=1 kill-leader fast",
                        "acks=own min-isr=1 stop-leader fast",
                        "acks=own min-isr=1 pause-leader fast",
                        "acks=own min-isr=1 two-of-three fast"),
                list("--producer-command", "cat", "--min-isr", "1"));
        assertEquals(
                List.of("own group kill-leader fast", "own group kill-coordinator fast"),
                list("--consumer-command", "cat"));
        for (String bad : List.of(
                "--acks own",
                "--producer-command cat --acks 1",
                "--producer-command cat --rate 5",
                "--producer-command cat --consumers",
                "--producer-command cat --consumer-command cat",
                "--producer-command no-such-program",
                "--consumer-command cat --fault kill-member")) {
            TestCluster.Run run = TestCluster.run(FailoverMatrix::run, TestCluster.with(bad.split(" "), "--list"));
            assertEquals(2, run.code(), bad + ": " + run);
            assertEquals(1, run.err().lines().count(), run.err());
        }
    }

    @Test
    @Order(2)
    void programsOfAListMeetTheSameFaults() throws Exception {
        String programs = Files.writeString(folder.resolve("list"), "one: cat {topic}\ntwo: cat {topic} -n\n")
                .toString();
        assertEquals(
                List.of(
                        "isolate-leader one",
                        "isolate-leader two",
                        "kill-leader one",
                        "kill-leader two",
                        "lose-answers one",
                        "lose-answers two"),
                list("--programs", programs, "--stored", "(.+)"));
        for (String bad : List.of(
                "",
                "--stored x",
                "--stored (.+) --fault two-of-three",
                "--stored (.+) --acks 1",
                "--stored (.+) --rate 5",
                "--stored (.+) --consumers",
                "--stored (.+) --producer-command cat",
                "--stored (.+) --timeouts fast,default",
                "--stored (.+) -b localhost:1",
                "--stored (.+) --runtime docker",
                "--stored (.+) --again three")) {
            String[] args = ("--list --programs " + programs + " " + bad).split(" ");
            TestCluster.Run run = TestCluster.run(FailoverMatrix::run, args);
            assertEquals(2, run.code(), bad + ": " + run);
            assertEquals(1, run.err().lines().count(), run.err());
        }
        assertEquals(
                2,
                TestCluster.run(FailoverMatrix::run, "--again", "one", "--list").code(),
                "without a list");
    }

    private TestCluster.Run matrix(String... args) {
        return TestCluster.run(
                FailoverMatrix::run,
                TestCluster.with(
                        Stream.of(args).anyMatch("--rate"::equals) ? args : TestCluster.with(args, "--rate", "500"),
                        "--fault-duration",
                        "500ms",
                        "--out",
                        folder.resolve("m").toString(),
                        "--data-dir",
                        TestCluster.DATA));
    }

    @Tag("nightly")
    @Test
    @Order(3)
    void runsAreDoneOnceAndTheRestIsDoneLater() throws Exception {
        TestCluster.healthy();
        TestCluster.Run first = matrix("--fault", "stop-leader", "--json").exits(0);
        assertLosesNothing(first);
        Golden.compare("failover-matrix-json", first);
        Golden.compare("failover-matrix", first.code(), folder.resolve("m"));
        for (int id : NodeSpec.IDS) assertTrue(TestCluster.runs(id));
        Path lines = folder.resolve("m/matrix.jsonl");
        String kept = Files.readString(lines);
        Files.writeString(lines, "{\"acks\":\"al", StandardOpenOption.APPEND); // as a killed process would leave it
        TestCluster.Run again = matrix("--fault", "stop-leader").exits(0);
        assertFalse(again.err().contains("1 of 1"), "it has been done: " + again.err());
        assertTrue(
                again.out().contains("stop-leader") && again.err().contains("Skipped 1 damaged line in "),
                again.toString());
        assertTrue(Files.readString(lines).startsWith(kept));
        try (Admin admin = TestCluster.admin()) {
            assertTrue(
                    admin.listTopics().names().get().stream().noneMatch(t -> t.startsWith("matrix-")),
                    "topics are deleted");
        }
        try (var files = Files.list(folder.resolve("m"))) {
            assertEquals(
                    Set.of(".kraft-lab", "matrix.jsonl", "matrix.md", "matrix-conditions.properties"),
                    files.map(f -> f.getFileName().toString()).collect(Collectors.toSet()));
        }
        assertEquals(2, matrix("--timeouts", "fast").code(), "a cluster is up");
        assertEquals(2, matrix("--elr", "false").code(), "its features are not the matrix's");
        assertEquals(2, matrix("--fault", "power-off-last").code(), "it may have another shape");
        TestCluster.createTopic("not_of_a_matrix", "--if-not-exists");
        TestCluster.Run cut = matrix("--fault", "power-off-all").exits(12);
        assertTrue(cut.err().contains("not_of_a_matrix"), cut.err());
        Files.writeString(lines, "{\"acks\":\"al", StandardOpenOption.APPEND);
        matrix("--fault", "stop-leader", "--repeat", "2").exits(0);
        assertEquals(
                4,
                Files.readAllLines(lines).size(),
                "a line that was cut off does not take the next one with it: " + Files.readString(lines));
        assertOtherRunsAreRefused();
    }

    /** On a cluster of its own: one that is up may have others' records. */
    @Tag("nightly")
    @Test
    @Order(4)
    void withoutAFlushAPowerCutOfAllNodesTakesWhatWasAcknowledged() throws Exception {
        String cut = "--acks all --min-isr 2 --fault power-off-all --flush true,false --rate 500 --json --data-dir "
                + TestCluster.HOME.resolve("owned/cluster") + " --out " + folder.resolve("cut");
        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, cut.split(" "));
        assertEquals(0, run.code(), run.toString());
        for (Map<String, Object> cell : TestCluster.ofType(run.events(), "matrix-run")) {
            boolean isFlushed = cell.get("flushed").equals(true);
            assertEquals(isFlushed ? "pass" : "fail", cell.get("verdict"), cell.toString());
            assertEquals(isFlushed, cell.get("lost").equals(0), cell.toString());
        }
    }

    @Tag("nightly")
    @Test
    @Order(4)
    void withoutAcksARunBelowTheMinIsrStillCountsItsRecords() throws Exception {
        String arguments = "--acks 0 --min-isr 3 --fault kill-leader --rate 100 --json --data-dir "
                + TestCluster.HOME.resolve("owned/cluster") + " --out " + folder.resolve("hidden");

        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, arguments.split(" "));

        Map<String, Object> cell =
                TestCluster.ofType(run.events(), "matrix-run").get(0);
        assertTrue(cell.get("indeterminateLanded") instanceof Integer landed && landed > 0, run.toString());
    }

    /** Only the second fault needs links, so the matrix must replace its cluster between the two. */
    @Tag("nightly")
    @Test
    @Order(4)
    void aLeaderIsCutOffWithoutDocker() throws Exception {
        String cut = "--fault stop-leader,disconnect-leader --rate 500 --json --data-dir "
                + TestCluster.HOME.resolve("owned/cluster") + " --out " + folder.resolve("off");
        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, cut.split(" "));
        assertEquals(0, run.code(), run.toString());
        assertEquals(
                List.of("stop-leader pass", "disconnect-leader pass"),
                TestCluster.ofType(run.events(), "matrix-run").stream()
                        .map(cell -> cell.get("fault") + " " + cell.get("verdict"))
                        .toList());
    }

    /** The last node in sync loses records that another one has: only with ELR does that one lead. */
    @Tag("nightly")
    @Test
    @Order(4)
    void eligibleLeadersKeepWhatTheLastReplicaInSyncLoses() throws Exception {
        String cut = "--fault power-off-last --elr true,false --json --data-dir "
                + TestCluster.HOME.resolve("owned/cluster") + " --out " + folder.resolve("last");
        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, cut.split(" "));
        assertEquals(0, run.code(), run.toString());
        List<Map<String, Object>> cells = TestCluster.ofType(run.events(), "matrix-run");
        assertEquals(
                List.of(true, false),
                cells.stream().map(cell -> cell.get("elr")).toList());
        assertEquals(0, cells.get(0).get("lost"), cells.toString());
        assertTrue((int) cells.get(1).get("lost") > 0, cells.toString());
    }

    private static void assertLosesNothing(TestCluster.Run first) throws Exception {
        Map<String, Object> run = first.event("matrix-run");
        assertEquals(
                List.of("all", 2, true, "stop-leader", "found", 1, 0, 0, 0, "pass"),
                Stream.of(
                                "acks",
                                "minIsr",
                                "idempotent",
                                "fault",
                                "timeouts",
                                "run",
                                "lost",
                                "duplicates",
                                "reordered",
                                "verdict")
                        .map(run::get)
                        .toList());
        assertTrue(
                (int) run.get("acknowledged") > 0 && ((Number) run.get("partitionGapMs")).longValue() > 0,
                run.toString());
    }

    @Tag("nightly")
    @Test
    @Order(3)
    void aKilledMembersPartitionsAreProcessedByOthers() throws Exception {
        TestCluster.healthy();
        TestCluster.Run run = matrix("--consumers", "at-least-once", "--fault", "kill-member", "--json");
        assertEquals(0, run.code(), run.toString());
        Map<String, Object> cell = run.event("consumer-matrix-run");
        assertEquals(
                List.of("at-least-once", "classic", "kill-member", 10_000, 0, 0, 0, "pass"),
                Stream.of("mode", "protocol", "fault", "sessionMs", "skipped", "otherAnomalies", "behind", "verdict")
                        .map(cell::get)
                        .toList());
        assertTrue((int) cell.get("processed") > 0, cell.toString());
        assertTrue((int) cell.get("stallMs") > 5000, "others waited for the session's end: " + cell);
        Golden.compare("failover-matrix-of-consumers-json", run);
        Golden.compare("failover-matrix-of-consumers", run.code(), folder.resolve("m"));
        try (Admin admin = TestCluster.admin()) {
            assertTrue(
                    admin.listGroups().all().get().stream()
                            .noneMatch(g -> g.groupId().startsWith("matrix-")),
                    "the group is deleted");
        }
    }

    private void assertOtherRunsAreRefused() {
        TestCluster.Run slower = matrix("--fault", "stop-leader", "--rate", "400");
        assertEquals(2, slower.code(), slower.toString());
        assertTrue(slower.err().contains("used --rate 500 --fault-duration 500ms"), slower.err());
        TestCluster.Run cut = matrix("--fault", "stop-leader,disconnect-leader", "--repeat", "3");
        assertEquals(2, cut.code(), cut.toString());
        assertTrue(
                cut.err().contains("disconnect") && !cut.err().contains(" of 2"),
                "refused before anything is broken: " + cut.err());
    }

    @Tag("nightly")
    @Test
    @Order(5)
    void ctrlCLeavesAWholeClusterAndWhatWasDone() throws Exception {
        TestCluster.healthy();
        TestCluster.Child child = TestCluster.child(
                FailoverMatrix.class,
                "--fault",
                "kill-leader",
                "--fault-duration",
                "10m", // This is longer than interrupt() waits for the exit.
                "--out",
                folder.resolve("m").toString(),
                "--data-dir",
                TestCluster.DATA);
        TestCluster.await(
                "a kill",
                () -> !child.process().isAlive()
                        || NodeSpec.IDS.stream().anyMatch(id -> {
                            try {
                                return !TestCluster.runs(id);
                            } catch (Exception e) {
                                return false;
                            }
                        }));
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(
                child.text().contains("Interrupted. To finish the remaining runs, run './jbang failover-matrix --out"),
                child.text());
        ScreenTest.isPlain(child.text());
        for (int id : NodeSpec.IDS) assertTrue(TestCluster.runs(id), "node " + id);
        try (Admin admin = TestCluster.admin()) {
            TestCluster.await(
                    "its topic is gone",
                    () -> admin.listTopics().names().get().stream().noneMatch(t -> t.startsWith("matrix-")));
        }
    }

    /**
     * Nodes that failover-matrix started are not restored before they end: with two of three killed, that would take
     * longer than the ten seconds that Ctrl-C allows.
     */
    @Tag("nightly")
    @Test
    @Order(6)
    void ctrlCEndsTheNodesOfItsOwn() throws Exception {
        Path data = TestCluster.HOME.resolve("owned/cluster"), nodes = TestCluster.HOME.resolve("owned/matrix");
        TestCluster.Child child = TestCluster.child(
                FailoverMatrix.class,
                "--fault",
                "two-of-three",
                "--fault-duration",
                "10m", // This is longer than interrupt() waits for the exit.
                "--out",
                folder.resolve("m").toString(),
                "--data-dir",
                data.toString());
        TestCluster.await(
                "the loss of two",
                () -> !child.process().isAlive()
                        || Files.exists(nodes.resolve("kafka03/node.json"))
                                && TestCluster.processesOf(nodes).size() == 1);
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(
                child.text().contains("Interrupted. To finish the remaining runs, run './jbang failover-matrix --out"),
                child.text());
        assertEquals(List.of(), TestCluster.processesOf(nodes));
        try (var files = Files.list(folder.resolve("m"))) {
            assertEquals(
                    List.of(".kraft-lab"),
                    files.map(f -> f.getFileName().toString()).toList(),
                    "no ledger is left");
        }
    }
}
