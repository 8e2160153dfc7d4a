package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.input.HttpInput;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.util.Await;

class AppStartupTest {
    /** Listens on a free port, and writes its number to a file. */
    public static final class Listener {
        public static void main(String... arguments) throws Exception {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                Files.writeString(Path.of(arguments[0]), String.valueOf(socket.getLocalPort()));
                Thread.sleep(Duration.ofMinutes(5).toMillis());
            }
        }
    }

    @Test
    void aServiceOnAnotherPortIsNamed(@TempDir Path directory) throws Exception {
        assumeTrue(TcpSockets.areVisible(), "This system doesn't show the sockets of a process");
        Path port = Files.createFile(directory.resolve("port"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> program =
                List.of(java, "-cp", System.getProperty("java.class.path"), Listener.class.getName(), port.toString());
        OfflineSession session = new OfflineSession(directory, program);
        try {
            session.instance.start();
            assertTrue(Await.within(Duration.ofMinutes(1), () -> port.toFile().length() > 0));

            HttpInput input = new HttpInput("http://127.0.0.1:1/{id}", "POST", false);
            String text = AppStartup.describeClosedPort(input, session.instance, Duration.ofSeconds(15));

            assertTrue(text.contains("It listens on 127.0.0.1:" + Files.readString(port) + "."), text);
        } finally {
            session.close();
        }
    }
}
