package scripts.lib.steps.perftest;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;

/** Declares the SLOs, and how the measurements are reported. */
class MeasurementOptions {
    @HelpLayout.Group("Measurement")
    @Option(
            names = "--slo",
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = ObjectiveParser.class,
            description = "Exit with code 15 if the run misses any of these comma-separated SLOs. You can set an upper"
                    + " limit on latency (p99=50ms, avg=10ms, max=1s), end-to-end latency (e2e-p99.9=1s) or"
                    + " the number of failed sends (default: failed=0). You can also require a minimum rate in records"
                    + " or MB per second (throughput=9000, mb=9).")
    List<Objective> objectives = List.of();

    @Option(
            names = "--reporting-interval",
            paramLabel = "MS",
            description = "The time between progress lines, in milliseconds (default: 5000).")
    long intervalMs = LoadSettings.Recording.DEFAULT.interval().toMillis();

    @Option(
            names = "--warmup-records",
            paramLabel = "N",
            description = "Treat the first N records as a warm-up. These records are excluded from the latency table,"
                    + " the --hdr-log file and every --slo check except failed.")
    long warmupRecords;

    @Option(names = "--print-metrics", description = "Print the producers' metrics at the end.")
    boolean printMetrics;

    @Option(
            names = "--hdr-log",
            paramLabel = "FILE",
            description = "Write the latencies for each reporting interval to an HdrHistogram log (.hlog), which"
                    + " merge-latency can read. An earlier log is kept as FILE.before-N.")
    Path hdrLog;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Write the offsets of the acknowledged records to this file, so that check-delivery can check"
                    + " for lost records. An earlier ledger is kept as FILE.before-N.")
    File ledger;

    LoadSettings.Recording toRecording() {
        Usage.requirePositive("--reporting-interval", intervalMs);
        var ledgerFile = Optional.ofNullable(ledger).map(File::toPath);
        return new LoadSettings.Recording(Duration.ofMillis(intervalMs), Optional.ofNullable(hdrLog), ledgerFile);
    }
}
