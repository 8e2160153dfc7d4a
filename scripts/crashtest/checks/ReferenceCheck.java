package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.output.IgnoredFields;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Invocation;

/**
 * Compares the output with that of a run without faults. If the two are the same, one reference run is enough.
 * Otherwise, a second one must show that the output is deterministic.
 */
public final class ReferenceCheck implements HistoryCheck {
    private static final Finding LACKS_REFERENCE =
            new Finding.Doubt("The output wasn't compared, because a run without faults is missing.");

    /** Returns true if the verdict needs another reference run. */
    public static boolean needsReference(History history) {
        return history.header.compare() != Compare.IDS && compare(history).contains(LACKS_REFERENCE);
    }

    @Override
    public List<Finding> check(History history) {
        return history.header.compare() == Compare.IDS || !history.isComplete() ? List.of() : compare(history);
    }

    private static List<Finding> compare(History history) {
        for (History reference : history.references) {
            if (!reference.isComplete()) {
                return List.of(new Finding.Doubt("A run without faults didn't finish. " + explainAbort(reference)));
            }
        }
        if (RequestCheck.isUntraceable(history)) {
            return List.of(new Finding.Doubt("The output has no IDs, so it doesn't show which of the requests without a"
                    + " 2xx response took effect. Add --id-in-value."));
        }
        return history.header.compare() == Compare.RECORDS ? compareRecords(history) : compareValues(history);
    }

    private static String explainAbort(History reference) {
        Stream<String> reason =
                StallCheck.describe(reference)
                        .or(() -> reference.last(Entry.End.class).flatMap(Entry.End::problem))
                        .stream();
        return Stream.concat(reason, RestartCheck.describeEvictions(reference.all(Entry.Eviction.class)).stream())
                .collect(Collectors.joining(" "));
    }

    private static List<Finding> compareRecords(History history) {
        if (history.references.isEmpty()) {
            return List.of(LACKS_REFERENCE);
        }

        Set<Integer> deadLetters = allowedDeadLetters(history);
        RecordCounts actual = new RecordCounts(history, deadLetters);
        RecordCounts reference = new RecordCounts(history.references.get(0), deadLetters);
        if (reference.size() == 0) {
            return noOutput();
        }

        boolean byPeriod = actual.isComparableByPeriod(reference);
        if (!actual.compareWith(reference, byPeriod).isEmpty()) {
            if (history.references.size() == 1) {
                return List.of(LACKS_REFERENCE);
            }

            RecordCounts first = reference;
            reference = new RecordCounts(history.references.get(1), deadLetters);
            if (!reference.compareWith(first, false).isEmpty()) {
                return notDeterministic(
                        history,
                        describeFirst(reference.compareWith(first, false)),
                        " To count the records that it loses without a fault, use --compare ids. For an aggregation,"
                                + " use --compare final-values.");
            }
            byPeriod &= reference.compareWith(first, true).isEmpty();
        }

        Differences differences = actual.compareWith(reference, byPeriod);
        boolean mayHideLoss = !byPeriod && differences.total(Differences.Kind.DUPLICATED) > 0;
        actual.addDeadLetteredDuplicates(reference, differences);

        List<Finding> findings = reportRecords(history, differences);
        String advice = " Give each input record a value that makes its output unique.";
        if (reference.hasEqualRecords() && mayHideLoss) {
            findings.add(new Finding.Doubt("The output has equal records that can't be assigned to one fault, so its"
                    + " duplicates may hide a loss." + advice));
        } else if (reference.hasEqualRecords()) {
            findings.add(new Finding.Untested(
                    "Whether a duplicate hides the loss of an equal record in the same row." + advice));
        }
        return findings;
    }

    private static Set<Integer> allowedDeadLetters(History history) {
        if (history.exemptions.possibleDeadLetters().findAny().isEmpty()) {
            return Set.of();
        }

        IdCopies copies = new IdCopies(history);
        return history.exemptions
                .possibleDeadLetters()
                .filter(copies::isDeadLettered)
                .boxed()
                .collect(Collectors.toSet());
    }

    private static List<Finding> reportRecords(History history, Differences differences) {
        String expected = Quantity.of(differences.expected) + " records of a run without faults";
        List<Finding> findings =
                new ArrayList<>(List.of(new Finding.Counts(differences, "The output has all " + expected)));

        long lost = differences.total(Differences.Kind.LOST);
        if (lost > 0) {
            findings.add(new Finding.Failure(
                    "The output lacks " + Quantity.of(lost) + " of the " + expected + ".",
                    differences.periods(Differences.Kind.LOST)));
            findings.addAll(LateOutput.hintForLastPeriod(history, differences, Differences.Kind.LOST));
        }
        long wrong = differences.total(Differences.Kind.WRONG);
        if (wrong > 0) {
            findings.add(new Finding.Failure(
                    "The output has " + Quantity.of(wrong, "record") + " that a run without faults doesn't produce.",
                    differences.periods(Differences.Kind.WRONG)));
        }
        Duplicates.failure(history, differences).ifPresent(findings::add);

        if (history.header.repeatedIds()) {
            findings.add(new Finding.Note(
                    "The input's keys repeat, so whole records were compared with a run without faults."));
        }
        findings.addAll(describeVanished(history));
        return findings;
    }

