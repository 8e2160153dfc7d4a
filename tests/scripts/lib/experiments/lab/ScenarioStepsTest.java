package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.ScenarioRun;
import scripts.lib.experiments.engine.ScenarioWireFaults;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.faults.model.ClusterSite;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.wire.WireFaultParser;
import scripts.lib.faults.wire.WireFaults;
import scripts.lib.steps.watchisr.Snapshot;
import support.TestCluster;

/** Plays whole scenarios without a cluster. The faults are only recorded, and every condition holds at once. */
class ScenarioStepsTest {
    private static final Messages EN = LabRun.messages("en");

    private final Cli.Common common = new Cli.Common();
    private final LabJournal journal = new LabJournal(common, EN, Writer.nullWriter(), error -> {});
    private final List<String> operations = new ArrayList<>();
    private Rig rig;

    @BeforeEach
    void createRig(@TempDir Path directory) {
        journal.mute();
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), directory, null, null, directory);
        ExperimentCluster cluster = new FoundCluster(settings, common, EN);

        Faults faults = new Faults(cluster, List.of()) {
            @Override
            public Injection signal(String target, ClusterSite.Signal signal) {
                operations.add(signal + " " + target);
                return new Injection(List.of(Integer.valueOf(target)), System.nanoTime(), List.of());
            }

            @Override
            public void restore(List<Integer> ids, Consumer<Set<Integer>> report) {
                ids.forEach(id -> operations.add("start " + id));
            }
        };
        ClusterWatch watch = new ClusterWatch(cluster, List.of(), snapshot -> {}) {
            @Override
            public Snapshot await(String condition, Predicate<Snapshot> test) {
                operations.add(condition);
                return new Snapshot("", Snapshot.Quorum.ledBy(1, 1), List.of(), Map.of(), Set.of(), Map.of());
            }
        };
        rig = new Rig(cluster, faults, watch, journal, new LabAlarm());
    }

    @Test
    void aRollingRestartStopsTheNextNodeOnlyWhenTheReplicasAreInSync() throws Exception {
        LabScenario scenario = LabScenario.of("rolling-restart", EN, ClusterRoles.CLASSIC);

        play(scenario);

        assertEquals(
                "STOP 1, start 1, in-sync, STOP 2, start 2, in-sync, STOP 3, start 3, in-sync",
                String.join(", ", operations));
        assertEquals("What happens during a rolling restart", scenario.title);
        assertEquals(
                List.of("Stop node 1", "Start node 1", "Stop node 2", "Start node 2", "Stop node 3", "Start node 3"),
                journal.steps.stream().map(step -> step.title).toList());
        assertEquals("start-node 1; watch-isr --until in-sync", journal.steps.get(1).command);
        assertEquals("See the explanation in step 1.", journal.steps.get(2).meaning);
    }

    @Test
    void aScenarioThatEndsWithStartWaitsUntilTheNodeIsBack() throws Exception {
        play(parse("kill 2", "start 2"));

        assertEquals(List.of("KILL 2", "start 2", "in-sync"), operations);
        assertEquals("Wait until the cluster has recovered", journal.titleOf(3));
    }

    @Test
    void aWireFaultThatAffectedNoRequestMakesTheRunIncomplete() {
        Cli.Exit exit = assertThrows(Cli.Exit.class, missedWireFault()::requireEffect);

        assertEquals(Cli.INCOMPLETE, exit.code);
        assertTrue(exit.getMessage().contains("affected no request"), exit.getMessage());
    }

    @Test
    void theReportDoesNotExplainAWireFaultThatAffectedNoRequest() throws Exception {
        LabScenario scenario = parse("step Commit", "transaction write 0", "transaction commit", "means It was late.");
        play(scenario);

        assertEquals(List.of("Commit: It was late."), explanations(scenario, List.of()));
        assertEquals(List.of(), explanations(scenario, List.of(missedWireFault())));
    }

    private static LabScenario parse(String... lines) {
        return LabScenario.parse("test", List.of(lines), EN, ClusterRoles.CLASSIC);
    }

    private void play(LabScenario scenario) throws Exception {
        ScenarioRun run = new ScenarioRun(scenario, rig, new ScenarioRun.Context(List.of(), Duration.ZERO, () -> "t"));
        run.carryOut();
        run.restore();
    }

    private ScenarioWireFaults missedWireFault() {
        ScenarioWireFaults faults = new ScenarioWireFaults(journal);
        faults.add(new WireFaults(common).inject(WireFaultParser.parse("delay EndTxn by 9s once")));
        faults.evaluate();
        return faults;
    }

    private Object explanations(LabScenario scenario, List<ScenarioWireFaults> faults) throws InterruptedException {
        List<Map<String, Object>> events = new ArrayList<>();
        journal.listen(events::add);
        new ScenarioEvidence(rig, scenario)
                .emit(new TransactionHistory(journal), PlantedLabResult.uncheckedVerdict(1), faults);
        return TestCluster.ofType(events, "evidence").get(0).get("explanations");
    }
}
