package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Witness;
import scripts.lib.core.cli.Cli;

@Timeout(60)
class WitnessStartTest {
    @ParameterizedTest
    @ValueSource(strings = {"Cannot listen", "Cannot run"})
    void aFailedStartLeavesTheEarlierLedgerInPlace(String problem, @TempDir Path directory) throws Exception {
        String earlier = "{\"ledger\":4,\"run\":\"earlier\"}\n";
        Path ledger = Files.writeString(directory.resolve("ledger"), earlier);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);

        try (WireBroker broker = new WireBroker()) {
            broker.warmUp();
            String address = "localhost:" + broker.port();
            String obstacle = problem.equals("Cannot listen")
                    ? "--listen=" + address
                    : directory.resolve("missing").toString();

            int code = Witness.run(writer, writer, "-b", address, "--ledger", ledger.toString(), obstacle);

            assertEquals(Cli.USAGE, code, output::toString);
        }

        assertTrue(output.toString().contains(problem), output::toString);
        assertFalse(output.toString().contains("kept as"), output::toString);
        assertEquals(List.of("ledger"), List.of(directory.toFile().list()));
        assertEquals(earlier, Files.readString(ledger));
    }
}
