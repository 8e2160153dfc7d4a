package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a server finds out whether its client belongs to the same account. */
class ClientAccountTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int HANG_MS = 60_000;

    @BeforeEach
    void requireLinux() {
        assumeTrue(TcpSockets.areVisible(), "only Linux shows the owner of a socket");
    }

    @Test
    void ownClientIsRecognized() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
                Socket client = new Socket(LOOPBACK, server.getLocalPort());
                Socket accepted = server.accept()) {
            assertTrue(TcpSockets.isFromOwnAccount(accepted), client.toString());
        }
    }

    @Test
    void anotherAccountsClientIsNot() throws Exception {
        boolean canSwitch = System.getProperty("user.name").equals("root") && Files.exists(Path.of("/usr/bin/setpriv"));
        assumeTrue(canSwitch, "acting as another account needs root and setpriv");

        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            server.setSoTimeout(HANG_MS);
            String script = "read line < /dev/tcp/127.0.0.1/" + server.getLocalPort();
            Process client = new ProcessBuilder("/usr/bin/setpriv", "--reuid=65534", "/bin/bash", "-c", script).start();
            try (Socket accepted = server.accept()) {
                assertFalse(TcpSockets.isFromOwnAccount(accepted));
            } finally {
                client.destroyForcibly().waitFor();
            }
        }
    }
}
