package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.RunResult;

/**
 * The main result of a run in one sentence, with the details that appear below it. The terminal and the HTML report
 * both show it.
 *
 * @param explanation sentences that explain the result or, if it needs no explanation, state the impact of the faults
 * @param statusLines the remaining findings
 */
public record Headline(Severity severity, String sentence, List<String> explanation, List<StatusLine> statusLines) {
    /** Derives the headline from the run's checks, or from the reason why they didn't run. */
    static Headline of(RunModel run, Optional<VerdictFile> verdictFile, ReportTranslator translator) {
        RunResult result = run.result(verdictFile);
        if (!run.isChecked()) {
            Headline unchecked = verdictFile.isPresent()
                    ? fromVerdictFile(run, verdictFile.get(), translator)
                    : withoutVerdict(run, translator);
            return unchecked.withDetails(List.of(), new ScenarioResults(result, translator).statusLines());
        }

        Headline checked = fromChecks(new CheckResults(result, translator), verdictFile.isPresent(), translator);
        if (verdictFile.isPresent() && takesPrecedence(verdictFile.get(), checked)) {
            return fromVerdictFile(run, verdictFile.get(), translator).withDetails(List.of(), checked.allFindings());
        }

        // Only the verdict file shows that the scenario has run as planned.
        return verdictFile.isPresent() ? checked.orAvoidedFailure(result, translator) : checked;
    }

    /** Derives the headline of a lab that has ended, from the checks that it has in memory. */
    public static Headline of(RunResult run, String language) {
        ReportTranslator translator = ReportTranslator.of(language);
        if (run.checks().isEmpty() && !run.hasFailed()) {
            List<StatusLine> expectations = new ScenarioResults(run, translator).statusLines();
            return new Headline(Severity.NONE, translator.translate("headline.no-verdict"), List.of(), expectations);
        }
        return fromChecks(new CheckResults(run, translator), false, translator).orAvoidedFailure(run, translator);
    }

    private Headline orAvoidedFailure(RunResult run, ReportTranslator translator) {
        return new ScenarioResults(run, translator)
                .describeAvoidedFailure()
                .filter(avoided -> severity == Severity.PASS && run.unchecked().isEmpty())
                .map(avoided -> new Headline(severity, avoided, explanation, statusLines))
                .orElse(this);
    }

    /** Returns the terminal's last line, followed by a line with the explanation if there is one. */
    public String toMessage() {
        String clause = Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
        return (severity.name() + ": " + clause + "\n" + ReportTranslator.paragraph(explanation)).strip();
    }

    /** Returns the status lines for a terminal whose last line has the given sentence. */
    public List<String> linesAbove(String lastSentence) {
        List<StatusLine> lines = sentence.equals(lastSentence) ? statusLines : allFindings();
        return lines.stream().map(StatusLine::withoutPeriod).distinct().toList();
    }

    /** Returns the headline of a run in progress, which lists the results so far but draws no conclusion. */
    static Headline pending(RunModel run, ReportTranslator translator) {
        List<StatusLine> lines = new ArrayList<>();
        if (run.isChecked()) {
            CheckResults results = new CheckResults(run.result(Optional.empty()), translator);
            lines.addAll(toStatusLines(Severity.FAIL, results.failures()));
            lines.addAll(results.statusLines());
            lines.addAll(toStatusLines(Severity.INCOMPLETE, results.caveats(RunProgress.RUNNING)));
        }
        return new Headline(Severity.NONE, translator.translate("web.pending.verdict"), List.of(), lines);
    }

    /** Appends status lines. If the explanation is empty, the impact of the faults replaces it. */
    Headline withDetails(List<String> impact, List<StatusLine> extraLines) {
        List<StatusLine> lines =
                Stream.concat(statusLines.stream(), extraLines.stream()).toList();
        return new Headline(severity, sentence, explanation.isEmpty() ? impact : explanation, lines);
    }

    /** Adds results other than checks, sorted worst first. One that is worse than the headline replaces it. */
    Headline with(List<StatusLine> results) {
        // A met objective never becomes the headline, because it doesn't show that nothing was lost.
        if (results.isEmpty()
                || results.get(0).severity() == Severity.PASS
                || results.get(0).severity().compareTo(severity) >= 0) {
            return withDetails(List.of(), results);
        }

        List<StatusLine> lines = new ArrayList<>(allButFirst(results));
        if (severity != Severity.NONE) {
            lines.add(new StatusLine(severity, sentence));
        }
        lines.addAll(statusLines);
        return new Headline(results.get(0).severity(), results.get(0).text(), explanation, lines);
    }

