package scripts.lib.experiments.crash;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.app.AppSetup;
import scripts.lib.experiments.app.AppTraffic;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;

/** The faults of a crash test: the default ones, or those in the user's file. */
final class CrashScenario {
    static final String DEFAULT_NAME = "default";

    /** A killed node stays down until the controller has fenced it, which moves its leaders and coordinators. */
    private static final String FAIL_OVER = "\nawait out-of-isr\nstart all\nawait caught-up\nawait in-sync";

    /** The isolated leader keeps acknowledging writes after its replacement has been elected. */
    private static final String ISOLATE_LEADER = "step Isolation of the output's leader\ncut " + AppFault.WRITTEN_LEADER
            + " from others\nawait out-of-isr\nwait 3s\nheal\nawait in-sync";

    /** The default faults that depend on the application and on the size of its input. */
    private enum Extra {
        BUSY_CRASHES,
        ISOLATION
    }

    private static final List<String> LAB_KEYWORDS = List.of("probe", "transaction");

    final LabScenario parsed;

    private final List<String> lines;

    private CrashScenario(String name, List<String> lines, Messages words, ClusterRoles roles) {
        this.lines = lines;
        parsed = LabScenario.parse(name, lines, words, roles);
    }

    /** Throws {@link Cli.Exit} if the file is invalid, or has a step that only the lab supports. */
    static CrashScenario read(String file, Messages words) {
        List<String> lines = LabScenario.readLines(file);
        CrashScenario classic = new CrashScenario(file, lines, words, ClusterRoles.CLASSIC);
        ClusterRoles roles = ProcessCluster.rolesOf(
                classic.parsed.settings.clusterRequest(null).toOptions().make());

        CrashScenario scenario = new CrashScenario(file, lines, words, roles);
        scenario.parsed.requireNodes(roles);
        scenario.parsed.requireNone(
                action -> action.affectsMembers() || action.changesCluster() || LAB_KEYWORDS.contains(action.keyword()),
                "Only 'lab' supports this step. See docs/reference/crash-test.md for the steps of crash-test.");
        if (scenario.faultCount() == 0) {
            throw new Cli.Exit(Cli.USAGE, file + ": The scenario has no fault. Add a step such as 'crash app'.");
        }
        return scenario;
    }

    /** Returns the default faults that every application gets. An input file must have enough records for them. */
    static CrashScenario minimal(AppSetup setup, Messages words) {
        return standard(setup, new AppTraffic(), Set.of(), words);
    }

    /** Returns the most default faults that the application can get, whatever its traffic turns out to be. */
    static CrashScenario maximal(AppSetup setup, Messages words) {
        Set<Extra> extras = EnumSet.allOf(Extra.class);
        if (setup.outputTopics().isEmpty()) {
            extras.remove(Extra.ISOLATION);
        }

        CrashScenario maximal = standard(setup, new AppTraffic(), extras, words);
        return maximal.neededRecords() <= setup.input().limit() ? maximal : minimal(setup, words);
    }

    /** Returns the default faults that fit the application's traffic. */
    static CrashScenario standard(AppSetup setup, AppTraffic traffic, Messages words) {
        boolean hasRoom =
                maximal(setup, words).faultCount() > minimal(setup, words).faultCount();
        Set<Extra> extras = EnumSet.noneOf(Extra.class);

        // Without commits, the aimed crashes are skipped, which leaves their records for this one.
        if (hasRoom || !traffic.commitsOffsets()) {
            extras.add(Extra.BUSY_CRASHES);
        }
        if (hasRoom && traffic.writesWithoutAllAcks()) {
            extras.add(Extra.ISOLATION);
        }
        return standard(setup, traffic, extras, words);
    }

