///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/WatchLeaders.sources.java
//DESCRIPTION Shows each change of the controller, the partition leaders and the ISR

package scripts;

import java.io.PrintWriter;
import java.util.*;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.cluster.leaders.LeaderListing;
import scripts.lib.cluster.leaders.LeaderWatch;
import scripts.lib.cluster.leaders.ListingReport;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;

/**
 * Sees when a controller is elected and when the leader or the ISR of a partition changes, so that
 * an outage can be split into its phases.
 *
 * <p>watch-isr polls with an Admin, which waits for a dead node, retries, and is forwarded by brokers. This script
 * holds a connection to each controller and broker.
 *
 * <pre>watch-leaders --events run.jsonl &amp;
 * kill-node controller; outages run.jsonl</pre>
 */
@Command(
        name = "watch-leaders",
        header = {"./jbang watch-leaders --once --topic critical_data", "./jbang watch-leaders --events events.jsonl"},
        description = "Reports every change to the active controller, the partition leaders and the ISRs until you"
            + " press Ctrl-C. During a failover, it asks the nodes every 10 ms. If you save the changes with --events,"
            + " the outages command can use them to split each outage into phases.")
public class WatchLeaders implements Callable<Integer> {
    @Option(
            names = "--topic",
            split = " *, *",
            hideParamSyntax = true,
            paramLabel = "TOPIC,...",
            description = "Watch only these topics (default: all). You can repeat this option.")
    Set<String> topics = new TreeSet<>();

    @Option(names = "--internal", description = "Also watch Kafka's internal topics.")
    boolean internal;

    @Option(
            names = "--once",
            description = "List each partition's leader, replicas and ISR, and exit. This asks only brokers, and warns"
                    + " if their metadata is frozen, may be frozen, or can't be checked.")
    boolean once;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        WatchLeaders script = new WatchLeaders();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        if (once) {
            return new ListingReport(LeaderListing.read(common.clients(), topics, internal), common).print();
        }
        return new LeaderWatch(common, common, topics, internal).watch() ? 0 : 130;
    }
}
