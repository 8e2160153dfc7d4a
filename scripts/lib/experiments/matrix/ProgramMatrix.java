package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.*;
import java.util.stream.*;
import scripts.lib.cluster.embedded.Timeouts;

/** Does the missing runs of a list of programs, a fault after the other, and keeps each in the folder. */
public final class ProgramMatrix {
    /** With more programs side by side, their own waiting for the processor would be measured. */
    private static final int PROGRAMS_A_PROCESSOR = 6;

    private final MatrixChoice choice;
    private final List<ListedProgram> programs;
    private ProgramFolder folder;

    /** Reads the list, and refuses options that do not go with it. */
    public ProgramMatrix(MatrixChoice choice) throws Exception {
        this.choice = choice;
        choice.requirePossibleForPrograms();
        programs = ListedProgram.read(choice.own.programs);
        for (String again : choice.own.again) {
            MatrixChoice.require(
                    programs.stream().anyMatch(program -> isNamed(program, again)),
                    "--again: no program of the list has '" + again + "' in its name.");
        }
    }

    private static boolean isNamed(ListedProgram program, String part) {
        return program.name().contains(part);
    }

    /** Returns a line for each program and fault. */
    public List<String> list() {
        return plans().filter(plan -> plan.number() == 1)
                .map(plan -> plan.fault() + " " + plan.program().name())
                .toList();
    }

    /** Returns all runs, round by round. */
    private Stream<ProgramResult.Plan> plans() {
        return IntStream.rangeClosed(1, choice.repeat)
                .boxed()
                .flatMap(number -> choice.faultsForPrograms().stream()
                        .flatMap(fault -> programs.stream()
                                .map(program -> new ProgramResult.Plan(program, fault, number, choice.holdMs()))));
    }

    /** Reads the runs that are in a folder, and continues there. */
    public MatrixResults read(Path path) throws Exception {
        folder = new ProgramFolder(path, programs);
        folder.requireDuration(Set.copyOf(choice.faultsForPrograms()), choice.holdMs());
        return folder;
    }

    private boolean isMissing(ProgramResult.Plan plan) {
        boolean isAskedFor = choice.own.again.stream().anyMatch(part -> isNamed(plan.program(), part));
        return isAskedFor || !folder.has(plan);
    }

    public void run(MatrixCluster cluster, Timeouts timeouts) throws Exception {
        List<List<ProgramResult.Plan>> trials = trials();
        for (List<ProgramResult.Plan> plans : trials) {
            ProgramResult.Plan first = plans.get(0);
            cluster.say(
                    "%d of %d: %s, run %d of %d, %d programs",
                    trials.indexOf(plans) + 1,
                    trials.size(),
                    first.fault(),
                    first.number(),
                    choice.repeat,
                    plans.size());
            List<ProgramResult> runs = new ProgramTrial(cluster, folder, plans).run(timeouts);
            folder.add(runs);
            runs.forEach(cluster::emit);
        }
    }

    /** Returns the missing runs in groups that meet the same fault together, which are of about the same size. */
    private List<List<ProgramResult.Plan>> trials() {
        int most = PROGRAMS_A_PROCESSOR * Runtime.getRuntime().availableProcessors();
        Map<List<Object>, List<ProgramResult.Plan>> missing = plans().filter(this::isMissing)
                .collect(Collectors.groupingBy(
                        plan -> List.of(plan.number(), plan.fault()), LinkedHashMap::new, Collectors.toList()));
        List<List<ProgramResult.Plan>> trials = new ArrayList<>();
        for (List<ProgramResult.Plan> plans : missing.values()) {
            int groups = (plans.size() + most - 1) / most;
            for (int i = 0; i < groups; i++) {
                trials.add(plans.subList(i * plans.size() / groups, (i + 1) * plans.size() / groups));
            }
        }
        return trials;
    }
}
