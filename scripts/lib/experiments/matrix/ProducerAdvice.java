package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Measure.*;
import static scripts.lib.experiments.matrix.Setting.*;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/** Says what follows from the runs with producers. */
final class ProducerAdvice extends MatrixAdvice {
    private static final Comparator<MatrixCell> BY_SAFETY = Comparator.comparing(MatrixCell::acksAll)
            .thenComparing(MatrixCell::minIsr)
            .thenComparing(cell -> cell.is(IDEMPOTENT));

    ProducerAdvice(Map<MatrixCell, MatrixRuns> cells) {
        super(cells, LONGEST_GAP);
    }

    @Override
    Stream<String> parts() {
        return Stream.of(onLoss(), onFaults(), onIdempotence(), onTimeouts());
    }

    // ---- Loss ----

    /** A leader that acknowledges before its followers have a record can lose it; one that might have is named too. */
    private String onLoss() {
        List<String> parts = new ArrayList<>();
        cells.values().forEach(runs -> parts.addAll(lostBy(runs)));
        boolean anyLost = !parts.isEmpty();
        String lostNone = cells.values().stream()
                .map(MatrixRuns::complete)
                .filter(ProducerAdvice::mightHaveLost)
                .map(runs -> runs.cell().name() + " (" + runs.size() + " runs)")
                .collect(Collectors.joining(" and "));
        if (!lostNone.isEmpty()) {
            parts.add(lostNone + " lost none this time, which is no promise: acks=1 waits for the leader alone");
        }
        // A setting that lost records under one fault is not recommended for another.
        MatrixRuns safe = runs(cell -> cell.acksAll() && cell.minIsr() > 1);
        boolean isRecommended = anyLost && safe.complete().sum(LOST) == 0;
        parts.addAll(onSafest(isRecommended ? ": use it where a record matters" : ""));
        return String.join("; ", parts);
    }

    private static boolean mightHaveLost(MatrixRuns complete) {
        return !complete.isEmpty()
                && complete.cell().acks().equals("1")
                && complete.cell().fault() != Fault.STOP_LEADER
                && complete.sum(LOST) == 0;
    }

    private static List<String> lostBy(MatrixRuns runs) {
        List<String> parts = new ArrayList<>();
        String name = runs.cell().name();
        MatrixRuns complete = runs.complete();
        int in = complete.where(run -> run.count(LOST) > 0).size();
        if (in > 0) {
            parts.add(name + " lost " + complete.sum(LOST) + " acknowledged records in " + in + " of " + complete.size()
                    + " runs");
        }
        int wrong = complete.where(run -> run.count(SAID_LOST) > 0).size();
        if (wrong > 0) {
            parts.add(name + " said of " + complete.sum(SAID_LOST)
                    + " records that they are stored, which are nowhere, in " + wrong + " of " + complete.size()
                    + " runs");
        }
        MatrixRuns promisedNothing = runs.with(Proof.NOTHING_PROMISED);
        if (runs.cell().acks().equals("0") && !promisedNothing.isEmpty()) {
            long errors = promisedNothing.sum(ERRORS);
            String reported = errors == 0 ? "no error said so" : errors + " errors were seen";
            parts.add(name + " left " + promisedNothing.sum(ABSENT) + " records out of the log, and " + reported);
        }
        return parts;
    }

    private List<String> onSafest(String advice) {
        MatrixRuns all = runs(cell -> cell.isPromised() && cell.is(IDEMPOTENT));
        MatrixRuns complete = all.complete();
        if (complete.isEmpty()) return List.of();
        boolean allFlushed = complete.where(run -> !run.cell().is(FLUSHED)).isEmpty();
        String setting = "acks=all with min ISR " + list(complete, MIN_ISR, " and ")
                + (allFlushed ? ", flush.messages=1" : "") + " and idempotence under "
                + list(complete, FAULT, ", ");
        if (!complete.where(run -> !run.verdict().equals("pass")).isEmpty()) {
            return List.of(setting + " did not hold in every run: look at these before anything else");
        }
        int unfinished = all.size() - complete.size();
        return List.of(setting + " lost, duplicated and reordered nothing in " + complete.size() + " runs"
                + (unfinished > 0 ? ", and " + unfinished + " more were not checked to the end" : advice));
    }

