package scripts;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import scripts.ResilientProducer.Listener;
import scripts.ResilientProducer.Sender;
import scripts.ResilientProducer.Settings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Creates resilient-producer's engine for the cluster tests, which describe their load with its options. */
public final class TestSenders {
    private TestSenders() {}

    public static Sender quiet(String... options) {
        return observed(settings -> new Listener() {}, options);
    }

    public static Sender emitting(Consumer<Map<String, Object>> listener, String... options) {
        Cli.Common common = Connection.of("resilient-producer", TestCluster.quiet(), listener);
        return observed(
                settings -> {
                    var events = new ResilientProducer.Events(settings, common::emit);
                    common.writer = events::writeLater;
                    return events;
                },
                options);
    }

    static Sender observed(Function<Settings, Listener> listener, String... options) {
        ResilientProducer command = new ResilientProducer();
        command.runner().commandLine.parseArgs(options);
        Settings settings = command.settings();
        return new Sender(command.connection.resolve(warning -> {}), settings, listener.apply(settings));
    }
}