    private static List<Finding> compareValues(History history) {
        FinalValues actual = new FinalValues(history);
        Optional<String> repeatedKey = actual.repeatedSinkKey();
        if (repeatedKey.isPresent()) {
            return List.of(new Finding.Doubt("Several lines of the output command have the key '" + repeatedKey.get()
                    + "', so their values can't be compared. The first space, comma, colon or '|' ends the key. Print"
                    + " one line for each key, or use --compare records."));
        }
        if (history.references.isEmpty()) {
            return List.of(LACKS_REFERENCE);
        }

        FinalValues reference = new FinalValues(history.references.get(0));
        if (reference.isEmpty()) {
            return noOutput();
        }
        if (!actual.compareWith(reference).isEmpty()) {
            if (history.references.size() == 1) {
                return List.of(LACKS_REFERENCE);
            }

            FinalValues first = reference;
            reference = new FinalValues(history.references.get(1));
            if (!reference.compareWith(first).isEmpty()) {
                return notDeterministic(history, first.describeFirstDifference(reference), "");
            }
        }
        return reportValues(history, actual.compareWith(reference));
    }

    private static List<Finding> reportValues(History history, Differences differences) {
        List<Finding> findings = new ArrayList<>(describeVanished(history));
        findings.add(new Finding.Counts(
                differences,
                "All " + Quantity.of(differences.expected)
                        + " keys ended with the same value as in a run without faults"));

        long wrong = differences.total(Differences.Kind.WRONG);
        if (wrong > 0) {
            findings.add(new Finding.Failure(
                    Quantity.of(wrong) + " of " + Quantity.of(Math.max(differences.expected, wrong))
                            + " keys ended with another value than in a run without faults.",
                    differences.periods(Differences.Kind.WRONG)));
            findings.addAll(LateOutput.hintForLastPeriod(history, differences, Differences.Kind.WRONG));
            if (history.header.sink() && history.header.guarantee().forbidsDuplicates()) {
                findings.add(new Finding.Guess("A total that is too high has probably counted a repeated record. Store"
                        + " each record's offset with the total, and skip the records up to that offset."));
            }
        }
        return findings;
    }

    private static List<Finding> describeVanished(History history) {
        List<Finding> findings = new ArrayList<>();
        long vanished = TopicOutput.countVanished(history);
        if (vanished > 0) {
            findings.add(new Finding.Note("Kafka lost " + Quantity.of(vanished, "output record")
                    + " that consumers had already been able to read."));
        }
        if (SinkOutput.shrankAfterStop(history)) {
            findings.add(new Finding.Note("The output command printed fewer lines after the application had stopped, so"
                    + " its previous result was used."));
        }
        return findings;
    }

    private static List<Finding> noOutput() {
        return List.of(new Finding.Doubt(
                "The application produced no output even without faults. Check --output and the input records."
                        + " If it ignores the records that its database already has, use --compare ids."));
    }

    private static String describeFirst(Differences differences) {
        return Stream.of(Differences.Kind.values())
                .flatMap(kind -> differences.examples(kind).stream())
                .map(example -> "The first difference is '" + example + "'.")
                .findFirst()
                .orElseThrow();
    }

    private static List<Finding> notDeterministic(History history, String difference, String advice) {
        String timing = "the result depends on timing, which is usually a bug.";
        String withoutFields = difference.contains("{")
                ? " To leave out a JSON field with a time or a random value, add --ignore-field NAME. Otherwise, "
                : " Unless the output contains a time or a random value, ";
        String explanation = describeFields(history.references.get(0), history.references.get(1))
                .map(fields -> fields + " Otherwise, " + timing)
                .orElse(difference + withoutFields + timing + advice);
        return List.of(new Finding.Doubt("Two runs without faults produced different output. " + explanation));
    }

    /** Finds the first record that both runs wrote with different fields. */
    private static Optional<String> describeFields(History first, History second) {
        Map<String, String> secondValues = firstSamples(second);
        for (var sample : firstSamples(first).entrySet()) {
            var fields = IgnoredFields.compare(sample.getValue(), secondValues.getOrDefault(sample.getKey(), ""));
            if (!fields.isEmpty()) {
                return Optional.of("In '" + sample.getKey() + "', the field '"
                        + fields.get(0).path() + "' was "
                        + fields.get(0).first() + " in one and " + fields.get(0).second()
                        + " in the other. If that is expected, add "
                        + fields.stream()
                                .map(field -> "--ignore-field " + Invocation.quote(field.path()))
                                .collect(Collectors.joining(" "))
                        + ".");
            }
        }
        return Optional.empty();
    }

    /** Returns the first value of each key. Records without a key can't be paired. */
    private static Map<String, String> firstSamples(History history) {
        Map<String, String> values = new LinkedHashMap<>();
        history.all(Entry.Sample.class).forEach(sample -> values.putIfAbsent(sample.place(), sample.value()));
        values.keySet().removeIf(place -> place.endsWith("(null)") || place.endsWith("input " + Entry.NO_INPUT));
        return values;
    }
}
