package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.Health;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;

/**
 * Requires health to raise no false alarm on a cluster that is known to be sound. The fixtures that start clusters call
 * this, so every kind of cluster in the tests also tests health.
 *
 * @param clientFile the properties of a principal that may describe everything
 */
public record SoundCluster(String bootstrap, Optional<Path> clientFile) {
    /** On a busy machine, a sound node really can fall behind for a moment, which causes these findings. */
    private static final Set<String> EFFECTS_OF_LAG =
            Set.of("lagging-voter", "absent-voter", "absent-broker", "silent-broker", "fenced-broker");

    public SoundCluster(String bootstrap) {
        this(bootstrap, Optional.empty());
    }

    /** Waits until Kafka's own admin client finds the cluster settled, and then requires health to agree. */
    public void requireNoProblem() throws Exception {
        TestCluster.Run run = Inconclusive.ask("the health of a sound cluster", () -> {
            awaitSettled();
            return healthWithoutLag("--json");
        });

        assertEquals(Cli.OK, run.code(), "health raised a false alarm: " + run);
    }

    public TestCluster.Run health(String... options) {
        String config = "--command-config=" + clientFile.map(Path::toString).orElse("");
        return TestCluster.run(Health::run, TestCluster.with(options, "-b", bootstrap, config));
    }

    /** Returns the settings with which any Kafka client can connect. */
    public Properties clientProperties() throws IOException {
        Properties properties = new Properties();
        if (clientFile.isPresent()) {
            try (Reader file = Files.newBufferedReader(clientFile.get())) {
                properties.load(file);
            }
        }
        properties.put("bootstrap.servers", bootstrap);
        return properties;
    }

    public void awaitSettled() throws Exception {
        Admin admin = Admin.create(clientProperties());
        try {
            TestCluster.await("a settled cluster at " + bootstrap, () -> isSettled(admin));
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    public TestCluster.Run askForRestart(int node) throws Exception {
        return Inconclusive.ask("the restart of node " + node, () -> healthWithoutLag("--json", "--restart=" + node));
    }

    /** A finding is inconclusive only if Kafka's own admin client saw the same node fall behind meanwhile. */
    private TestCluster.Run healthWithoutLag(String... options) throws Exception {
        try (LagWatch watch = new LagWatch(clientProperties())) {
            TestCluster.Run run = health(options);
            List<Event> faults = run.code() == Cli.OK || run.out().isEmpty()
                    ? List.of()
                    : new Event(run.event("health")).objects("nodeFaults");
            boolean areExplained = faults.stream()
                    .allMatch(fault -> EFFECTS_OF_LAG.contains(fault.text("fault", ""))
                            && watch.hasLagged((int) fault.whole("node")));
            if (!faults.isEmpty() && areExplained) {
                throw new Inconclusive("a node really fell behind\n" + run);
            }
            return run;
        }
    }

    private static boolean isSettled(Admin admin) throws Exception {
        try {
            Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            boolean areInSync = admin.describeTopics(names).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.leader() != null
                            && partition.isr().size() == partition.replicas().size());
            return areInSync && haveVotersCaughtUp(admin);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    private static boolean haveVotersCaughtUp(Admin admin) throws Exception {
        try {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            return LagWatch.laggingVoters(quorum).isEmpty();
        } catch (ExecutionException e) {
            // A cluster with ZooKeeper has no voters.
            if (e.getCause() instanceof UnsupportedVersionException) {
                return true;
            }
            throw e;
        }
    }
}
