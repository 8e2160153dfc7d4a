package scripts.lib.steps.perftest;

import static scripts.lib.core.util.ExitCodes.ALL_FAILED;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.INCOMPLETE;
import static scripts.lib.core.util.ExitCodes.INTERRUPTED;
import static scripts.lib.core.util.ExitCodes.MISSED;
import static scripts.lib.core.util.ExitCodes.OK;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.observer.StallDiagnosis;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.util.Phrases;
import scripts.lib.core.writes.Coverage;

/** Prints the lines of Apache's tool to stdout, and the progress and the explanations to stderr. */
final class LoadReport extends LoadEvents implements AutoCloseable {
    private static final double NOTABLE_GC_PERCENT = 1;

    private final Output output;
    private final MeasurementOptions measurement;
    private final double throughput;
    private final Terminal terminal;
    private final OptionalInt columns;
    private final List<String> topics;
    private final boolean wantsCoverage;
    private boolean isWarmingUp = hasWarmup;

    LoadReport(
            Output output, MeasurementOptions measurement, Clients clients, Path commandConfig, LoadSettings settings) {
        super(clients, commandConfig, settings.pace(), output::say);
        this.output = output;
        this.measurement = measurement;
        throughput = settings.pace().recordsPerSecond();
        terminal = Terminal.on(output.err);
        columns = Terminal.columns(output.out);
        topics = settings.workload().topics();

        // Without acknowledgements, a client can't tell that a broker has stopped.
        boolean hasAcks = !clients.properties().getProperty("acks", "").strip().equals("0");
        wantsCoverage = hasAcks && (output.json || output.events != null);
        output.out = terminal.above(output.out);
        output.err = terminal.above(output.err);
    }

    @Override
    public void onWaiting(Instant start) {
        output.say("Connected. The load test will start at %s.", start);
    }

    @Override
    public void onFileKept(EarlierResult earlier) {
        output.say(earlier.describe());
    }

    @Override
    public void onStart(String runId) {
        super.onStart(runId);
        if (hasWarmup) {
            print("Warmup first " + measurement.warmupRecords
                    + " records. Steady state results will print after the complete test summary.");
        }
    }

    @Override
    public boolean wantsCoverage() {
        return wantsCoverage;
    }

    @Override
    public void onCoverage(Coverage.Writer writer, Coverage coverage) {
        coverage.emit(writer, output::emit);
    }

    @Override
    public void onProgress(LoadListener.Progress progress) {
        if (terminal.isOn()) {
            String left = Terminal.left(progress.finished() == 0 ? 0 : progress.share(), progress.seconds());
            terminal.bar(
                    progress.share(),
                    Phrases.fill("%.0f records/s, %s", progress.finished() / progress.seconds(), left));
        }
    }

    /** As in Apache's tool, only a full interval gets a line. */
    @Override
    public void onInterval(LoadSummary.Interval interval) throws InterruptedException {
        super.onInterval(interval);
        if (isWarmingUp && interval.isSteady()) {
            isWarmingUp = false;
            print("In steady state.");
        }
        print(Formats.intervalLine(interval.summary()));

        if (output.out.checkError()) {
            throw new InterruptedException("The reader of stdout has finished.");
        }
    }

    @Override
    protected void emit(String type, Map<String, Object> fields) {
        output.emit(type, fields);
    }

    /** Prints the result, and returns the exit code. */
    int conclude(LoadResult result) {
        LoadSummary run = result.summary();
        printResult(result);
        explainOutcomes(result);
        explainLatencies(result);

        List<String> fileErrors = result.fileErrors();
        List<String> missed = missedObjectives(run);
        fileErrors.forEach(messages);
        missed.forEach(messages);
        missed.forEach(text -> emit("objective", Output.ordered("met", false, "text", text)));

        // A reader that closes the pipe, as head does, only shortens the run. The result still decides the code.
        if (run.interrupted() && !output.out.checkError()) {
            return INTERRUPTED;
        } else if (run.records() == 0 && (!run.interrupted() || run.failed() > 0)) {
            return ALL_FAILED;
        } else if (run.read() != null && run.read().missing() > 0) {
            return INCOMPLETE;
        } else if (!missed.isEmpty()) {
            return MISSED;
        }
        return fileErrors.isEmpty() ? OK : FAILED;
    }

