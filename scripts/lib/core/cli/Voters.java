//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;

/** Says which nodes hold a cluster together. */
public final class Voters {
    /** Parses controller.quorum.voters, empty in a dynamic quorum; Kafka's own parser is in the broker only. */
    public static List<Node> configured(String configured) {
        if (!("" + configured).contains("@")) {
            return List.of();
        }
        return Stream.of(configured.split(","))
                .map(voter -> voter.strip().split("@", 2))
                .map(voter -> new Node(Integer.parseInt(voter[0]), Utils.getHost(voter[1]), Utils.getPort(voter[1])))
                .toList();
    }

    /** Returns the leader and its followers: by its clock, they have fetched in the last three seconds. */
    public static Set<Integer> followers(QuorumInfo quorum) {
        Map<Integer, Long> fetches = new TreeMap<>();
        for (var voter : quorum.voters()) {
            fetches.put(voter.replicaId(), voter.lastFetchTimestamp().orElse(-1));
        }
        return followers(fetches);
    }

    /** Takes the time of each voter's last fetch. */
    static Set<Integer> followers(Map<Integer, Long> fetches) {
        long now = Collections.max(fetches.values());
        Set<Integer> followers = new TreeSet<>(fetches.keySet());
        followers.removeIf(voter -> now - fetches.get(voter) > 3_000);
        return followers;
    }

    /** Returns whether a majority follows the leader: the last node of a lost quorum stays it for some seconds. */
    public static boolean isFollowed(QuorumInfo quorum) {
        return quorum.leaderId() >= 0
                && followers(quorum).size() * 2 > quorum.voters().size();
    }
}
