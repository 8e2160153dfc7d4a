package scripts.crashtest.checks;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Entry.StallKind;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.EventFields;

/** Fails an application that has stopped making progress, unless Kafka or the options may be the reason. */
public final class StallCheck implements HistoryCheck {
    private static final int EXITS_OF_A_CRASH_LOOP = 5;

    @Override
    public List<Finding> check(History history) {
        Optional<Entry.Stall> found = first(history);
        if (found.isEmpty()) {
            return List.of();
        }

        Entry.Stall stall = found.get();
        String description = describe(history).orElseThrow();
        Optional<String> excuse = excuse(history, stall);
        if (excuse.isPresent()) {
            return List.of(new Finding.Doubt(("The input never drained. " + description + " " + excuse.get()).strip()));
        }

        int period = history.periods().size() - 1;
        EventFields place = new EventFields();
        String cause = "Kafka was healthy and no fault was active";
        if (!history.hasHttpInput()) {
            int index = stall.input();
            place.with("topic", history.inputs.partition(index).topic())
                    .with("partition", history.inputs.partition(index).partition())
                    .with("offset", history.inputs.offset(index))
                    .with("id", history.inputs.id(index));
            cause += ", but the application neither committed nor wrote " + Quantity.of(stall.unhandled(), "record");
        }

        return List.of(
                new Finding.Failure(description, Set.of(period)),
                new Finding.RowNote(period, stall.kind() == StallKind.CRASH_LOOP ? "crash loop" : "stalled"),
                new Finding.Cause(period, cause + ". " + adviceFor(stall)),
                new Finding.Field("stall", place.with("unhandled", stall.unhandled())));
    }

    private static Optional<Entry.Stall> first(History history) {
        return history.first(Entry.Stall.class)
                .filter(stall -> stall.kind() != StallKind.BAD_RECORD)
                .map(stall -> recognizeCrashLoop(history, stall));
    }

    /** The supervisor misses a crash loop in which each process still handles a few records of other partitions. */
    private static Entry.Stall recognizeCrashLoop(History history, Entry.Stall stall) {
        long exits = history.periods().stream()
                .skip(Math.max(0, history.periods().size() - 1))
                .flatMap(period -> period.all(Entry.Instance.class).stream())
                .filter(change -> change.state().equals(Entry.Instance.EXITED))
                .count();
        boolean isLoop = exits >= EXITS_OF_A_CRASH_LOOP
                && (stall.kind() == StallKind.STUCK || stall.kind() == StallKind.NOT_STARTED);
        return isLoop ? stall.as(StallKind.CRASH_LOOP) : stall;
    }

    /** Returns a sentence about the stall, if the run had one. */
    static Optional<String> describe(History history) {
        return first(history).map(stall -> {
            String place = placeOf(history, stall);
            String time = Math.round(stall.durationMs() / 1e3) + " s";
            return switch (stall.kind()) {
                case TOO_LONG ->
                    "The application is stuck" + place + ", and has made no progress there for " + time + ".";
                case REJECTS -> "The application accepted no request for " + time + ".";
                case CRASH_LOOP -> "The application is in a crash loop" + place + ".";
                case NOT_STARTED ->
                    "The application didn't " + (history.hasHttpInput() ? "open its port" : "read its input")
                            + " again within " + time + " of a restart, and is stuck" + place + ".";
                case INTERMEDIATE_TOPIC -> "Records remained in a topic that the application both writes and reads.";
                default -> "The application made no progress for " + time + ", and is stuck" + place + ".";
            };
        });
    }

    public static String placeOf(History history, Entry.Stall stall) {
        InputTable inputs = history.inputs;
        int index = stall.input();
        if (!inputs.isAcknowledged(index) || history.hasHttpInput()) {
            return "";
        }
        return " at offset " + inputs.offset(index) + " of " + inputs.partition(index) + " (ID " + inputs.id(index)
                + ")";
    }

