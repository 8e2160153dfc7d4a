package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.connection.Clients;
import support.TestCluster;

class ConnectionTest {
    /** An admin client gets only these properties, and must reach the same listener as the command's own client. */
    @ParameterizedTest
    @CsvSource({"'', other:2 SSL", "other:2, other:2 SSL", "typed:1, typed:1 PLAINTEXT"})
    void securityPropertiesStayWithTheirAddress(String typed, String expected) {
        List<String> options = typed.isEmpty() ? List.of() : List.of("-b", typed);
        Cli.Common common = Connection.of("resilient-consumer", TestCluster.quiet(), event -> {}, options);

        common.options.connectWith(Map.of("bootstrap.servers", "other:2", "security.protocol", "SSL", "acks", "0"));

        Clients clients = common.clients();
        assertEquals(expected, clients.addresses() + " " + clients.protocol());
        assertEquals(null, clients.properties().get("acks"));
    }

    @Test
    void eventsNameTheScriptThatWasNotNeeded() {
        List<Map<String, Object>> events = new ArrayList<>();
        Cli.Common common =
                Connection.of("check-delivery", TestCluster.quiet(), events::add, List.of("-b", "localhost:1"));
        common.emit("verdict");
        assertEquals(
                List.of("localhost:1", "check-delivery"),
                List.of(common.options.bootstrapServer, events.get(0).get("source")));
    }
}
