package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.BrokerSettings;

/** Checks what follows from the addresses between the brokers. */
class BrokerAddressesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all accept,           10.0.0.1 10.0.0.2 10.0.0.3,  OPEN OPEN OPEN,       0, '',  false",
        "one refuses,          10.0.0.1 10.0.0.2 10.0.0.3,  OPEN OPEN CLOSED,     0, 3,   false",
        "a follower fetches,   10.0.0.1 10.0.0.2 10.0.0.3,  OPEN OPEN CLOSED,     3, '',  false",
        "two refuse,           10.0.0.1 10.0.0.2 10.0.0.3,  OPEN CLOSED CLOSED,   0, 2 3, false",
        "all refuse,           10.0.0.1 10.0.0.2 10.0.0.3,  CLOSED CLOSED CLOSED, 0, '',  true",
        "only loopback works,  127.0.0.1 10.0.0.2 10.0.0.3, OPEN CLOSED CLOSED,   0, '',  true",
        "another is filtered,  10.0.0.1 10.0.0.2 10.0.0.3,  OPEN NO_ROUTE CLOSED, 0, 3,   true",
        "one is filtered,      10.0.0.1 10.0.0.2 10.0.0.3,  OPEN OPEN NO_ROUTE,   0, '',  true",
        "a name is unknown,    10.0.0.1 10.0.0.2 10.0.0.3,  OPEN OPEN UNKNOWN,    0, '',  true",
        "an address is shared, 10.0.0.1 10.0.0.2 10.0.0.2,  OPEN OPEN OPEN,       0, '',  true",
        "one is on loopback,   10.0.0.1 10.0.0.2 127.0.0.1, OPEN OPEN OPEN,       0, '',  true",
        "one is hidden,        10.0.0.1 10.0.0.2,           OPEN CLOSED,          0, 2,   true"
    })
    void judgesThePorts(
            String situation, String hosts, String states, int fetchedFrom, String expected, boolean isAssumed) {
        Map<Node, PortState> ports = new LinkedHashMap<>();
        List<String> hostList = List.of(hosts.split(" "));
        for (String state : states.split(" ", -1)) {
            ports.put(new Node(ports.size() + 1, hostList.get(ports.size()), 9094), PortState.valueOf(state));
        }

        var addresses = new BrokerAddresses(List.of(1, 2, 3), ports, Set.of(fetchedFrom));

        List<Integer> faulty =
                addresses.problems().stream().map(NodeProblem::node).toList();
        assertEquals(
                expected, String.join(" ", faulty.stream().map(String::valueOf).toList()), situation);
        assertEquals(isAssumed, addresses.assumption().isPresent(), situation);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "A://a:1,B://b:2      |                       | B | b:2",
                "A://a:1,B://0.0.0.0:2| A://a:1, b://[::1]:3  | B | [::1]:3",
                "A://a:1,SSL://s:4    |                       |   | s:4",
                "SSL://:9092          |                       |   | client:9092",
                "A://:9092,B://:9094  |                       | B | unknown",
                "A://a:1,B://b:0      |                       | B | unknown",
                "A://a:1              |                       | B | unknown"
            })
    void findsTheAddressInTheSettings(String listeners, String advertised, String name, String expected) {
        var settings = new BrokerSettings(
                Map.of(
                        "listeners",
                        listeners,
                        "advertised.listeners",
                        Objects.toString(advertised, ""),
                        "inter.broker.listener.name",
                        Objects.toString(name, ""),
                        "security.inter.broker.protocol",
                        "SSL"),
                Set.of());

        Optional<Node> address = settings.advertisedAddress(
                new Node(1, "client", 9092), settings.needForReplication().listener());

        assertEquals(expected, address.map(Endpoint::address).orElse("unknown"));
    }
}
