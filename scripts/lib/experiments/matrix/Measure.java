package scripts.lib.experiments.matrix;

import java.util.*;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.lib.core.util.Spread;

/** What is measured in a run: its field in the event, and how the table's column of this name sums up several runs. */
enum Measure {
    /** In which no partition acknowledged anything; missing with acks=0 or when it never ended, as the next. */
    ALL_SILENT("gapMs", Proof.UNFINISHED, Measure::spread),
    /** Of the partition that waited longest for an acknowledgement. */
    LONGEST_GAP("partitionGapMs", Proof.UNFINISHED, Measure::spread),
    /** In which records of a partition waited and none was processed. */
    LONGEST_STALL("stallMs", Proof.UNFINISHED, Measure::spread),
    /** From the fault on, the time in which not every partition had an owner. */
    NOT_ALL_OWNED("ownerlessMs", Proof.UNFINISHED, Measure::spread),
    /** The session timeout that applied. */
    SESSION("sessionMs", Proof.UNFINISHED, Measure::each),
    ACKNOWLEDGED("acknowledged"),
    LOST("lost", Proof.CHECKED, Measure::count),
    /** Said to be stored by a program of the user's own, and not in the log. */
    SAID_LOST("saidNotStored", Proof.CHECKED, Measure::count),
    LANDED("indeterminateLanded"),
    ABSENT("indeterminateAbsent"),
    FAILED("failed"),
    DUPLICATED("duplicates"),
    REORDERED("reordered"),
    PROCESSED("processed", Proof.NOTHING_PROMISED, Measure::total),
    SKIPPED("skipped"),
    TWICE("processedTwice"),
    OUTPUT_TWICE("outputTwice"),
    OTHER("otherAnomalies"),
    ERRORS("errors"),
    BEHIND("behind"),
    UNSEEN("unseen", Proof.UNFINISHED, Measure::count);

    /** In milliseconds, and in seconds for a reader. */
    static final Set<Measure> TIMES = EnumSet.range(ALL_SILENT, SESSION);

    final String field;
    /** What a run has to prove at least to be summed up. */
    final Proof required;

    private final Function<List<Long>, String> summary;

    Measure(String field) {
        this(field, Proof.NOTHING_PROMISED, Measure::count);
    }

    Measure(String field, Proof required, Function<List<Long>, String> summary) {
        this.field = field;
        this.required = required;
        this.summary = summary;
    }

    /** Returns the heading of the measure's column. */
    String column() {
        String label = switch (this) {
            case ALL_SILENT -> "ALL PARTITIONS STALLED";
            case LONGEST_GAP -> "LONGEST WRITE STALL";
            case NOT_ALL_OWNED -> "PARTITION UNASSIGNED";
            case SESSION -> "SESSION TIMEOUT";
            case SAID_LOST -> "REPORTED BUT MISSING";
            case LANDED -> "INDETERMINATE, IN LOG";
            case ABSENT -> "INDETERMINATE, NOT IN LOG";
            case TWICE -> "PROCESSED TWICE";
            case OUTPUT_TWICE -> "OUTPUT DUPLICATED";
            case OTHER -> "OTHER ANOMALIES";
            default -> name().replace('_', ' ');
        };
        return label + unit();
    }

    private String unit() {
        return TIMES.contains(this) ? ", S" : "";
    }

    /** Returns what the values of some runs come to. */
    String sumUp(List<Long> values) {
        return summary.apply(values);
    }

    /** Returns the median with its range. */
    private static String spread(List<Long> ms) {
        return Spread.of(ms.stream().mapToDouble(time -> time / 1e3))
                .map(spread -> spread.count() == 1
                        ? String.format(Locale.ROOT, "%.2f", spread.median())
                        : String.format(
                                Locale.ROOT, "%.2f (%.2f to %.2f)", spread.median(), spread.min(), spread.max()))
                .orElse("-");
    }

    private static String each(List<Long> ms) {
        String values = ms.stream().distinct().map(time -> "" + time / 1000).collect(Collectors.joining(" and "));
        return values.isEmpty() ? "-" : values;
    }

    private static String total(List<Long> counts) {
        return "" + counts.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the sum, and in how many of the runs there was any. */
    private static String count(List<Long> counts) {
        if (counts.isEmpty()) return "-";
        long runs = counts.stream().filter(count -> count > 0).count();
        return total(counts) + (runs == 0 || counts.size() == 1 ? "" : " in " + runs + " of " + counts.size());
    }
}
