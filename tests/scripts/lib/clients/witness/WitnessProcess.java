package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import scripts.Witness;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PortState;
import support.ChildArchive;
import support.TestCluster;

/** Runs the witness script in a separate JVM, in front of a {@link WireBroker}. */
final class WitnessProcess implements AutoCloseable {
    final int port;
    private final Process process;
    private final Path outputFile;

    /**
     * Starts the process, and waits until it listens.
     *
     * @param directory receives the ledger and the process's output
     */
    WitnessProcess(WireBroker broker, int port, Path directory, String... jvmOptions) throws Exception {
        this.port = port;
        broker.warmUp();
        outputFile = directory.resolve("log");

        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(1, List.of(jvmOptions));
        command.addAll(List.of(Witness.class.getName(), "--listen", "" + port, "-b", "localhost:" + broker.port()));
        command.addAll(List.of("--ledger", directory.resolve("ledger").toString()));

        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile())
                .start();

        TestCluster.await("the witness", () -> {
            assertTrue(process.isAlive(), this::output);
            // A check that binds the port could take it just when the witness needs it.
            return Endpoint.knock(new Node(0, "localhost", port)) == PortState.OPEN;
        });
    }

    /** Returns the combined stdout and stderr of the process so far. */
    String output() {
        try {
            return Files.readString(outputFile);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Kills the process without letting it finish its ledger. */
    @Override
    public void close() throws Exception {
        process.destroyForcibly().waitFor();
    }
}