    private static CrashScenario standard(AppSetup setup, AppTraffic traffic, Set<Extra> extras, Messages words) {
        // A dead-letter topic gets no writes without a fault.
        Optional<String> output = setup.outputTopics().stream()
                .filter(traffic.writtenTopics()::contains)
                .findFirst();
        List<String> steps = new ArrayList<>(
                List.of("crash app with writes held", "crash app before commit", "crash app after commit"));
        if (extras.contains(Extra.BUSY_CRASHES)) {
            steps.add("crash app while busy");
        }
        steps.addAll(List.of("stop app", "step Pause beyond the group session\npause app"));
        if (setup.instances() > 1) {
            steps.addAll(List.of("add app", "remove app"));
        }
        steps.addAll(List.of(
                "step Lost commit response\ndrop commit after it is written once",
                "step Rejected write\nrefuse produce"
                        + output.map(" topic "::concat).orElse("") + " with INVALID_RECORD once"));
        if (extras.contains(Extra.ISOLATION)) {
            steps.add(ISOLATE_LEADER);
        }
        steps.addAll(List.of(
                "step Death of a partition leader\nkill leader:" + output.orElse(setup.inputTopic()) + "-0" + FAIL_OVER,
                "step Death of the group coordinator\nkill coordinator:" + AppFault.APP + FAIL_OVER));
        return new CrashScenario(
                DEFAULT_NAME, String.join("\n\n", steps).lines().toList(), words, ClusterRoles.CLASSIC);
    }

    int neededRecords() {
        return InputPacing.periodsFor(faultCount()) * InputPacing.MIN_RECORDS_PER_PERIOD;
    }

    /** Returns the action directly before one of this scenario's. */
    Optional<ScenarioAction> before(ScenarioAction action) {
        // A repeat block can contain equal actions, so only the object itself identifies one.
        return IntStream.range(1, parsed.actions.size())
                .filter(index -> parsed.actions.get(index) == action)
                .mapToObj(index -> parsed.actions.get(index - 1))
                .findFirst();
    }

    int faultCount() {
        return (int) parsed.actions.stream()
                .filter(action -> action.fault().isPresent())
                .count();
    }

    /** Throws {@link Cli.Exit} if a step refers to an instance that won't be running then. */
    void requireInstances(AppSetup setup) {
        SortedSet<Integer> running =
                IntStream.rangeClosed(1, setup.instances()).boxed().collect(Collectors.toCollection(TreeSet::new));
        for (ScenarioAction action : parsed.actions) {
            if (action.fault().orElse(null) instanceof AppFault fault) {
                follow(fault.kind, AppFault.instanceOf(action.target()), running, setup)
                        .ifPresent(problem -> parsed.requireNone(action::equals, problem));
            }
        }
    }

    /** Updates the running instances, and returns the problem if the fault is impossible. */
    private static Optional<String> follow(
            AppChange.Kind kind, OptionalInt instance, SortedSet<Integer> running, AppSetup setup) {
        if (instance.isPresent() && !running.contains(instance.getAsInt())) {
            return Optional.of("Instance " + instance.getAsInt()
                    + " isn't running here. Increase --instances, or use 'add app' first.");
        }
        if (kind == AppChange.Kind.ADD) {
            running.add(IntStream.iterate(1, running::contains, number -> number + 1)
                            .max()
                            .orElse(0)
                    + 1);
        } else if (kind == AppChange.Kind.REMOVE) {
            running.remove(instance.orElse(running.last()));
        }

        if (running.isEmpty()) {
            return Optional.of("This would remove the last instance. Use 'stop app' to restart it instead.");
        }
        return running.size() > 1 && setup.listenPort() != 0
                ? Optional.of("--listen works only with one instance, because each instance needs its own port.")
                : Optional.empty();
    }

    String text() {
        return String.join("\n", lines) + "\n";
    }

    /**
     * Returns a scenario that repeats the fault on a line. In the default scenario, each paragraph is independent. In
     * the user's own, a fault may depend on any earlier step.
     */
    String repeating(int lineNumber) {
        if (!parsed.name.equals(DEFAULT_NAME)) {
            return text();
        }

        int start = lines.subList(0, lineNumber).lastIndexOf("") + 1;
        return lines.stream()
                .skip(start)
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
