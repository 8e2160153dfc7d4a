package scripts.lib.steps.resilientproducer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.os.EarlierResult;
import support.TestCluster;

/** Creates resilient-producer's engine for the cluster tests, which describe their load with its options. */
public final class TestSenders {
    private TestSenders() {}

    public static Sender quiet(String... options) {
        return observed(settings -> new SendListener() {}, options);
    }

    public static Sender emitting(Consumer<Map<String, Object>> listener, String... options) {
        Cli.Common common = Connection.of("resilient-producer", TestCluster.quiet(), listener);
        return observed(
                settings -> {
                    var events = new SendEvents(settings, common::emit);
                    common.writer = events::writeLater;
                    return events;
                },
                options);
    }

    public static Sender observed(Function<SendSettings, SendListener> listener, String... options) {
        ResilientProducerCommand command = new ResilientProducerCommand();
        command.runner().commandLine.parseArgs(options);
        SendSettings settings = command.settings();
        return new Sender(command.connection.resolve(), settings, listener.apply(settings));
    }

    /** Writes a ledger as a producer does, and returns the new name of the ledger that it has replaced. */
    public static Optional<Path> writeLedger(Path file, List<String> headers, List<String> records) throws IOException {
        try (var writer = new LedgerWriter()) {
            headers.forEach(writer::add);
            Optional<Path> renamed = writer.open(file, "x").map(EarlierResult::keptAs);

            records.forEach(writer::add);
            writer.write();
            return renamed;
        }
    }
}
