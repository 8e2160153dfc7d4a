package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.EventFields;

/** Checks the HTTP requests that the application didn't accept. {@link IdCheck} covers the accepted ones. */
public final class RequestCheck implements HistoryCheck {
    /** Returns the requests that were rejected, and those that have neither a response nor any output. */
    public static IntStream withoutEffect(History history) {
        IdCopies copies = new IdCopies(history);
        return IntStream.range(0, history.drainedInputs())
                .filter(index -> history.inputs.isRejected(index)
                        || (!history.inputs.isAcknowledged(index) && !copies.isAnywhere(index)));
    }

    /** Returns true if a reference run can't know which of the requests to send. */
    static boolean isUntraceable(History history) {
        return history.hasHttpInput()
                && withoutEffect(history).findAny().isPresent()
                && IntStream.range(0, history.drainedInputs()).noneMatch(new IdCopies(history)::isAnywhere);
    }

    @Override
    public List<Finding> check(History history) {
        if (!history.hasHttpInput() || !history.has(Entry.PeriodEnd.class)) {
            return List.of();
        }

        InputTable inputs = history.inputs;
        int withoutFault = history.all(Entry.PeriodEnd.class).get(0).inputs();
        if (IntStream.range(0, withoutFault).noneMatch(inputs::isAcknowledged)) {
            return List.of(new Finding.Doubt("The application accepted none of " + Quantity.of(withoutFault, "request")
                    + ", even without a fault. " + describeFirstResponse(history)
                    + " Check --input-url, --input-value and --input-header."));
        }

        IdCopies copies = new IdCopies(history);
        int[] valid = IntStream.range(0, history.drainedInputs())
                .filter(index -> inputs.has(index) && !history.exemptions.isUnchecked(index))
                .toArray();
        int[] rejected = IntStream.of(valid).filter(inputs::isRejected).toArray();
        int[] unanswered = IntStream.of(valid)
                .filter(index -> !inputs.isAcknowledged(index) && !inputs.isRejected(index))
                .toArray();
        long rejectedButStored =
                IntStream.of(rejected).filter(copies::isAnywhere).count();
        long unansweredButStored =
                IntStream.of(unanswered).filter(copies::isAnywhere).count();

        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding.Field(
                "requests",
                new EventFields()
                        .with("accepted", valid.length - rejected.length - unanswered.length)
                        .with("rejected", rejected.length)
                        .with("rejectedButStored", rejectedButStored)
                        .with("unanswered", unanswered.length)
                        .with("unansweredButStored", unansweredButStored)));
        if (rejected.length > 0) {
            findings.add(new Finding.Note("The application rejected " + Quantity.of(rejected.length, "request") + ". "
                    + describeFirstResponse(history)));
        }
        if (rejectedButStored > 0) {
            findings.add(new Finding.Caveat(
                    Quantity.of(rejectedButStored, "rejected request") + " reached the output anyway."));
        }
        if (unanswered.length > 0) {
            findings.add(new Finding.Note(Quantity.of(unanswered.length, "request") + " got no response, and "
                    + Quantity.of(unansweredButStored) + " of those reached the output. "
                    + (history.isMirrored()
                            ? "Such a request may be in both outputs or in neither."
                            : "Either outcome is allowed.")));
        }

        findings.addAll(findPartialWrites(history, copies, unanswered));
        findings.addAll(describeGaps(history));
        return findings;
    }

    private static String describeFirstResponse(History history) {
        return history.first(Entry.Rejection.class)
                .map(first -> "The first such response had the status " + first.status()
                        + (first.body().isEmpty() ? "." : " and the body '" + first.body() + "'."))
                .orElse("No request got a response.");
    }

    /** A request without a response may take effect or not, but it must not take effect in only one of two places. */
    private static List<Finding> findPartialWrites(History history, IdCopies copies, int[] unanswered) {
        int[] partial = IntStream.of(unanswered).filter(copies::isPartial).toArray();
        if (partial.length == 0) {
            return List.of();
        }

        Map<Integer, Long> countsByPeriod = IntStream.of(partial)
                .boxed()
                .collect(Collectors.groupingBy(
                        index -> history.periodOfInput(index).number, TreeMap::new, Collectors.counting()));
        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding.Failure(
                "The sink and " + String.join(" or ", history.header.outputs()) + " disagree about "
                        + Quantity.of(partial.length, "request") + " that got no response.",
                countsByPeriod.keySet()));
        findings.add(new Finding.Field("partial", partial.length));
        IntStream.of(partial)
                .filter(index -> !history.exemptions.hasOwnStory(index))
                .limit(1)
                .forEach(index -> findings.add(new RowStories(history, copies)
                        .ofLoss(history.periodOfInput(index), index, MissingRecords.Kind.PARTIAL)));
        countsByPeriod.forEach((period, count) ->
                findings.add(new Finding.RowNote(period, Quantity.of(count) + " in one output only")));
        if (LateOutput.isPossible(history, copies, partial[partial.length - 1])) {
            findings.add(LateOutput.hint(history));
        }
        return findings;
    }

    private static List<Finding> describeGaps(History history) {
        if (history.header.faultless() || history.isMirrored()) {
            return List.of();
        }

        Entry.Header header = history.header;
        List<String> options = new ArrayList<>();
        if (!header.sink()) {
            options.add("--output-command");
        }
        if (header.outputs().isEmpty()) {
            options.add("--output");
        }
        if (header.compare() != Compare.IDS) {
            options.add("--compare ids");
        }
        return List.of(new Finding.Untested("Whether a database and a topic agree after a request without a response."
                + (options.isEmpty() ? "" : " Use " + String.join(" and ", options) + ".")));
    }
}
