package scripts.lib.steps.perftest;

import java.io.PrintWriter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Numbers;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;

/**
 * Measures a producer's throughput and latency, with the options and result lines of kafka-producer-perf-test.
 *
 * <p>The essential call is {@code producer.send(record, callback)}, in {@link LoadTest.Sender}. The time until the
 * callback is the service time. It isn't enough: while send() blocks, the next records wait without being timed, which
 * is called coordinated omission. At a limited rate, this script therefore also measures the response time, which
 * starts when a record was due. Every record is counted, in microseconds of the monotonic clock.
 */
@Command(
        name = "perf",
        header = {
            "./jbang perf --topic test_topic --num-records 100000 \\",
            "    --throughput -1 --record-size 1000",
            "./jbang perf --topic test_topic --duration 30s --throughput 2000 \\",
            "    --record-size 1000 --slo p99=50ms"
        },
        description = {
            "Sends records to a topic, and measures throughput and latency. It accepts the "
                    + "options of kafka-producer-perf-test and prints the same result lines.",
            "",
            "Latency is reported as service time, which is the time from the send() call to the acknowledgement. If you"
                    + " limit the rate, perf also reports response time. Response time is measured from when a record"
                    + " was scheduled to be sent, so it includes any time that the producer was stalled.",
            "",
            "The exit code is 15 if a send fails or an SLO is missed, and 16 if every send fails."
        },
        customSynopsis = {
            "perf --topic TOPIC (--num-records N | --duration DURATION)",
            "            (--record-size BYTES | --payload-file FILE | --payload-monotonic)",
            "            --throughput RATE [OPTION...]"
        })
public class PerfTestCommand implements Callable<Integer> {
    @Option(names = "--num-records", paramLabel = "N", description = "The number of records to send.")
    Long numRecords;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "How long to send records, such as 30s or 5m. Use this option instead of --num-records.")
    Duration duration;

    @Option(
            names = "--throughput",
            required = true,
            paramLabel = "RATE",
            description = "The target rate in records per second. Use -1 to send as fast as possible.")
    double throughput;

    @Option(
            names = "--start-at",
            paramLabel = "TIME",
            description = "Wait until this time before sending, so that several machines can start together. Specify"
                    + " the time in the form 14:05 or 2026-01-01T14:05Z.")
    Instant startAt;

    @Mixin
    LoadOptions load = new LoadOptions();

    @Mixin
    MeasurementOptions measurement = new MeasurementOptions();

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    Connector connector = new Connector();

    public static void main(String... args) {
        Runner.startJmxEarly();
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new PerfTestCommand().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        // As in Apache's tools, the last of two values wins, and names may be abbreviated.
        runner.commandLine.setOverwrittenOptionsAllowed(true).setAbbreviatedOptionsAllowed(true);
        runner.commandLine.registerConverter(Instant.class, PerfTestCommand::parseStartTime);
        Numbers.registerConverters(runner.commandLine);
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        Consumer<String> warnings = output::say;
        LoadSettings settings = settings(warnings);
        Clients clients = connect(warnings);

        try (LoadReport report = new LoadReport(output, measurement, clients, connection.commandConfig, settings)) {
            LoadResult result = new LoadTest(connector, clients, settings, report).measure();
            return report.conclude(result);
        }
    }

    LoadSettings settings(Consumer<String> warnings) {
        Usage.requirePositive("--num-records", numRecords);
        Usage.refuse((numRecords == null) == (duration == null), "Specify either --num-records or --duration.");
        LoadOptions.checkRateAndTimeout(throughput, connection.timeout);
        Usage.refuse(startAt != null && startAt.isBefore(Instant.now()), "--start-at " + startAt + " is in the past.");

        long count = numRecords == null ? Long.MAX_VALUE : numRecords;
        long warmup = measurement.warmupRecords;
        Usage.refuse(warmup < 0 || warmup >= count, "--warmup-records must be less than --num-records.");

        boolean isLedgerAmbiguous = measurement.ledger != null && load.topic.contains(",");
        Usage.refuse(isLedgerAmbiguous, "--ledger supports only one topic. Specify a single topic with --topic.");
        for (Objective slo : measurement.objectives) {
            Usage.refuse(slo.kind() == LatencyKind.E2E && !load.e2e, "--slo " + slo.text() + " needs --e2e.");
            boolean lacksRate = slo.kind() == LatencyKind.RESPONSE && throughput < 0;
            Usage.refuse(lacksRate, "--slo " + slo.text() + " requires a fixed rate. Set one with --throughput.");
        }
        if (!load.producer.producerProps.isEmpty() && load.producer.commandProperties.isEmpty()) {
            warnings.accept("--producer-props is deprecated. Use --command-property instead.");
        }

        LoadSettings.Recording recording = measurement.toRecording();
        LoadSettings.Contents contents = load.toContents(output::print);
        Duration length = duration == null ? LoadSettings.Pace.FOREVER : duration;
        LoadSettings.Pace pace = new LoadSettings.Pace(throughput, count, length, warmup, Optional.ofNullable(startAt));
        return new LoadSettings(load.toWorkload(Optional.empty(), contents), pace, recording);
    }

    Clients connect(Consumer<String> warnings) {
        connection.commandConfig = load.configFile().orElse(connection.commandConfig);
        connection.connectWith(load.commandProperties());
        Properties properties = connection.resolve().properties();
        load.addProducerProperties(properties);
        ClientHints.checkSpelling(properties, warnings);

        Clients clients = connection.clientsFor(properties);
        connection.announceCluster(warnings);
        return clients;
    }

    private static Instant parseStartTime(String text) {
        try {
            return text.contains("T")
                    ? OffsetDateTime.parse(text).toInstant()
                    : ZonedDateTime.now().with(LocalTime.parse(text)).toInstant();
        } catch (DateTimeException e) {
            throw new TypeConversionException("'" + text + "' is not a time such as 14:05 or 2026-01-01T14:05Z");
        }
    }
}
