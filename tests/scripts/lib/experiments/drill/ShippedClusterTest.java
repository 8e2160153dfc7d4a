package scripts.lib.experiments.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.core.cli.Cli;

class ShippedClusterTest {
    @TempDir
    Path directory;

    /** @param lines separated by spaces, or null for no file */
    private ShippedFile file(String lines) throws IOException {
        return lines == null
                ? ShippedFile.NONE
                : ShippedFileReader.read(
                        ShippedFile.Kind.BROKER,
                        Files.writeString(directory.resolve("file"), lines.replace(' ', '\n')));
    }

    private ShippedCluster cluster(String broker, String controller) throws IOException {
        return new ShippedCluster(file(broker), file(controller), Map.of());
    }

    private static String settingsOf(String role, ShippedCluster cluster) {
        return new TreeMap<>(BrokerProperties.withRole(role, cluster.properties(3).values)).toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        min.insync.replicas=2                                                 |           |   |
        process.roles=broker,controller                                       |           |   |
        process.roles=broker                                                  |           |   | 3
        min.insync.replicas=2                                                 | node.id=1 |   | 3
        process.roles=broker controller.quorum.voters=9@a:1                   |           |   | 1
        process.roles=broker,controller controller.quorum.voters=1@a:1,2@b:1  |           | 2 |
        process.roles=broker controller.quorum.voters=1@a,2@b,3@c,4@d,5@e     |           |   | 3
        """)
    void theFilesDecideTheRolesAndTheVoters(String broker, String controller, Integer nodes, Integer controllers)
            throws IOException {
        assertEquals(
                new ClusterRequest(nodes, null, controllers, null),
                cluster(broker, controller).topology(ClusterRequest.ANY));
    }

    @Test
    void dedicatedControllersDoNotGetTheBrokersTimeouts() throws IOException {
        String broker = "process.roles=broker broker.session.timeout.ms=2000 min.insync.replicas=2";

        assertEquals("{min.insync.replicas=2}", settingsOf(BrokerProperties.CONTROLLER, cluster(broker, null)));
        ShippedCluster both = cluster(broker, "broker.session.timeout.ms=3000");
        assertEquals(
                "{broker.session.timeout.ms=3000, min.insync.replicas=2}",
                settingsOf(BrokerProperties.CONTROLLER, both));
        assertEquals(
                "{broker.session.timeout.ms=2000, min.insync.replicas=2}", settingsOf(BrokerProperties.BROKER, both));
    }

    @Test
    void aFactorAppliesUnlessTheCommandLineHasAnother() throws IOException {
        ShippedFile broker = file("process.roles=broker default.replication.factor=2");
        ShippedCluster typed = new ShippedCluster(broker, ShippedFile.NONE, Map.of("default.replication.factor", "3"));

        assertEquals(OptionalInt.of(2), new ShippedCluster(broker, ShippedFile.NONE, Map.of()).topicReplicas(3));
        assertEquals(OptionalInt.of(3), typed.topicReplicas(3));
        assertEquals(
                "{default.replication.factor=3, min.insync.replicas=1}", settingsOf(BrokerProperties.BROKER, typed));
        assertEquals(OptionalInt.empty(), cluster("node.id=1", null).topicReplicas(3));
    }

    @Test
    void withoutAFileTheLabKeepsItsOwnCluster() throws IOException {
        assertEquals(Map.of(), cluster(null, null).properties(3).values);
    }

    @ParameterizedTest
    @CsvSource({"2", "5"})
    void aLargerFactorIsLoweredIfTheResultStaysTheSame(int minIsr) throws IOException {
        ShippedCluster cluster = cluster("default.replication.factor=5 min.insync.replicas=" + minIsr, null);

        assertEquals("3", cluster.properties(3).values.get("default.replication.factor"));
        assertEquals(List.of("default.replication.factor=5"), cluster.lowered);
        assertEquals(OptionalInt.of(3), cluster.topicReplicas(3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        offsets.topic.replication.factor=5 min.insync.replicas=3 |                      | min.insync.replicas=2
        process.roles=${ROLES}                                   |                      | its real value
        controller.quorum.voters=${VOTERS}                       |                      | its real value
        process.roles=controller                                 |                      | --controller-config
        process.roles=broker,controller                          | node.id=1            | combined nodes
        node.id=1                                                | process.roles=broker | dedicated controllers
        """)
    void aClusterThatCannotBeReproducedIsRefused(String broker, String controller, String cause) {
        Cli.Exit exit =
                assertThrows(Cli.Exit.class, () -> cluster(broker, controller).properties(3));

        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains(cause), exit.getMessage());
    }

    @Test
    void aFactorFromTheCommandLineIsNotLoweredToTheMinIsr() throws IOException {
        var cluster = new ShippedCluster(
                file("min.insync.replicas=3"), ShippedFile.NONE, Map.of("default.replication.factor", "5"));

        assertThrows(Cli.Exit.class, () -> cluster.properties(3));
    }
}
