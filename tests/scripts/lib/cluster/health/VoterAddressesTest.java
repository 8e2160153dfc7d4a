package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.Peers;
import scripts.lib.core.peers.VoterPorts;

/** Checks what follows from the voters' controller ports. Voter 1 is the leader. */
class VoterAddressesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all accept,                 OPEN OPEN OPEN,               '',  false, true",
        "a firewall rejects,         CLOSED CLOSED CLOSED,         '',  true,  true",
        "a firewall drops,           NO_ROUTE NO_ROUTE NO_ROUTE,   '',  true,  true",
        "a follower is out of reach, OPEN NO_ROUTE OPEN,           '',  true,  true",
        "the leader is out of reach, NO_ROUTE CLOSED OPEN,         '',  true,  true",
        "a follower refuses,         OPEN OPEN CLOSED,             3,   false, false",
        "a name is misspelled,       OPEN OPEN UNKNOWN,            3,   false, false",
        "the names are internal,     UNKNOWN UNKNOWN UNKNOWN,      '',  true,  true",
        "one of five refuses,        OPEN OPEN OPEN OPEN CLOSED,   5,   false, true",
        "two of five refuse,         OPEN OPEN OPEN CLOSED CLOSED, 4 5, false, false",
        "a single voter,             CLOSED,                       '',  false, false"
    })
    void judgesThePorts(String situation, String states, String faulty, boolean isAssumed, boolean canLeaderRestart) {
        Map<Node, PortState> ports = new LinkedHashMap<>();
        List<Integer> voters = new ArrayList<>();
        for (String state : states.split(" ")) {
            int id = voters.size() + 1;
            voters.add(id);
            ports.put(new Node(id, "host" + id, 9093), PortState.valueOf(state));
        }

        VoterAddresses addresses = addressesOf(voters, ports);

        assertEquals(faulty, nodesOf(addresses), situation);
        assertEquals(isAssumed, addresses.assumption().isPresent(), situation);
        assertEquals(canLeaderRestart, canRestart(addresses, 1), situation);
        if (voters.size() > 1) {
            assertEquals(true, canRestart(addresses, 2), "a follower's restart causes no election");
        }
    }

    @ParameterizedTest
    @CsvSource({"a A c, 2", "a b b, 2 3", "localhost b 127.0.0.1, 3", "a b c, ''"})
    void aSharedAddressIsWrongEvenBehindAFirewall(String hosts, String faulty) {
        Map<Node, PortState> ports = new LinkedHashMap<>();
        for (String host : hosts.split(" ")) {
            ports.put(new Node(ports.size() + 1, host, 9093), PortState.NO_ROUTE);
        }
        List<Integer> voters = List.of(1, 2, 3);

        var addresses = addressesOf(voters, ports);

        assertEquals(faulty, nodesOf(addresses));
        assertEquals(faulty.isEmpty(), canRestart(addresses, 1));
    }

    @ParameterizedTest
    @CsvSource({"OPEN, ''", "CLOSED, 3"})
    void aSecondListenerOnLocalhostIsIgnored(PortState third, String faulty) {
        List<Integer> voters = List.of(1, 2, 3);
        Map<Node, PortState> ports = new LinkedHashMap<>();
        for (int id : voters) {
            ports.put(new Node(id, "localhost", 9094), PortState.CLOSED);
            ports.put(new Node(id, "host" + id, 9093), id == 3 ? third : PortState.OPEN);
        }

        assertEquals(faulty, nodesOf(addressesOf(voters, ports)));
    }

    private static VoterAddresses addressesOf(List<Integer> voters, Map<Node, PortState> ports) {
        return new VoterAddresses(new QuorumHealth(1, voters, voters, List.of(), ""), new VoterPorts(1, voters, ports));
    }

    private static String nodesOf(VoterAddresses addresses) {
        return addresses.problems().stream()
                .map(problem -> String.valueOf(problem.node()))
                .collect(Collectors.joining(" "));
    }

    private static boolean canRestart(VoterAddresses addresses, int node) {
        List<Integer> voters = addresses.quorum().voters();
        Map<Node, PortState> ports = addresses.ports().ports();
        var peers = new Peers(1, false, voters, voters, List.copyOf(ports.keySet()), Map.of());
        var health = new ClusterHealth(
                addresses.quorum(),
                List.of(),
                addresses.problems(),
                Set.of(),
                List.of(),
                Replication.UNOBSERVED,
                List.of(),
                List.of(),
                Optional.empty(),
                peers.findMismatches(ports),
                Set.of(),
                List.of());
        return RestartVerdict.of(health, List.of(node)).exitCode() == Cli.OK;
    }
}
