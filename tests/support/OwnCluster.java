package support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.watchisr.Until;

/**
 * An embedded cluster that belongs to one test class, which must also stop it. It never uses the default ports, so it
 * doesn't matter whether the shared cluster is running.
 */
public final class OwnCluster {
    /** This leaves room below the default ports for the clusters whose ports the product chooses. */
    private static final int HIGHEST_PORT_BASE = 20_192;

    private static final int LOWEST_PORT_BASE = 10_192;
    private static final int PORTS_PER_NODE = 100;
    private static final int PORTS_PER_CLUSTER = 20 * PORTS_PER_NODE;

    /** The listeners of a node, its links and the cluster's reservations use only the first ports of its range. */
    private static final int USED_PORTS_PER_NODE = 13;

    private final Path dataDir;
    private final int portBase;

    /** Chooses the ports, but starts nothing. */
    public OwnCluster(Path dataDir) {
        TestRun.needs("cluster");
        this.dataDir = dataDir;
        portBase = findFreePortBase();
    }

    public static int findFreePortBase() {
        return IntStream.iterate(HIGHEST_PORT_BASE, base -> base >= LOWEST_PORT_BASE, base -> base - PORTS_PER_CLUSTER)
                .filter(OwnCluster::arePortsFree)
                .findFirst()
                .orElseThrow(() -> new AssertionError("There are no free ports for a cluster."));
    }

    private static boolean arePortsFree(int base) {
        return IntStream.range(0, PORTS_PER_CLUSTER)
                .filter(offset -> offset % PORTS_PER_NODE < USED_PORTS_PER_NODE)
                .allMatch(offset -> TestCluster.isFree(base + offset));
    }

    /** Runs {@code cluster up}, and fails unless that succeeds and health finds no problem. */
    public TestCluster.Run up(String... options) throws Exception {
        TestCluster.Run run = upUnchecked(options);
        requireNoProblem();
        return run;
    }

    /** Starts a cluster without running health, for example because it isn't meant to be sound. */
    public TestCluster.Run upUnchecked(String... options) {
        String[] command = {"up", "--port-base=" + portBase};
        return TestCluster.cluster(dataDir, TestCluster.with(command, options)).exits(Cli.OK);
    }

    public int clientPort(int nodeId) {
        return portBase + PORTS_PER_NODE * (nodeId - 1);
    }

    public int controllerPort(int nodeId) {
        return clientPort(nodeId) + 1;
    }

    /** Returns the addresses of the brokers. Call this only after {@link #up}. */
    public String bootstrap() {
        return new LocalCluster(dataDir).shape().bootstrap();
    }

    /** Adds the option that connects a script to this cluster. */
    public String[] withAddress(String... args) {
        return TestCluster.with(args, "-b", bootstrap());
    }

    /** Runs a script in this JVM, and connects it to this cluster. */
    public TestCluster.Run run(TestCluster.Script script, String... args) {
        return TestCluster.run(script, withAddress(args));
    }

    public Admin admin() {
        return TestCluster.admin(bootstrap());
    }

    public void requireNoProblem() throws Exception {
        Optional<Path> clientFile =
                Optional.of(dataDir.resolve("client.properties")).filter(Files::exists);
        new SoundCluster(bootstrap(), clientFile).requireNoProblem();
    }

    public void awaitInSync() throws Exception {
        TestCluster.awaitSnapshot(bootstrap(), Set.of(), Until.IN_SYNC);
    }
}
