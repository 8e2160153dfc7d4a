package scripts.lib.experiments.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.SnapshotHistory.Onset;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.util.Spread;
import scripts.lib.experiments.scenario.Condition;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.watchisr.Snapshot;

/** Tests the texts and the timing of scenario steps, without a cluster. */
class ScenarioRunTest {
    private static final Messages EN = LabJournal.messages("en");
    private static final Messages RU = LabJournal.messages("ru");

    /** A broker with a fault counts as a lost voter only if it is also a controller. */
    @Test
    void votersAndNodesAreCountedByTheirRoles() throws Exception {
        ClusterRoles dedicated = new ClusterRoles(Set.of(1, 2), Set.of(1, 12, 13, 14, 15));
        for (Messages language : List.of(EN, RU)) {
            for (ClusterRoles roles : List.of(ClusterRoles.CLASSIC, dedicated)) {
                LabJournal journal = journal(language);
                LabScenario scenario =
                        LabScenario.parse("f", List.of("await no-quorum", "probe"), language, ClusterRoles.CLASSIC);
                ScenarioRun run = run(scenario, new Shape(language, roles), journal, List.of(1, 2));
                run.perform(scenario.actions.get(0));
                List<String> said = new ArrayList<>(journal.steps.get(0).lines);
                said.add(run.texts.title(scenario.actions.get(1)));
                assertEquals(2, said.size());
                assertTrue(said.get(0).contains("WHEN"), said.toString());
                List<List<String>> counts = roles == dedicated
                        ? List.of(List.of("4", "5"), List.of("4", "6"))
                        : List.of(List.of("1", "3"), List.of("1", "3"));
                for (int i = 0; i < 2; i++) {
                    String text = said.get(i);
                    assertTrue(counts.get(i).stream().allMatch(text::contains), text);
                }
            }
        }
    }

    /** Without a fault, only a busy machine can delay a probe. */
    @Test
    void aHealthyClusterIsProbedWithPatience() throws Exception {
        LabScenario scenario = LabScenario.parse("f", List.of("probe"), EN, ClusterRoles.CLASSIC);
        for (List<Integer> broken : List.of(List.<Integer>of(), List.of(1))) {
            ScenarioRun run = run(scenario, new Shape(EN, ClusterRoles.CLASSIC), journal(EN), broken);
            assertEquals(
                    "probe --topic topic --all --check-timeout " + (broken.isEmpty() ? "15s" : "3s"),
                    run.texts.command(scenario.actions.get(0), List.of()));
        }
    }

    /** Returns a run without a real cluster, in which every condition holds at once. */
    private static ScenarioRun run(
            LabScenario scenario, ExperimentCluster cluster, LabJournal journal, List<Integer> broken) {
        Faults faults = new Faults(cluster, List.of()) {
            @Override
            public List<Integer> broken() {
                return broken;
            }
        };
        ClusterWatch watch = new ClusterWatch(cluster, List.of(), snapshot -> {}) {
            @Override
            public Snapshot await(String what, Predicate<Snapshot> condition) {
                return null;
            }
        };
        Rig rig = new Rig(cluster, faults, watch, journal, new LabAlarm());
        return new ScenarioRun(scenario, rig, new ScenarioRun.Context(List.of(), Duration.ZERO, () -> "topic"));
    }

    /** The lab adds up the waiting times of its steps, so they must not overlap. */
    @Test
    void aWaitAfterHealingCountsFromTheHealing() throws Exception {
        List<Long> since = new ArrayList<>();
        LabJournal journal = new LabJournal(new Cli.Common(), EN, Writer.nullWriter(), e -> {}) {
            @Override
            public void waited(Since from, String key, Object... args) {
                since.add(from.nanoTime());
            }

            @Override
            public void line(String line) {}
        };
        LabScenario scenario = LabScenario.parse("f", List.of("heal", "await no-quorum"), EN, ClusterRoles.CLASSIC);
        ScenarioRun run = run(scenario, new Shape(EN, ClusterRoles.CLASSIC), journal, List.of());
        long healed = System.nanoTime();
        for (ScenarioAction action : scenario.actions) {
            run.perform(action);
        }
        assertTrue(since.get(0) - healed >= 0, "it began before");
    }

    @Test
    void conditionsThatWereMetBeforeTheirWaitCountFromThen() throws Exception {
        long faultNanos = System.nanoTime() - Duration.ofHours(1).toNanos();
        long onsetNanos = faultNanos + Duration.ofMinutes(5).toNanos();
        Shape cluster = new Shape(EN, ClusterRoles.CLASSIC);
        ClusterWatch watch = new ClusterWatch(cluster, List.of(), snapshot -> {}) {
            @Override
            public Snapshot await(String what, Predicate<Snapshot> condition) {
                return new Snapshot("", Snapshot.Quorum.ledBy(1, 2), List.of(), Map.of(), Set.of(), Map.of());
            }

            @Override
            public Duration sinceElection(long epoch) {
                return Duration.ofHours(2);
            }

            @Override
            public Onset findOnset(Snapshot met, long earliestNanos, Predicate<Snapshot> test) {
                return new Onset(met, onsetNanos);
            }
        };
        LabJournal journal = new LabJournal(new Cli.Common(), EN, Writer.nullWriter(), e -> {});
        journal.mute();
        journal.begin("", "");
        Producer producer = new Producer();
        var conditions = new ScenarioConditions(new Rig(cluster, null, watch, journal, null), null, List.of(producer));

        var since = new LabJournal.Since(faultNanos, seconds -> "in minute " + Math.round(seconds / 60));
        for (Condition condition : List.of(Condition.CONTROLLER, Condition.NEW_LEADERS, Condition.WRITES)) {
            conditions.await(condition, since, faultNanos);
        }

        assertEquals(
                "Node 1 was the active controller (epoch 2) in minute 5.",
                journal.step().lines.get(0));
        assertEquals(onsetNanos, producer.sentAfterNanos);
    }

    private static final class Producer implements Workload, Writing {
        private long sentAfterNanos;

        @Override
        public void awaitWrites(long nanoTime, LabJournal.Since since) {
            sentAfterNanos = nanoTime;
        }

        @Override
        public void start() {}

        @Override
        public void abort() {}
    }

    /** Returns a journal that writes WHEN for a time, so that the time adds no digits. */
    private static LabJournal journal(Messages language) {
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        LabJournal journal = new LabJournal(common, language, Writer.nullWriter(), e -> {}) {
            @Override
            public void waited(Since since, String key, Object... args) {
                say(key, Stream.concat(Stream.of(args), Stream.of("WHEN")).toArray());
            }
        };
        journal.begin("", "");
        return journal;
    }

    private static final class Shape extends ExperimentCluster {
        private final ClusterRoles roles;

        Shape(Messages words, ClusterRoles roles) {
            super(new Settings(RuntimeKind.EMBEDDED, Optional.empty(), null, null, null, null), null, words);
            this.roles = roles;
        }

        @Override
        public ClusterRoles roles() {
            return roles;
        }

        @Override
        public String command() {
            return "";
        }

        @Override
        public void up(Consumer<String> report) {}

        @Override
        public Access access() {
            throw new UnsupportedOperationException("This cluster has no nodes.");
        }
    }

    @Test
    void theMedianOfTwoIsTheirMean() {
        assertEquals(2.0, Spread.of(DoubleStream.of(1, 3)).orElseThrow().median());
        assertEquals(3.0, Spread.of(DoubleStream.of(1, 3, 9)).orElseThrow().median());
    }
}
