package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.lib.checks.verdict.Quantity;

/** Checks that the output contains the ID of every acknowledged input record. */
final class IdCheck {
    private final List<Finding> findings = new ArrayList<>();

    private final History history;
    private final IdCopies copies;
    private final Exemptions exemptions;
    private final MissingRecords missingRecords;
    private final Map<Excuse, Integer> excused = new EnumMap<>(Excuse.class);
    private final int fedRecords;
    private final Differences differences;
    private final String destination;
    private final String noun;
    private final BitSet truncatedInput;

    private long neverSeenWithoutFault;
    private long lostByKafka;
    private long vanishedFromSink;
    private long arrived;

    /** The last missing record whose output the application may not have sent yet. */
    private OptionalInt lastUnexplained = OptionalInt.empty();

    private IdCheck(History history) {
        this.history = history;
        copies = new IdCopies(history);
        exemptions = history.exemptions;
        missingRecords = new MissingRecords(history, copies);
        destination = history.isMirrored()
                ? history.roles.describeEnds().replaceFirst(Entry.Header.SINK + " or", "both the sink and")
                : history.roles.describeEnds();
        noun = history.hasHttpInput() ? "accepted requests" : "input records";
        truncatedInput = history.inputs.truncated();

        fedRecords = Math.max(
                history.inputs.count(),
                history.last(Entry.End.class).map(Entry.End::inputs).orElse(0));
        differences = new Differences(IntStream.range(0, fedRecords)
                .filter(index -> excuseOf(index).isEmpty())
                .count());
        for (int index = 0; index < fedRecords; index++) {
            Optional<Excuse> excuse = excuseOf(index);
            if (excuse.equals(Optional.of(Excuse.UNFINISHED)) && hasArrivedUnchecked(index)) {
                arrived++;
            } else if (excuse.isPresent()) {
                excused.merge(excuse.get(), 1, Integer::sum);
            } else if (copies.copies(index) > 0) {
                arrived++;
            } else {
                addMissing(index);
            }
        }
        IntStream.range(0, history.inputs.count()).filter(history.inputs::has).forEach(this::addDuplicates);

        Optional<String> misfit = explainMisfit();
        boolean mayBeLate = lastUnexplained.stream()
                .anyMatch(index ->
                        history.periodOfInput(index).number == 0 || LateOutput.isPossible(history, copies, index));
        boolean mayBeMirroredLate = history.header.sink()
                && differences.total(Differences.Kind.LOST) == 0
                && !history.isMirrored()
                && history.roles.outputs(OutputRoles.Role.DESTINATION).size() > 1;
        if ((mayBeLate || mayBeMirroredLate) && !hasOnlyUnidentifiedOutput()) {
            findings.add(LateOutput.hint(history));
        }
        if (misfit.isPresent()) {
            findings.add(new Finding.Doubt(misfit.get()));
        } else {
            report();
        }
    }

    static List<Finding> check(History history) {
        boolean comparesIds = history.header.compare() == Compare.IDS && !history.has(Entry.NearlyKeyed.class);
        return comparesIds && history.has(Entry.PeriodEnd.class) ? new IdCheck(history).findings : List.of();
    }

    private Optional<Excuse> excuseOf(int index) {
        if (index >= history.drainedInputs()) {
            return Optional.of(Excuse.UNFINISHED);
        } else if (exemptions.isUnchecked(index)) {
            return Optional.of(Excuse.BAD);
        } else if (!history.inputs.isAcknowledged(index)) {
            return Optional.of(Excuse.UNACKNOWLEDGED);
        } else if (copies.isUnproven(index)) {
            return Optional.of(Excuse.UNPROVEN);
        } else if (copies.isOnlyReplaced(index)) {
            return Optional.of(Excuse.REPLACED);
        }
        return exemptions.mayBeLost(index) && copies.copies(index) == 0
                ? Optional.of(Excuse.SKIPPED)
                : Optional.empty();
    }

    /** The period of this record never ended, but its output had already appeared. */
    private boolean hasArrivedUnchecked(int index) {
        return history.inputs.isAcknowledged(index)
                && !exemptions.isUnchecked(index)
                && copies.copies(index) > 0
                && !copies.isOnlyReplaced(index);
    }

