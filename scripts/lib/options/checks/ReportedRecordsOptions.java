package scripts.lib.options.checks;

import java.io.File;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.checks.reported.ReportedProcessedCheck;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Session;
import scripts.lib.core.util.Guarantee;

/** The options that collect the records that a running program reports, and then compare them with the Kafka log. */
public final class ReportedRecordsOptions {
    @Mixin
    private StoredOptions storedOptions = new StoredOptions();

    @Mixin
    private ProcessedOption processedOption = new ProcessedOption();

    @HelpLayout.Group("Records that your program reports")
    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "Search this log file for lines that match --stored or --processed (default: the program's"
                    + " stdout and stderr).")
    private Path log;

    private ReportedRecords stored;
    private ReportedRecords processed;
    private OutputFollower follower;
    private EndOffsets endOffsetsAtStart;

    /**
     * Validates the options and sets up the collectors. Call this before any other method.
     *
     * @param canCaptureOutput whether this command starts the program, and so can read its stdout and stderr
     */
    public void requireUsable(boolean canCaptureOutput, Guarantee guarantee) {
        if (storedOptions.stored != null) {
            stored = new ReportedRecords("--stored", storedOptions.stored);
            stored.guarantee = guarantee;
        }
        processed = processedOption.newCollector(guarantee).orElse(null);

        storedOptions.requireUsable(isRequested());
        Cli.require(
                log == null || isRequested(),
                "--log has no effect on its own. Add --stored or --processed to specify which lines to look for.");
        if (log == null && isRequested() && !canCaptureOutput) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "With --listen, the check can't capture your program's output. Specify the"
                            + " program's log file with --log FILE.");
        }

        follower = new OutputFollower(
                Stream.of(stored, processed).filter(Objects::nonNull).toList());
    }

    /** Returns true if --stored or --processed was given. */
    public boolean isRequested() {
        return stored != null || processed != null;
    }

    /** Records the current end of all topics and of the program's log file. Call this before the program starts. */
    public void start(Session common) throws Exception {
        if (stored != null) {
            endOffsetsAtStart = EndOffsets.fetch(common);
        }
        if (log != null) {
            follower.followLog(log);
        }
    }

    /** Returns true if the reports come from the program's stdout and stderr instead of a log file. */
    public boolean readsOutput() {
        return isRequested() && log == null;
    }

    /** Pipes the program's output to this process, and stops Python from buffering output that isn't a terminal. */
    public void captureOutput(ProcessBuilder program) {
        program.redirectOutput(ProcessBuilder.Redirect.PIPE).redirectError(ProcessBuilder.Redirect.PIPE);
        program.environment().putIfAbsent("PYTHONUNBUFFERED", "1");
    }

    /** Follows the program's stdout and stderr, and copies them to the given streams. */
    public void followOutput(Process program, OutputStream out, OutputStream err) {
        follower.followOutput(program, out, err);
    }

    /** Reads the remaining output after the program has exited. */
    public void finish(Session common) throws InterruptedException {
        follower.finish(common.timeout().toMillis());
    }

    /**
     * Compares the reported records with the Kafka log, and emits the verdicts.
     *
     * @param writtenTopics the topics that the witness proxy saw the program write to
     */
    public List<ReportedVerdict> check(Session common, Set<String> writtenTopics, File ledger, TopicFilter filter)
            throws Exception {
        CheckContext context = ResultWriter.recordingIn(common);
        RecordId recordId = storedOptions.recordId();
        List<ReportedVerdict> verdicts = new ArrayList<>();
        if (stored != null) {
            stored.intendedTopics = filter.explicitTopics();
            Set<String> topics =
                    topicsToSearch(common, DeliveryCheck.withoutInternalTopics(writtenTopics, ledger), filter);
            verdicts.add(ReportedStoredCheck.run(context, stored, recordId, topics, endOffsetsAtStart));
        }

        if (processed != null) {
            List<CommittedOffsets> commits = CommittedOffsets.read(List.of(ledger), filter);
            if (commits.isEmpty() && !writtenTopics.isEmpty()) {
                // The check of the produced records could otherwise pass the run, although this check never ran.
                verdicts.add(ReportedProcessedCheck.reportNoCommits(context, processed));
            }
            verdicts.addAll(ReportedProcessedCheck.run(
                    context, processed, recordId, commits, follower.whyLinesMayBeLost(commits)));
        }
        return verdicts;
    }

    /** If the proxy saw no writes, falls back to --topic, and then to all topics that grew while the program ran. */
    private Set<String> topicsToSearch(Session common, Set<String> writtenTopics, TopicFilter filter) throws Exception {
        if (!writtenTopics.isEmpty()) {
            return writtenTopics;
        }
        if (!filter.explicitTopics().isEmpty()) {
            return filter.explicitTopics();
        }
        return EndOffsets.fetch(common).topicsGrownSince(endOffsetsAtStart);
    }
}
