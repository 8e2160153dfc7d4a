package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.CheckReplicas;
import scripts.CrashTest;
import scripts.Dashboard;
import scripts.FailoverMatrix;
import scripts.Health;
import scripts.Lab;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Session;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.steps.killnode.RuntimeKind;
import support.PlantedBrokers;
import support.TestCluster;

/** Checks that a command uses the cluster and the settings that the user has named, or says that it doesn't. */
@Isolated("It sets a system property.")
class IntendedClusterTest {
    @TempDir
    Path directory;

    /** Picocli reads a system property as it reads the environment. */
    @AfterEach
    void unsetVariables() {
        System.clearProperty("KAFKA_BOOTSTRAP");
        System.clearProperty("KAFKA_COMMAND_CONFIG");
    }

    private String[] name(String way, String address) throws Exception {
        Path file = Files.writeString(directory.resolve("client.properties"), "bootstrap.servers=" + address);
        String value = way.matches(".*(config|CONFIG)") ? file.toString() : address;
        if (way.startsWith("-")) {
            return new String[] {way, value};
        }
        System.setProperty(way, value);
        return new String[0];
    }

    private TestCluster.Run matrix(String... arguments) {
        String[] places = {"--out", directory.resolve("run").toString(), "--data-dir", directory + "/cluster"};
        TestCluster.Run run = TestCluster.run(FailoverMatrix::run, TestCluster.with(places, arguments));
        assertFalse(run.err().contains("Starting three nodes"), run.err());
        return run;
    }

