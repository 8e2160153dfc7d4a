package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/** The sockets are rows of a made-up table, so nothing connects to these addresses. */
class ShortConnectionsTest {
    private static final InetSocketAddress DATABASE = new InetSocketAddress("192.0.2.1", 5432);
    private static final InetSocketAddress API = new InetSocketAddress("192.0.2.1", 8080);

    private ShortConnections connections = new ShortConnections(List.of());

    private static TcpSocket socket(int port, InetSocketAddress server, boolean isOpen) {
        return new TcpSocket(new InetSocketAddress("192.0.2.2", port), server, "01", isOpen ? "7" : "0", "0");
    }

    private List<InetSocketAddress> poll(TcpSocket... table) {
        return connections.poll(List.of(table), server -> false, server -> false);
    }

    @Test
    void oneConnectionToADatabaseIsEnoughButOtherServersNeedTwo() {
        assertEquals(List.of(DATABASE), poll(socket(1, DATABASE, false), socket(2, API, false)));
        assertEquals(List.of(API), poll(socket(2, API, false), socket(3, API, false)));
    }

    @Test
    void onlyAConnectionThatWasOpenBeforeTheApplicationStartedIsAnotherPrograms() {
        connections = new ShortConnections(List.of(socket(1, DATABASE, true)));
        assertEquals(List.of(), poll(socket(2, DATABASE, false)));

        connections = new ShortConnections(List.of(socket(1, DATABASE, false)));
        assertEquals(List.of(), poll(socket(1, DATABASE, false)));
        assertEquals(List.of(DATABASE), poll(socket(1, DATABASE, false), socket(2, DATABASE, false)));
    }

    @Test
    void onlyAConnectionThatLastedFromOnePollToTheNextIsKnownToBeAnotherPrograms() {
        poll(socket(1, DATABASE, true));
        assertEquals(List.of(DATABASE), poll(socket(1, DATABASE, false)));

        poll(socket(2, DATABASE, true));
        poll(socket(2, DATABASE, true));
        assertEquals(List.of(), poll(socket(2, DATABASE, false)));
    }

    @Test
    void aConnectionAtTheStartDoesNotExcuseALaterOne() {
        connections.poll(List.of(socket(1, DATABASE, false)), server -> true, server -> false);

        assertEquals(List.of(), poll(socket(1, DATABASE, false)));
        assertEquals(List.of(DATABASE), poll(socket(1, DATABASE, false), socket(2, DATABASE, false)));
    }
}
