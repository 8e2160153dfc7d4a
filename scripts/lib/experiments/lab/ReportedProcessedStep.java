package scripts.lib.experiments.lab;

import java.io.IOException;
import java.util.List;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.checks.reported.ReportedProcessedCheck;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.CapturedLogs;
import scripts.lib.core.cli.Session;
import scripts.lib.core.util.Guarantee;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.workload.UserGroup;

/**
 * Compares the records that the user's consumers reported as processed with the offsets that their group committed. The
 * step is skipped unless {@code --processed} is set.
 */
public final class ReportedProcessedStep {
    /** Is null if the step is skipped. */
    private final ReportedRecords reported;

    private final Guarantee guarantee;
    private final RecordId recordId;
    private final LabFolder directory;
    private OutputFollower follower;

    /**
     * Starts following the consumers' output. Create the step before they start, because output buffering can only be
     * detected while the file is being written.
     */
    public ReportedProcessedStep(LabOptions options, LabFolder directory, CapturedLogs logs) throws IOException {
        reported = options.processedOption.newCollector(options.guarantee.value).orElse(null);
        guarantee = options.guarantee.value;
        recordId = options.storedOptions.recordId();
        this.directory = directory;

        if (reported != null) {
            follower = new OutputFollower(List.of(reported));
            follower.followLog(logs.open(directory.file("consumers.log")).original());
        }
    }

    /**
     * Runs the comparison. Call this after the consumers have stopped.
     *
     * @param verdicts the verdicts on the program's traffic
     */
    List<ReportedVerdict> check(Session common, UserGroup group, List<Verdict<?>> verdicts) throws Exception {
        if (reported == null) {
            boolean lacksEvidence =
                    guarantee.forbidsDuplicates() && verdicts.stream().noneMatch(DeliveryVerdict.class::isInstance);
            return lacksEvidence
                    ? List.of(ReportedProcessedCheck.reportNoEvidenceOfDuplicates(ResultWriter.recordingIn(common)))
                    : List.of();
        }

        follower.finish(common.timeout().toMillis());
        if (group.program().hadSeveralProcesses()) {
            follower.recordSeveralWriters();
        }

        var ledgers = List.of(directory.file("consumers.jsonl").toFile());
        List<CommittedOffsets> committed = CommittedOffsets.read(ledgers, TopicFilter.ALL);
        if (committed.isEmpty() && !verdicts.isEmpty()) {
            return List.of(ReportedProcessedCheck.reportNoCommits(ResultWriter.recordingIn(common), reported));
        }
        return ReportedProcessedCheck.run(
                ResultWriter.recordingIn(common), reported, recordId, committed, follower.whyLinesMayBeLost(committed));
    }
}
