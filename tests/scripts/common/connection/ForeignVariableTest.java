package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.FindController;
import scripts.PowerOff;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Runs commands beside the local cluster, while KAFKA_BOOTSTRAP names another one. */
@Tag("records")
class ForeignVariableTest {
    private static final Map<String, String> VARIABLE =
            Map.of("KAFKA_BOOTSTRAP", "localhost:1", "KRAFT_LAB_HOME", TestCluster.HOME.toString());

    @BeforeEach
    void startCluster() throws Exception {
        TestCluster.healthy();
    }

    @Test
    void aConnectionErrorNamesTheVariable() throws Exception {
        TestCluster.Child command = TestCluster.child(VARIABLE, FindController.class);

        assertEquals(Cli.UNREACHABLE, command.awaitExit());
        assertTrue(command.text().contains("That address comes from KAFKA_BOOTSTRAP."), command.text());
    }

    @Test
    void powerOffWarnsAndLooksForTheNodeInTheLocalCluster() throws Exception {
        TestCluster.Child command = TestCluster.child(VARIABLE, PowerOff.class, "9");

        assertEquals(Cli.USAGE, command.awaitExit(), command.text());
        assertTrue(command.text().startsWith("Warning: KAFKA_BOOTSTRAP names the cluster"), command.text());
    }
}
