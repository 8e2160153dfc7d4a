package scripts.lib.experiments.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.dependencies.DependencyFault;
import scripts.crashtest.run.Families;
import scripts.lib.checks.verdict.Result;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;

/** Tests how schedules are generated and shrunk, without a cluster. */
class ScheduleSearchTest {
    private static final int SCHEDULES = 2000;
    private static final Schedule.Fault ISOLATION = new Schedule.Fault(FaultKind.ISOLATE, "y", "z", 0, 5000);
    private static final Schedule.Fault KILL = new Schedule.Fault(FaultKind.KILL, "x", "y", 1000, 3000);
    private static final Schedule.Fault PAUSE = new Schedule.Fault(FaultKind.PAUSE, "z", "x", 2000, 6000);
    private static final Predicate<TrialResult> LIKE_ORIGINAL = result -> result.reproduces(loss(49, "leader-alone"));

    private static List<Schedule> generate(long seed, boolean includesUnsafe) {
        return Stream.generate(ScheduleGenerator.forCluster(seed, Timeouts.FAST, includesUnsafe)::next)
                .limit(SCHEDULES)
                .toList();
    }

    private static TrialResult loss(long lost, String cause) {
        return new TrialResult(
                lost > 0 ? Optional.of(Result.FAIL) : Optional.of(Result.PASS),
                lost > 0 ? Cli.ANOMALY : Cli.OK,
                "",
                List.of(),
                1000,
                lost,
                Set.of(cause),
                Set.of(),
                true,
                Duration.ZERO);
    }

    @Test
    void seedDeterminesTheSchedules() {
        assertEquals(generate(7, false), generate(7, false));
        assertNotEquals(generate(7, false), generate(8, false));
    }

    @Test
    void onlyUnsafeSchedulesCombineAPowerCutWithAKill() {
        Predicate<Schedule> combinesThem = schedule -> schedule.kinds().containsAll(List.of("kill", "power-off"));

        assertTrue(generate(1, false).stream().noneMatch(combinesThem));
        assertTrue(generate(1, true).stream().anyMatch(combinesThem));
    }

    @Test
    void safeSchedulesCoverEveryKindOfFault() {
        Set<String> kinds = generate(1, false).stream()
                .flatMap(schedule -> schedule.kinds().stream())
                .collect(Collectors.toSet());

        assertEquals(FaultKind.ON_CLUSTER.size(), kinds.size(), kinds.toString());
    }

    @Test
    void everyScheduleIsAValidScenarioThatStopsNodesOnlyWithAQuorum() {
        Messages english = LabRun.messages("en");
        for (Schedule schedule : generate(2, true)) {
            LabScenario scenario = LabScenario.parse("f", schedule.toScenario(), english, ClusterRoles.CLASSIC);
            List<String> changes = scenario.actions.stream()
                    .filter(ScenarioAction::startsStep)
                    .map(ScenarioAction::keyword)
                    .toList();

            assertEquals(2 * schedule.faults().size(), changes.size(), schedule.toString());
            assertTrue(changes.lastIndexOf("stop") <= 0, changes.toString());
        }
    }

    /** ExploreTest relies on this seed. */
    @Test
    void aKnownSeedStartsWithAnIsolation() {
        assertEquals(List.of("isolate"), generate(15, false).get(0).kinds());
    }

    @ParameterizedTest
    @CsvSource({"true, true, 27", "true, false, 24", "false, false, 20"})
    void schedulesForAnApplicationAreValidAndUseOnlyTheFaultsThatApply(
            boolean writes, boolean canScale, int expectedKinds) {
        Messages english = LabRun.messages("en");
        List<Schedule> schedules = Stream.generate(forApplication(writes, canScale, List.of())::next)
                .limit(SCHEDULES)
                .toList();
        for (Schedule schedule : schedules) {
            List<ScenarioAction> faults = LabScenario.draft(
                            "f", schedule.toScenario(), english, ClusterRoles.CLASSIC, Families.FAULTS)
                    .requireValid()
                    .actions
                    .stream()
                    .filter(action -> action.fault().isPresent())
                    .toList();

            assertTrue(faults.size() >= schedule.faults().size(), schedule.toString());
            assertTrue(
                    faults.stream()
                                    .filter(action -> !action.affectsApp()
                                            && !action.isWireFault()
                                            && !action.keyword().equals("fault-at-call"))
                                    .count()
                            <= 1,
                    schedule.toString());
            assertFalse(
                    String.join(";", schedule.toScenario())
                            .matches(".*;(pause|disconnect|cut) [xyz].* app.*;(start|heal) .*"),
                    schedule.toString());
        }
        assertEquals(
                expectedKinds,
                schedules.stream()
                        .flatMap(schedule -> schedule.kinds().stream())
                        .distinct()
                        .count());
    }

    private static ScheduleGenerator forApplication(boolean writes, boolean canScale, List<String> dependencies) {
        return ScheduleGenerator.forApplication(
                1, Timeouts.FAST, Families.randomFaults(new Family.RandomScope(writes, canScale, dependencies)));
    }

    @Test
    void aSeedRepeatsItsSchedules() {
        ScheduleGenerator first = forApplication(true, true, List.of("db"));
        ScheduleGenerator second = forApplication(true, true, List.of("db"));

        for (int i = 0; i < SCHEDULES; i++) {
            assertEquals(first.next().toScenario(), second.next().toScenario());
        }
    }

    @Test
    void schedulesUseEveryFaultOnEveryDependency() {
        Messages english = LabRun.messages("en");

        Set<String> steps = Stream.generate(forApplication(true, true, List.of("db", "api"))::next)
                .limit(SCHEDULES)
                .flatMap(schedule ->
                        LabScenario.draft("f", schedule.toScenario(), english, ClusterRoles.CLASSIC, Families.FAULTS)
                                .requireValid()
                                .actions
                                .stream())
                .filter(action -> action.isFaultOf(DependencyFault.class))
                .map(action -> action.keyword() + " " + action.target())
                .collect(Collectors.toSet());

        // 'hang NAME once' isn't drawn, so the steps differ only in their keywords and targets.
        assertEquals(
                2 * DependencyFault.ALL.stream().map(Fault::keyword).distinct().count(),
                steps.size(),
                steps.toString());
    }

    @Test
    void overlappingFaultsBecomeATimeline() {
        assertEquals(
                "name controller as x;name another as y;name another as z;cut y from others;wait 1000ms;kill x;wait"
                        + " 2000ms;start x;wait 2000ms;heal y from others;await writes;await in-sync",
                String.join(";", new Schedule(List.of(ISOLATION, KILL)).toScenario()));
    }

    @Test
    void shrinkerKeepsOnlyTheFaultThatCausesTheLoss() throws Exception {
        Shrinker.Trial trial = candidate -> loss(candidate.faults().contains(ISOLATION) ? 40 : 0, "leader-alone");

        Schedule smallest =
                Shrinker.shrink(new Schedule(List.of(ISOLATION, KILL, PAUSE)), LIKE_ORIGINAL, trial, smaller -> {});

        assertEquals(List.of(ISOLATION), smallest.faults());
    }

    @ParameterizedTest
    @CsvSource({"2, leader-alone", "49, not-the-client", "5000, leader-alone"})
    void shrinkerRejectsADifferentFailure(long lost, String cause) throws Exception {
        Schedule schedule = new Schedule(List.of(ISOLATION, KILL));

        assertEquals(schedule, Shrinker.shrink(schedule, LIKE_ORIGINAL, candidate -> loss(lost, cause), smaller -> {}));
    }
}
