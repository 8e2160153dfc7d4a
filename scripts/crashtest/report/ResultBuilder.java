package scripts.crashtest.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Differences;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.checks.Warning;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;

/** Collects the findings of a judgement into a result. */
public final class ResultBuilder {
    private final Judgement judgement;
    private final History history;
    private final Optional<Differences> differences;
    private final List<Explanation> explanations;

    private ResultBuilder(Judgement judgement) {
        this.judgement = judgement;
        history = judgement.history;
        differences = judgement.differences();
        explanations = judgement.explanations();
    }

    public static CrashResult from(Judgement judgement) {
        return new ResultBuilder(judgement).build();
    }

    private CrashResult build() {
        Map<String, Object> details = new LinkedHashMap<>();
        judgement.all(Finding.Field.class).forEach(field -> details.put(field.name(), field.value()));

        return new CrashResult(
                judgement.result(),
                judgement.lastLine(),
                new CrashResult.Rules(history.header.compare(), history.header.guarantee(), history.isKeyed()),
                history.last(Entry.End.class).map(Entry.End::inputs).orElse(history.inputs.count()),
                byKind((found, kind) -> new CrashResult.Tally(found.total(kind), found.examples(kind))),
                rows(),
                judgement.all(Finding.Outputs.class).stream()
                        .map(Finding.Outputs::totals)
                        .findFirst()
                        .orElse(Map.of()),
                judgement.all(Section.class),
                new CrashResult.Remarks(findings(), judgement.all(Warning.class), notes(), untested(), log()),
                details,
                Optional.empty());
    }

    private <T> Map<Differences.Kind, T> byKind(BiFunction<Differences, Differences.Kind, T> value) {
        Map<Differences.Kind, T> values = new EnumMap<>(Differences.Kind.class);
        differences.ifPresent(found ->
                Stream.of(Differences.Kind.values()).forEach(kind -> values.put(kind, value.apply(found, kind))));
        return values;
    }

    private List<String> untested() {
        return judgement.all(Finding.Untested.class).stream()
                .filter(gap -> judgement.result() == Result.PASS)
                .sorted(Comparator.comparing(Finding.Untested::origin))
                .map(Finding.Untested::text)
                .distinct()
                .toList();
    }

    /** Returns the application's output from the run that was aborted, which may be a reference run. */
    private Optional<List<String>> log() {
        if (!needsDiagnosis()) {
            return Optional.empty();
        }
        return Optional.of(Stream.concat(Stream.of(history), history.references.stream())
                .flatMap(run -> run.last(Entry.End.class).stream())
                .flatMap(end -> end.log().stream())
                .toList());
    }

    /** Returns true if the application may not have worked at all, or has stopped working. */
    private boolean needsDiagnosis() {
        return judgement.result() == Result.INCOMPLETE || history.has(Entry.Stall.class);
    }

    private List<Explanation> findings() {
        Stream<Explanation> clues = judgement.all(Finding.Clue.class).stream()
                .filter(clue -> needsDiagnosis())
                .map(clue -> Explanation.of(clue.text()));
        Stream<Explanation> advice =
                judgement.all(Finding.Advice.class).stream().map(found -> Explanation.of(found.text()));
        return Stream.of(explanations.stream(), advice, clues)
                .flatMap(findings -> findings)
                .toList();
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (judgement.result() == Result.FAIL) {
            judgement.failures().stream().skip(1).forEach(notes::add);
            judgement.doubt().ifPresent(notes::add);
        }
        boolean showsErrors = needsDiagnosis()
                && history.last(Evidence.Symptoms.class)
                        .filter(Evidence.Symptoms::loggedErrors)
                        .isPresent();
        if (!showsErrors && explanations.stream().noneMatch(Explanation::isProved)) {
            judgement.all(Finding.Guess.class).forEach(guess -> notes.add(guess.text()));
        }
        judgement.all(Finding.Note.class).forEach(note -> notes.add(note.text()));
        return notes.stream().distinct().toList();
    }

    private List<CrashResult.Row> rows() {
        List<CrashResult.Row> rows = new ArrayList<>();
        Iterator<Period> periods = history.periods().iterator();
        for (Entry entry : history.outline()) {
            if (entry instanceof Entry.PeriodStart) {
                rows.add(describe(periods.next()));
            } else if (entry instanceof Entry.Skipped skipped) {
                rows.add(new CrashResult.Row(
                        skipped.title(),
                        Optional.empty(),
                        Optional.of(skipped.reason()),
                        Optional.of((long) skipped.line()),
                        Optional.empty(),
                        Map.of(),
                        ""));
            }
        }
        return rows;
    }

    private CrashResult.Row describe(Period period) {
        Optional<String> miss = period.all(Entry.Missed.class).stream()
                .map(Entry.Missed::reason)
                .reduce((first, second) -> second);
        boolean isChecked = differences.isPresent() && period.end().isPresent();
        Result verdict = new VerdictRule()
                .failIf(judgement.isFailing(period))
                .doubtIf(!isChecked || miss.isPresent())
                .result();

        var times = new CrashResult.Times(
                period.start.at(),
                period.all(Entry.Injected.class).stream()
                        .map(Entry.Injected::at)
                        .toList(),
                period.end().map(Entry.PeriodEnd::at),
                period.end().filter(end -> period.hasFault()).map(Entry.PeriodEnd::recoveryMs));
        String note = judgement.all(Finding.RowNote.class).stream()
                .filter(found -> found.period() == period.number)
                .map(Finding.RowNote::text)
                .distinct()
                .collect(Collectors.joining(", "));
        return new CrashResult.Row(
                period.title(),
                Optional.of(verdict),
                miss,
                Optional.empty(),
                Optional.of(times),
                isChecked ? byKind((found, kind) -> found.count(period.number, kind)) : Map.of(),
                note);
    }
}
