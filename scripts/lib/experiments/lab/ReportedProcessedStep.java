package scripts.lib.experiments.lab;

import java.io.IOException;
import java.util.List;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.checks.reported.ReportedProcessedCheck;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.UserGroup;

/** What the user's own consumers say to be processed, against what their group commits; nothing if not asked for. */
public final class ReportedProcessedStep {
    private final ReportedRecords said;
    private final RecordId id;
    private final LabFolder folder;
    private OutputFollower listener;

    public ReportedProcessedStep(LabOptions choice, LabFolder folder) {
        said = choice.processed.said().orElse(null);
        id = choice.word.id();
        this.folder = folder;
    }

    /** Listens to what they will print: only while it is written is it seen whether lines are held back. */
    public void begin() throws IOException {
        if (said == null) {
            return;
        }
        listener = new OutputFollower(List.of(said));
        listener.follow(folder.file("consumers.log"));
    }

    /** Compares both, after the consumers have ended. */
    List<ReportedVerdict> check(Cli.Common common, UserGroup group) throws Exception {
        if (said == null) {
            return List.of();
        }
        listener.end(common.timeout.toMillis());
        if (group.hadSeveralProcesses()) {
            listener.noteSeveralWriters();
        }
        var ledger = List.of(folder.file("consumers.jsonl").toFile());
        List<CommittedOffsets> committed = CommittedOffsets.read(ledger, new TopicFilter());
        return ReportedProcessedCheck.of(common, said, id, committed, listener.whyLinesMayBeLost());
    }
}
