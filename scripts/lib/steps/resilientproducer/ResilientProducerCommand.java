package scripts.lib.steps.resilientproducer;

import static scripts.lib.core.util.ExitCodes.OK;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.io.File;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Numbers;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Sends numbered records while the cluster fails and recovers, and writes the outcome of each attempt to a ledger.
 *
 * <p>The essential call is {@code producer.send(record, callback)}, with acks=all and idempotence. The client retries
 * without creating duplicates, so an outage shorter than delivery.timeout.ms (120 s) causes only a stall.
 * Records are sent on schedule while earlier ones wait, because pausing would hide that stall.
 *
 * <p>Naive mode shows a common mistake: it waits for two seconds, and then sends the record again. The first attempt
 * may still be written, which makes the second one a duplicate.
 */
@Command(
        name = "resilient-producer",
        header = {
            "./jbang resilient-producer",
            "./jbang resilient-producer --rate 20 --duration 60s \\",
            "    --ledger ledger.jsonl"
        },
        description = "Sends numbered records at a steady rate, and keeps sending while nodes fail. It prints"
                + " \"Sent: N\" for each acknowledged record. At the end, it reports the longest stall.")
public class ResilientProducerCommand implements Callable<Integer> {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "The topic to send to (default: ${DEFAULT-VALUE}). The topic must already exist.")
    String topic = "critical_data";

    @Option(names = "--rate", paramLabel = "N", description = "The number of records to send per second (default: 2).")
    double rate = 2;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Stop after N records. Without --count or --duration, the command runs until you "
                    + "press Ctrl-C.")
    long count = Long.MAX_VALUE;

    @Option(names = "--duration", paramLabel = "DURATION", description = "How long to send records, such as 30s or 5m.")
    Duration duration = SendSettings.Pace.FOREVER;

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "The number of producers (default: 1). The --rate and --count values are totals across all"
                    + " producers.")
    int producers = 1;

    @Mixin
    ProducerOptions producer = new ProducerOptions();

    static class ProducerOptions {
        @HelpLayout.Group("Producer settings")
        @Option(
                names = "--acks",
                paramLabel = "0|1|all",
                description = "The acks setting of the producer (default: the value in --command-config, or else all)."
                        + " As in Kafka, -1 means all.")
        String acks;

        @Option(
                names = "--mode",
                paramLabel = "resilient|naive",
                description =
                        "How to retry failed sends (default: resilient). In resilient mode, the Kafka client handles"
                                + " retries, with idempotence unless its properties prevent that. In naive mode, the"
                                + " command itself resends a record after an error or a timeout, which can create"
                                + " duplicates.")
        SendSettings.Mode mode = SendSettings.Mode.RESILIENT;

        @Option(
                names = "--send-timeout",
                paramLabel = "DURATION",
                description =
                        "How long to wait for an acknowledgement (default: 2s). When this timeout expires in naive"
                                + " mode, the command resends the record. In resilient mode, it reports a stall.")
        Duration sendTimeout = Duration.ofSeconds(2);

        @Option(
                names = "--command-property",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "Set producer properties, such as linger.ms=5. They override the properties set by"
                        + " --command-config, --acks and --mode.")
        List<String> commandProperties = List.of();
    }

    @Mixin
    LedgerOptions ledger = new LedgerOptions();

    static class LedgerOptions {
        @HelpLayout.Group("Ledger")
        @Option(
                names = "--ledger",
                paramLabel = "FILE",
                description =
                        "Record the outcome of every send in this file, called the ledger, so that check-delivery can"
                                + " check for lost records. An earlier ledger is kept as FILE.before-N.")
        File file;

        @Option(
                names = "--run-id",
                paramLabel = "ID",
                description = "The run ID to use in the record keys (default: a timestamp). Each key has the form"
                        + " RUN/PRODUCER/NUMBER.")
        String runId = SendSettings.Identity.newRunId();

        @Option(
                names = "--producer-id",
                paramLabel = "ID",
                description = "The producer ID to use in the record keys (default: a random ID).")
        String producerId = SendSettings.Identity.newProducerId();
    }

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    public static void main(String... args) {
        Runner.startJmxEarly();
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new ResilientProducerCommand().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        Numbers.registerConverters(runner.commandLine);
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        SendSettings settings = settings();
        Clients clients = connect(settings.delivery());

        SendReport report = new SendReport(output, clients, settings);
        SendSummary summary = new Sender(clients, settings, report).produce();
        report.conclude(summary);
        return OK;
    }

    SendSettings settings() {
        if (rate <= 0 || producers < 1) {
            throw new Exit(USAGE, "--rate and --producers must be greater than 0.");
        }
        if (count < 0) {
            throw new Exit(USAGE, "--count must not be negative. To send without a limit, leave it out.");
        }
        if (Stream.of(ledger.runId, ledger.producerId).anyMatch(id -> id.isEmpty() || id.contains("/"))) {
            throw new Exit(USAGE, "--run-id and --producer-id must not be empty or contain a slash.");
        }

        var pace = new SendSettings.Pace(rate, count, duration, producers);
        var overrides = ClientHints.parse(producer.commandProperties);
        if (producer.acks != null) {
            overrides.putIfAbsent("acks", producer.acks);
        }

        var delivery = new SendSettings.Delivery(producer.mode, producer.sendTimeout, overrides);
        var identity = new SendSettings.Identity(ledger.runId, ledger.producerId);
        var ledgerFile = Optional.ofNullable(ledger.file).map(File::toPath);
        return new SendSettings(topic, pace, delivery, identity, ledgerFile);
    }

    private Clients connect(SendSettings.Delivery delivery) {
        Consumer<String> warnings = output::say;
        connection.connectWith(delivery.overrides());
        Clients clients = connection.resolve();
        ClientHints.checkSpelling(clients.propertiesWith(delivery.overrides()), warnings);

        warnIfIdempotenceIsOff(delivery.resolve(clients));

        // The admin client must reach the same cluster as the producer.
        Map<String, String> reach = new HashMap<>(delivery.overrides());
        reach.keySet().removeIf(name -> !name.matches(ConnectionOptions.CONNECTION_PROPERTIES));
        Clients effective = connection.clientsFor(clients.propertiesWith(reach));
        if (connection.hasExplicitAddress() && !effective.addresses().equals(clients.addresses())) {
            output.say("The producer uses bootstrap.servers=%s instead of --bootstrap-server.", effective.addresses());
        }
        connection.announceCluster(warnings);
        return effective;
    }

    private void warnIfIdempotenceIsOff(SendSettings.EffectiveSettings effective) {
        boolean isChosen = effective.properties().containsKey("enable.idempotence");
        if (!isChosen && !effective.isIdempotent() && effective.acks().equals("all")) {
            output.say("Kafka has turned idempotence off, because the producer's other properties don't allow it.");
        }
    }
}