    @ParameterizedTest
    @ValueSource(strings = {"-b", "--command-config", "KAFKA_BOOTSTRAP", "KAFKA_COMMAND_CONFIG"})
    void theMatrixStartsNoClusterInPlaceOfANamedOne(String way) throws Exception {
        matrix(name(way, "localhost:1")).exits(Cli.UNREACHABLE);
        matrix(TestCluster.with(name(way, "localhost:1"), "--kill-command=false", "--start-command=false"))
                .exits(Cli.UNREACHABLE);

        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String err = matrix(name(way, brokers.address())).exits(Cli.REFUSED).err();
            assertTrue(err.contains("specify --kill-command and --start-command"), err);
        }
    }

    @Test
    void theMatrixKillsNoNodeThatItCannotStartAgain() {
        matrix("-b", "localhost:1", "--kill-command=false").exits(Cli.USAGE);
    }

    @Test
    void aListOfProgramsRefusesAKillCommand() {
        String err = matrix("--programs=list", "--kill-command=false")
                .exits(Cli.USAGE)
                .err();

        assertTrue(err.contains("--programs starts its own clusters"), err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KAFKA_BOOTSTRAP", "KAFKA_COMMAND_CONFIG"})
    void theLabAndCrashTestWarnIfAVariableNamesACluster(String variable) throws Exception {
        name(variable, "localhost:1");
        String named = variable + " names the cluster at localhost:1";

        String lab = TestCluster.run(Lab::run, "--scenario=no-such-file").err();
        assertTrue(lab.startsWith("Warning: " + named) && lab.contains("no-such-file"), lab);

        String embedded = TestCluster.run(Lab::run, "--scenario=no-such-file", "--runtime=embedded")
                .err();
        assertTrue(embedded.contains("no-such-file") && !embedded.contains(named), embedded);

        String crashTest =
                TestCluster.run(CrashTest::run, "--rate=0", "--", "true").err();
        assertTrue(crashTest.startsWith("Warning: " + named), crashTest);
    }

    @ParameterizedTest
    @CsvSource({"2m, 120, 180", "1s, 30, 180", "10m, 600, 600"})
    void aStepGetsALongerTimeoutButKeepsThirtySeconds(String timeout, long stepSeconds, long patienceSeconds) {
        List<String> options = List.of("-b", "localhost:1", "--timeout", timeout);
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EXTERNAL, Optional.empty(), directory, "true", "true", directory);
        var cluster = new FoundCluster(
                settings, Connection.of("lab", TestCluster.quiet(), event -> {}, options), LabRun.messages("en"));

        Session step = cluster.connection("check-replicas", TestCluster.quiet(), event -> {});
        assertEquals("localhost:1", step.clients().addresses());
        assertEquals(Duration.ofSeconds(stepSeconds), step.clients().timeout());
        assertEquals(Duration.ofSeconds(patienceSeconds), cluster.patience());
    }

    @Test
    void aFileOfClientPropertiesDoesNotLeadAwayFromTheLabsOwnCluster() throws Exception {
        List<String> options = List.of(name("--command-config", "localhost:1"));
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, options);

        common.useOnly("localhost:2", common.options.commandConfig);
        assertEquals("localhost:2", common.clients().addresses());
    }

    @Test
    void aDataDirectoryChoosesTheClusterThatHealthChecks() throws Exception {
        name("--command-config", "localhost:1");

        String err = TestCluster.run(Health::run, "--data-dir=" + directory)
                .exits(Cli.UNREACHABLE)
                .err();
        assertTrue(err.contains("Kafka at localhost:1 "), err);
    }

    @Test
    void aMisspelledDataDirectoryDoesNotLeadToAnotherCluster() throws Exception {
        name("KAFKA_BOOTSTRAP", "localhost:1");
        String option = "--data-dir=" + directory.resolve("misspelled");

        for (TestCluster.Run run : List.of(
                TestCluster.run(Health::run, option),
                TestCluster.run(CheckReplicas::run, option),
                TestCluster.run(Dashboard::run, option))) {
            assertTrue(run.exits(Cli.UNREACHABLE).err().contains("no cluster in " + directory), run.err());
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:1, true", "'[::1]:2, localhost:3', true", "localhost:3, false", "'localhost:1,b:2', false"})
    void aLocalClustersSettingsApplyToEverySpellingOfItsAddress(String address, boolean isLocal) throws Exception {
        Path file = Files.writeString(directory.resolve("client.properties"), "security.protocol=SSL");
        Cli.Common common = Connection.of("health", TestCluster.quiet(), event -> {}, List.of("-b", address));

        common.options.useLocalCluster("localhost:1,localhost:2", file);
        assertEquals(isLocal ? "SSL" : "PLAINTEXT", common.protocol());
        assertEquals(address, common.clients().addresses());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n"})
    void aLargeFileThatIsNotAScenarioGetsAShortError(String separator) throws Exception {
        Path file = Files.writeString(
                directory.resolve("wrong.json"), ("{\"topic\":\"orders\"}" + separator).repeat(100_000));

        String err = TestCluster.run(Lab::run, "--runtime=embedded", "--scenario=" + file)
                .exits(Cli.USAGE)
                .err();
        assertTrue(
                err.contains("isn't a scenario keyword") && err.length() < 5_000, () -> err.length() + " characters");
        assertEquals(!separator.isEmpty(), err.contains("The rest of the file wasn't read."));
    }

    @Test
    void everyConsumerModeHasRunsByDefault() {
        assertTrue(matrix("--consumers=copy", "--list").exits(Cli.OK).out().startsWith("copy classic kill-member"));
    }

    @ParameterizedTest
    @CsvSource({
        "set timeouts fast, --records=1, the scenario's 'set timeouts'",
        "set acks 1, --producer-command=true, the scenario's 'set acks'",
        "set rate 5, --producer-command=true, the scenario's 'set rate'"
    })
    void theLabWarnsAboutASettingWithoutAnEffect(String line, String option, String unused) throws Exception {
        Path scenario = Files.writeString(directory.resolve("scenario.txt"), line + "\nkill 3\n");

        String err = TestCluster.run(Lab::run, "--runtime=external", "--scenario=" + scenario, option)
                .err();
        assertTrue(err.startsWith("Warning: " + unused + " has no effect, because "), err);
    }

    @Test
    void theLabRejectsAWaitDurationWithoutAnEffect() throws Exception {
        Path scenario = Files.writeString(directory.resolve("scenario.txt"), "wait 1s\nkill 3\n");

        String err = TestCluster.run(Lab::run, "--runtime=external", "--scenario=" + scenario, "--wait-duration=9s")
                .exits(Cli.USAGE)
                .err();

        assertTrue(err.startsWith("--wait-duration has no effect, because "), err);
    }

    @ParameterizedTest
    @CsvSource({
        "--output-command=true, --id-in-header=id",
        "--output-command=true, --output-schema=a.avsc",
        "--registry=http://localhost:1, --output-schema=a.avsc"
    })
    void crashTestRejectsAnOptionWithoutAnEffect(String mode, String option) {
        String err = TestCluster.run(CrashTest::run, "--input=a", mode, option, "--rate=0", "--", "true")
                .exits(Cli.USAGE)
                .err();

        assertTrue(err.startsWith(option.split("=")[0] + " has no effect, because "), err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "embedded", "docker"})
    void theLabLeavesOutTheCredentialsOfTheClusterThatItIgnores(String runtime) throws Exception {
        name("KAFKA_COMMAND_CONFIG", "localhost:1");
        Lab lab = new Lab();

        lab.common.run(
                lab, TestCluster.quiet(), TestCluster.quiet(), "--scenario=no-such-file", "--runtime=" + runtime);
        assertNull(lab.common.options.commandConfig);
    }
}
