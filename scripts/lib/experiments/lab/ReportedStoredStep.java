package scripts.lib.experiments.lab;

import java.util.Set;
import java.util.TreeSet;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.reported.LogFiles;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Session;
import scripts.lib.core.util.Guarantee;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.options.checks.StoredOptions;

/**
 * Checks that the log contains every record that the user's producer reported as stored. The step is skipped unless
 * {@code --stored} is set and the delivery check has finished.
 */
public final class ReportedStoredStep {
    private final StoredOptions options;
    private final Guarantee guarantee;
    private final LabJournal journal;
    private final EndOffsets initialEndOffsets;

    /** Saves the end offsets of all topics, so create the step before the producer starts. */
    public ReportedStoredStep(LabOptions labOptions, LabJournal journal, Session common) throws Exception {
        options = labOptions.storedOptions;
        guarantee = labOptions.guarantee.value;
        this.journal = journal;
        initialEndOffsets = options.stored == null ? null : EndOffsets.fetch(common);
    }

    /** Checks the topics that the delivery check found, and stores the result in {@code verdict}. */
    void check(Session common, LabFolder directory, LabVerdict verdict) throws Exception {
        if (options.stored == null || verdict.delivery == null) {
            return;
        }

        String arguments = "producer.log --stored " + Invocation.quoteForNotebook(options.stored.pattern());
        journal.begin(journal.text("word.title"), "check-delivery " + arguments);
        journal.ask("word.question");

        CapturedLog log = common.logs().open(directory.file("producer.log"));
        ReportedRecords reported = new ReportedRecords("--stored", options.stored);
        reported.guarantee = guarantee;
        LogFiles.read(log.original().toFile(), reported);
        Set<String> topics = new TreeSet<>();
        verdict.delivery.verdicts().forEach(topicVerdict -> topics.add(topicVerdict.topic()));
        topics.retainAll(DeliveryCheck.withoutInternalTopics(
                topics, directory.file("ledger.jsonl").toFile()));

        // The lab has no --topic, so a program that uses only topics of its own may spread its records over them.
        reported.intendedTopics = topics.contains(LabProducer.TOPIC) ? Set.of(LabProducer.TOPIC) : topics;

        ReportedVerdict result = ReportedStoredCheck.run(
                ResultWriter.recordingIn(common), reported, options.recordId(), topics, initialEndOffsets.offsets());
        result.requireNotInterrupted();
        verdict.word = result;

        journal.say(
                "word.counts",
                result.reportedCount(),
                result.count(ReportedAnomaly.NOT_STORED),
                result.count(ReportedAnomaly.MORE_OFTEN));
        journal.end(journal.text(
                result.hasOnlyDuplicates() ? "word.twice" : "word." + result.verdict(),
                String.join("; ", result.incomplete())));
    }
}
