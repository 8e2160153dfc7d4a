package scripts.lib.core.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.PortState;

/** Nodes 1 to 3 are voters, of which node 1 leads, and node 4 is only a broker. */
class PeersTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final String STATIC_VOTERS = "1@10.0.0.1:3,2@10.0.0.2:3,3@10.0.0.3:3";
    private static final List<Node> REPORTED = ClusterNodes.parseVoters(STATIC_VOTERS);

    private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
    private boolean isDynamic;

    private void set(String nodes, String pairs) {
        for (char digit : nodes.toCharArray()) {
            var values = settings.computeIfAbsent(Character.getNumericValue(digit), id -> new HashMap<>());
            for (String pair : pairs.split(" ", -1)) {
                values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
            }
        }
    }

    private void configure() {
        set("1234", "inter.broker.listener.name=B controller.listener.names=C listeners=A://:1,B://:2");
        set("1234", "listener.security.protocol.map=A:PLAINTEXT,B:SASL_SSL,C:SASL_SSL");
        set("1234", "sasl.enabled.mechanisms=PLAIN sasl.mechanism.inter.broker.protocol=PLAIN");
        set("1234", "sasl.mechanism.controller.protocol=PLAIN controller.quorum.voters=" + STATIC_VOTERS);
        set("123", "listeners=A://:1,B://:2,C://:3");
    }

    /** Lists a link to a leader as 1>2, and one to a controller as 1>>2. */
    private String mismatches(PortState ofVoters, PortState ofOthers) {
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        settings.forEach((id, values) -> brokers.put(id, new BrokerSettings(values, Set.of())));
        Peers peers = new Peers(1, isDynamic, VOTERS, VOTERS, REPORTED, brokers);

        Map<Node, PortState> ports = new HashMap<>();
        for (Node address : peers.addresses()) {
            boolean isVoter = REPORTED.stream()
                    .anyMatch(voter -> voter.host().equals(address.host()) && voter.port() == address.port());
            ports.put(address, isVoter ? ofVoters : ofOthers);
        }
        return peers.findMismatches(ports).stream()
                .map(each -> each.node() + (each.isToController() ? ">>" : ">") + each.peer())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a sound cluster        | broker.rack=a                                               | ''
        a change of listener   | inter.broker.listener.name=a                                | ''
        an added mechanism     | sasl.enabled.mechanisms=GSSAPI,PLAIN                        | ''
        withheld mechanisms    | sasl.enabled.mechanisms=                                    | ''
        a dropped listener     | listeners=A://:1,C://:3 inter.broker.listener.name=A        | 1>3 2>3 4>3
        an unadvertised one    | advertised.listeners=A://a:1 inter.broker.listener.name=A   | 1>3 2>3 4>3
        another protocol       | listener.security.protocol.map=A:PLAINTEXT,B:SSL,C:SASL_SSL | 1>3 2>3 3>1 3>2 3>4 4>3
        a removed mechanism    | listener.name.b.sasl.enabled.mechanisms=GSSAPI              | 1>3 2>3 4>3
        a new mechanism        | sasl.mechanism.inter.broker.protocol=GSSAPI                 | 3>1 3>2 3>4
        a controller mechanism | listener.name.c.sasl.enabled.mechanisms=GSSAPI              | 1>>3 2>>3 4>>3
        """)
    void aPeerMustOfferWhatANodeUses(String situation, String settingsOfNode3, String expected) {
        configure();
        set("3", settingsOfNode3);

        assertEquals(expected, mismatches(PortState.OPEN, PortState.CLOSED), situation);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        former ports             | 1@10.0.0.1:3,2@10.0.0.2:9,3@10.0.0.3:9 | OPEN     | CLOSED   | 4>>2 4>>3
        behind a firewall        | 1@10.0.0.1:3,2@10.0.0.2:9,3@10.0.0.3:3 | NO_ROUTE | NO_ROUTE | 4>>2
        a host that is gone      | 1@10.0.0.1:3,2@10.0.0.9:3,3@10.0.0.3:3 | OPEN     | NO_ROUTE | 4>>2
        an alias that works      | 1@10.0.0.1:3,2@10.0.0.9:3,3@10.0.0.3:3 | OPEN     | OPEN     | ''
        an alias, hidden from us | 1@10.0.0.1:3,2@10.0.0.9:3,3@10.0.0.3:3 | NO_ROUTE | NO_ROUTE | ''
        another network          | 1@10.1.0.1:9,2@10.1.0.2:9,3@10.1.0.3:9 | OPEN     | CLOSED   | ''
        only the leader          | 1@10.0.0.1:3                           | NO_ROUTE | NO_ROUTE | 4>>2 4>>3
        swapped voters           | 1@10.0.0.1:3,2@10.0.0.3:3,3@10.0.0.2:3 | OPEN     | CLOSED   | 4>>2 4>>3
        """)
    void aBrokerMustKnowEveryPossibleController(
            String situation, String voters, PortState ofVoters, PortState ofOthers, String expected) {
        configure();
        set("4", "controller.quorum.voters=" + voters);

        assertEquals(expected, mismatches(ofVoters, ofOthers), situation);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        only the leader  | 10.0.0.1:3            | CLOSED  | 4>>2 4>>3
        a former address | 10.0.0.1:3,10.0.0.2:9 | CLOSED  | 4>>2 4>>3
        its other name   | [::ffff:10.0.0.1]:3   | OPEN    | 4>>2 4>>3
        another voter    | 10.0.0.1:3,10.0.0.3:3 | CLOSED  | ''
        a load balancer  | 10.0.0.9:3            | OPEN    | ''
        an internal name | quorum.invalid:3      | UNKNOWN | ''
        """)
    void inADynamicQuorumOnlyABrokerNeedsAnotherBootstrapServer(
            String situation, String servers, PortState ofOthers, String expected) {
        configure();
        set("1234", "controller.quorum.voters= controller.quorum.bootstrap.servers=" + servers);

        assertEquals(expected, mismatches(PortState.OPEN, ofOthers), situation);
    }

    @Test
    void anUpgradedQuorumUsesItsStaticVotersOnlyToFindTheLeader() {
        configure();
        isDynamic = true;
        set("1234", "controller.quorum.voters=1@10.0.0.1:3,2@10.0.0.2:3");

        assertEquals("", mismatches(PortState.OPEN, PortState.CLOSED));
    }

    @Test
    void aVotersNewPortIsRightAlthoughTheLeaderStillHasTheOldOne() {
        configure();
        set("234", "controller.quorum.voters=" + STATIC_VOTERS.replace("3:3", "3:9"));

        assertEquals("", mismatches(PortState.NO_ROUTE, PortState.NO_ROUTE));
    }

    @ParameterizedTest
    @CsvSource({"3, 3>>2", "4, ''"})
    void inAStaticQuorumOnlyTheVotersNeedMatchingListenerNames(String node, String expected) {
        configure();
        set(node, "controller.listener.names=Q,C listeners=A://:1,B://:2,C://:3,Q://:4");

        assertEquals(expected, mismatches(PortState.OPEN, PortState.CLOSED));
    }

    @Test
    void unreadableSettingsRaiseNoAlarm() {
        configure();
        settings.put(3, Map.of());

        assertEquals("", mismatches(PortState.OPEN, PortState.CLOSED));
    }
}
