package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.MatrixText.count;
import static scripts.lib.experiments.matrix.MatrixText.enumerate;
import static scripts.lib.experiments.matrix.MatrixText.runsOutOf;
import static scripts.lib.experiments.matrix.Measure.*;
import static scripts.lib.experiments.matrix.Setting.*;

import java.util.*;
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
        List<String> lostNone = cells.values().stream()
                .map(MatrixRuns::complete)
                .filter(ProducerAdvice::mightHaveLost)
                .map(runs -> "the " + runs.cell().name() + " (" + count(runs.size(), "run") + ")")
                .toList();
        if (!lostNone.isEmpty()) {
            parts.add("No acknowledged records were lost in " + String.join(" or in ", lostNone)
                    + ". Another run could still lose records, because acks=1 waits only for the leader.");
        }
        // A setting that lost records under one fault is not recommended for another.
        MatrixRuns safe = runs(cell -> cell.acksAll() && cell.minIsr() > 1);
        boolean isRecommended = anyLost && safe.complete().sum(LOST) == 0;
        parts.addAll(onSafest(isRecommended ? " Use these settings if you can't afford to lose records." : ""));
        return String.join(" ", parts);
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
            parts.add("The " + name + " lost " + count(complete.sum(LOST), "acknowledged record") + " in "
                    + runsOutOf(in, complete.size()) + ".");
        }
        int wrong = complete.where(run -> run.count(SAID_LOST) > 0).size();
        if (wrong > 0) {
            parts.add("After the " + name + ", the log was missing " + count(complete.sum(SAID_LOST), "record")
                    + " that the producer had reported as stored. This happened in "
                    + runsOutOf(wrong, complete.size()) + ".");
        }
        MatrixRuns promisedNothing = runs.with(Proof.NOTHING_PROMISED);
        if (runs.cell().acks().equals("0") && !promisedNothing.isEmpty()) {
            long errors = promisedNothing.sum(ERRORS);
            String reported = errors == 0 ? "no errors" : count(errors, "error");
            parts.add("After the " + name + ", the log was missing " + count(promisedNothing.sum(ABSENT), "record")
                    + ". The producer reported " + reported + ".");
        }
        return parts;
    }

    private List<String> onSafest(String advice) {
        MatrixRuns all = runs(cell -> cell.isPromised() && cell.is(IDEMPOTENT));
        MatrixRuns complete = all.complete();
        if (complete.isEmpty()) return List.of();
        boolean allFlushed = complete.where(run -> !run.cell().is(FLUSHED)).isEmpty();
        String settings = "acks=all, min ISR " + list(complete, MIN_ISR, "or")
                + (allFlushed ? ", flush.messages=1" : "") + " and idempotence";
        String faults = " The tests with these settings covered " + list(complete, FAULT, "and") + ".";
        if (!complete.where(run -> !run.hasPassed()).isEmpty()) {
            return List.of("At least one run failed the check even with " + settings + "." + faults
                    + " Investigate the failed runs first.");
        }

        int unfinished = all.size() - complete.size();
        String incomplete = " The check was incomplete in " + count(unfinished, "other run") + ".";
        return List.of("No records were lost, duplicated or reordered in " + count(complete.size(), "run") + " with "
                + settings + "." + faults + (unfinished > 0 ? incomplete : advice));
    }

    private static String list(MatrixRuns runs, Setting setting, String conjunction) {
        List<String> values = runs.all().stream()
                .map(run -> run.cell().values().get(setting).toString())
                .distinct()
                .sorted()
                .toList();
        return enumerate(values, conjunction);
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
        return "With " + setting.settings() + ", the longest write stall was " + list(medians)
                + ". These times are medians." + undoneAnyway(medians.keySet()) + comparisonOfStopAndKill(medians);
    }

    /** Two faults end after --fault-duration, whether writes flow or not; with the others writes flow before that. */
    private String undoneAnyway(Set<Fault> faults) {
        List<String> undone = Stream.of(Fault.PAUSE_LEADER, Fault.TWO_OF_THREE)
                .filter(faults::contains)
                .map(Fault::toString)
                .toList();
        if (undone.isEmpty()) {
            return "";
        }

        long holdMs = cells.values().iterator().next().all().get(0).plan().holdMs();
        return " For " + enumerate(undone, "and") + ", the fault was reverted " + holdMs / 1e3
                + " s after it took effect, whether or not writes had resumed.";
    }

    private static String comparisonOfStopAndKill(Map<Fault, Double> medians) {
        if (!medians.keySet().containsAll(Set.of(Fault.STOP_LEADER, Fault.KILL_LEADER))) return "";
        double ratio = medians.get(Fault.STOP_LEADER) / Math.max(medians.get(Fault.KILL_LEADER), 0.001);
        return String.format(
                Locale.ROOT,
                " The write stall was %.2f times as long after a clean shutdown of the leader as after a kill.",
                ratio);
    }

    // ---- Idempotence and timeouts ----

    /** Compares combinations that were run with and without idempotence and differ in nothing else. */
    private String onIdempotence() {
        MatrixRuns with = comparable(true);
        MatrixRuns without = comparable(false);
        return with.isEmpty() || without.isEmpty()
                ? ""
                : "Without idempotence, " + count(without.size(), "run") + " with acks=all produced "
                        + describeCopies(without) + ". With idempotence, " + count(with.size(), "run")
                        + " with the same faults produced " + describeCopies(with) + ". "
                        + judgeIdempotence(copies(with), copies(without));
    }

    private MatrixRuns comparable(boolean isIdempotent) {
        return runs(cell -> cell.acksAll()
                        && cell.is(IDEMPOTENT) == isIdempotent
                        && cells.containsKey(cell.with(IDEMPOTENT, !isIdempotent)))
                .complete();
    }

    private static String judgeIdempotence(long with, long without) {
        if (with > 0) {
            return "Idempotence should prevent duplicates and reordering, so investigate the runs that had it enabled.";
        }
        return without > 0
                ? "Keep idempotence enabled, as it is by default."
                : "Idempotence made no difference in these runs.";
    }

    private static long copies(MatrixRuns runs) {
        return runs.sum(DUPLICATED) + runs.sum(REORDERED);
    }

    private static String describeCopies(MatrixRuns runs) {
        return count(runs.sum(DUPLICATED), "duplicate") + " and " + count(runs.sum(REORDERED), "reordered record");
    }

    private String onTimeouts() {
        return compare(
                TIMEOUTS,
                "default",
                "fast",
                "With Kafka's default timeouts, the longest write stall was %.1f times as long as with the fast"
                        + " timeouts (median of %s, range %.1f to %.1f).");
    }
}
