package scripts.lib.checks.reported;

import java.io.*;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.core.cli.Cli;

/** The options with which a program's own word is compared with the log, while it runs. */
public final class ReportedRecordsOptions {
    @Mixin
    private StoredOptions options = new StoredOptions();

    @Mixin
    private ProcessedOption processedLines = new ProcessedOption();

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "Where the program writes the lines of --stored and --processed (default: what it prints).")
    private Path log;

    private ReportedRecords stored;
    private ReportedRecords processed;
    private OutputFollower listener;
    private EndOffsets before;

    /** Refuses options that cannot work. @param isPrinting whether the program prints where it can be heard */
    public void requireUsable(boolean isPrinting) {
        if (options.stored != null) {
            stored = new ReportedRecords("--stored", options.stored);
        }
        processed = processedLines.said().orElse(null);
        options.requireUsable(isAsked());
        if (log != null && !isAsked()) {
            throw new Cli.Exit(Cli.USAGE, "--log is where the lines of --stored or --processed are: add one of them.");
        }
        if (log == null && isAsked() && !isPrinting) {
            throw new Cli.Exit(Cli.USAGE, "--listen needs --log FILE: where the program writes those lines.");
        }
        listener = new OutputFollower(
                Stream.of(stored, processed).filter(Objects::nonNull).toList());
    }

    /** Returns whether anything is asked of the program. */
    public boolean isAsked() {
        return stored != null || processed != null;
    }

    /** Notes where topics and the program's log end, before it begins. */
    public void begin(Cli.Common common) throws Exception {
        if (stored != null) {
            before = EndOffsets.now(common);
        }
        if (log != null) {
            listener.follow(log);
        }
    }

    /** Returns whether what the program prints has to come through here. */
    public boolean hearsOutput() {
        return isAsked() && log == null;
    }

    /** Has the program print to us, and at once, even if its language holds lines back that go to no terminal. */
    public void prepare(ProcessBuilder program) {
        program.redirectOutput(ProcessBuilder.Redirect.PIPE).redirectError(ProcessBuilder.Redirect.PIPE);
        program.environment().putIfAbsent("PYTHONUNBUFFERED", "1");
    }

    /** Listens to what the program prints, and passes that on. */
    public void hear(Process program, OutputStream out, OutputStream err) {
        listener.hear(program, out, err);
    }

    /** Reads the rest of what the program has written. */
    public void end(Cli.Common common) throws InterruptedException {
        listener.end(common.timeout.toMillis());
    }

    /** Returns whether it says that something is stored. */
    public boolean saysStored() {
        return stored != null && stored.count() > 0;
    }

    /**
     * Compares what was said with the log, and emits the verdicts.
     *
     * @param written the topics that it was seen to write to; without any, those count that have grown
     */
    public List<ReportedVerdict> check(Cli.Common common, Set<String> written, File ledger, TopicFilter topics)
            throws Exception {
        List<ReportedVerdict> verdicts = new ArrayList<>();
        if (stored != null) {
            Set<String> all = written;
            if (all.isEmpty()) {
                all = topics.named();
            }
            if (all.isEmpty()) {
                all = EndOffsets.now(common).grownSince(before);
            }
            verdicts.add(ReportedStoredCheck.of(common, stored, options.id(), all, before.offsets()));
        }
        if (processed != null) {
            List<CommittedOffsets> groups = CommittedOffsets.read(List.of(ledger), topics);
            verdicts.addAll(
                    ReportedProcessedCheck.of(common, processed, options.id(), groups, listener.whyLinesMayBeLost()));
        }
        return verdicts;
    }
}
