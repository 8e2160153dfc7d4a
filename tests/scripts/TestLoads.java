package scripts;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/** Runs perf, or only its engine, with a test's own clients. */
public final class TestLoads {
    private TestLoads() {}

    /** A connector that needs no cluster, if its subclass supplies the clients. */
    public static class Offline extends PerfTest.Connector {
        @Override
        public Optional<String> checkTopics(PerfTest.Clients clients, List<String> topics, PerfTest.Listener listener) {
            return Optional.empty();
        }
    }

    public static PerfTest.Connector stubbed(Producer<byte[], byte[]> producer, Consumer<byte[], byte[]> consumer) {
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

    public static int run(PerfTest.Connector connector, PrintWriter out, PrintWriter err, String... args) {
        PerfTest command = new PerfTest();
        command.connector = connector;
        return command.runner().run(out, err, args);
    }

    /** Runs only the engine, with the settings that the options describe. */
    public static PerfTest.Summary measure(PerfTest.Connector connector, String options) throws Exception {
        PerfTest command = new PerfTest();
        command.runner().commandLine.parseArgs(options.trim().split(" +"));
        PerfTest.Settings settings = command.settings(warning -> {});
        PerfTest.Clients clients = command.connect(warning -> {});
        return new PerfTest.LoadTest(connector, clients, settings, new PerfTest.Listener() {})
                .measure()
                .summary();
    }
}
