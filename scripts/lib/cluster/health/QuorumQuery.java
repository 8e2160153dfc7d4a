package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.utils.Utils;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Standalone;
import scripts.lib.core.cli.Voters;

/** Asks for the metadata quorum. Where nobody answers for it, find-controller finds out who is missing. */
final class QuorumQuery implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Cli.Common common;
    private final Object[] settings;
    /**
     * A client for this question alone: it avoids a broker that cannot answer for a lost quorum, and other questions
     * need that broker.
     */
    private Admin admin;

    private QuorumInfo answer;
    private boolean isHidden;

    /** @param settings of its client, in pairs */
    QuorumQuery(Cli.Common common, Object... settings) {
        this.common = common;
        this.settings = settings;
    }

    QuorumHealth ask() throws Exception {
        admin = common.admin(settings);
        try {
            if (isFollowed(admin)) {
                return health();
            }
            return findController();
        } catch (UnsupportedVersionException withZooKeeper) {
            return QuorumHealth.UNKNOWN;
        } catch (ClusterAuthorizationException e) {
            isHidden = true;
            return QuorumHealth.UNKNOWN;
        }
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }

    /** Returns whether the principal may not see the quorum. */
    boolean isHidden() {
        return isHidden;
    }

    /** Returns the address of a voter, empty where the quorum does not name it, as before Kafka 3.9. */
    String address(int voter) {
        if (answer == null || !answer.nodes().containsKey(voter)) {
            return "";
        }
        return answer.nodes().get(voter).endpoints().stream()
                .map(at -> Utils.formatAddress(at.host(), at.port()))
                .findFirst()
                .orElse("");
    }

    /** Returns when each node last fetched metadata, by the clock of the active controller. */
    Map<Integer, Long> fetches() throws InterruptedException {
        Map<Integer, Long> fetches = new TreeMap<>();
        if (!isFollowed(admin)) {
            return fetches;
        }
        for (var replicas : List.of(answer.observers(), answer.voters())) {
            for (var replica : replicas) {
                fetches.merge(replica.replicaId(), replica.lastFetchTimestamp().orElse(-1), Math::max);
            }
        }
        return fetches;
    }

    private boolean isFollowed(Admin admin) throws InterruptedException {
        Optional<QuorumInfo> quorum = FindController.followedQuorum(admin, PATIENCE);
        quorum.ifPresent(followed -> answer = followed);
        return quorum.isPresent();
    }

    private QuorumHealth health() {
        List<Integer> voters = answer.voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
        return new QuorumHealth(answer.leaderId(), voters, List.copyOf(Voters.followers(answer)), "");
    }

    /** Returns the quorum as find-controller sees it, which asks others, and finds out who is missing. */
    private QuorumHealth findController() throws Exception {
        List<Map<String, Object>> events = new ArrayList<>();
        List<String> options = new ArrayList<>(List.of("-b", common.bootstrapServer, "--timeout", "3s"));
        if (common.commandConfig != null) {
            options.addAll(List.of("--command-config", "" + common.commandConfig));
        }
        FindController script = new FindController();
        script.common.configure(script, common.err, events::add, options);
        try {
            Standalone.call(script::call);
            answer = script.found.orElse(null);
            return answer == null ? QuorumHealth.UNKNOWN : health();
        } catch (Cli.Exit exit) {
            if (exit.code != Cli.NO_CONTROLLER) {
                throw exit;
            }
            List<Integer> answering = ids(events, "answering");
            List<Integer> voters = new ArrayList<>(answering);
            voters.addAll(ids(events, "silent"));
            Collections.sort(voters);
            String sentence = exit.getMessage().replaceFirst("\\.$", "");
            if (voters.isEmpty()) {
                sentence = new ConfiguredControllers(admin).missing().orElse(sentence);
            }
            return new QuorumHealth(-1, voters, answering, sentence);
        }
    }

    private static List<Integer> ids(List<Map<String, Object>> events, String field) {
        return events.stream()
                .filter(event -> event.get(field) != null)
                .flatMap(event -> ((List<?>) event.get(field)).stream())
                .map(id -> (Integer) id)
                .toList();
    }
}