    /** Then the output isn't late, but its IDs are in another place. */
    private boolean hasOnlyUnidentifiedOutput() {
        Set<Boolean> areIdentified = new HashSet<>();
        if (neverSeenWithoutFault > 0) {
            TopicOutput.forEach(history, (record, period) -> areIdentified.add(record.input() != Entry.NO_INPUT));
        }
        return areIdentified.equals(Set.of(false));
    }

    private void addMissing(int index) {
        int period = history.periodOfInput(index).number;
        Optional<Integer> removal = copies.removalFromSink(index);
        if (missingRecords.kindOf(index) == MissingRecords.Kind.LOST_BY_KAFKA) {
            lostByKafka++;
            period = TopicOutput.periodOfVanishing(history, period);
        } else if (removal.isPresent()) {
            // In an aborted run, the last result of the output command may come from a dead application.
            if (!history.isComplete()
                    && history.periods().get(removal.get()).end().isEmpty()) {
                excused.merge(Excuse.UNFINISHED, 1, Integer::sum);
                return;
            }
            vanishedFromSink++;
            period = removal.get();
        } else if (truncatedInput.get(index)) {
            excused.merge(Excuse.TRUNCATED, 1, Integer::sum);
            return;
        } else if (period == 0) {
            neverSeenWithoutFault++;
        }
        if (missingRecords.mayBeLate(index)) {
            lastUnexplained = OptionalInt.of(index);
        }
        differences.addInput(Differences.Kind.LOST, period, index, history.inputs.id(index));
    }

    private void addDuplicates(int index) {
        if (exemptions.isUnchecked(index)) {
            return;
        }

        for (int period : copies.duplicatePeriods(index, exemptions.allowedCopies(index))) {
            differences.addInput(Differences.Kind.DUPLICATED, period, index, history.inputs.id(index));
        }
    }

    /** Without a fault, missing IDs more often mean that the options don't fit than that records were lost. */
    private Optional<String> explainMisfit() {
        long fed = IntStream.range(0, history.all(Entry.PeriodEnd.class).get(0).inputs())
                .filter(history.inputs::isAcknowledged)
                .count();
        String missing = "Even without a fault, " + Quantity.of(neverSeenWithoutFault) + " of " + Quantity.of(fed)
                + " input IDs didn't appear in " + destination + ". ";
        String hint = history.last(Entry.Hint.class).map(Entry.Hint::text).orElse("");
        if (neverSeenWithoutFault > 0 && neverSeenWithoutFault == fed) {
            return Optional.of((missing + hint).strip());
        }
        if (neverSeenWithoutFault > 0 && !history.header.compareChosen() && !history.isKeyed()) {
            return Optional.of((missing + "If the application should keep every record, it has lost them, and"
                            + " --compare ids makes that a FAIL. " + hint)
                    .strip());
        }

        // If several copies are intended, a further one would hide the loss of another.
        long extra = differences.count(0, Differences.Kind.DUPLICATED);
        boolean isExplained = history.periods().get(0).has(Entry.Eviction.class);
        boolean mayBeIntended = 2 * extra > fed
                || (extra > 0
                        && history.header.guarantee().forbidsDuplicates()
                        && !history.header.compareChosen()
                        && new OutputPieces(history).hasSeveralInOneOutput());
        return mayBeIntended && neverSeenWithoutFault == 0 && !isExplained
                ? Optional.of("Even without a fault, " + Quantity.of(fed) + " input records produced "
                        + Quantity.of(fed + extra) + " output records. If that is intended, add --compare records.")
                : Optional.empty();
    }

