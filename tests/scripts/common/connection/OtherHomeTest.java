package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CreateTopic;
import scripts.lib.core.cli.Cli;
import support.CommandJvm;
import support.PlantedBrokers;
import support.TestCluster;

/** A home's cluster is stopped, and another cluster has taken its ports. */
class OtherHomeTest {
    @TempDir
    static Path home;

    private static CommandJvm commands;

    @BeforeAll
    static void startJvm() throws Exception {
        commands = new CommandJvm(Map.of("KRAFT_LAB_HOME", home.toString()));
    }

    @AfterAll
    static void stopJvm() throws Exception {
        commands.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another home's,     kraft0000abcdAAAAAAAAA, false, false, 12",
        "named with -b,      kraft0000abcdAAAAAAAAA, true,  false, 0",
        "in a moved home,    kraft0000abcdAAAAAAAAA, false, true,  0",
        "from a Compose file, PFPoqNkRTeOLEm98CY2LJA, false, false, 0"
    })
    void onlyAnotherHomesClusterHasToBeNamed(
            String description, String clusterId, boolean isNamed, boolean hasData, int exitCode) throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.takesTopics = true;
            brokers.clusterId = clusterId;
            Path data = Files.createDirectories(home.resolve("cluster/kafka01/data"));
            Files.writeString(data.resolve("meta.properties"), "cluster.id=" + (hasData ? clusterId : "stopped"));
            Files.writeString(home.resolve("cluster/client.properties"), "bootstrap.servers=" + brokers.address());

            String[] arguments = isNamed ? new String[] {"new", "-b", brokers.address()} : new String[] {"new"};
            TestCluster.Run run = commands.run(CreateTopic.class, arguments);

            assertEquals(exitCode, run.code(), description + ": " + run);
            assertEquals(exitCode == Cli.OK, brokers.topics.contains("new"));
        }
    }
}