    /** Returns why the stall doesn't prove a defect. The text is empty if the description already says that. */
    private static Optional<String> excuse(History history, Entry.Stall stall) {
        if (stall.kind() == StallKind.INTERMEDIATE_TOPIC) {
            return Optional.of("");
        }
        if (!history.hasHttpInput() && !history.inputs.isAcknowledged(stall.input())) {
            return Optional.of(
                    stall.input() == Entry.NO_INPUT
                            ? ""
                            : "However, Kafka hadn't acknowledged the first unhandled record, so repeat the run.");
        }
        if (history.periods().stream()
                .skip(Math.max(0, history.periods().size() - 1))
                .anyMatch(period -> period.has(Entry.Suspended.class))) {
            return Optional.of("However, the test itself was suspended during that fault, so repeat the run.");
        }
        if (!stall.kafkaHealthy()) {
            return Optional.of("A fault was still active, or a partition had no leader.");
        }
        if (!history.inputs.truncated().isEmpty()) {
            return Optional.of("Kafka had lost acknowledged input records.");
        }

        boolean comparesIds = history.header.compare() == Compare.IDS;
        boolean isBeforeFaults = history.periods().size() <= 1;
        if (!comparesIds && stall.kind() == StallKind.WAITS_FOR_INPUT) {
            return Optional.of("If it doesn't commit its last records, it can be tested only with --compare ids.");
        }
        if (stall.kind() == StallKind.WAITS_FOR_INPUT && mayBeDeletion(history, stall.input())) {
            return Optional.of("That record may delete its row or be ignored on purpose, which only its commit would"
                    + " show. Commit each record's offset plus one, or leave such records out of the input.");
        }
        return isBeforeFaults ? excuseWithoutFault(history, stall) : Optional.empty();
    }

    private static boolean mayBeDeletion(History history, int index) {
        return history.isKeyed()
                && history.inputs.has(index)
                && !new KeyedRows(history).wasSeen(index)
                && !new StoredKinds(history).includes(index);
    }

    /** Before the first fault, a record may stay unhandled because the application filters or rejects it. */
    private static Optional<String> excuseWithoutFault(History history, Entry.Stall stall) {
        if (history.hasHttpInput()) {
            return Optional.of("Its requests got no response even without a fault. Check --input-url.");
        }

        if (!hasHandledAny(history) && stall.kind() != StallKind.WAITS_FOR_INPUT) {
            return Optional.of(
                    history.header.compare() == Compare.IDS
                            ? "It never handled a record. Check --output, and whether it accepts the input"
                                    + " (--input-value)."
                            : "It never committed a record. Without commits, it can be tested only with --compare"
                                    + " ids.");
        }
        if (stall.kind() == StallKind.CRASH_LOOP || history.header.compare() != Compare.IDS) {
            return Optional.empty();
        }

        IdCopies copies = new IdCopies(history);
        InputTable inputs = history.inputs;
        boolean isOvertaken = IntStream.range(stall.input(), inputs.count())
                .filter(index -> inputs.partition(stall.input()).equals(inputs.partition(index)))
                .anyMatch(index -> copies.copies(index) > 0);
        return isOvertaken ? Optional.of("It may filter records without committing them.") : Optional.empty();
    }

    private static boolean hasHandledAny(History history) {
        boolean hasOutput = history.header.compare() == Compare.IDS
                && (history.anyMatch(Entry.Output.class, output -> output.input() != Entry.NO_INPUT)
                        || history.anyMatch(Entry.SinkChange.class, change -> true));
        return hasOutput || history.anyMatch(Entry.Commit.class, commit -> true);
    }

    private static String adviceFor(Entry.Stall stall) {
        return switch (stall.kind()) {
            case WAITS_FOR_INPUT ->
                "It continued only when much more input arrived, so the last records of a quiet topic"
                        + " stay unhandled. If it buffers records, flush them on a timer too.";
            case TOO_LONG -> "That lasted longer than --max-stall allows.";
            case CRASH_LOOP -> "It ended again after every restart.";
            case NOT_STARTED -> "If it only starts slowly, increase --startup-timeout.";
            default -> "If it only needs more time, allow that with --max-stall.";
        };
    }
}