    private static String list(MatrixRuns runs, Setting setting, String separator) {
        return runs.all().stream()
                .map(run -> run.cell().values().get(setting).toString())
                .distinct()
                .sorted()
                .collect(Collectors.joining(separator));
    }

    // ---- Faults ----

    /** Compares the faults under the safest setting that was run with more than one of them. */
    private String onFaults() {
        return mediansByFault().entrySet().stream()
                .max(Map.Entry.comparingByKey(BY_SAFETY))
                .map(setting -> compareFaults(setting.getKey(), setting.getValue()))
                .orElse("");
    }

    private String compareFaults(MatrixCell setting, Map<Fault, Double> medians) {
        return "with " + setting.settings() + " the longest wait was " + list(medians) + " (medians"
                + undoneAnyway(medians.keySet()) + ")" + comparisonOfStopAndKill(medians);
    }

    /** Two faults end after --fault-duration, whether writes flow or not; with the others writes flow before that. */
    private String undoneAnyway(Set<Fault> faults) {
        String undone = Stream.of(Fault.PAUSE_LEADER, Fault.TWO_OF_THREE)
                .filter(faults::contains)
                .map(Fault::toString)
                .collect(Collectors.joining(" and "));
        long holdMs = cells.values().iterator().next().all().get(0).plan().holdMs();
        String after = " were undone " + holdMs / 1e3 + " s after they took effect, whether writes flowed or not";
        return undone.isEmpty() ? "" : "; " + undone + after;
    }

    private static String comparisonOfStopAndKill(Map<Fault, Double> medians) {
        if (!medians.keySet().containsAll(Set.of(Fault.STOP_LEADER, Fault.KILL_LEADER))) return "";
        double ratio = medians.get(Fault.STOP_LEADER) / Math.max(medians.get(Fault.KILL_LEADER), 0.001);
        return String.format(
                Locale.ROOT, ": a leader that was shut down cleanly cost %.2f of one that was killed", ratio);
    }

    // ---- Idempotence and timeouts ----

    /** Compares combinations that were run with and without idempotence and differ in nothing else. */
    private String onIdempotence() {
        MatrixRuns with = comparable(true);
        MatrixRuns without = comparable(false);
        return with.isEmpty() || without.isEmpty()
                ? ""
                : "under the same faults, without idempotence " + describeCopies(without) + " in " + without.size()
                        + " runs with acks=all, with it " + describeCopies(with) + " in " + with.size()
                        + judgeIdempotence(copies(with), copies(without));
    }

    private MatrixRuns comparable(boolean isIdempotent) {
        return runs(cell -> cell.acksAll()
                        && cell.is(IDEMPOTENT) == isIdempotent
                        && cells.containsKey(cell.with(IDEMPOTENT, !isIdempotent)))
                .complete();
    }

    private static String judgeIdempotence(long with, long without) {
        if (with > 0) return ", which should not be: look at these";
        return without > 0 ? ": leave it on, as it is by default" : ": no difference was seen";
    }

    private static long copies(MatrixRuns runs) {
        return runs.sum(DUPLICATED) + runs.sum(REORDERED);
    }

    private static String describeCopies(MatrixRuns runs) {
        return runs.sum(DUPLICATED) + " records were duplicated and " + runs.sum(REORDERED) + " reordered";
    }

    private String onTimeouts() {
        return compare(
                TIMEOUTS,
                "default",
                "fast",
                "with Kafka's own timeouts the longest gap was %.1f times as long as with the tuned ones"
                        + " (median of %d combinations, %.1f to %.1f)");
    }
}
