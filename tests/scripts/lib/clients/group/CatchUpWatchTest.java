package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import scripts.lib.core.connection.Clients;
import support.Ports;

class CatchUpWatchTest {
    @Test
    void aLongOutageDoesNotRaiseTheTimeoutAboveTheUsers() throws Exception {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", "127.0.0.1:" + Ports.reserve());
        Clients clients = new Clients(properties, Duration.ofSeconds(6), "the cluster", false);

        try (CatchUpWatch watch = new CatchUpWatch(clients, "group", "topic", false)) {
            for (int look = 0; look < 5; look++) {
                assertFalse(watch.hasCaughtUp());
            }

            assertEquals(clients.timeout(), watch.timeout);
        }
    }
}