    private void printResult(LoadResult result) {
        print(Formats.summaryLine(result.summary(), ""));
        if (hasWarmup) {
            print(Formats.summaryLine(result.summary().steady(), " steady state"));
        }
        if (measurement.printMetrics) {
            Formats.printMetrics(output.json ? output.err : output.out, result.metrics());
        }
    }

    private void explainOutcomes(LoadResult result) {
        LoadSummary run = result.summary();
        long sends = run.records() + run.failed();
        if (run.interrupted()) {
            output.say("Interrupted after " + Phrases.countOf(sends, "record") + ", with "
                    + run.latencies().count(LatencyKind.UNANSWERED) + " more still in flight. The latencies include the"
                    + " time that in-flight records had waited so far.");
        }
        Optional<String> throttling = ClientHints.findThrottling(result.metrics());
        boolean hasTimeouts = result.errors().containsKey(LoadResult.TIMEOUT);
        if (!hasTimeouts) {
            throttling.ifPresent(messages);
        }
        if (run.failed() > 0) {
            String which = run.records() == 0 ? "Every send" : run.failed() + " of " + sends + " sends";
            String cause = hasTimeouts ? " " + StallDiagnosis.explain(clients, topics, throttling) : "";
            output.say("%s failed (%s).%s", which, Formats.errors(result), cause);
        }
        if (run.read() != null) {
            output.say("Read back " + Phrases.countOf(run.read().records(), "record") + ", with "
                    + Phrases.countOf(run.read().missing(), "acknowledged record") + " missing and "
                    + Phrases.countOf(run.read().twice(), "duplicate") + ".");
            if (run.read().unread() > 0) {
                output.say(
                        "The run ended before it had read %s.",
                        Phrases.countOf(run.read().unread(), "more record"));
            }
        }
    }

    /** Prints the table, and warns if much of the latency comes from the client instead of the brokers. */
    private void explainLatencies(LoadResult result) {
        LoadSummary steady = result.summary().withoutWarmup();
        if (hasWarmup) {
            String warmup = Phrases.countOf(measurement.warmupRecords, "record");
            output.say("The figures below and their SLOs exclude the warm-up of %s.", warmup);
        }
        Formats.table(steady.latencies()).forEach(messages);

        double queuedMs = result.averageOf("record-queue-time-avg");
        double requestMs = result.averageOf("request-latency-avg");
        if (throughput < 0 && queuedMs > requestMs) {
            output.say(
                    "The latency is mostly time spent in the producer's buffer, where a batch waited %.1f ms on"
                            + " average. Its request took %.1f ms.",
                    queuedMs, requestMs);
        } else if (throughput > 0 && !steady.reached(throughput)) {
            double reached = steady.recordsPerSec();
            output.say("The load test reached only %.1f of the requested %.0f records/s.", reached, throughput);
        }

        if (result.wasLimitedByClient(throughput)) {
            output.say("perf itself was saturated for most of the run and may have been the limit, so raise --producers"
                    + " if this machine has idle cores, or else run perf on more machines.");
        }

        double pausedPercent =
                100 * (result.pauses().ms() / 1e3) / result.summary().seconds();
        if (pausedPercent >= NOTABLE_GC_PERCENT) {
            String pauses = "The client paused for %s (%.1f%% of the run time). The latencies include this time.";
            output.say(pauses, Phrases.countOf(result.pauses().count(), "garbage collection"), pausedPercent);
        }
    }

    /** A run that kept its pace still measures a lower rate, because it includes the wait for the last response. */
    private List<String> missedObjectives(LoadSummary run) {
        boolean keptPace = run.withoutWarmup().reached(throughput);
        List<Objective> open = measurement.objectives.stream()
                .filter(slo -> !(slo.figure().equals("throughput") && slo.limit() <= throughput && keptPace))
                .toList();
        return Objective.missed(open, run);
    }

    /** A terminal would wrap a long line in the middle of a figure, so this breaks it after a comma instead. */
    private void print(String line) {
        String fittingPart = "(.{1," + (columns.orElse(line.length()) - 1) + "}[,.])(?: |$)";
        String text = columns.isEmpty() ? line : line.replaceAll(fittingPart, "$1\n");
        text.lines().forEach(output::print);
    }

    @Override
    public void close() {
        terminal.close();
    }
}
