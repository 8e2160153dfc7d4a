package scripts.lib.checks.app;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;
import scripts.lib.checks.history.Period;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.events.EventFields;

/** Converts a judgement into JSON fields, from which the terminal, the HTML report and JUnit all show it. */
public final class VerdictFields {
    private final Judgement judgement;
    private final History history;
    private final Optional<Differences> differences;

    private VerdictFields(Judgement judgement) {
        this.judgement = judgement;
        history = judgement.history;
        differences = judgement.differences();
    }

    /** Returns the fields of the crash-test-verdict event. */
    public static EventFields of(Judgement judgement) {
        return new VerdictFields(judgement).collect();
    }

    private EventFields collect() {
        Verdict.Result result = judgement.result();
        EventFields json = new EventFields()
                .with("verdict", result.word())
                .with("text", judgement.lastLine())
                .with("compare", history.header.compare().toString())
                .with("guarantee", history.header.guarantee().toString())
                .with(
                        "input",
                        history.last(Entry.End.class).map(Entry.End::inputs).orElse(history.inputs.count()));
        differences.ifPresent(found -> json.with("lost", found.total(Differences.Kind.LOST))
                .with("duplicated", found.total(Differences.Kind.DUPLICATED))
                .with("wrong", found.total(Differences.Kind.WRONG))
                .with("firstLost", found.examples(Differences.Kind.LOST))
                .with("firstDuplicated", found.examples(Differences.Kind.DUPLICATED))
                .with("firstWrong", found.examples(Differences.Kind.WRONG)));
        json.with("faults", rows()).with("causes", causes()).with("notes", notes());
        judgement.all(Finding.Field.class).forEach(field -> json.with(field.name(), field.value()));

        if (result == Verdict.Result.PASS) {
            json.with(
                    "untested",
                    judgement.all(Finding.Untested.class).stream()
                            .map(Finding.Untested::text)
                            .distinct()
                            .toList());
        } else if (result == Verdict.Result.INCOMPLETE
                || !history.all(Entry.Stall.class).isEmpty()) {
            json.with("log", log());
        }
        return json;
    }

    /** Returns the application's output from the run that was aborted, which may be a reference run. */
    private List<String> log() {
        return Stream.concat(Stream.of(history), history.references.stream())
                .flatMap(run -> run.last(Entry.End.class).stream())
                .flatMap(end -> end.log().stream())
                .toList();
    }

    /** Several faults often reveal the same bug, whose explanations differ only in their numbers. */
    private List<String> causes() {
        Set<String> explained = new HashSet<>();
        return judgement.all(Finding.Cause.class).stream()
                .sorted(Comparator.comparing(Finding.Cause::period))
                .filter(cause -> explained.add(
                        cause.text().replaceAll("offsets? \\d+( to \\d+)?|\\d+( times)?|\\b(it|them|once)\\b", "")))
                .map(cause -> history.periods().get(cause.period()).title() + ": " + cause.text())
                .toList();
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (judgement.result() == Verdict.Result.FAIL) {
            judgement.failures().stream().skip(1).forEach(notes::add);
            judgement.doubt().ifPresent(notes::add);
        }
        judgement.all(Finding.Note.class).forEach(note -> notes.add(note.text()));
        return notes.stream().distinct().toList();
    }

    private List<EventFields> rows() {
        List<EventFields> rows = new ArrayList<>();
        Iterator<Period> periods = history.periods().iterator();
        for (Entry entry : history.outline()) {
            if (entry instanceof Entry.PeriodStart) {
                rows.add(describe(periods.next()));
            } else if (entry instanceof Entry.Skipped skipped) {
                rows.add(new EventFields()
                        .with("fault", skipped.title())
                        .with("result", "skipped")
                        .with("reason", skipped.reason())
                        .with("line", skipped.line()));
            }
        }
        return rows;
    }

    private EventFields describe(Period period) {
        List<Entry.Missed> misses = period.all(Entry.Missed.class);
        boolean isChecked = differences.isPresent() && period.end().isPresent();
        Verdict.Result result = new VerdictRule()
                .failIf(judgement.isFailing(period))
                .doubtIf(!isChecked || !misses.isEmpty())
                .result();

        EventFields row = new EventFields().with("fault", period.title()).with("result", result.word());
        misses.forEach(missed -> row.with("reason", missed.reason()));
        row.with("from", period.start.at().toString())
                .with(
                        "at",
                        period.all(Entry.Injected.class).stream()
                                .map(fault -> fault.at().toString())
                                .toList());
        period.end().ifPresent(end -> row.with("to", end.at().toString()));
        if (isChecked) {
            row.with("lost", differences.get().count(period.number, Differences.Kind.LOST))
                    .with("duplicated", differences.get().count(period.number, Differences.Kind.DUPLICATED))
                    .with("wrong", differences.get().count(period.number, Differences.Kind.WRONG));
        }
        period.end().filter(end -> period.hasFault()).ifPresent(end -> row.with("recoveryMs", end.recoveryMs()));

        String note = judgement.all(Finding.RowNote.class).stream()
                .filter(found -> found.period() == period.number)
                .map(Finding.RowNote::text)
                .distinct()
                .collect(Collectors.joining(", "));
        return note.isEmpty() ? row : row.with("note", note);
    }
}