    /** A failed check remains the headline even if the run was aborted. */
    private static boolean takesPrecedence(VerdictFile verdictFile, Headline checked) {
        boolean isWorse = verdictFile.verdict().compareTo(checked.severity.result()) > 0;
        return isWorse || (verdictFile.isAborted() && checked.severity != Severity.FAIL);
    }

    private static Headline fromChecks(CheckResults results, boolean hasVerdictFile, ReportTranslator translator) {
        List<String> failures = results.failures();
        List<String> caveats = results.caveats(RunProgress.ENDED);

        if (!failures.isEmpty()) {
            List<StatusLine> lines = new ArrayList<>(toStatusLines(Severity.FAIL, allButFirst(failures)));
            lines.addAll(toStatusLines(Severity.INCOMPLETE, caveats));
            lines.addAll(results.statusLines());
            return new Headline(Severity.FAIL, failures.get(0), results.explainFailures(), lines);
        }

        // The verdict file explains an unmet expectation better, and takes precedence later.
        Optional<String> unmet = results.scenarioResults.describeUnmetExpectation();
        if (unmet.isPresent() && !hasVerdictFile) {
            return new Headline(Severity.FAIL, unmet.get() + ".", caveats, results.statusLines());
        }

        if (!caveats.isEmpty()) {
            List<String> explanation = new ArrayList<>(allButFirst(caveats));
            if (results.isDeliveryChecked()) {
                explanation.add(translator.translate("headline.no-loss-found"));
            }
            return new Headline(Severity.INCOMPLETE, caveats.get(0), explanation, results.statusLines());
        }

        List<StatusLine> lines = results.statusLines();
        return results.isDeliveryChecked()
                ? new Headline(Severity.PASS, results.describeNoLoss(), List.of(), lines)
                : new Headline(Severity.PASS, lines.get(0).text(), List.of(), allButFirst(lines));
    }

    private static Headline fromVerdictFile(RunModel run, VerdictFile verdictFile, ReportTranslator translator) {
        Severity severity = Severity.of(verdictFile.verdict());
        String message = verdictFile.message();
        OptionalInt unfinishedStep = firstUnfinishedStep(run);
        if (unfinishedStep.isEmpty()) {
            return new Headline(severity, message, verdictFile.details(), List.of());
        }

        // A message that names the step also explains why it failed, and can be too long for a heading.
        int step = unfinishedStep.getAsInt();
        if (message.contains(run.steps.get(step).name())) {
            List<String> explanation = Stream.concat(Stream.of(message), verdictFile.details().stream())
                    .toList();
            return new Headline(severity, describeAbort(run, step, translator), explanation, List.of());
        }

        List<String> details = new ArrayList<>(verdictFile.details());
        details.add(describeStep(run, step, translator));
        return new Headline(severity, message, details, List.of());
    }

    private static Headline withoutVerdict(RunModel run, ReportTranslator translator) {
        OptionalInt unfinishedStep = firstUnfinishedStep(run);
        if (unfinishedStep.isEmpty()) {
            String sentence = translator.translate("headline.no-verdict");
            return new Headline(Severity.NONE, sentence, List.of(), List.of());
        }

        int step = unfinishedStep.getAsInt();
        List<String> explanation = List.of(describeStep(run, step, translator));
        return new Headline(Severity.NONE, describeAbort(run, step, translator), explanation, List.of());
    }

    /** Returns the lines to show if another sentence, such as the reason for an abort, replaces this one. */
    private List<StatusLine> allFindings() {
        List<StatusLine> lines = new ArrayList<>(statusLines);
        if (severity == Severity.FAIL || severity == Severity.INCOMPLETE) {
            lines.add(0, new StatusLine(severity, sentence));
        }
        return lines;
    }

    private static OptionalInt firstUnfinishedStep(RunModel run) {
        return IntStream.range(0, run.steps.size())
                .filter(i -> run.steps.get(i).to() == null)
                .findFirst();
    }

    private static String describeAbort(RunModel run, int stepIndex, ReportTranslator translator) {
        return run.isChecked()
                ? translator.translate("headline.step-unfinished", stepIndex + 1)
                : translator.translate("headline.aborted", stepIndex + 1);
    }

    private static String describeStep(RunModel run, int stepIndex, ReportTranslator translator) {
        String name = run.steps.get(stepIndex).name();
        return translator.translate("headline.step", stepIndex + 1, name);
    }

    private static List<StatusLine> toStatusLines(Severity severity, List<String> sentences) {
        return sentences.stream()
                .map(sentence -> new StatusLine(severity, sentence))
                .toList();
    }

    private static <T> List<T> allButFirst(List<T> list) {
        return list.subList(1, list.size());
    }
}
