package scripts.lib.cluster.runtime;

import java.util.*;
import java.util.function.Consumer;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;

/** A cluster that runs, as one of the user's own: never started or ended, only its nodes are broken and restored. */
public final class FoundCluster extends ExperimentCluster {
    private static final long TIME_TO_STOP_MS = 5_000;

    public FoundCluster(Settings settings, Session session, Messages words) {
        super(settings, session, words);
        found = true;
    }

    /** Names the cluster whose nodes will be broken, and whoever reads it has time to think better of it. */
    public static void announce(Session session, Messages words, boolean isTerminal) throws Exception {
        try (Admin admin = session.admin()) {
            DescribeClusterResult cluster = admin.describeCluster();
            String id = cluster.clusterId().get();
            session.say("%s", words.text("external.breaks", session.commandName(), session.addresses(), id));
            session.connectTo(withAll(session.addresses(), cluster.nodes().get()));
        }
        if (isTerminal) {
            session.say("%s", words.text("external.time", TIME_TO_STOP_MS / 1000));
            Thread.sleep(TIME_TO_STOP_MS);
        }
    }

    /** Returns the addresses that were given and those of the other brokers: the experiment may kill those given. */
    static String withAll(String given, Collection<Node> brokers) {
        Stream<String> advertised = brokers.stream().map(broker -> Utils.formatAddress(broker.host(), broker.port()));
        return Stream.concat(Stream.of(given.strip().split("\\s*,\\s*")), advertised)
                .distinct()
                .collect(Collectors.joining(","));
    }

    @Override
    public String command() {
        return words.text("external.command", session.addresses());
    }

    @Override
    public void up(Consumer<String> report) {
        up = true;
        report.accept(words.text("external.found"));
    }
}
