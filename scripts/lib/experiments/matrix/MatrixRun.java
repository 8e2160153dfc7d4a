package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Measure.*;

import java.util.*;
import scripts.lib.checks.verdict.Result;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.workload.ProgramReport;

/**
 * What one run cost a producer or a consumer group: a line of the matrix's folder. A time may be missing.
 *
 * @param program what is known of a producer of the user's own; null: it was the lab's
 */
public record MatrixRun(Plan plan, Map<Measure, Long> measures, Outcome result, ProgramReport program)
        implements MatrixResults.Run {
    /** A run with the lab's own clients. */
    MatrixRun(Plan plan, Map<Measure, Long> measures, Outcome result) {
        this(plan, measures, result, null);
    }

    /** A run that is to be done, and under which conditions. */
    public record Plan(MatrixCell cell, int number, double rate, long holdMs) {
        Object key() {
            return List.of(cell, number);
        }

        /** Returns whether processes need links between them that can be cut. */
        public boolean needsLinks() {
            return cell.fault().needsLinks();
        }
    }

    /** @param reasons why the run is not complete; a run that broke off has nothing else */
    record Outcome(Result verdict, long tookMs, List<String> reasons) {}

    /** Returns a run that came to no end: it is done again. */
    static MatrixRun brokenOff(Plan plan, String why, long tookMs) {
        Map<Measure, Long> none = new EnumMap<>(Measure.class);
        plan.cell().kind().measures.forEach(measure -> none.put(measure, 0L));
        none.keySet().removeAll(TIMES);
        none.remove(SAID_LOST); // nobody was asked
        return new MatrixRun(
                plan, none, new Outcome(Result.INCOMPLETE, tookMs, List.of("the run was aborted: " + why)));
    }

    @Override
    public Object key() {
        return plan.key();
    }

    /** A run that was checked to the end is finished even if it is inconclusive. */
    @Override
    public boolean isFinished() {
        return proof() != Proof.UNFINISHED;
    }

    /** The built-in producer is given unsafe settings on purpose, so the loss that they allow is only a measurement. */
    @Override
    public Result testResult() {
        if (!isFinished()) {
            return Result.INCOMPLETE;
        }
        if (program != null) {
            return result.verdict();
        }

        boolean hasGuarantee = cell().kind() == MatrixKind.CONSUMERS || cell().isPromised();
        return hasGuarantee && hasFailed() ? Result.FAIL : Result.PASS;
    }

    MatrixCell cell() {
        return plan.cell();
    }

    long count(Measure measure) {
        return measures.getOrDefault(measure, 0L);
    }

    String verdict() {
        return result.verdict().word();
    }

    boolean hasFailed() {
        return result.verdict() == Result.FAIL;
    }

    boolean hasPassed() {
        return result.verdict() == Result.PASS;
    }

    /** Returns what this run may be counted for: what was not read to the end may still hold anything. */
    Proof proof() {
        boolean isAcknowledged = cell().kind() == MatrixKind.CONSUMERS || count(ACKNOWLEDGED) > 0;
        if (hasFailed() || hasPassed() && isAcknowledged) return Proof.CHECKED;
        return isWithoutPromise() ? Proof.NOTHING_PROMISED : Proof.UNFINISHED;
    }

    /**
     * Without an acknowledgement nothing was promised. A group in mode auto-commit never passes; if that is the only
     * reason, its counts are complete.
     */
    private boolean isWithoutPromise() {
        if (cell().kind() == MatrixKind.PRODUCERS) return count(ACKNOWLEDGED) == 0 && count(LANDED) + count(ABSENT) > 0;
        boolean isComplete = count(PROCESSED) > 0 && result.reasons().size() == 1;
        return cell().mode() == ProcessingMode.AUTO_COMMIT && isComplete;
    }

    /** Returns whether all that the matrix compares was counted. */
    boolean isComplete() {
        return proof().compareTo(cell().kind().complete) >= 0;
    }

    // ---- Output ----

    /** Returns what the run came to, as lines of text. */
    List<String> describe() {
        boolean isOfProducer = cell().kind() == MatrixKind.PRODUCERS;
        List<String> lines = new ArrayList<>(List.of(isOfProducer ? describeProducer() : describeGroup()));
        if (proof() == Proof.UNFINISHED) {
            String unseen = isOfProducer ? " (" + MatrixText.count(count(UNSEEN), "unseen record") + ")" : "";
            lines.add("The check is incomplete" + unseen + "." + Cli.printable(MatrixText.details(result.reasons())));
        } else if (hasFailed() && !result.reasons().isEmpty()) {
            lines.add("The check failed." + Cli.printable(MatrixText.details(result.reasons())));
        }
        return lines;
    }

    private String describeProducer() {
        return String.format(
                Locale.ROOT,
                "longest gap %s, %d acknowledged, %d lost, %d duplicated, %d reordered, %d indeterminate"
                        + " (%d of them stored)",
                seconds(LONGEST_GAP),
                count(ACKNOWLEDGED),
                count(LOST),
                count(DUPLICATED),
                count(REORDERED),
                count(LANDED) + count(ABSENT),
                count(LANDED));
    }

    private String describeGroup() {
        if (cell().isOfOwnGroup()) {
            return String.format(
                    Locale.ROOT,
                    "longest stall %s, %d committed, %d skipped, %d delivered more than once",
                    seconds(LONGEST_STALL),
                    count(PROCESSED),
                    count(SKIPPED),
                    count(TWICE));
        }
        return String.format(
                Locale.ROOT,
                "longest stall %s, some partitions unassigned for %s, %d processed, %d skipped, %d processed twice",
                seconds(LONGEST_STALL),
                seconds(NOT_ALL_OWNED),
                count(PROCESSED),
                count(SKIPPED),
                count(TWICE));
    }

    private String seconds(Measure time) {
        Long ms = measures.get(time);
        return ms == null ? "-" : String.format(Locale.ROOT, "%.2f s", ms / 1e3);
    }

    @Override
    public EventFields fields() {
        MatrixKind kind = cell().kind();
        EventFields fields = new EventFields();
        kind.settings.forEach(setting -> fields.with(setting.field, cell().json(setting)));
        fields.with("run", plan.number()).with("rate", plan.rate()).with("holdMs", plan.holdMs());
        kind.measures.stream()
                .filter(measure -> measure != UNSEEN && measure != SAID_LOST)
                .forEach(measure -> fields.with(measure.field, measures.get(measure)));
        fields.with("verdict", verdict()).with("tookMs", result.tookMs());
        if (kind == MatrixKind.PRODUCERS) fields.with(UNSEEN.field, count(UNSEEN));
        if (measures.containsKey(SAID_LOST)) fields.with(SAID_LOST.field, count(SAID_LOST));
        if (program != null) fields.with("program", program.fields());
        return fields.with("incomplete", result.reasons());
    }

    /** Reads a line of the folder; one of an earlier version has neither reasons nor unseen records. */
    static MatrixRun of(MatrixKind kind, Map<String, Object> line) {
        Map<Measure, Long> measures = new EnumMap<>(Measure.class);
        for (Measure measure : kind.measures) {
            Object value = line.getOrDefault(measure.field, measure == UNSEEN ? 0 : null);
            boolean mayBeMissing = measure == SAID_LOST || TIMES.contains(measure);
            if (value != null || !mayBeMissing) measures.put(measure, number(value));
        }
        MatrixCell cell = MatrixCell.of(kind, line);
        double rate = ((Number) line.get("rate")).doubleValue();
        List<?> reasons = (List<?>) line.getOrDefault("incomplete", List.of());
        return new MatrixRun(
                new Plan(cell, (Integer) line.get("run"), rate, number(line.get("holdMs"))),
                measures,
                new Outcome(
                        Result.ofWord((String) line.get("verdict")),
                        number(line.get("tookMs")),
                        reasons.stream().map(String::valueOf).toList()),
                ProgramReport.fromFields((Map<?, ?>) line.get("program")));
    }

    /** A count that is missing makes the line a damaged one. */
    private static long number(Object value) {
        return ((Number) Objects.requireNonNull(value)).longValue();
    }
}
