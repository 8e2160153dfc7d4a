package scripts.lib.experiments.matrix;

import java.util.*;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import scripts.lib.core.util.Spread;

/** Several runs, and what they come to together. */
record MatrixRuns(List<MatrixRun> all) {
    /** Returns the runs of each combination, in the order in which the combinations were first run. */
    static Map<MatrixCell, MatrixRuns> byCell(List<MatrixRun> runs) {
        return runs.stream()
                .collect(Collectors.groupingBy(
                        MatrixRun::cell,
                        LinkedHashMap::new,
                        Collectors.collectingAndThen(Collectors.toList(), MatrixRuns::new)));
    }

    MatrixRuns where(Predicate<MatrixRun> condition) {
        return new MatrixRuns(all.stream().filter(condition).toList());
    }

    MatrixRuns with(Proof proof) {
        return where(run -> run.proof() == proof);
    }

    /** Returns the runs whose anomalies were all counted. */
    MatrixRuns complete() {
        return where(MatrixRun::isComplete);
    }

    /** Returns the combination of which all of them are. */
    MatrixCell cell() {
        return all.get(0).cell();
    }

    int size() {
        return all.size();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    long sum(Measure count) {
        return all.stream().mapToLong(run -> run.count(count)).sum();
    }

    /** Returns what was measured, of each run that proves enough for it. */
    List<Long> values(Measure measure) {
        return all.stream()
                .filter(run -> run.proof().compareTo(measure.required) >= 0)
                .map(run -> run.measures().get(measure))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns a time's median in seconds. */
    Optional<Double> median(Measure time) {
        return Spread.of(values(time).stream().mapToDouble(ms -> ms / 1e3)).map(Spread::median);
    }
}
