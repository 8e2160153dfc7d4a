package scripts.lib.experiments.crash;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.AppSetup;
import scripts.lib.experiments.app.AppTraffic;
import scripts.lib.experiments.app.InputPacing;
import scripts.lib.experiments.app.RegistrySetup;
import scripts.lib.experiments.badinput.InputFault;
import scripts.lib.experiments.crashpoint.CrashPointFault;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Typos;

/** The scenarios that --scenario accepts by name. Their steps depend on the application. */
enum BuiltInScenario {
    DEFAULT,
    DEPENDENCIES,
    CRASH_POINTS,
    BAD_RECORDS,
    ALL,
    NONE;

    /** A killed node stays down until the controller has fenced it, which moves its leaders and coordinators. */
    private static final String FAIL_OVER = "\nawait out-of-isr\nstart all\nawait caught-up\nawait in-sync";

    /** The isolated leader keeps acknowledging writes after its replacement has been elected. */
    private static final String ISOLATE_LEADER = "step Isolation of the output's leader\ncut " + AppFault.WRITTEN_LEADER
            + " from others\nawait out-of-isr\nwait 3s\nheal\nawait in-sync";

    private static final String BUSY_CRASHES = "crash app while busy";

    /** Serializers keep the schemas that they have used, so only a new process notices an outage. */
    private static final String REGISTRY_OUTAGE = "down " + RegistrySetup.NAME + " for 3s\ncrash app\nawait caught-up";

    private static final List<String> MAIN_DEPENDENCY_FAULTS = List.of("down %s for 3s", "drop %s responses");
    private static final List<String> FURTHER_DEPENDENCY_FAULTS =
            List.of("reset %s", "slow %s by 200ms for 3s", "hang %s for 3s", "down %s for 3s\nwait 1500ms\ncrash app");

    /**
     * Returns nothing if the option names a file, which takes precedence.
     *
     * @param option the value of --scenario, or null
     */
    static Optional<BuiltInScenario> of(String option) {
        if (option == null) {
            return Optional.of(DEFAULT);
        }

        Optional<BuiltInScenario> named = Stream.of(values())
                .filter(scenario -> scenario.toString().equals(option))
                .findFirst();
        File file = new File(option);
        if (named.isEmpty() && !file.exists() && option.matches("[\\w-]+")) {
            List<String> names =
                    Stream.of(values()).map(BuiltInScenario::toString).toList();
            throw new Cli.Exit(
                    Cli.USAGE,
                    "'" + option + "' is neither a file nor a built-in scenario." + Typos.suggest(option, names)
                            + " The built-in scenarios are " + String.join(", ", names) + ".");
        }
        return named.filter(scenario -> !file.exists() || file.isDirectory());
    }

    /** Returns the most steps that the application can get, whatever its traffic turns out to be. */
    List<String> possibleSteps(AppSetup setup) {
        if (this == DEPENDENCIES && setup.services().faultTargets().isEmpty()) {
            throw new Cli.Exit(
                    Cli.USAGE, "--scenario dependencies needs a dependency. Add --dependency NAME=HOST:PORT.");
        }
        return fit(
                steps(
                        setup,
                        Optional.empty(),
                        !setup.outputTopics().isEmpty(),
                        setup.services().registry().hasProxy()),
                setup,
                true);
    }

    /** Returns the steps that fit the application's traffic. */
    List<String> steps(AppSession session) {
        AppSetup setup = session.setup;
        AppTraffic traffic = session.traffic;

        // A dead-letter topic gets no writes without a fault.
        Optional<String> output = setup.outputTopics().stream()
                .filter(traffic.writtenTopics()::contains)
                .findFirst();
        boolean isolates =
                traffic.writesWithoutAllAcks() && possibleSteps(setup).contains(ISOLATE_LEADER);
        boolean usesRegistry = setup.services().registry().hasProxy()
                && session.dependency(RegistrySetup.NAME).isUsed();
        return fit(steps(setup, output, isolates, usesRegistry), setup, traffic.commitsOffsets());
    }

    /**
     * Leaves out two steps if an input file is too small for them. Without commits, skipped crashes make room for one.
     */
    private static List<String> fit(List<String> steps, AppSetup setup, boolean commitsOffsets) {
        boolean fits = InputPacing.recordsFor(steps.size()) <= setup.input().limit();
        return steps.stream()
                .filter(step -> fits || !(step.equals(ISOLATE_LEADER) || (step.equals(BUSY_CRASHES) && commitsOffsets)))
                .toList();
    }

    private List<String> steps(AppSetup setup, Optional<String> output, boolean isolates, boolean usesRegistry) {
        List<String> steps = new ArrayList<>();
        if (this == DEFAULT || this == ALL) {
            steps.addAll(processAndKafkaFaults(setup, output, isolates));
        }
        if (this == DEFAULT || this == ALL || this == DEPENDENCIES) {
            steps.addAll(onDependencies(setup, MAIN_DEPENDENCY_FAULTS));
            if (usesRegistry) {
                steps.add(REGISTRY_OUTAGE);
            }
        }
        if (this == ALL || this == DEPENDENCIES) {
            steps.addAll(onDependencies(setup, FURTHER_DEPENDENCY_FAULTS));
        }
        if (this == ALL
                || this == CRASH_POINTS
                || (this == DEFAULT
                        && (setup.plan().isHttp()
                                || !setup.services().dependencies().isEmpty()))) {
            steps.add(CrashPointFault.STEP);
        }
        if (this == ALL || this == BAD_RECORDS) {
            steps.addAll(InputFault.badRecordSteps());
        }
        if (this == ALL) {
            steps.addAll(InputFault.downtimeSteps());
        }
        return steps;
    }

    private static List<String> processAndKafkaFaults(AppSetup setup, Optional<String> output, boolean isolates) {
        List<String> steps = new ArrayList<>(List.of(
                "crash app with writes held",
                "crash app before commit",
                "crash app after commit",
                BUSY_CRASHES,
                "stop app",
                "step Pause beyond the group session\npause app"));
        if (setup.instances() > 1) {
            steps.addAll(List.of("add app", "remove app"));
        }
        steps.add("step Lost commit response\ndrop commit after it is written once");
        steps.add("step Rejected write\nrefuse produce"
                + output.map(" topic "::concat).orElse("") + " with INVALID_RECORD once");
        if (isolates) {
            steps.add(ISOLATE_LEADER);
        }
        output.or(() -> setup.topics().stream().findFirst())
                .ifPresent(topic ->
                        steps.add("step Death of a partition leader\nkill leader:" + topic + "-0" + FAIL_OVER));
        steps.add("step Death of the group coordinator\nkill coordinator:" + AppFault.APP + FAIL_OVER);
        if (setup.plan().isHttp()) {
            steps.removeIf(step -> step.matches("crash app \\w+ commit|(?s)step Lost commit.*"));
        }
        return steps;
    }

    /** Without the wait, each fault would overlap the next. */
    private static List<String> onDependencies(AppSetup setup, List<String> templates) {
        return setup.services().dependencies().stream()
                .flatMap(dependency ->
                        templates.stream().map(step -> step.replace("%s", dependency.name()) + "\nawait caught-up"))
                .toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
