package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;

/**
 * Runs each program from {@code --programs} under each fault. It skips runs that already have a complete result in the
 * output directory, so an interrupted matrix can be resumed.
 */
public final class ProgramMatrix {
    /** With more concurrent programs, the measured stalls would include time spent waiting for a CPU. */
    private static final int MAX_PROGRAMS_PER_CPU = 6;

    /** One repetition of one fault. The programs in a round can share a trial. */
    private record Round(int runNumber, MatrixCell.Fault fault) {}

    private final MatrixChoice options;
    private final List<ListedProgram> programs;
    private ProgramDirectory directory;

    /** Reads the program list, and rejects options that can't be combined with it. */
    public ProgramMatrix(MatrixChoice options, Secrets secrets) throws Exception {
        this.options = options;
        options.requirePossibleForPrograms();
        programs = ListedProgram.read(options.own.programListFile);
        programs.forEach(
                program -> new ProgramSecrets(secrets).collect(List.of("--", program.command()), System.getenv()));

        for (String namePart : options.own.namesToRerun) {
            Cli.require(
                    programs.stream().anyMatch(program -> program.name().contains(namePart)),
                    "No program in the list has '" + namePart + "' in its name. Check the value of --again.");
        }
    }

    /** Returns one line for each combination of fault and program. */
    public List<String> listCombinations() {
        return allPlans().stream()
                .filter(plan -> plan.runNumber() == 1)
                .map(plan -> plan.fault() + " " + plan.program().name())
                .toList();
    }

    /** Opens the output directory and loads its earlier results. Call this before {@link #run}. */
    public MatrixResults<?> openDirectory(Path path, Cli.Common common) throws Exception {
        directory = new ProgramDirectory(path, programs);
        directory.open(options, common);
        return directory;
    }

    public void run(MatrixCluster cluster, Timeouts timeouts) throws Exception {
        List<List<ProgramResult.Plan>> trials = planTrials();
        for (int i = 0; i < trials.size(); i++) {
            List<ProgramResult.Plan> plans = trials.get(i);
            ProgramResult.Plan first = plans.get(0);
            cluster.say(
                    "[%d of %d] Testing %s with %s (run %d of %d)",
                    i + 1,
                    trials.size(),
                    first.fault(),
                    MatrixText.count(plans.size(), "program"),
                    first.runNumber(),
                    options.repeat);

            List<ProgramResult> results = new ProgramTrial(cluster, directory, plans).run(timeouts);
            results.forEach(directory::add);
            results.forEach(cluster::emit);
        }
    }

    /** Groups the pending runs by round, and splits large rounds into trials of roughly equal size. */
    private List<List<ProgramResult.Plan>> planTrials() {
        Map<Round, List<ProgramResult.Plan>> pendingByRound = allPlans().stream()
                .filter(this::isPending)
                .collect(Collectors.groupingBy(
                        plan -> new Round(plan.runNumber(), plan.fault()), LinkedHashMap::new, Collectors.toList()));

        int maxPrograms = MAX_PROGRAMS_PER_CPU * Runtime.getRuntime().availableProcessors();
        List<List<ProgramResult.Plan>> trials = new ArrayList<>();
        for (List<ProgramResult.Plan> plans : pendingByRound.values()) {
            int trialCount = (plans.size() + maxPrograms - 1) / maxPrograms;
            for (int i = 0; i < trialCount; i++) {
                trials.add(plans.subList(i * plans.size() / trialCount, (i + 1) * plans.size() / trialCount));
            }
        }
        return trials;
    }

    private List<ProgramResult.Plan> allPlans() {
        List<ProgramResult.Plan> plans = new ArrayList<>();
        for (int runNumber = 1; runNumber <= options.repeat; runNumber++) {
            for (MatrixCell.Fault fault : options.faultsForPrograms()) {
                for (ListedProgram program : programs) {
                    plans.add(new ProgramResult.Plan(program, fault, runNumber, options.holdMs()));
                }
            }
        }
        return plans;
    }

    private boolean isPending(ProgramResult.Plan plan) {
        boolean isRerunRequested =
                options.own.namesToRerun.stream().anyMatch(plan.program().name()::contains);
        return isRerunRequested || !directory.hasFinished(plan.key());
    }
}
