package scripts.lib.steps.findcontroller;

import static scripts.lib.core.util.ExitCodes.OK;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.BrokenPipeDetector;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.observer.ClusterObserver;

/**
 * Finds the active controller of a KRaft cluster.
 *
 * <p>With Kafka's public API, you would call {@code Admin#describeMetadataQuorum}, and read the result's leader ID.
 * Here, the essential call is {@code client.send(QuorumRequests.request(), timeoutMs)}, in {@link ClusterObserver}. It
 * sends the same request to a node of the script's choice, so that a paused broker can't delay the result. Many tools
 * show {@code describeCluster().controller()} instead, but since KIP-590, that is a random live broker.
 */
@Command(
        name = "find-controller",
        header = {"./jbang find-controller", "./jbang find-controller --long"},
        description = "Prints the node ID of the active controller. If the quorum is lost, the command reports which"
                + " voters aren't responding and exits with code 11.")
public class FindControllerCommand implements Callable<Integer> {
    @Option(
            names = "--long",
            description = "Also show the epoch and a table of the voters and observers. The table lists each"
                    + " node's role, lag and address, and when it last caught up with the leader.")
    boolean detailed;

    @Option(
            names = "--watch",
            description = "Print a line whenever the active controller or the epoch changes. Press Ctrl-C to stop.")
    boolean watch;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new FindControllerCommand().runner().run(out, err, args);
    }

    Runner runner() {
        return new Runner(this, output, connection);
    }

    @Override
    public Integer call() throws Exception {
        ControllerReport report = new ControllerReport(output, detailed);
        Finder finder = new Finder(connection.resolve(), report);
        try {
            if (watch) {
                finder.watchUntil(new BrokenPipeDetector(output.out, output.json)::isBroken);
            } else {
                report.print(finder.find());
            }
        } catch (UnsupportedVersionException noQuorumApi) {
            report.printZooKeeperController(finder.findInZooKeeperCluster());
        }
        return OK;
    }
}
