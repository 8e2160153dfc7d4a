package scripts.lib.crashtest.faults.eachcall;

import java.util.List;
import java.util.Optional;
import scripts.lib.crashtest.checks.Advice;
import scripts.lib.crashtest.checks.Finding;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.Period;
import scripts.lib.crashtest.story.Mechanism;
import scripts.lib.crashtest.story.Narrator;
import scripts.lib.crashtest.story.RecordLife;
import scripts.lib.crashtest.story.Story;

/** Tells what happened to the record of a cell that failed. */
final class CellStory {
    private final History history;
    private final Period period;
    private final CallTable.Row row;
    private final CallTable.Cell cell;
    private final int input;
    private final Attempts attempts;
    private final List<Evidence.UsualCall> missing;

    CellStory(History history, Period period, CallTable.Row row, CallTable.Cell cell, int input) {
        this.history = history;
        this.period = period;
        this.row = row;
        this.cell = cell;
        this.input = input;
        attempts = new Attempts(new RecordLife(history, input), period.all(Evidence.UsualCall.class), row.number());
        boolean isLoss = cell.fate() == Fate.LOST || cell.fate() == Fate.PARTIAL;
        missing = isLoss && attempts.isKnown() ? attempts.missing(cell.fault()) : List.of();
    }

    static String headline(String id, CallFault fault, Fate fate, String call) {
        return "ID " + id + " " + fate.effect + " " + fault.subject + " " + call + ".";
    }

    Finding.Cause toCause() {
        String call = "call " + row.number();
        LossDiagnosis.Conclusion conclusion = conclude();

        // A later cell may lack more calls than an earlier one with the same bug, but the last of them is the same.
        String detail = conclusion.mechanisms().isEmpty()
                ? cell.fault() + " " + cell.fate()
                : missing.stream().map(Evidence.UsualCall::name).reduce("", (first, second) -> second);
        Story story = new Story(
                input,
                headline(cell.id().orElseThrow(), cell.fault(), cell.fate(), call + " (" + row.name() + ")"),
                cell.fault().subject + " " + call,
                tell(),
                new Story.Signature(conclusion.mechanisms(), Optional.of(detail)));
        return new Finding.Cause(period.number, conclusion.text(), Optional.of(story));
    }

    private LossDiagnosis.Conclusion conclude() {
        if (cell.fate() == Fate.DUPLICATED) {
            return LossDiagnosis.Conclusion.of(Mechanism.REPEATED_WORK, adviseOnRepetition());
        }
        if (missing.isEmpty()) {
            return LossDiagnosis.Conclusion.NONE;
        }

        Evidence.UsualCall first = missing.get(0);
        boolean wasUnawaited = findSite(history, period, first.number())
                .filter(site -> site.line().isEmpty())
                .isPresent();
        return new LossDiagnosis(history, attempts, cell.fault(), first).conclude(wasUnawaited);
    }

    /** A transaction in Kafka helps only if the same thread reads the record again, and then writes it. */
    private String adviseOnRepetition() {
        boolean isRedelivered = attempts.life.deliveries() > 1 && !Advice.hasPoller(history);
        return history.header.sink() || isRedelivered ? Advice.onDuplicates(history) : "";
    }

    /** Only a crash takes a thread dump. An earlier step's dump also applies if that step saw the same calls. */
    private static Optional<Evidence.CallSite> findSite(History history, Period period, int number) {
        return history.periods().stream()
                .filter(other -> other.number <= period.number)
                .filter(other -> other.all(Evidence.UsualCall.class).equals(period.all(Evidence.UsualCall.class)))
                .flatMap(other -> other.all(Evidence.CallSite.class).stream())
                .filter(site -> site.number() == number)
                .reduce((earlier, later) -> later);
    }

    /** A history of an earlier release has no calls, and its commits alone would make a misleading story. */
    private List<Story.Line> tell() {
        if (period.all(Evidence.Focus.class).isEmpty()) {
            return List.of();
        }

        Narrator narrator = new Narrator(attempts.life);
        boolean isAfterHit = false;
        for (Attempts.Step step : attempts.steps) {
            String number =
                    step.usual().map(call -> String.valueOf(call.number())).orElse("");
            boolean isHit = step.event().result() == Evidence.CallResult.HIT;
            String result = isAfterHit && step.event().isPromise() ? describeCommit() : "";
            narrator.add(
                    step.event(),
                    number,
                    isHit ? cell.fault().result + describeSite(history, period, row.number()) : result);
            isAfterHit |= isHit;
        }
        return narrator.lines();
    }

    private String describeCommit() {
        return missing.stream()
                .filter(call -> !call.background())
                .findFirst()
                .map(call -> "done, although call " + call.number()
                        + (call.number() > row.number() ? " was never made" : " was never repeated successfully"))
                .orElse("");
    }

    /** Returns the end of a sentence, or nothing if no thread dump has shown where the call comes from. */
    static String describeSite(History history, Period period, int number) {
        return findSite(history, period, number)
                .map(site -> site.line().map(line -> ", in " + line).orElse(", and no thread was waiting for it"))
                .orElse("");
    }
}
