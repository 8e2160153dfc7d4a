package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.Cli;

/** Tests the listeners and host names of nodes, with and without {@code --links}. */
class ClusterLinksTest {
    @TempDir
    Path dataDir;

    private Properties nodeProperties(int node, String kafkaVersion) throws IOException {
        LocalCluster cluster = new LocalCluster(dataDir);
        NodeSpec spec = cluster.node(node).spec.withKafka(kafkaVersion);
        cluster.reshape(cluster.shape().with(spec));

        Properties properties = new Properties();
        properties.load(new StringReader(new ClusterSettings().settings(cluster).properties(cluster.node(node))));
        return properties;
    }

    private void enableLinks() throws IOException {
        Path directory = Files.createDirectories(dataDir.resolve(LinkRules.DIRECTORY));
        Files.writeString(directory.resolve(LinkRules.RULES_FILE), "");
    }

    private Map<String, String> readHostsFile(int node) throws IOException {
        List<String> options = new ClusterLinks(dataDir).jvmOptions(node);
        assertEquals(1, options.size(), options.toString());

        Map<String, String> hosts = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of(options.get(0).replaceFirst("-D[a-z.]+=", "")))) {
            String[] columns = line.split(" ");
            hosts.put(columns[1], columns[0]);
        }
        return hosts;
    }

    @Test
    void eachNodeResolvesLocalhostToItsOwnAddress() throws Exception {
        assertEquals(
                List.of(), new ClusterLinks(dataDir).jvmOptions(3), "a cluster without links needs no JVM options");

        enableLinks();
        assertEquals("127.0.3.3", readHostsFile(3).get("localhost"));

        Files.delete(dataDir.resolve(LinkRules.DIRECTORY).resolve(LinkRules.RULES_FILE));
        assertEquals(
                List.of(), new ClusterLinks(dataDir).jvmOptions(3), "the options should disappear with the rules file");
    }

    @Test
    void linksDoNotChangeTheAdvertisedClientAddress() throws Exception {
        Properties withoutLinks = nodeProperties(2, BrokerJars.OWN);
        assertEquals("CLIENT://127.0.0.1:29292,CONTROLLER://127.0.0.1:29293", withoutLinks.get("listeners"));
        assertEquals("CLIENT://localhost:29292", withoutLinks.get("advertised.listeners"));

        enableLinks();
        Properties withLinks = nodeProperties(2, BrokerJars.OWN);
        assertEquals(
                "CLIENT://127.0.2.2:29292,NODES://127.0.2.2:29294,CONTROLLER://127.0.2.2:29293",
                withLinks.get("listeners"));
        assertEquals(
                "CLIENT://localhost:29292,NODES://localhost:29294,CONTROLLER://localhost:29293",
                withLinks.get("advertised.listeners"),
                "watch-isr needs to find the controllers in the metadata");
        assertEquals(
                "1@localhost:29193,2@localhost:29293,3@localhost:29393",
                withLinks.get("controller.quorum.voters"),
                "a data directory without cluster.json should use a static quorum");
    }

    @Test
    void nodesThatShareAnAddressListenOnOtherPorts() throws Exception {
        routeByClientId();

        Properties properties = nodeProperties(2, BrokerJars.OWN);

        assertEquals(
                "CLIENT://127.0.0.1:29302,NODES://127.0.0.1:29304,CONTROLLER://127.0.0.1:29303",
                properties.get("listeners"));
        assertEquals(
                "CLIENT://localhost:29292,NODES://localhost:29294,CONTROLLER://localhost:29293",
                properties.get("advertised.listeners"));
        assertEquals(List.of(), new ClusterLinks(dataDir).jvmOptions(2), "localhost should remain 127.0.0.1");
    }

    @Test
    void reportsAnOccupiedPortBehindTheForwarder() throws Exception {
        routeByClientId();

        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeSpec node = new NodeSpec(1, NodeSpec.Role.COMBINED, other.getLocalPort() - 10, "", "", BrokerJars.OWN);

            Cli.Exit exit = assertThrows(
                    Cli.Exit.class,
                    () -> NodePorts.requireFreeBehindLinks(
                            new LocalCluster(dataDir), List.of(node), NodePorts.NEW_CLUSTER_ADVICE));
            assertTrue(exit.getMessage().startsWith("Port " + other.getLocalPort() + " is in use"), exit.getMessage());
        }
    }

    private void routeByClientId() throws IOException {
        enableLinks();
        Files.writeString(dataDir.resolve(LinkRules.DIRECTORY).resolve(LinkRules.RULES_FILE), "by-client-id\n");
    }

    /** Older Kafka versions fail to start if the controller listener is advertised. */
    @Test
    void olderKafkaDoesNotAdvertiseTheControllerListener() throws Exception {
        enableLinks();

        assertEquals(
                "CLIENT://localhost:29292,NODES://localhost:29294",
                nodeProperties(2, "3.8.1").get("advertised.listeners"));
    }
}
