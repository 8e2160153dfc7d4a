package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The main thing of a run in one sentence, and how good it is.
 *
 * @param lead what else has to be said at once: what explains it, or what the faults cost
 * @param checks what else was found
 */
record Headline(Severity tone, String sentence, List<String> lead, List<StatusLine> checks) {
    /** Returns whether nothing more is to come: the run was checked, or has ended without. */
    boolean isFinal() {
        return tone != Severity.NONE;
    }

    /** Returns what the checks of a run say, or why there were none. */
    static Headline of(RunModel run, Optional<VerdictFile> end, ReportTranslator words) {
        if (!run.isChecked()) {
            return end.map(ended -> ended(run, ended, words)).orElseGet(() -> unchecked(run, words));
        }
        Headline checked = checked(new CheckResults(run, words), end, words);
        return end.filter(ended -> saysMore(ended, checked))
                .map(ended -> ended(run, ended, words).with(checked))
                .orElse(checked);
    }

    /** What a check has proved wrong counts, also in a run that broke off. */
    private static boolean saysMore(VerdictFile end, Headline checked) {
        boolean isWorse = toneOf(end).compareTo(checked.tone) < 0;
        return isWorse || end.brokeOff() && checked.tone != Severity.FAIL;
    }

    private static Headline checked(CheckResults results, Optional<VerdictFile> end, ReportTranslator words) {
        List<String> failures = results.failures();
        List<String> doubts = results.doubts();
        if (!failures.isEmpty()) {
            List<StatusLine> checks = new ArrayList<>(checks(Severity.FAIL, failures.subList(1, failures.size())));
            checks.addAll(checks(Severity.INCOMPLETE, doubts));
            checks.addAll(results.checks());
            return new Headline(Severity.FAIL, failures.get(0), results.whyLost(end), checks);
        }
        if (!doubts.isEmpty()) {
            List<String> why = new ArrayList<>(doubts.subList(1, doubts.size()));
            if (results.isDeliveryChecked()) {
                why.add(words.say("No record was found lost."));
            }
            return new Headline(Severity.INCOMPLETE, doubts.get(0), why, results.checks());
        }
        List<StatusLine> checks = results.checks();
        return results.isDeliveryChecked()
                ? new Headline(Severity.PASS, results.nothingLost(), List.of(), checks)
                : new Headline(Severity.PASS, checks.get(0).words(), List.of(), checks.subList(1, checks.size()));
    }

    private static List<StatusLine> checks(Severity tone, List<String> sentences) {
        return sentences.stream()
                .map(sentence -> new StatusLine(tone, sentence))
                .toList();
    }

    // ---- Without the checks ----

    private static Severity toneOf(VerdictFile end) {
        return Severity.valueOf(end.verdict().toUpperCase(Locale.ROOT));
    }

    /** Why a step did not end may be long, and stands below. */
    private static Headline ended(RunModel run, VerdictFile end, ReportTranslator words) {
        Optional<Integer> open = openSteps(run).findFirst();
        if (open.isEmpty()) {
            return new Headline(toneOf(end), end.sentence(), List.of(), List.of());
        }
        int step = open.get();
        return end.sentence().contains(run.steps.get(step).name())
                ? new Headline(toneOf(end), brokeOff(run, step, words), List.of(end.sentence()), List.of())
                : new Headline(toneOf(end), end.sentence(), List.of(nameOf(run, step, words)), List.of());
    }

    private static String brokeOff(RunModel run, int step, ReportTranslator words) {
        return run.isChecked()
                ? words.say("The run broke off in step {0}: not everything was checked.", step + 1)
                : words.say("The run broke off in step {0}: nothing was checked.", step + 1);
    }

    private static String nameOf(RunModel run, int step, ReportTranslator words) {
        return words.say("Step {0}: {1}.", step + 1, run.steps.get(step).name());
    }

    /** Adds what was checked before a run broke off. */
    private Headline with(Headline checked) {
        List<StatusLine> checks = new ArrayList<>(checked.checks);
        if (checked.tone != Severity.PASS) {
            checks.add(0, new StatusLine(checked.tone, checked.sentence));
        }
        return new Headline(tone, sentence, lead, checks);
    }

    /** Adds what the faults cost, if there is nothing to explain, and what else is known. */
    Headline with(List<String> costs, List<StatusLine> others) {
        return new Headline(
                tone,
                sentence,
                lead.isEmpty() ? costs : lead,
                Stream.concat(checks.stream(), others.stream()).toList());
    }

    private static Stream<Integer> openSteps(RunModel run) {
        return IntStream.range(0, run.steps.size())
                .filter(i -> run.steps.get(i).to() == null)
                .boxed();
    }

    private static Headline unchecked(RunModel run, ReportTranslator words) {
        return openSteps(run)
                .map(i ->
                        new Headline(Severity.NONE, brokeOff(run, i, words), List.of(nameOf(run, i, words)), List.of()))
                .findFirst()
                .orElseGet(() -> new Headline(
                        Severity.NONE,
                        words.say("Nothing was checked: no verdict is in the events."),
                        List.of(),
                        List.of()));
    }
}
