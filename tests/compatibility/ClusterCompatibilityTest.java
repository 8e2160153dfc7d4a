package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import scripts.ReachTest;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.TestCluster;
import support.TestCluster.Run;

/** Shows the intended differences that need the shared cluster. */
@Tag("releases")
@ExtendWith(RestoredCluster.class)
class ClusterCompatibilityTest {
    @TempDir
    Path directory;

    private final String topic = "changed-" + UUID.randomUUID();

    @AfterEach
    void clearVariable() {
        System.clearProperty("KAFKA_BOOTSTRAP");
    }

    @Change
    void aStraySettingCreatesNoTopic(Version version) throws Exception {
        version.run("create-topic --partitions 1", topic, "b=2").exits(Cli.USAGE);

        // The controller rejects a second creation, even if the brokers don't list the topic yet.
        version.run("create-topic --partitions 1", topic).exits(version.expects(Cli.FAILED, Cli.OK));
    }

    @Change
    void aReplicationFactorOfZeroIsAUsageError(Version version) throws Exception {
        version.run("create-topic --replication-factor 0", topic).exits(version.expects(Cli.FAILED, Cli.USAGE));
    }

    @Change
    void aLocalClusterIsNotUsedInPlaceOfANamedOne(Version version) throws Exception {
        try (var other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Object[] both = {"-b", other.address(), "--data-dir", TestCluster.DATA};

            version.run("cluster up", both).exits(version.expects(Cli.OK, Cli.REFUSED));
        }
    }

    @Tag("nightly")
    @Change
    void powerOffSparesTheLocalClusterIfAnotherOneIsNamed(Version version) throws Exception {
        int node = TestCluster.follower();
        try (var other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            version.run("power-off --force -b " + other.address(), node, "--data-dir", TestCluster.DATA)
                    .exits(version.expects(Cli.OK, Cli.REFUSED));
        }

        assertEquals(version.expects(false, true), TestCluster.runs(node));
    }

    @Tag("nightly")
    @Change
    void aDataDirectoryOverridesTheVariable(Version version) throws Exception {
        TestCluster.createTopic(topic, "--partitions", "1");
        version.run("resilient-producer --count 1 --topic", topic).exits(Cli.OK);
        try (var notKafka = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            // Picocli reads a system property as it reads the environment.
            System.setProperty("KAFKA_BOOTSTRAP", notKafka.address());

            for (String command : List.of("health", "check-replicas --topic " + topic)) {
                version.run(command, "--data-dir", TestCluster.DATA).exits(version.expects(Cli.UNREACHABLE, Cli.OK));
            }

            List<String> dashboard = Version.words("dashboard --port 0 --json --data-dir", TestCluster.DATA);
            version.release()
                    .run(dashboard, output -> output.contains("\"page\""))
                    .exits(version.expects(Cli.UNREACHABLE, Cli.INTERRUPTED));
        }
    }

    @Change
    void theWitnessLeavesItsProgramsArgumentsAlone(Version version) throws Exception {
        Path file = Files.writeString(directory.resolve("arguments"), "expanded");
        Path received = directory.resolve("received");

        version.run("witness -- sh -c", "printf '%s\\n' \"$@\" > \"$0\"", received, "@" + file, "@@" + file);

        assertEquals(
                version.expects(List.of("expanded", "@" + file), List.of("@" + file, "@@" + file)),
                Files.readAllLines(received));
    }

    @Change
    void theWitnessReportsAFailedProgramAndAnUnusedFaultToJUnit(Version version) throws Exception {
        Path junit = directory.resolve("junit.xml");

        version.run("witness --fault", "swallow produce each 10th", "--junit", junit, "--", "false");

        String xml = Files.readString(junit);
        assertEquals(version.expects(false, true), xml.contains("the program exited with code 1"), xml);
        assertEquals(version.expects(false, true), xml.contains("never triggered"), xml);
    }

    @Change
    void aClosedPipeHidesNoMissedSlo(Version version) throws Exception {
        TestCluster.createTopic(topic, "--partitions", "1");

        perfWithClosedPipe(version, "--slo", "throughput=1000000").exits(version.expects(Cli.OK, Cli.MISSED));
    }

    @Change
    void aClosedPipeHidesNoFailureOfEverySend(Version version) throws Exception {
        TestCluster.createTopic(topic, "--partitions", "1", "--config", "max.message.bytes=1");

        perfWithClosedPipe(version, "--command-property", "batch.size=0")
                .exits(version.expects(Cli.OK, Cli.ALL_FAILED));
    }

    private Run perfWithClosedPipe(Version version, Object... options) throws Exception {
        String line = "perf --duration 10m --throughput 20 --record-size 20 --reporting-interval 500 --topic " + topic;
        return version.release().runWithClosedPipe(Version.words(line, options));
    }

    @Tag("nightly")
    @Change
    void theProducerWritesToANewPartition(Version version) throws Exception {
        TestCluster.createTopic(topic, "--partitions", "1");
        String line = "resilient-producer --count 200 --rate 20 --json --command-property metadata.max.age.ms=100";
        String secondPartition = "\"partition\":1";
        AtomicBoolean isAdded = new AtomicBoolean();

        try (Admin admin = TestCluster.admin()) {
            Run run = version.release().run(Version.words(line, "--topic", topic), output -> {
                if (output.contains("\"partition\":0") && !isAdded.getAndSet(true)) {
                    var request = admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)));
                    request.all().toCompletionStage().toCompletableFuture().join();
                }
                return output.contains(secondPartition);
            });

            assertTrue(isAdded.get(), run.toString());
            assertEquals(version.expects(false, true), run.out().contains(secondPartition), run.toString());
        }
    }
}
