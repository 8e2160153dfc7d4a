package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.Conclusion;
import scripts.crashtest.story.Diagnosis;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Narrator;
import scripts.crashtest.story.RecordTrace;
import scripts.crashtest.story.Story;
import scripts.crashtest.story.TraceReader;

/** Tells the stories of a few lost or repeated records from each row, unless a cell of the table tells them. */
record RowStories(History history, IdCopies copies) {
    private static final Conclusion LOST_BY_KAFKA = new Conclusion(
            "Kafka acknowledged the output, and later lost it. The application's code isn't the cause.",
            Set.of(Mechanism.LOST_BY_KAFKA));

    List<Finding> tell(Differences differences, MissingRecords missing) {
        List<Finding> causes = new ArrayList<>();
        for (Period period : history.periods()) {
            int[] lost = differences.inputs(period.number, Differences.Kind.LOST);
            if (isUntold(period, lost)) {
                missing.examples(lost).forEach((kind, index) -> causes.add(ofLoss(period, index, kind)));
            }

            // An eviction repeats records too, and RestartCheck explains that.
            int[] repeated = differences.inputs(period.number, Differences.Kind.DUPLICATED);
            if (history.header.guarantee().forbidsDuplicates()
                    && isUntold(period, repeated)
                    && !period.has(Entry.Eviction.class)) {
                causes.add(tell(period, repeated[0], "was repeated" + placeOf(repeated[0]), Diagnosis::ofDuplicate));
            }
        }
        return causes;
    }

    private boolean isUntold(Period period, int[] inputs) {
        return inputs.length > 0
                && IntStream.of(inputs)
                        .noneMatch(index ->
                                history.exemptions.hasOwnStory(index) && history.periodOfInput(index) == period);
    }

    Finding ofLoss(Period period, int index, MissingRecords.Kind kind) {
        String fate = "was lost" + placeOf(index) + describeRow(index);
        if (kind == MissingRecords.Kind.PARTIAL) {
            String topics = history.header.outputs().stream()
                    .filter(topic -> history.roles.of(topic) == OutputRoles.Role.DESTINATION)
                    .collect(Collectors.joining(" or "));
            fate = copies.inSink(index) > 0
                    ? "is in the sink, but not in " + topics
                    : "is in " + topics + ", but not in the sink";
        }
        return tell(period, index, fate, diagnosis -> switch (kind) {
            case LOST_BY_KAFKA -> LOST_BY_KAFKA;
            case NEVER_STORED, REMOVED_FROM_SINK ->
                new ReplacedRows(history).explain(index).orElseGet(diagnosis::ofLoss);
            default -> diagnosis.ofLoss();
        });
    }

    private String describeRow(int lost) {
        KeyedRows.WrongRow row = history.isKeyed() ? new KeyedRows(history).wrong.get(lost) : null;
        if (row == null || row.actual().isEmpty()) {
            return "";
        }
        return ", so the row of " + history.keys().nameOf(lost) + " kept ID "
                + history.inputs.id(row.actual().getAsInt());
    }

    private String placeOf(int index) {
        InputTable inputs = history.inputs;
        return history.hasHttpInput()
                ? ""
                : " (offset " + inputs.offset(index) + " of " + inputs.partition(index) + ")";
    }

    private Finding tell(Period period, int index, String fate, Function<Diagnosis, Conclusion> conclude) {
        var reader = new TraceReader(history, index, Optional.empty());
        RecordTrace trace = TraceReader.readAll(history, List.of(reader)).get(index);
        Conclusion conclusion = conclude.apply(new Diagnosis(history, trace));

        Story story = new Story(
                index,
                period.title() + ": ID " + history.inputs.id(index) + " " + fate + ".",
                "the row '" + period.title() + "'",
                new Narrator(trace, Optional.empty()).tell(),
                new Story.Signature(conclusion.mechanisms(), Optional.empty()));
        return new Finding.Cause(period.number, conclusion.text(), Optional.of(story));
    }
}
