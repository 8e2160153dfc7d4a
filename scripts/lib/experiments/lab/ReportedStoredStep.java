package scripts.lib.experiments.lab;

import java.util.Set;
import java.util.TreeSet;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.reported.ProgramOutput;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.reported.StoredOptions;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** What the user's own producer says to be stored, against the log; nothing if that is not asked for. */
public final class ReportedStoredStep {
    private final StoredOptions options;
    private final LabJournal journal;
    private EndOffsets before;

    public ReportedStoredStep(StoredOptions options, LabJournal journal) {
        this.options = options;
        this.journal = journal;
    }

    /** Notes where topics end before the program begins. */
    public void begin(ExperimentCluster cluster) throws Exception {
        if (options.stored != null) {
            before = EndOffsets.now(cluster.common);
        }
    }

    /** @param verdict has what the program wrote to, and gets what is found */
    void check(Cli.Common common, LabFolder folder, LabVerdict verdict) throws Exception {
        if (options.stored == null) {
            return;
        }
        String log = "producer.log --stored '" + options.stored + "'";
        journal.begin(journal.text("word.title"), "check-delivery " + log);
        journal.ask("word.question");
        ReportedRecords said = new ReportedRecords("--stored", options.stored);
        ProgramOutput.readLog(folder.file("producer.log").toFile(), said);
        Set<String> topics = new TreeSet<>();
        verdict.delivery.verdicts().forEach(written -> topics.add(written.topic()));
        ReportedVerdict word = ReportedStoredCheck.of(common, said, options.id(), topics, before.offsets());
        word.requireNotInterrupted();
        verdict.word = word;
        journal.say(
                "word.counts",
                word.said(),
                word.count(ReportedAnomaly.NOT_STORED),
                word.count(ReportedAnomaly.MORE_OFTEN));
        journal.end(journal.text("word." + word.verdict(), String.join("; ", word.incomplete())));
    }
}
