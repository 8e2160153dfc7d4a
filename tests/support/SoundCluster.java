package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

/**
 * Requires health to raise no false alarm on a cluster that is known to be sound. The fixtures that start clusters call
 * this, so every kind of cluster in the tests also tests health.
 *
 * @param clientFile the properties of a principal that may describe everything
 */
public record SoundCluster(String bootstrap, Optional<Path> clientFile) {
    private static final int ATTEMPTS = 3;
    private static final int MAX_VOTER_LAG_MS = 1_500;

    /** On a busy machine, a sound node really can fall behind for a moment. No other finding gets a second attempt. */
    private static final Set<String> PASSING_FAULTS =
            Set.of("lagging-voter", "absent-voter", "absent-broker", "silent-broker", "fenced-broker");

    public SoundCluster(String bootstrap) {
        this(bootstrap, Optional.empty());
    }

    /** Waits until Kafka's own admin client finds the cluster settled, and then requires health to agree. */
    public void requireNoProblem() throws Exception {
        TestCluster.Run run;
        int attempt = 0;
        do {
            awaitSettled();
            run = health("--json");
        } while (run.code() != Cli.OK && mayPass(run) && ++attempt < ATTEMPTS);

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

    /** Asks whether a node can restart, and retries if the only obstacle is a node that has briefly fallen behind. */
    public TestCluster.Run askForRestart(int node) throws Exception {
        TestCluster.Run run;
        int attempt = 0;
        do {
            run = health("--json", "--restart=" + node);
        } while (run.code() != Cli.OK && mayPass(run) && ++attempt < ATTEMPTS);
        return run;
    }

    private static boolean mayPass(TestCluster.Run run) throws Exception {
        List<?> faults =
                run.out().isEmpty() ? List.of() : (List<?>) run.event("health").get("nodeFaults");
        return !faults.isEmpty()
                && faults.stream().allMatch(fault -> PASSING_FAULTS.contains(((Map<?, ?>) fault).get("fault")));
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
            var times = quorum.voters().stream()
                    .mapToLong(voter -> voter.lastCaughtUpTimestamp().orElse(0))
                    .summaryStatistics();
            return times.getMax() - times.getMin() < MAX_VOTER_LAG_MS;
        } catch (ExecutionException e) {
            // A cluster with ZooKeeper has no voters.
            if (e.getCause() instanceof UnsupportedVersionException) {
                return true;
            }
            throw e;
        }
    }
}
