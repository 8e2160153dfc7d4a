package scripts.lab;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.net.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import scripts.Lab;
import scripts.lib.analysis.report.DashboardTest;
import scripts.lib.analysis.report.ReportTest;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import support.AvoidsDefaultPorts;
import support.TestCluster;
import support.TestOrder;

/** Interrupts and repeats the lab. */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
public class LabTest {
    private final Path data = TestCluster.HOME.resolve("lab"), out = TestCluster.HOME.resolve("run");
    private final String[] args = {
        "--timeouts",
        "fast",
        "--records",
        "2000",
        "--wait-duration",
        "1s",
        "--out",
        out.toString(),
        "--data-dir",
        data.toString()
    };

    @AfterEach
    void runIsOver() throws Exception {
        if (Files.exists(out)) Files.move(out, TestCluster.HOME.resolve("run" + System.nanoTime()));
    }

    /** Checks that each paragraph, list item and heading outside of code has Cyrillic letters. */
    public static void isRussian(String notebook) {
        String prose = notebook.replaceAll("(?ms)^```.*?^```\n", "\n").replaceAll("(?m)^\\|.*\n", "");
        List<String> paragraphs = Stream.of(prose.split("\n\\s*\n|\n(?=- )"))
                .map(String::strip)
                .filter(p -> !p.isEmpty())
                .toList();
        assertTrue(paragraphs.size() > 30, paragraphs.toString());
        for (String p : paragraphs)
            assertTrue(Pattern.compile("\\p{IsCyrillic}").matcher(p).find(), p);
        for (String head : notebook.lines().filter(l -> l.startsWith("| # |")).toList())
            assertFalse(head.replace("ISR", "").matches(".*[A-Za-z]{2}.*"), head);
    }

    @Test
    @Order(0)
    void aTakenPortOfTheDashboardIsOneSentenceBeforeAnythingIsMade() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TestCluster.Run run =
                    TestCluster.run(Lab::run, TestCluster.with(args, "--dashboard=" + taken.getLocalPort()));
            assertEquals(1, run.code(), run.toString());
            assertEquals(
                    "Port " + taken.getLocalPort()
                            + " is already in use. Choose another port with --dashboard=PORT, or use 0 for any free"
                            + " port.\n",
                    run.err());
        }
        assertEquals(
                2,
                TestCluster.run(Lab::run, TestCluster.with(args, "--dashboard", "70000"))
                        .code());
        assertEquals(List.of(false, false), List.of(Files.exists(out), Files.exists(data)), "nothing was made");
    }

    /** A group works beside the producer: no run may report what did not happen. KRAFT_LAB_SOAK_RUNS: how many. */
    @Tag("soak") // Repeats the lab 100 times by default.
    @Test
    @Order(3)
    @Timeout(value = 5, unit = TimeUnit.HOURS)
    void manyRunsRaiseNoFalseAlarm() throws Exception {
        int runs = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_SOAK_RUNS", "100"));
        List<String> alarms = new ArrayList<>();
        for (int i = 1; i <= runs; i++) {
            Path folder = TestCluster.HOME.resolve("soak" + i);
            String[] lab = {"--timeouts", "fast", "--records", "1000", "--out", "" + folder, "--data-dir", "" + data};
            TestCluster.Run run = TestCluster.run(Lab::run, lab);
            if (run.code() != 0) alarms.add(i + ": " + run);
        }
        assertEquals(List.of(), alarms, alarms.size() + " of " + runs);
    }

    @Tag("nightly")
    @Test
    @Order(2)
    void ctrlCInTheMiddleLeavesNoProcessAndANotebook() throws Exception {
        TestCluster.Child child = TestCluster.child(Lab.class, TestCluster.with(args, "--dashboard=0"));
        Path events = out.resolve("events.jsonl");
        TestCluster.await("the page's address", () -> child.text().contains("Dashboard: http://127.0.0.1:"));
        String address = child.text()
                .lines()
                .filter(l -> l.startsWith("Dashboard: "))
                .findFirst()
                .orElseThrow()
                .substring(11);
        TestCluster.await(
                "the first kill",
                () -> !child.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
        assertTrue(child.process().isAlive(), child.text());
        TestCluster.await(
                "the fault, on the page",
                () -> ((List<?>) DashboardTest.data(address).get("faults")).size() == 1);
        assertEquals(out.getFileName().toString(), DashboardTest.data(address).get("name"));
        List<NodeSpec> nodes = new LocalCluster(data).shape().nodes();
        assertEquals(130, child.interrupt(), child.text());
        assertThrows(java.io.IOException.class, () -> DashboardTest.data(address), "it ends with the lab");
        assertEquals(
                1,
                ((List<?>) ReportTest.data(out.resolve("report.html")).get("faults")).size(),
                "the page of what there was");
        String notebook = Files.readString(out.resolve("notebook.md"));
        assertTrue(notebook.contains("INTERRUPTED"), notebook);
        assertTrue(notebook.contains("This step didn't complete."), notebook);
        assertEquals(
                "incomplete",
                JSON.std.mapFrom(out.resolve("verdict.json").toFile()).get("verdict"));
        TestCluster.events(Files.readAllLines(events));
        nothingIsLeft(nodes);
    }

    @Tag("nightly")
    @Test
    @Order(5)
    void aSecondCtrlCEndsAtOnceAndSaysWhatIsLeft() throws Exception {
        TestCluster.Child child = TestCluster.child(Lab.class, args);
        Path events = out.resolve("events.jsonl");
        TestCluster.await(
                "the first kill",
                () -> !child.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
        List<NodeSpec> nodes = new LocalCluster(data).shape().nodes();
        do {
            new ProcessBuilder("kill", "-INT", "" + child.process().pid())
                    .start()
                    .waitFor();
        } while (!child.process().waitFor(300, TimeUnit.MILLISECONDS));
        String said = child.text();
        String missing = "verdict.json, notebook.md, notebook.ipynb, report.html";
        assertTrue(said.contains("stopped before it could write " + missing + " to " + out + "."), said);
        assertTrue(said.contains("Stop them with `./jbang cluster down --data-dir " + data + "`."), said);
        String[] again = args.clone();
        again[List.of(args).indexOf("--out") + 1] = out + "next";
        Path shortScenario = Files.writeString(TestCluster.HOME.resolve("short.txt"), "probe\nwait\n");
        TestCluster.Run next = TestCluster.run(
                        Lab::run, TestCluster.with(again, "--scenario", shortScenario.toString()))
                .exits(0);
        assertTrue(next.out().contains(" left over from an earlier run (" + out + ")."), next.out());
        nothingIsLeft(nodes);
    }

    private void nothingIsLeft(List<NodeSpec> nodes) throws Exception {
        assertEquals(List.of(), TestCluster.processesOf(data));
        for (NodeSpec node : nodes) {
            assertFalse(LocalNode.isOpen(node.firstPort()), "node " + node.id() + " still serves");
        }
        try (Stream<Path> files = Files.exists(data) ? Files.list(data) : Stream.empty()) {
            assertEquals(List.of(), files.filter(f -> Files.isDirectory(f)).toList(), "the data is deleted");
        }
    }
}
