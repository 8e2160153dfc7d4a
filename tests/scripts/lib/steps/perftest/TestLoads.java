package scripts.lib.steps.perftest;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import scripts.lib.core.connection.Clients;

/** Runs perf, or only its engine, with a test's own clients. */
public final class TestLoads {
    private TestLoads() {}

    /** A connector that needs no cluster, if its subclass supplies the clients. */
    public static class Offline extends Connector {
        @Override
        public Optional<String> checkTopics(Clients clients, List<String> topics, LoadListener listener) {
            return Optional.empty();
        }

        /** The CPU time is computed, so that the other tests in this JVM can't make a run look saturated. */
        protected double cpuShare() {
            return 0;
        }

        @Override
        Saturation.Sample sampleCpu() {
            long nanos = System.nanoTime();
            return new Saturation.Sample(nanos, 0, Map.of(1L, (long) (cpuShare() * nanos)), 0);
        }
    }

    public static Connector stubbed(Producer<byte[], byte[]> producer, Consumer<byte[], byte[]> consumer) {
        return new Offline() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return producer;
            }

            @Override
            public Consumer<byte[], byte[]> consumer(Properties properties) {
                return consumer;
            }
        };
    }

    public static int run(Connector connector, PrintWriter out, PrintWriter err, String... args) {
        PerfTestCommand command = new PerfTestCommand();
        command.connector = connector;
        return command.runner().run(out, err, args);
    }

    /** Runs only the engine, with the settings that the options describe. */
    public static LoadSummary measure(Connector connector, String options) throws Exception {
        PerfTestCommand command = new PerfTestCommand();
        command.runner().commandLine.parseArgs(options.trim().split(" +"));
        LoadSettings settings = command.settings(warning -> {});
        Clients clients = command.connect(warning -> {});
        return new LoadTest(connector, clients, settings, new LoadListener() {})
                .measure()
                .summary();
    }

    /** Returns the summary of a run in which every record had the same latency. */
    public static LoadSummary summary(double rate, double seconds, double ms) {
        return summary(rate, seconds, ms, null, null);
    }

    public static LoadSummary summary(
            double rate, double seconds, double ms, LoadSummary.ReadBack read, LoadSummary steady) {
        Latencies latencies = new Latencies();
        latencies.put(LatencyKind.SERVICE, new Histogram(1, 10_000_000L, 2));
        latencies.get(LatencyKind.SERVICE).recordValueWithCount((long) (ms * 1000), (long) (rate * seconds));
        return new LoadSummary(seconds + ms / 1000, 1, latencies, read, false, steady);
    }
}
