//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;

import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;

/** Identifies the voters of a metadata quorum, and checks which of them follow its leader. */
public final class Voters {
    private static final long MAX_FETCH_AGE_MS = 3_000;
    private static final long NEVER_FETCHED = -1;

    /** A running node fetches the metadata log twice a second. */
    private static final long MAX_RUNNING_FETCH_AGE_MS = 1_500;

    /**
     * Parses the value of controller.quorum.voters, which is null or empty for a dynamic quorum. Kafka's parser for
     * this setting isn't part of the client library.
     */
    public static List<Node> parseSetting(String setting) {
        if (setting == null || !setting.contains("@")) {
            return List.of();
        }
        return Stream.of(setting.split(",")).map(Voters::parseVoter).toList();
    }

    /** Parses an entry in the form ID@HOST:PORT. */
    private static Node parseVoter(String entry) {
        String[] idAndAddress = entry.strip().split("@", 2);
        int id = Integer.parseInt(idAndAddress[0]);
        return new Node(id, Utils.getHost(idAndAddress[1]), Utils.getPort(idAndAddress[1]));
    }

    /** Returns the voters at their controller ports. Kafka reports these since version 3.9. */
    public static Map<Integer, Node> endpoints(QuorumInfo quorum) {
        Map<Integer, Node> voters = new TreeMap<>();
        quorum.nodes().forEach((id, node) -> {
            node.endpoints().forEach(listener -> voters.put(id, new Node(id, listener.host(), listener.port())));
        });
        return voters;
    }

    /** Returns the leader and the voters that have recently fetched from it. */
    public static Set<Integer> followers(QuorumInfo quorum) {
        return quorum.voters().stream()
                .filter(voter -> isRecent(voter.lastFetchTimestamp(), quorum))
                .map(voter -> voter.replicaId())
                .collect(toCollection(TreeSet::new));
    }

    /** Returns the leader and the voters that recently had its whole log. Only these can help to commit at once. */
    public static Set<Integer> caughtUp(QuorumInfo quorum) {
        return quorum.voters().stream()
                .filter(voter -> isRecent(voter.lastCaughtUpTimestamp(), quorum))
                .map(voter -> voter.replicaId())
                .collect(toCollection(TreeSet::new));
    }

    /** Returns the voters and the brokers that were running a moment ago, whether or not clients can reach them. */
    public static Set<Integer> runningNodes(QuorumInfo quorum) {
        long oldestMs = leaderTimeMs(quorum) - MAX_RUNNING_FETCH_AGE_MS;
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(node -> node.lastFetchTimestamp().orElse(Long.MIN_VALUE) >= oldestMs)
                .map(node -> node.replicaId())
                .collect(toSet());
    }

    static boolean isRecent(OptionalLong timeMs, QuorumInfo quorum) {
        return leaderTimeMs(quorum) - timeMs.orElse(NEVER_FETCHED) <= MAX_FETCH_AGE_MS;
    }

    /** The leader reports its current time as its own last fetch, so this machine's clock doesn't matter. */
    static long leaderTimeMs(QuorumInfo quorum) {
        return quorum.voters().stream()
                .flatMapToLong(voter -> voter.lastFetchTimestamp().stream())
                .reduce(NEVER_FETCHED, Math::max);
    }

    /**
     * Returns true if a majority of the voters follows the leader. The leader ID alone doesn't prove this, because
     * the last surviving node remains the leader for several seconds after the quorum is lost.
     */
    public static boolean isFollowed(QuorumInfo quorum) {
        return quorum.leaderId() >= 0
                && followers(quorum).size() * 2 > quorum.voters().size();
    }
}
