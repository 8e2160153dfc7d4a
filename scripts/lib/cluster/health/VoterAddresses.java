package scripts.lib.cluster.health;

import java.util.List;
import java.util.Optional;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.peers.VoterPorts;

/** Describes the voters whose addresses in the quorum's own list are wrong, or couldn't be checked. */
record VoterAddresses(QuorumHealth quorum, VoterPorts ports) {
    List<NodeProblem> problems() {
        return quorum.liveVoters().stream()
                .filter(voter -> voter != quorum.controller() && !quorum.isLost())
                .flatMap(voter -> ports.wrongAddressOf(voter).stream())
                .map(address -> new NodeProblem(
                        ports.fails(address) ? Kind.UNREACHABLE_VOTER : Kind.SHARED_VOTER_ADDRESS,
                        address.id(),
                        Endpoint.address(address)))
                .toList();
    }

    /** States the assumption about the voters whose ports couldn't be checked. */
    Optional<String> assumption() {
        List<Integer> diagnosed = problems().stream().map(NodeProblem::node).toList();
        List<Integer> unproven = quorum.liveVoters().stream()
                .filter(voter -> !ports.accepts(voter) && !diagnosed.contains(voter))
                .toList();
        if (unproven.isEmpty() || quorum.voters().size() == 1 || quorum.isLost()) {
            return Optional.empty();
        }

        boolean areUnknown =
                unproven.stream().allMatch(voter -> ports.addressesOf(voter).isEmpty());
        String reason = areUnknown ? "is unknown" : "can't be reached from here, which is normal behind a firewall";
        return Optional.of("The controller port of " + HealthText.nodes("voter", unproven) + " " + reason
                + ". The result assumes that the voters can reach each other.");
    }
}
