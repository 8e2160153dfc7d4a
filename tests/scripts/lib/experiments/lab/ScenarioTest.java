package scripts.lib.experiments.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Lab;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.steps.killnode.RuntimeKind;
import support.AvoidsDefaultPorts;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/** Tests scenarios of lab: how they are parsed, what is refused, and a few real runs. */
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class ScenarioTest {
    private final Path data = TestCluster.HOME.resolve("scenarios"),
            out = TestCluster.HOME.resolve("scenario" + System.nanoTime());

    private static final Messages EN = LabRun.messages("en");

    // ---- Reading ----

    private static LabScenario scenario(String text) {
        return LabScenario.parse("f", text.lines().toList(), EN, ClusterRoles.CLASSIC);
    }

    private static List<String> read(String text) {
        return scenario(text).actions.stream()
                .map(a -> a.position().line() + " " + a.keyword() + (a.target() == null ? "" : " " + a.target())
                        + (a.name() == null ? "" : " as " + a.name())
                        + (a.duration() == null ? "" : " for " + a.duration().toMillis())
                        + (a.text() == null ? "" : " '" + a.text() + "'")
                        + (a.position().iterations() == 0
                                ? ""
                                : " (" + a.position().iteration() + " of "
                                        + a.position().iterations() + ")"))
                .toList();
    }

    @Test
    void repeatNodesReplacesTheNodeInLinks() {
        List<String> actions = read("""
            repeat nodes
              cut node from others
              slow node from controllers by 1s
              heal node from others
              heal
            end
            """);

        assertEquals(
                List.of(
                        "2 cut 3 from others",
                        "3 slow-link 3 from controllers for 1000",
                        "4 heal 3 from others",
                        "5 heal"),
                actions.subList(8, 12));
    }

    @Test
    void repeatNodesRejectsALinkFromANodeToItself() {
        Cli.Exit error = assertThrows(Cli.Exit.class, () -> read("repeat nodes\ncut node-kafka02\nend"));

        assertEquals(
                "f, line 2: When the block repeats for node 2, this link connects that node to itself. Use two"
                        + " different nodes.",
                error.getMessage());
    }

    @Test
    void stepsAreRead() {
        assertEquals(
                List.of(
                        "2 kill controller as first",
                        "3 stop 2 for 2500",
                        "4 pause leader:critical_data-0 as it for 8000",
                        "5 slow follower:my.topic-12 for 60000",
                        "6 disconnect kafka03",
                        "7 start first",
                        "8 start all",
                        "9 await in-sync",
                        "10 wait",
                        "11 wait for 500",
                        "12 probe",
                        "13 step 'A title'",
                        "14 means 'Two words.'",
                        "15 kill first"),
                read("""
                    # a comment
                    kill controller as first   # and another
                      stop 2 for 2.5s
                    pause leader:critical_data-0 for 8s as it
                    slow follower:my.topic-12 for 1m
                    disconnect kafka03
                    start first
                    start all
                    await in-sync
                    wait
                    wait 500ms
                    probe
                    step A   title
                    means Two words.
                    kill first
                    """));
        assertEquals(
                List.of(
                        "1 cut 1 from 3",
                        "2 cut 1 to 3 as one for 2000",
                        "3 cut leader:my-topic-0 from 12",
                        "4 cut one from leader:my-topic-0",
                        "5 cut kafka02 from controllers",
                        "6 cut follower:t-1 to leader:t-1",
                        "7 slow-link 2 from others for 200",
                        "8 heal",
                        "9 heal 1 from 3"),
                read("""
                    cut 1-3
                    cut 1->3 for 2s as one
                    cut leader:my-topic-0-12
                    cut one-leader:my-topic-0
                    cut kafka02 from controllers
                    cut follower:t-1->leader:t-1
                    slow 2 from others by 200ms
                    heal
                    heal 1-3
                    """));
        assertEquals(
                List.of(
                        "1 probe",
                        "3 kill 1 (1 of 2)",
                        "4 start 1 (1 of 2)",
                        "3 kill 1 (2 of 2)",
                        "4 start 1 (2 of 2)",
                        "6 probe"),
                read("probe\nrepeat 2\nkill 1\nstart 1\nend\nprobe"));
        LabScenario scenario =
                LabScenario.parse("f", List.of("title What it costs", "probe"), EN, ClusterRoles.CLASSIC);
        assertEquals(List.of("f", "What it costs"), List.of(scenario.name, scenario.title));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "explode 2 | 'explode' isn't a scenario keyword. Valid keywords are kill, stop,",
                "Kill 2 | 'Kill' isn't a scenario keyword",
                "kill | 'kill' must be followed by a node ID, controller,",
                "kill four | 'four' isn't a valid target for 'kill'",
                "kill all | 'all' isn't a valid target for 'kill'",
                "kill leader:nodash | 'leader:nodash' isn't a valid target for 'kill'",
                "kill 2 for | 'for' must be followed by a duration",
                "kill 2 for ever | 'ever' is not a duration",
                "kill 2 as | 'as' must be followed by a name",
                "kill 2 as 3 | '3' isn't a valid name",
                "kill 2 as Me | 'Me' isn't a valid name",
                "kill 2 as controller | 'controller' isn't a valid name",
                "kill 2 now | 'now' isn't expected here",
                "kill 2 for 1s for 2s | 'for' isn't expected here",
                "slow 2 | 'slow' needs a duration",
                "slow 2 by 1s | '2' isn't a valid link. Specify a link such as '1-3', '1->3' (one direction only) or"
                        + " '2 from",
                "slow 1-2 by | 'by' must be followed by a duration",
                "slow 1-2 by far | 'far' is not a duration",
                "slow 1-2 for 1s by 2s | 'for' isn't expected here. Put 'by DURATION' after the link",
                "cut | 'cut' must be followed by a link such as '1-3',",
                "cut 2 | '2' isn't a valid link",
                "cut 1-four | '1-four' isn't a valid link",
                "cut 2 from | 'from' must be followed by a node, 'others' or 'controllers'",
                "cut 2 from clients | 'clients' isn't valid after 'from'. Use a node, 'others' or 'controllers'",
                "cut all-2 | 'all-2' isn't a valid link",
                "heal 2 | '2' isn't a valid link",
                "heal 1-2 3-1 | '3-1' isn't expected here",
                "start | 'start' must be followed by a node ID, all,",
                "start controller | 'controller' isn't a valid target for 'start'",
                "start unnamed | 'unnamed' isn't a valid target for 'start'",
                "start 2 3 | '3' isn't expected here",
                "await | 'await' must be followed by one of these conditions",
                "await peace | 'peace' isn't a valid condition. Valid conditions are controller, in-sync, no-quorum,"
                        + " out-of-isr, under-replicated, writes",
                "await writes now | 'now' isn't expected here",
                "wait long | 'long' is not a duration",
                "wait 1s 2s | '2s' isn't expected here",
                "probe me | 'me' isn't expected here",
                "repeat | 'repeat' must be followed by a number from 1 to 99",
                "repeat 0 | '0' isn't a valid repeat count. Use a number from 1 to 99",
                "repeat 100 | '100' isn't a valid repeat count. Use a number from 1 to 99",
                "repeat 2 | This 'repeat' block isn't closed",
                "end | This 'end' has no matching 'repeat'",
                "step | 'step' must be followed by some text",
                "means | 'means' must be followed by some text",
                "title | 'title' must be followed by some text",
                "swallow pears | The fault 'swallow pears' is invalid",
                "delay produce | The fault 'delay produce' is invalid"
            })
    void whatIsWrongIsRefusedWithItsLine(String line, String why) {
        Cli.Exit e = assertThrows(Cli.Exit.class, () -> read("# first\n\nprobe\n" + line));
        assertEquals(2, e.code);
        assertTrue(e.getMessage().startsWith("f, line 4: " + why), e.getMessage());
        assertTrue(e.getMessage().matches("(?s)[^\n]+[.]"), e.getMessage());
    }

    @Test
    void aNumberInATextIsNoComment() {
        LabScenario scenario = scenario("title Issue #12: a failover # ours\nkill 1 #the first\nmeans #1 died");
        assertEquals("Issue #12: a failover", scenario.title);
        assertEquals("1", scenario.actions.get(0).target());
        assertEquals("#1 died", scenario.actions.get(1).text());
    }

    @Test
    void aNodeIsKnownByEachOfItsNames() {
        assertEquals(List.of("1 kill 2", "2 cut 1 from 3"), read("kill KAFKA2\ncut node1-kafka3"));
    }

    @Test
    void aDurationMayHaveABlankAsInOptions() {
        assertEquals(
                read("slow 1 for 30s\nkill 2 for 1min as x\nslow 1-3 by 200ms\nwait 5s"),
                read("slow 1 for 30 s\nkill 2 for 1 min as x\nslow 1-3 by 200 MS\nwait 5 s"));
        assertEquals(1, read("delay produce by 200 ms for 30 s").size());
        assertEquals(read("kill 1 for 5s"), read("kill\u00a01 for\u00a05\u3000s")); // a web page's, and a Japanese one
    }

    @Test
    void aNodeThatIsNotThereIsNamed() {
        LabScenario valid = scenario("kill 3\nstart kafka03");
        valid.checkNodes(ClusterRoles.CLASSIC);
        valid.requireValid();

        LabScenario invalid = scenario("probe\nkill 4");
        invalid.checkNodes(ClusterRoles.CLASSIC);
        Cli.Exit e = assertThrows(Cli.Exit.class, invalid::requireValid);
        assertEquals("f, line 2: The cluster has no node 4. Use one of its node IDs: 1, 2, 3.", e.getMessage());
    }

    @Test
    void otherRefusals() {
        assertEquals(
                "f, line 3: 'repeat' blocks can't be nested. Close the block from line 1 with 'end' first.",
                assertThrows(Cli.Exit.class, () -> read("repeat 2\nprobe\nrepeat 2\nprobe\nend\nend"))
                        .getMessage());
        assertEquals(
                "f, line 2: The 'repeat' block is empty. Add an action between 'repeat' and 'end'.",
                assertThrows(Cli.Exit.class, () -> read("repeat 2\nend")).getMessage());
        for (String text : List.of("probe\nstep At the end", "probe\nstep One\nstep Two\nprobe"))
            assertEquals(
                    "f, line 2: This step has no actions. Add an action, or remove the step.",
                    assertThrows(Cli.Exit.class, () -> read(text)).getMessage());
        assertTrue(assertThrows(Cli.Exit.class, () -> read("# nothing\nawait in-sync"))
                .getMessage()
                .startsWith("f: The scenario has no actions"));
        TestCluster.Run run = TestCluster.run(Lab::run, "--scenario", "no-such", "--out", out.toString());
        assertEquals(2, run.code(), run.toString());
        assertEquals(
                "'no-such' isn't a built-in scenario or a readable file. Specify a scenario file or one of these"
                        + " scenarios: classic, failover, rolling-restart, flapping,"
                        + " pause-leader, lost-majority, slow-follower, coordinator-lost, rebalance-storm, zombie,"
                        + " replace-controller, rolling-upgrade, power-cut-one, power-cut-all,"
                        + " power-cut-rack, torn-write, isolated-leader, half-open, slow-link,"
                        + " last-replica-standing, late-abort, late-commit, hanging-transaction, disruptive-voter,"
                        + " stale-controller, kill-and-power-cut.\n",
                run.err());
        assertFalse(Files.exists(out), "refused before anything is made");
    }

    /** In another encoding, its titles would be in the notebook. */
    @Test
    void whatCannotBeReadIsRefusedWithItsReason(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("f"), "title F\u00fcr uns\nkill 1".getBytes(ISO_8859_1));
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> LabScenario.of("" + file, EN, ClusterRoles.CLASSIC));
        assertEquals(file + " isn't valid UTF-8. Save the file as UTF-8.", refusal.getMessage());
        refusal = assertThrows(Cli.Exit.class, () -> LabScenario.of("" + folder, EN, ClusterRoles.CLASSIC));
        assertEquals("Cannot read the scenario " + folder + ": Is a directory.", refusal.getMessage());
    }

    @Test
    void aRackIsCutOnTheClusterThatTheDocumentsMakeForIt() {
        ClusterRoles roles = new ClusterRoles(Set.of(101, 102, 103, 104), Set.of(1)); // --brokers 4 --controllers 1
        LabScenario scenario = LabScenario.of("power-cut-rack", EN, roles);
        assertEquals("rack:a", scenario.actions.get(0).target());
    }

    /** Where the options are read, there is no journal yet. */
    @Test
    void theRefusalIsOneSentence() {
        TestCluster.Run run = TestCluster.run(
                Lab::run, "--scenario", "power-cut-one", "--runtime", "docker", "--out", out.toString());
        assertEquals(2, run.code(), run.toString());
        assertEquals(
                "The scenario uses `power-off`, which works only with embedded nodes (local processes that the lab"
                        + " starts), not with Docker or an external cluster. Use --runtime embedded.\n",
                run.err());
        assertFalse(Files.exists(out));
    }

    @Test
    void aScenarioThatCutsNodesOffNeedsLinks() {
        for (String text : List.of("disconnect 2", "cut 1-2", "slow 1-2 by 1s", "heal")) {
            LabScenario scenario = LabScenario.parse("f", List.of(text), EN, ClusterRoles.CLASSIC);
            assertTrue(scenario.needsLinks(RuntimeKind.EMBEDDED), text);
            assertFalse(scenario.needsLinks(RuntimeKind.DOCKER), text);
        }
        for (String text : List.of("kill 2", "slow 2 for 1s")) {
            LabScenario scenario = LabScenario.parse("f", List.of(text), EN, ClusterRoles.CLASSIC);
            assertFalse(scenario.needsLinks(RuntimeKind.EMBEDDED), text);
        }
    }

    @ParameterizedTest
    @CsvSource(
            value = {
                "DOCKER|power-cut-one,power-cut-all,power-cut-rack,torn-write,replace-controller,rolling-upgrade"
                        + ",isolated-leader,half-open,slow-link,last-replica-standing,disruptive-voter"
                        + ",stale-controller,kill-and-power-cut",
                "EXTERNAL|power-cut-one,power-cut-all,power-cut-rack,torn-write,replace-controller,rolling-upgrade"
                        + ",isolated-leader,half-open,slow-link,last-replica-standing,disruptive-voter"
                        + ",stale-controller,kill-and-power-cut",
                "EMBEDDED|"
            },
            delimiter = '|')
    void whatARuntimeCannotDoIsRefusedBeforehand(RuntimeKind runtime, String refused) {
        List<String> found = new ArrayList<>();
        for (String name : LabScenario.BUILT_IN) {
            try {
                LabScenario.of(name, EN, ClusterRoles.CLASSIC).requireRuntime(runtime, EN);
            } catch (Cli.Exit e) {
                assertEquals(2, e.code);
                assertTrue(
                        e.getMessage()
                                .endsWith("which works only with embedded nodes (local processes that the lab starts),"
                                        + " not with Docker or an external cluster. Use --runtime embedded."),
                        e.getMessage());
                found.add(name);
            }
        }
        assertEquals(
                Stream.ofNullable(refused)
                        .flatMap(names -> Stream.of(names.split(",")))
                        .sorted()
                        .toList(),
                found.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "classic",
                "rolling-restart",
                "flapping",
                "pause-leader",
                "lost-majority",
                "slow-follower",
                "replace-controller",
                "rolling-upgrade",
                "isolated-leader",
                "half-open",
                "slow-link"
            })
    void builtInScenariosAreReadAndDocumented(String name) throws Exception {
        assertEquals(name, LabScenario.of(name, EN, ClusterRoles.CLASSIC).name);
        assertTrue(
                LabScenario.BUILT_IN.contains(name) && LabScenario.BUILT_IN.size() == 26,
                LabScenario.BUILT_IN.toString());
        assertTrue(
                Files.readString(Repository.ROOT.resolve("docs/guides/scenarios.md"))
                        .contains("| `" + name + "` |"),
                "docs/guides/scenarios.md");
    }

    @Test
    void theScenarioOfTheDocumentIsReadAndEveryStepIsInIt() throws Exception {
        String document = Files.readString(Repository.ROOT.resolve("docs/guides/scenarios.md"));
        Matcher block = Pattern.compile("(?ms)^```\n(# .*?)^```").matcher(document);
        assertTrue(block.find());
        assertEquals(
                "Two faults within ten seconds",
                LabScenario.parse("docs", block.group(1).lines().toList(), EN, ClusterRoles.CLASSIC).title);
        String verbs = assertThrows(Cli.Exit.class, () -> read("what"))
                .getMessage()
                .replaceFirst(".* Valid keywords are (.*)\\.", "$1");
        for (String verb : verbs.split(", "))
            assertTrue(document.contains("`" + verb), verb + " is not in docs/guides/scenarios.md");
    }

    @Test
    void theWaitDurationIsFiveSecondsUnlessItIsGiven() {
        Lab given = new Lab();
        given.common.configure(given, ExperimentCluster.quiet(), event -> {}, List.of("--wait-duration", "7s"));
        assertEquals(Duration.ofSeconds(7), given.choice.waitDuration());

        Lab lab = new Lab();
        lab.common.configure(lab, ExperimentCluster.quiet(), event -> {}, List.of());
        assertEquals(Duration.ofSeconds(5), lab.choice.waitDuration());
    }

    // ---- Running ----

    /** The first one starts the cluster, and the others find it running. */
    private TestCluster.Run runLab(String scenario, String... more) throws Exception {
        return TestCluster.run(
                Lab::run,
                TestCluster.with(
                        more,
                        "--scenario",
                        scenario,
                        "--keep",
                        "--timeouts",
                        "fast",
                        "--records",
                        "2000",
                        "--rate",
                        "50",
                        "--out",
                        out.toString(),
                        "--data-dir",
                        data.toString()));
    }

    private void pass(String scenario, String... more) throws Exception {
        TestCluster.Run run = runLab(scenario, more);
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().lines().reduce((a, b) -> b).orElse("").startsWith("PASS: "), run.out());
        assertEquals(NodeSpec.IDS.size(), TestCluster.processesOf(data).size());
        Map<String, Object> verdict =
                JSON.std.mapFrom(out.resolve("verdict.json").toFile());
        assertEquals(
                List.of("pass", 0, 0),
                List.of(verdict.get("verdict"), verdict.get("lost"), verdict.get("duplicates")),
                verdict.toString());
        assertFalse(notebook().contains("didn't complete") || notebook().contains("didn't finish"), notebook());
    }

    @AfterAll
    static void down() {
        Path data = TestCluster.HOME.resolve("scenarios");
        if (!TestCluster.processesOf(data).isEmpty())
            assertEquals(0, TestCluster.cluster(data, "down").code());
    }

    private String notebook() throws Exception {
        return Files.readString(out.resolve("notebook.md"));
    }

    private List<Map<String, Object>> events(String type) throws Exception {
        return TestCluster.ofType(TestCluster.events(Files.readAllLines(out.resolve("events.jsonl"))), type);
    }

    @Tag("lab")
    @Tag("soak") // Repeats the same checks for three more scenarios.
    @ParameterizedTest
    @ValueSource(strings = {"flapping", "pause-leader", "lost-majority"})
    @AvoidsDefaultPorts
    void othersThatAreBuiltIn(String scenario) throws Exception {
        pass(scenario);
    }

    private void assertSlowFollowerStayedInTheIsr(String notebook) throws Exception {
        Matcher m = Pattern.compile(
                        "The median acknowledgement latency was \\d+ ms .* before the slowdown and (\\d+) ms \\(max"
                                + " (\\d+) ms")
                .matcher(notebook);
        assertTrue(m.find(), notebook);
        assertTrue(
                Integer.parseInt(m.group(1)) > 100 && Integer.parseInt(m.group(2)) > 900,
                "each write waited for it: " + m.group());
        assertTrue(notebook.contains("the lowest number of in-sync replicas was 48 of 48."), notebook);
        assertEquals(
                List.of("pause", "kill", "kill", "stop"),
                events("fault").stream().map(e -> e.get("mode")).toList());
        assertEquals(events("fault").get(0).get("node"), events("fault").get(3).get("node"), "the same node");
    }

    @Tag("lab")
    @Tag("nightly")
    @Test
    @AvoidsDefaultPorts
    void aFileIsDoneAndWhatItLeavesBrokenIsMended() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("mine.txt"), """
            title A scenario of my own
            wait 1s
            slow follower:critical_data-0 as slow for 5s
            await in-sync
            repeat 2
              kill random for 1s
              await in-sync
            end
            step The slow node goes   # and is not started again
            stop slow
            await out-of-isr
            await writes
            means My own words.
            means And more.
            probe
            """);
        pass(file.toString());
        String notebook = notebook();
        for (String expected : List.of(
                "# A scenario of my own\n",
                ". Kill a random node for 1 s (2 of 2)\n",
                "$ kill-node random --for 1s\n",
                ". The slow node goes\n",
                "\nMy own words. And more. (",
                ". Probe the cluster with 2 of 3 nodes up\n",
                ". Revert the remaining faults\n",
                " --scenario " + file + " ")) assertTrue(notebook.contains(expected), expected + " in " + notebook);
        assertSlowFollowerStayedInTheIsr(notebook);
        assertEquals(4, events("restored").size());
        assertTrue(events("probe").size() > 10);
        Map<String, Object> last = events("isr").stream().reduce((a, b) -> b).orElseThrow();
        assertEquals(List.of(48, 48), List.of(last.get("inSync"), last.get("replicas")));
    }

    /** The second kill fails at once, which is faster than waiting for a step to time out. */
    @Tag("lab")
    @Tag("nightly")
    @Test
    @AvoidsDefaultPorts
    void recordsAreCheckedAfterAStepFails() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("failing.txt"), "kill 2\nkill 2\nkill 3\n");

        TestCluster.Run run = runLab(file.toString()).exits(Cli.FAILED);

        String lastLine = run.out().lines().reduce((earlier, later) -> later).orElseThrow();
        assertEquals("INCOMPLETE: step 7 (Kill node 2) didn't finish.", lastLine);
        assertTrue(run.out().contains("\nkafka02 is already down"), run.out());
        assertEquals(1, events("fault").size(), "the rest of the scenario must be skipped");

        Map<String, Object> verdict =
                JSON.std.mapFrom(out.resolve("verdict.json").toFile());
        assertEquals(
                Arrays.asList("incomplete", 0, 48),
                Arrays.asList(verdict.get("verdict"), verdict.get("totalLost"), verdict.get("sameReplicas")),
                run.out());
    }

    @Test
    void linksAreNamedAsInScenarios() {
        Set<Link> links = new TreeSet<>(List.of(new Link(1, 2), new Link(2, 1), new Link(3, 1)));
        assertEquals("1-2, 3->1", Link.format(links));
    }

    @Test
    void theDrillRecoversFromEachFaultBeforeTheNextOne() {
        LabScenario drill = LabScenario.of(LabScenario.FAILOVER, EN, ClusterRoles.CLASSIC);
        List<String> faults = new ArrayList<>();
        boolean isInSync = true;
        for (ScenarioAction action : drill.actions) {
            if (action.fault().isPresent()) {
                assertTrue(isInSync, action.toString());
                faults.add(action.keyword() + " " + action.target());
            }
            isInSync = action.fault().isEmpty() && (isInSync || "in-sync".equals(action.target()));
        }
        assertEquals(9, Set.copyOf(faults).size(), faults.toString());

        int actions = drill.actions.size();
        assertEquals(
                List.of("stop", "pause"),
                drill.leaveOut(fault -> !fault.keyword().equals("kill")));
        assertEquals(actions / 3, drill.actions.size());
        assertEquals("kill", drill.actions.getFirst().keyword());
    }
}
