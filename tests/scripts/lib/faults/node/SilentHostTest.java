package scripts.lib.faults.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import support.Ports;

class SilentHostTest {
    /** A server that never accepts looks like a paused node. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems may refuse a connection if the queue is full.")
    void aConnectionHangsOnceTheQueueIsFull() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
                Socket client = new Socket()) {
            assertTrue(SilentHost.fillListenQueues(List.of(paused.getLocalPort())));

            assertThrows(SocketTimeoutException.class, () -> client.connect(paused.getLocalSocketAddress(), 300));
        }
    }

    @Test
    void aPortThatRefusesIsNotSilent() throws IOException {
        assertFalse(SilentHost.fillListenQueues(List.of(Ports.reserve())));
    }
}
