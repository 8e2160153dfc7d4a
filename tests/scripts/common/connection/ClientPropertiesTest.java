package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.ResilientProducer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** The properties that the common block gives to clients. */
@Isolated("It sets a system property.")
class ClientPropertiesTest {
    /** probe creates a client for each check, all at once. */
    @Test
    void clientsOfSeveralThreadsShareNoProperties() {
        Cli.Common common = Connection.of("test", TestCluster.quiet(), event -> {}, List.of("-b", "localhost:1"));
        List<Integer> mixed = IntStream.range(0, 20_000)
                .parallel()
                .filter(i -> !hasOnlyItsOwn(client(common, i), i))
                .boxed()
                .toList();
        assertEquals(List.of(), mixed, "clients that got another's properties");
    }

    /** Otherwise, the witness proxy would connect without TLS, and the probes would skip their checks. */
    @Test
    void theProtocolIsReadAsKafkaReadsIt(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "security.protocol=sasl_ssl \n");

        Cli.Common common =
                Connection.of("test", TestCluster.quiet(), event -> {}, List.of("--command-config=" + file));

        assertEquals("SASL_SSL", common.client().getProperty("security.protocol"));
    }

    @Test
    void aProducerPropertyChoosesTheClusterForAllClients() {
        TestCluster.Run run = TestCluster.run(
                ResilientProducer::run, "-b", "localhost:1", "--command-property", "bootstrap.servers=localhost:2");

        String notice = "The producer uses bootstrap.servers=localhost:2 instead of --bootstrap-server.\n";
        assertTrue(run.err().startsWith(notice + "Cannot connect to Kafka at localhost:2:"), run.err());
    }

    /** The file is read as that of the option is, which wins. */
    @Test
    void aVariableNamesTheFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("of.variable"), "bootstrap.servers=localhost:1\n");
        Path other = Files.writeString(folder.resolve("of.option"), "bootstrap.servers=localhost:2\n");
        assertStartsWith("10 Cannot connect to Kafka at localhost:1 with the settings in " + file + ": ", "" + file);
        assertStartsWith(
                "10 Cannot connect to Kafka at localhost:2 with the settings in " + other + ": ",
                "" + file,
                "--command-config",
                "" + other);
        assertStartsWith("2 Cannot read " + folder + "/none: no such file", folder + "/none");
        assertStartsWith("10 Cannot connect to Kafka at localhost:3: ", "", "-b", "localhost:3");
    }

    private static void assertStartsWith(String expected, String variable, String... args) {
        TestCluster.Run run = withVariable(variable, () -> TestCluster.run(FindController::run, args));
        assertTrue((run.code() + " " + run.err()).startsWith(expected), run.toString());
    }

    private static <T> T withVariable(String file, Supplier<T> action) {
        System.setProperty("KAFKA_COMMAND_CONFIG", file); // picocli reads it as it reads the environment
        try {
            return action.get();
        } finally {
            System.clearProperty("KAFKA_COMMAND_CONFIG");
        }
    }

    /** Editors save UTF-8; Java's own tools read Latin-1, and write other characters as escapes. */
    @ParameterizedTest
    @CsvSource({
        "UTF-8,      caf\u00e9 \u043f\u0430\u0440\u043e\u043b\u044c",
        "UTF-8,      \u00e4\u00f6\u00fc\u00df",
        "ISO-8859-1, caf\u00e9",
        "UTF-16,     caf\u00e9",
        "US-ASCII,   caf\\u00e9"
    })
    void aPasswordIsReadAsItWasSaved(Charset charset, String password, @TempDir Path folder) throws Exception {
        Path file = folder.resolve("client.properties");
        Files.write(file, ("bootstrap.servers=localhost:1\nssl.key.password=" + password + "\n").getBytes(charset));
        List<String> args = List.of("--command-config", "" + file);
        Cli.Common common = Connection.of("test", TestCluster.quiet(), event -> {}, args);
        assertEquals(password.replace("\\u00e9", "\u00e9"), common.client().getProperty("ssl.key.password"));
    }

    /** It would be read as other letters, and only the login would fail. */
    @ParameterizedTest
    @CsvSource({
        "windows-1252, 10\u20ac",
        "windows-1251, \u043f\u0430\u0440\u043e\u043b\u044c",
        "GBK,          \u5bc6\u7801",
        "Shift_JIS,    \u30d1\u30b9"
    })
    void anEncodingThatIsNotKnownIsRefused(Charset charset, String password, @TempDir Path folder) throws Exception {
        Path file = folder.resolve("client.properties");
        Files.write(file, ("# " + password + "\nbootstrap.servers=localhost:1\n").getBytes(charset));
        assertEquals(
                10,
                TestCluster.run(FindController::run, "--command-config", "" + file)
                        .code(),
                "a comment");
        Files.write(file, ("ssl.key.password=" + password + "\n").getBytes(charset));
        TestCluster.Run run = TestCluster.run(FindController::run, "--command-config", "" + file);
        assertEquals(
                "2 Cannot read " + file + ": the file's encoding isn't supported. Save the file as UTF-8.\n",
                run.code() + " " + run.err());
    }

    /** A lab's own cluster is not reached by the login of another. */
    @Test
    void aScriptThatAnotherCallsDoesNotReadTheVariable() {
        List<String> args = List.of("-b", "localhost:1");
        Cli.Common common = withVariable("/none", () -> Connection.of("test", TestCluster.quiet(), event -> {}, args));
        assertNull(common.options.commandConfig);
    }

    @Test
    void aClusterThatTheVariableNamesIsNamedBeforeItIsChanged(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "bootstrap.servers=localhost:1\n");
        TestCluster.Run run = withVariable("" + file, () -> TestCluster.run(CreateTopic::run, "t"));
        assertTrue(run.err().startsWith("Using the cluster at localhost:1."), run.toString());
    }

    private static Properties client(Cli.Common common, int i) {
        return assertDoesNotThrow(() -> common.client("client.id", i, "of." + i, "it"));
    }

    private static boolean hasOnlyItsOwn(Properties properties, int i) {
        return properties.getProperty("client.id").equals("" + i)
                && properties.stringPropertyNames().stream()
                        .filter(name -> name.startsWith("of."))
                        .allMatch(("of." + i)::equals);
    }
}
