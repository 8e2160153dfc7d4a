package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import scripts.lib.core.util.Daemons;

class MockServerSocketTest {
    /** An ordinary server socket accepts a connection after its close in only some of the rounds. */
    private static final int ROUNDS = 300;

    @Test
    void refusesConnectionsAsSoonAsItIsClosed() throws Exception {
        int port = Ports.reserve();
        for (int round = 0; round < ROUNDS; round++) {
            try (ServerSocket server = new MockServerSocket("localhost", port)) {
                Daemons.start("accept", new FutureTask<>(() -> hangUpOnEveryClient(server)));
                try (Socket client = new Socket("localhost", port)) {
                    assertEquals(-1, client.getInputStream().read());
                }
            }

            assertThrows(ConnectException.class, () -> new Socket("localhost", port).close());
        }
    }

    @Test
    void itsPortStaysReservedAfterItIsClosed() throws IOException {
        ServerSocket server = new MockServerSocket();
        server.close();

        assertFalse(Ports.tryReserve(server.getLocalPort()));
    }

    private static Void hangUpOnEveryClient(ServerSocket server) throws IOException {
        while (true) {
            server.accept().close();
        }
    }
}
