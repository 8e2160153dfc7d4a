package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.os.TcpSockets;

class DestinationsTest {
    /** This is more than the polls between two reads of the kernel's table. */
    private static final int POLLS = 30;

    /** Connects to the first port, creates a second socket, and connects that one only after a line of input. */
    private static final String CLIENT = """
        import java.net.*;
        import java.nio.channels.SocketChannel;

        class Client {
            public static void main(String... ports) throws Exception {
                InetAddress host = InetAddress.getLoopbackAddress();
                SocketChannel early = SocketChannel.open(new InetSocketAddress(host, Integer.parseInt(ports[0])));
                SocketChannel late = SocketChannel.open();
                System.out.println();
                System.in.read();
                late.connect(new InetSocketAddress(host, Integer.parseInt(ports[1])));
                System.out.println();
                System.in.read();
            }
        }
        """;

    private final Destinations destinations = new Destinations();

    @Test
    void aSocketThatConnectsLongAfterItsCreationIsFound(@TempDir Path directory) throws Exception {
        assumeTrue(TcpSockets.areVisible(), "This system doesn't show the sockets of a process");

        try (ServerSocket early = listen();
                ServerSocket late = listen()) {
            Process client = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            Files.writeString(directory.resolve("Client.java"), CLIENT)
                                    .toString(),
                            String.valueOf(early.getLocalPort()),
                            String.valueOf(late.getLocalPort()))
                    .start();
            try {
                client.inputReader().readLine();
                assertEquals(List.of(early.getLocalPort()), pollPorts(client));

                client.getOutputStream().write('\n');
                client.getOutputStream().flush();
                client.inputReader().readLine();
                assertEquals(List.of(late.getLocalPort()), pollPorts(client));
            } finally {
                client.destroyForcibly();
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private List<Integer> pollPorts(Process client) {
        List<Integer> ports = new ArrayList<>();
        for (int poll = 0; poll < POLLS; poll++) {
            destinations.pollNew(() -> List.of(client.toHandle())).forEach(address -> ports.add(address.getPort()));
        }
        return ports;
    }
}
