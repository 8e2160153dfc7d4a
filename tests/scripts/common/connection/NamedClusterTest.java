package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Cluster;
import scripts.lib.core.cli.NamedCluster;
import support.TestCluster;
import toolkit.CommandTable;
import toolkit.ContractTest;

/**
 * Proves that each script that changes a cluster names it first when its address comes from KAFKA_BOOTSTRAP, which may
 * have been exported long ago and name production.
 */
@Isolated("It sets a system property.")
class NamedClusterTest {
    private static final String VARIABLE = "KAFKA_BOOTSTRAP";

    static List<ContractTest.Alias> asking() throws Exception {
        return ReachTest.asking();
    }

    @BeforeEach
    void export() {
        System.setProperty(VARIABLE, "localhost:1"); // picocli reads it as it reads the environment
    }

    @AfterEach
    void unset() {
        System.clearProperty(VARIABLE);
    }

    @Test
    void ofEachScriptIsKnownWhetherItChangesACluster() throws Exception {
        List<String> known = CommandTable.rows().stream()
                .map(CommandTable.Row::command)
                .sorted()
                .toList();
        List<String> scripts = ContractTest.scripts().stream()
                .map(ContractTest.Alias::name)
                .sorted()
                .toList();
        assertEquals(scripts, known, "each script needs one row in tests/commands.txt");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("asking")
    void onlyWhatChangesAClusterNamesIt(ContractTest.Alias script, @TempDir Path folder) throws Exception {
        String err =
                ContractTest.ask(script, folder, null, ReachTest.hooks(script)).err();
        boolean isNamed = err.contains("Using the cluster at localhost:1.");
        assertEquals(script.access() == CommandTable.Access.WRITES, isNamed, err);
        assertTrue(err.contains("Cannot connect to Kafka at localhost:1"), err);
        String typed = ContractTest.ask(script, folder, "localhost:1", ReachTest.hooks(script))
                .err();
        assertFalse(typed.contains("Using the cluster at "), "nobody forgot what was typed: " + typed);
    }

    @Test
    void theLabIsNotNamed() {
        Map<String, String> addresses = Map.of(
                "localhost:29192,localhost:29292,localhost:29392",
                "",
                "127.0.0.1:29192, [::1]:29492",
                "",
                "localhost:29192,broker1:9092",
                "localhost:29192,broker1:9092",
                "localhost:29092",
                "localhost:29092",
                "PLAINTEXT://LOCALHOST:29292",
                "",
                "broker1:29192",
                "broker1:29192");
        addresses.forEach((address, other) -> {
            System.setProperty(VARIABLE, address);
            Cluster script = new Cluster();
            script.common.configure(script, TestCluster.quiet(), event -> {}, List.of("status"));
            assertEquals(
                    other,
                    NamedCluster.findOtherThanLab(script.common)
                            .map(NamedCluster::addresses)
                            .orElse(""));
        });
    }
}
