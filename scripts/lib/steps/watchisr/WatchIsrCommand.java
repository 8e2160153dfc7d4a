package scripts.lib.steps.watchisr;

import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.INCOMPLETE;
import static scripts.lib.core.util.ExitCodes.INTERRUPTED;
import static scripts.lib.core.util.ExitCodes.MISSED;
import static scripts.lib.core.util.ExitCodes.OK;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.InterruptException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.BrokenPipeDetector;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.Phrases;

/**
 * Watches the in-sync replicas, and the brokers and the controller that they depend on.
 *
 * <p>The essential call is {@code admin.describeTopics(names)}, which returns the replicas and the ISR of each
 * partition. However, only the active controller can change an ISR. Without a quorum, the metadata freezes, and a
 * cluster with two dead nodes can still report 48 of 48. This script therefore also polls the quorum and each node's
 * port. If the quorum doesn't respond and the metadata has stopped changing, the quorum is lost.
 */
@Command(
        name = "watch-isr",
        header = {"./jbang watch-isr", "./jbang watch-isr --until in-sync --timeout 2m"},
        description =
                "Watches the in-sync replicas (ISR), the brokers and the active controller. The command says what is"
                    + " broken, starting with the worst partitions, and how far a recovery has come. It prints a line"
                    + " for every change until you press Ctrl-C.",
        footer = {
            "Terms in the output:",
            "  brokers  The IDs of the brokers that are registered and not fenced.",
            "  online   The partitions that have a leader, or are about to get a new",
            "           one. The others are offline.",
            "  URP      The under-replicated partitions, in which a replica is out of",
            "           sync or down. One that a reassignment is adding doesn't count.",
            "  metadata still lists",
            "           Kafka's own counts, if they still include a dead broker.",
            "  ports    How each node reacts to a request. 'answers 2,3, refuses 1' means",
            "           that nodes 2 and 3 respond, and nothing listens on node 1's port.",
            "           A 'silent' node doesn't respond, for example because it is paused.",
            "'controller not shown' means that there is one, but the query for it failed."
        })
public class WatchIsrCommand implements Callable<Integer> {
    @Option(
            names = "--once",
            description =
                    "Print the current state and exit. Without --until, an unhealthy cluster isn't an error, but a"
                            + " missing --topic is.")
    boolean once;

    @Option(
            names = "--until",
            paramLabel = "CONDITION",
            description = "Exit as soon as the cluster reaches this state. The possible states are:"
                    + " ${COMPLETION-CANDIDATES}. If a broker has just died, the wait lasts until it is fenced or"
                    + " the quorum is lost. The exit code is 15 if the state doesn't hold when --timeout expires.")
    Until until;

    @Option(
            names = "--topic",
            split = " *, *",
            paramLabel = "TOPIC,...",
            hideParamSyntax = true,
            description = "Watch only these topics (default: all topics).")
    Set<String> topics = new TreeSet<>();

    @Option(
            names = "--internal",
            description = "Also count Kafka's internal topics, such as __consumer_offsets. Otherwise, their partitions"
                    + " appear only if they are unusable.")
    boolean internal;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description =
                    "How often to poll (default: 500ms). With --until, the interval is at most a second. In any case,"
                            + " the partitions of a large cluster are described less often.")
    Duration interval = Duration.ofMillis(500);

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    private Clients clients;

    public static void main(String... args) {
        Runner.startJmxEarly();
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new WatchIsrCommand().runner().run(out, err, args);
    }

    Runner runner() {
        return new Runner(this, output, connection);
    }

    @Override
    public Integer call() throws Exception {
        clients = connection.resolve();
        Watcher watcher = new Watcher(
                this::currentClients, new WatchSettings(topics, internal, interval, until != null && !once));

        IsrReport report = new IsrReport(output, output.json || once ? StatusArea.none() : StatusArea.on(output.out));
        report.clusterId = () -> watcher.clusterId.get();
        Snapshot last;
        try (report) {
            if (once) {
                last = watcher.snapshot();
                report.printOnce(last);
            } else if (until != null) {
                last = watcher.await(until, connection.timeout, report);
            } else {
                last = watcher.watchUntil(new BrokenPipeDetector(output.out, output.json)::isBroken, report);
            }
        } catch (InterruptedException | InterruptException e) {
            report.sayInterrupted();
            return INTERRUPTED;
        } catch (Exit e) {
            if (e.code == MISSED) {
                output.emit("objective", Output.ordered("met", false, "text", e.getMessage()));
            }
            throw e;
        }

        if (until != null && !until.test(last)) {
            throw StateText.missed("The cluster isn't in the state " + until, last);
        }
        if (once && until == null && !last.missingTopics().isEmpty()) {
            throw new Exit(
                    FAILED,
                    "The cluster has no topic " + Phrases.firstOf(last.missingTopics(), StateText.MAX_LISTED)
                            + ". Check --topic.");
        }
        if (until == Until.IN_SYNC) {
            boolean mayHideTopics = watcher.mayHideTopics();
            if (mayHideTopics && topics.isEmpty() && watcher.hidesTopics(last)) {
                String fix = "Grant the principal DESCRIBE on all topics, or choose some with --topic.";
                throw new Exit(INCOMPLETE, "Cannot tell whether the topics that ACLs hide are in sync. " + fix);
            }
            report.sayWhatWasChecked(last, mayHideTopics);
        }
        return OK;
    }

    /** The lab's cluster may start after this command, and it writes its client properties only then. */
    private Clients currentClients() {
        if (connection.commandConfig == null) {
            clients = connection.resolve();
        }
        return clients;
    }
}