    private void report() {
        String expected = Quantity.of(differences.expected);
        String valid = exemptions.hasUnchecked() ? " valid" : "";
        int skipped = excused.getOrDefault(Excuse.SKIPPED, 0);
        String share =
                skipped == 0 ? "All " + expected : expected + " of " + Quantity.of(differences.expected + skipped);
        String subject = history.isKeyed()
                ? "Every key held its newest record after "
                        + Quantity.of(differences.expected + excused.getOrDefault(Excuse.REPLACED, 0)) + " " + noun
                : share + valid + " " + noun + " reached " + destination;
        findings.add(new Finding.Counts(differences, subject));
        findings.addAll(Excuse.account(fedRecords, arrived, differences.total(Differences.Kind.LOST), excused));
        findings.add(Finding.Untested.ofComparison("The values of the output records. "
                + (history.header.sink()
                        ? "Make the output command print only the rows whose values are right."
                        : "Add --compare records.")));
        if (history.last(Entry.Feed.class)
                .filter(feed -> feed.topics().size() > 1)
                .isPresent()) {
            findings.add(new Finding.Untested("Whether the output for an ID used its record from every input topic."
                    + (history.isKeyed()
                            ? " Make the output command print only the rows that have the values of each topic."
                            : " Add --compare records.")));
        }
        history.header.outputs().forEach(this::reportLaterSharing);

        if (differences.total(Differences.Kind.LOST) > 0 && !areAllLossesWrongRows()) {
            findings.add(new Finding.Failure(describeLoss(), differences.periods(Differences.Kind.LOST)));
        }
        if (neverSeenWithoutFault > 0) {
            history.last(Entry.Hint.class).ifPresent(hint -> findings.add(new Finding.Note(hint.text())));
        }
        Duplicates.failure(history, differences).ifPresent(findings::add);
        findings.addAll(new RowStories(history, copies).tell(differences, missingRecords));

        int unverifiable = excused.getOrDefault(Excuse.TRUNCATED, 0);
        if (unverifiable > 0) {
            findings.add(new Finding.Doubt("Kafka lost " + Quantity.of(unverifiable, "acknowledged input record")
                    + ", so the application may never have received that input."));
        }
        if (vanishedFromSink > 0) {
            findings.add(new Finding.Field("vanished", vanishedFromSink));
        }

        long tombstones = copies.countDeliveredAsTombstones();
        if (tombstones > 0) {
            findings.add(new Finding.Caveat(
                    "The output for " + Quantity.of(tombstones, "record") + " is only a tombstone."));
        }

        long hidden = copies.countHiddenByStop();
        if (hidden > 0) {
            findings.add(new Finding.Note("After the application had stopped, the output command no longer printed "
                    + Quantity.of(hidden, "ID") + ". They count as stored, because the command may need the"
                    + " running application."));
        }
    }

    /** The check of a keyed table has already reported those. */
    private boolean areAllLossesWrongRows() {
        if (!history.isKeyed()) {
            return false;
        }

        Set<Integer> wrong = new KeyedRows(history).wrong.keySet();
        return differences.periods(Differences.Kind.LOST).stream()
                .flatMapToInt(period -> IntStream.of(differences.inputs(period, Differences.Kind.LOST)))
                .allMatch(wrong::contains);
    }

    /** Such a record may have been routed twice, or it may be the first one that needs both outputs. */
    private void reportLaterSharing(String topic) {
        OptionalInt first = IntStream.range(0, history.drainedInputs())
                .filter(index -> exemptions.allowedCopies(index) == 1 && copies.isShared(topic, index))
                .findFirst();
        if (first.isEmpty() || history.periodOfInput(first.getAsInt()).number == 0) {
            return;
        }

        if (history.header.guarantee().forbidsDuplicates()) {
            findings.add(new Finding.Doubt("ID " + history.inputs.id(first.getAsInt()) + " is both in " + topic
                    + " and in another output, which never happened without a fault. To find out whether that is"
                    + " a duplicate, use --compare records."));
        } else if (history.roles.of(topic) == OutputRoles.Role.DESTINATION) {
            findings.add(new Finding.Untested(
                    "A lost record in " + topic + ", whose IDs are in another output too. Use --compare records."));
        }
    }

    private String describeLoss() {
        long lost = differences.total(Differences.Kind.LOST);
        String share = Quantity.of(lost) + " of " + Quantity.of(differences.expected) + " " + noun;
        if (lostByKafka == lost) {
            return "Kafka lost the output for " + share + " after it had acknowledged the writes.";
        }
        if (vanishedFromSink == lost) {
            return share + " vanished from the sink after they had been stored.";
        }

        String never = history.isMirrored() ? " didn't reach " : " never reached ";
        boolean mayHaveArrived = lostByKafka + vanishedFromSink > 0 || new ReplacedRows(history).isAnyReplaced();
        String verb = mayHaveArrived && !history.isMirrored() ? " are missing from " : never;
        return share + verb + destination + (neverSeenWithoutFault > 0 ? ", even without a fault." : ".");
    }
}
