package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import scripts.crashtest.checks.RepeatedRecords.Handover;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Narrator;
import scripts.crashtest.story.RecordTrace;
import scripts.crashtest.story.Story;
import scripts.crashtest.story.TraceReader;
import scripts.lib.checks.verdict.Quantity;

/**
 * Separates the duplicates that no fault forced from the others. A crash forces an application to repeat its
 * uncommitted records, and a failed call forces a retry. A duplicate that may have such a reason gets no warning.
 */
final class AvoidableDuplicates {
    /** One record could be special, as in an input file with different kinds of events. */
    private static final int MIN_REPEATED_AFTER_RECOVERY = 2;

    private static final Set<String> ORDERLY_FAULTS = Set.of("stop-app", "add-app", "remove-app");
    private static final Set<String> ORDERLY_STATES = Set.of(Entry.Instance.STARTED, Entry.Instance.STOPPED);

    /** A record with a further copy in this period. */
    private record Repetition(Period period, int input) {}

    private final History history;
    private final List<Repetition> repetitions;
    private final RepeatedRecords records;

    private AvoidableDuplicates(History history, List<Repetition> repetitions) {
        this.history = history;
        this.repetitions = repetitions;
        records = new RepeatedRecords(history, repetitions.stream().mapToInt(Repetition::input));
    }

    /** Returns the warnings, with the most serious one first. */
    static List<Warning> find(History history, Optional<Differences> differences) {
        List<Repetition> repetitions = new ArrayList<>();
        if (differences.isPresent() && history.header.compare() == Compare.IDS) {
            for (Period period : history.periods()) {
                IntStream.of(differences.get().inputs(period.number, Differences.Kind.DUPLICATED))
                        .distinct()
                        .forEach(input -> repetitions.add(new Repetition(period, input)));
            }
        }

        Optional<Warning> wrongPosition = LastOffsetCheck.find(
                        history, repetitions.stream().map(Repetition::input).toList())
                .or(() -> differences.flatMap(found -> Resumptions.find(history, found)));
        return repetitions.isEmpty()
                ? wrongPosition.stream().toList()
                : new AvoidableDuplicates(history, repetitions).explain(wrongPosition);
    }

    /** The other mistakes also cause duplicates at a stop, which must not be blamed on a missing commit. */
    private List<Warning> explain(Optional<Warning> wrongPosition) {
        List<Warning> warnings = new ArrayList<>();
        boolean startsClean = select((period, facts) -> period.number == 0 && isRepeatedForNoReason(facts))
                .isEmpty();
        (startsClean ? findAfterRecovery() : findWithoutFault()).ifPresent(warnings::add);
        wrongPosition.ifPresent(warnings::add);

        if (warnings.isEmpty() && startsClean && records.hasCommits()) {
            findAtStop().ifPresent(warnings::add);
            findAtRebalance().ifPresent(warnings::add);
        }
        return warnings;
    }

    private List<Repetition> select(BiPredicate<Period, RepeatedRecords.Facts> test) {
        return repetitions.stream()
                .filter(found -> test.test(found.period, records.of(found.input)))
                .toList();
    }

    /** A second delivery may come from a late rebalance. Without any, the history doesn't show the deliveries. */
    private boolean isRepeatedForNoReason(RepeatedRecords.Facts facts) {
        return facts.isRepeatedUndisturbed()
                && !facts.hasFailedWrite
                && !facts.hasFurtherStage
                && facts.deliveries == (history.hasHttpInput() ? 0 : 1);
    }

    private Optional<Warning> findAfterRecovery() {
        List<Repetition> undisturbed = select((period, facts) -> isRepeatedForNoReason(facts));
        List<Repetition> proved = history.all(Evidence.AfterRecovery.class).stream()
                .map(probe -> undisturbed.stream()
                        .filter(found -> probe.first() <= found.input && found.input < probe.end())
                        .filter(found -> found.period == history.periodOfInput(found.input))
                        .toList())
                .filter(found -> found.size() >= MIN_REPEATED_AFTER_RECOVERY)
                .flatMap(List::stream)
                .toList();
        return proved.stream()
                .findFirst()
                .flatMap(first -> warn(
                        Warning.Kind.REPEATS_AFTER_RECOVERY,
                        "The application didn't recover from '" + first.period.title()
                                + "', and repeated new records too.",
                        proved,
                        "was repeated, although it was fed after the recovery",
                        "The application had caught up, no fault was active, and it got the record only once. Look"
                                + " for something that its recovery starts a second time, such as a handler, a"
                                + " subscription or a thread."));
    }

