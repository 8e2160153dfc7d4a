package scripts.lib.experiments.lab;

import java.util.Optional;
import scripts.lib.analysis.report.Headline;
import scripts.lib.analysis.report.Severity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioFailure;

/** Words the last line of a lab run, and the explanations above it. */
final class LabLastLine {
    private final LabResults run;

    LabLastLine(LabResults run) {
        this.run = run;
    }

    String sentence(Messages words, LabFolder folder) {
        String text = run.isDecidedBySlo() ? run.slo.orElseThrow().message() : describeRun(words, folder);
        if (!run.isDecidedBySlo() && run.slo.isPresent()) {
            text += "\n" + String.join("\n", run.slo.get().details());
        }
        if (run.slo.isEmpty() && run.scenarioFailure.isPresent()) {
            text += "\n" + String.join(" ", run.shortages);
        }
        return (text + "\n" + String.join(" ", run.unchecked)).strip();
    }

    private String describeRun(Messages words, LabFolder folder) {
        if (run.scenarioFailure.isEmpty()) {
            return describeChecks(words, folder);
        }

        ScenarioFailure failure = run.scenarioFailure.get();
        if (run.hasFailed()) {
            return describeChecks(words, folder) + "\n"
                    + words.text("ended.scenario-failed", failure.step(), failure.reason());
        }

        String lastLine = run.unaffectedNodes
                .map(nodes -> words.text("ended.unaffected", nodes))
                .orElseGet(() -> words.text("ended.incomplete", failure.step(), failure.title()));
        String incomplete = lastLine + "\n" + failure.reason();
        return run.hasAnswer() ? incomplete + " " + words.text("ended.checked") : incomplete;
    }

    private String describeChecks(Messages words, LabFolder folder) {
        if (run.isOnlyMisread()) {
            return words.text("verdict.unsolved", run.rightAnswers(), run.answers.size());
        }
        if (run.exitCode() == Cli.OK && !run.answers.isEmpty()) {
            return words.text("verdict.solved", run.answers.size());
        }
        if (run.exitCode() == Cli.MISSED) {
            return words.text("verdict.gave-up") + "\n" + String.join(" ", run.failures);
        }

        Headline headline = run.headline(words);
        if (run.hasFailed()) {
            String solved = run.answers.isEmpty()
                    ? ""
                    : "\n" + words.text("mystery.means", run.rightAnswers(), run.gradedAnswers());
            return withDetails(headline.toMessage(), words, folder) + solved;
        }

        // The headline knows only the checks that ran, so it can't tell that one is missing.
        boolean lacksCheck = run.exitCode() != Cli.OK && headline.severity() != Severity.INCOMPLETE;
        return lacksCheck ? words.text("verdict.incomplete") : headline.toMessage();
    }

    /** Appends the explanation of an unmet expectation, and the command that shows the details of each failure. */
    private String withDetails(String failure, Messages words, LabFolder folder) {
        String text = failure;
        if (firstUnmetExpectation().isPresent()) {
            ScenarioExpectations.Result unmet = firstUnmetExpectation().get();
            String opening =
                    run.runResult().hasFailedCheck() ? words.text("verdict.also-unmet", unmet.condition()) + " " : "";
            text += "\n" + opening + unmet.describe();
        }

        // One command checks both the records that the producer wrote and the groups in which it read.
        if (run.delivery != null && run.delivery.hasFailed()) {
            text = run.checkAdvice.appendTo(text, words, "verdict.see-offsets", folder.file("ledger.jsonl"));
        } else if (run.readers != null && run.readers.hasFailed()) {
            text = run.readers.withAdvice(text, words, folder.file("ledger.jsonl"), run.checkAdvice);
        }
        if (run.load != null && run.load.exitCode() == Cli.ANOMALY) {
            text = run.checkAdvice.appendTo(text, words, "verdict.see-offsets", folder.file("load-ledger.jsonl"));
        }
        if (run.group != null && run.group.hasFailed()) {
            text = run.group.withAdvice(text, words, folder.file("consumers.jsonl"), run.checkAdvice);
        }
        if (run.replicas != null && run.replicas.exitCode() == Cli.ANOMALY) {
            text = run.checkAdvice.appendTo(text, words, "verdict.see-replicas");
        }
        return text;
    }

    private Optional<ScenarioExpectations.Result> firstUnmetExpectation() {
        return run.expectations.stream().filter(result -> !result.isMet()).findFirst();
    }
}
