package scripts.lib.experiments.lab;

import java.util.List;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** Writes a lab run's results as the fields of verdict.json. */
final class LabVerdictFields {
    private final LabResults run;

    LabVerdictFields(LabResults run) {
        this.run = run;
    }

    void addTo(EventFields json, Messages words) {
        if (run.sent != null) {
            json.with("sent", run.sent.sent()).with("indeterminate", run.sent.indeterminate());
            json.with("longestGapMs", run.sent.longestGap().length().toMillis());
        }
        if (run.delivery != null) run.delivery.addTo(json, run.acks, words);
        run.program.ifPresent(own -> json.with("program", own.fields()));
        if (run.word != null) json.with("word", run.word.storedFields());
        if (run.readers != null)
            json.with(
                    "readers",
                    run.readers.verdicts().stream().map(Verdict::storedFields).toList());
        if (run.group != null) run.group.addTo(json);
        if (!run.transactions.isEmpty()) {
            json.with(
                    "transactions",
                    run.transactions.stream().map(Verdict::storedFields).toList());
        }
        run.slo.ifPresent(_ -> json.with("slo", run.sloResult().word()));
        if (!run.unchecked.isEmpty()) {
            json.with("unchecked", List.copyOf(run.unchecked));
        }
        if (run.load != null) json.with("load", loadFields(words));
        if (run.delivery != null && (run.load != null || !run.hasLoadTest)) json.with("totalLost", run.totalLost());
        if (!run.answers.isEmpty())
            json.with(
                    "answers",
                    run.answers.stream()
                            .map(MysteryAnswers.GradedAnswer::fields)
                            .toList());
        if (run.replicas != null)
            json.with("replicas", run.replicas.replicas()).with("sameReplicas", run.replicas.same());
    }

    private EventFields loadFields(Messages words) {
        EventFields fields = new EventFields()
                .with("topic", LabLoadTest.TOPIC)
                .with("acks", run.loadAcks)
                .with("verdict", run.load.verdict())
                .with("acknowledged", run.load.counts().acknowledged())
                .with("found", run.load.counts().found());
        run.load.outcome().findings().counts().forEach((anomaly, n) -> {
            if (n > 0 || anomaly == Anomaly.LOST) fields.with(anomaly.field(), n);
        });
        return fields.with("reasons", run.advice().fields(run.load.reasons(), words));
    }
}