    /** Several different outputs for one record are a fan-out, and not a repetition. */
    private Optional<Warning> findWithoutFault() {
        List<Repetition> proved = select((period, facts) -> period.number == 0 && isRepeatedForNoReason(facts));
        if (proved.isEmpty() || new OutputPieces(history).hasSeveralInOneOutput()) {
            return Optional.empty();
        }
        return warn(
                Warning.Kind.REPEATS_WITHOUT_FAULT,
                "The application repeated records even without a fault.",
                proved,
                "was repeated",
                "The application got the record only once. If several outputs for one record are intended, add"
                        + " --compare records.");
    }

    private List<Repetition> selectUncommitted(Handover handover) {
        // A single instance that fetches a record twice hasn't lost its partition in between.
        boolean isAlone = history.all(Entry.Instance.class).stream().allMatch(change -> change.instance() == 1)
                && history.all(Entry.Fault.class).stream()
                        .noneMatch(fault -> fault.kind().equals("add-app"));
        if (isAlone && handover != Handover.STOP) {
            return List.of();
        }
        return select((period, facts) -> facts.handoverIn(period.number).equals(Optional.of(handover))
                && !facts.hasFailedWrite
                && isOrderly(period));
    }

    /** Returns true if every instance was running normally, or has exited by itself after SIGTERM. */
    private static boolean isOrderly(Period period) {
        return period.hasFault()
                && period.faults().stream().allMatch(fault -> ORDERLY_FAULTS.contains(fault.kind()))
                && period.all(Entry.Instance.class).stream().allMatch(change -> ORDERLY_STATES.contains(change.state()))
                && !period.has(Entry.Eviction.class);
    }

    /** With several instances, a stop also takes partitions from the others, which may be the ones to blame. */
    private Optional<Warning> findAtStop() {
        String advice = " Handle SIGTERM: finish the current records, commit them, and close the consumer.";
        Optional<Warning> certain = warn(
                Warning.Kind.NO_COMMIT_AT_STOP,
                "The application repeated work that it could have committed at SIGTERM.",
                selectUncommitted(Handover.STOP),
                "was repeated after SIGTERM",
                "The application exited without committing the record, although SIGTERM lets it finish first."
                        + advice);
        return certain.or(() -> warn(
                Warning.Kind.NO_COMMIT_AT_STOP,
                "The application repeated work that it could have committed at SIGTERM or at a rebalance.",
                selectUncommitted(Handover.EITHER),
                "was repeated after SIGTERM",
                "One instance exited and another gave up the partition, and neither committed the record." + advice
                        + " Also commit before the application gives up a partition."));
    }

    private Optional<Warning> findAtRebalance() {
        return warn(
                Warning.Kind.NO_COMMIT_AT_REBALANCE,
                "The application repeated work that it could have committed at a rebalance.",
                selectUncommitted(Handover.REBALANCE),
                "was repeated after a rebalance",
                "No instance had failed. Finish and commit the current records before the application gives up"
                        + " their partition, as in onPartitionsRevoked.");
    }

    /** Returns nothing if no repetition is proved. */
    private Optional<Warning> warn(
            Warning.Kind kind, String brief, List<Repetition> proved, String fate, String advice) {
        if (proved.isEmpty()) {
            return Optional.empty();
        }

        Repetition first = proved.get(0);
        var reader = new TraceReader(history, first.input, Optional.empty());
        RecordTrace trace = TraceReader.readAll(history, List.of(reader)).get(first.input);
        if (first.period == history.periodOfInput(first.input)) {
            trace = trace.withoutLaterFaults();
        }

        Story story = new Story(
                first.input,
                first.period.title() + ": ID " + history.inputs.id(first.input) + " " + fate + ".",
                "",
                new Narrator(trace, Optional.empty()).tell(),
                new Story.Signature(Set.of(Mechanism.REPEATED_WORK), Optional.empty()));
        long count = proved.stream().mapToInt(Repetition::input).distinct().count();
        String others = count > 1 ? "The same happened to " + Quantity.of(count - 1, "other record") + ". " : "";
        return Optional.of(new Warning(kind, brief, count, Explanation.of(story, others + advice)));
    }
}
