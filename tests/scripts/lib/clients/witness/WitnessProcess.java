package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.net.ServerSocket;
import java.nio.file.*;
import java.util.*;
import scripts.Witness;
import support.ChildArchive;
import support.TestCluster;

/** A witness in a JVM of its own, before a broker of a test. */
final class WitnessProcess implements AutoCloseable {
    final int port;
    private final Process process;
    private final Path log;

    /**
     * Starts it, and waits until it listens.
     *
     * @param folder gets its ledger, and what it prints
     * @param jvm options of its JVM
     */
    WitnessProcess(WireBroker broker, int port, Path folder, String... jvm) throws Exception {
        this.port = port;
        broker.prepare();
        log = folder.resolve("log");
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(1, List.of(jvm));
        command.addAll(List.of(Witness.class.getName(), "--listen", "" + port, "-b", "localhost:" + broker.port()));
        command.addAll(List.of("--ledger", folder.resolve("ledger").toString()));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        TestCluster.await("the witness", () -> {
            assertTrue(process.isAlive(), this::text);
            return !TestCluster.isFree(port);
        });
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /** Returns what it has printed. */
    String text() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Kills it. */
    @Override
    public void close() throws Exception {
        process.destroyForcibly().waitFor();
    }
}
