package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Terminates TLS in front of a plaintext port. Like many real proxies, it ignores clients that don't speak TLS. */
public final class TlsProxy implements AutoCloseable {
    private static final String PASSWORD = "password";
    private static final int TLS_HANDSHAKE = 0x16;

    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final ServerSocket server = new MockServerSocket();
    private final int targetPort;
    private final Path clientConfig;

    /** @param directory receives the certificate and the client's properties */
    public TlsProxy(int targetPort, Path directory) throws Exception {
        this.targetPort = targetPort;

        Path keyStore = createKeyStore(directory);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        tls.init(keys.getKeyManagers(), null, null);

        clientConfig = Files.write(
                directory.resolve("client.properties"),
                List.of(
                        "security.protocol=SSL",
                        "ssl.truststore.location=" + keyStore,
                        "ssl.truststore.password=" + PASSWORD));
        inBackground(this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    public Path clientConfig() {
        return clientConfig;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private static Path createKeyStore(Path directory) throws Exception {
        Path keyStore = directory.resolve("proxy.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();

        List<String> command = new ArrayList<>(List.of(keytool, "-keystore", keyStore.toString()));
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=localhost -ext san=dns:localhost".split(" ", -1)));
        command.addAll(List.of("-storepass", PASSWORD));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertEquals(0, process.waitFor(), "the exit code of keytool");
        return keyStore;
    }

    private void accept() throws IOException {
        while (!server.isClosed()) {
            Socket client = server.accept();
            inBackground(() -> serve(client));
        }
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            if (client.getInputStream().read() != TLS_HANDSHAKE) {
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
                return;
            }

            var firstByte = new ByteArrayInputStream(new byte[] {TLS_HANDSHAKE});
            try (Socket secure = tls.getSocketFactory().createSocket(client, firstByte, true);
                    Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
                inBackground(() -> target.getInputStream().transferTo(secure.getOutputStream()));
                secure.getInputStream().transferTo(target.getOutputStream());
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException e) {
                // The client or the test has closed the socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
