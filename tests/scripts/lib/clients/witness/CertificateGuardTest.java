package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.os.TcpSockets;

/** Tests the guard from the client settings to its decision about real loopback connections. */
class CertificateGuardTest {
    private static final String PASSWORD = "test-only";

    @TempDir
    Path directory;

    private final StringWriter notices = new StringWriter();

    private CertificateGuard guard(Properties config) throws Exception {
        config.put("bootstrap.servers", "localhost:1");
        config.put("security.protocol", "SSL");
        var common = Connection.of("witness", new PrintWriter(notices, true), event -> {}, List.of());
        return new CertificateGuard(new Upstream(List.of(), config), common);
    }

    private Properties withKeyStore() throws Exception {
        Path file = directory.resolve("client.p12");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }

        Properties config = new Properties();
        config.put("ssl.keystore.type", "PKCS12");
        config.put("ssl.keystore.location", file.toString());
        config.put("ssl.keystore.password", PASSWORD);
        return config;
    }

    /** The system shows no owner for a client that has left, as for a client in a container or on another machine. */
    private static boolean admits(CertificateGuard guard, boolean isOwnerVisible) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept()) {
            if (!isOwnerVisible) {
                client.close();
                assertEquals(-1, accepted.getInputStream().read());
            }
            return guard.admits(accepted);
        }
    }

    @Test
    void lendsACertificateOnlyToAClientThatIsKnownToBeOurs() throws Exception {
        assumeTrue(TcpSockets.areVisible(), "only Linux shows who connects");
        CertificateGuard guard = guard(withKeyStore());

        assertTrue(admits(guard, true));
        assertEquals("", notices.toString());

        assertFalse(admits(guard, false));
        assertTrue(notices.toString().contains("The proxy rejected a client"), notices::toString);
    }

    @Test
    void admitsEveryClientIfTlsHasNoCertificate() throws Exception {
        assertTrue(admits(guard(new Properties()), false));
    }

    @Test
    void refusesToStartIfTheSystemHidesWhoConnects() {
        assumeTrue(!TcpSockets.areVisible(), "Linux shows who connects");

        assertEquals(Cli.REFUSED, assertThrows(Cli.Exit.class, () -> guard(withKeyStore())).code);
    }
}
