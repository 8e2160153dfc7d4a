package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.utils.Utils;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Standalone;
import scripts.lib.core.cli.Voters;

/** Describes the metadata quorum. If no active controller responds, find-controller identifies the missing voters. */
final class QuorumQuery implements AutoCloseable {
    private static final Duration DESCRIBE_QUORUM_TIMEOUT = Duration.ofSeconds(1);
    private static final long NEVER_FETCHED = -1;

    private final Cli.Common common;
    private final Object[] clientConfig;

    /**
     * This query has a separate client. Without a quorum, the request times out and the client then avoids the broker,
     * but the other queries still need that broker.
     */
    private Admin admin;

    /** The latest description of a working quorum, or null if there is none. */
    private QuorumInfo quorumInfo;

    private boolean accessDenied;

    /** @param clientConfig alternating names and values of Admin client properties */
    QuorumQuery(Cli.Common common, Object... clientConfig) {
        this.common = common;
        this.clientConfig = clientConfig;
    }

    /** Queries the quorum. Call this before the other methods. */
    QuorumHealth run() throws Exception {
        admin = common.admin(clientConfig);
        try {
            return refreshQuorumInfo() ? toQuorumHealth() : runFindController();
        } catch (UnsupportedVersionException e) {
            // A cluster that uses ZooKeeper has no metadata quorum.
            return QuorumHealth.UNKNOWN;
        } catch (ClusterAuthorizationException e) {
            accessDenied = true;
            return QuorumHealth.UNKNOWN;
        }
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }

    /** Returns true if the principal isn't allowed to describe the quorum. */
    boolean isAccessDenied() {
        return accessDenied;
    }

    /** Returns the voter's address, or an empty string if it is unknown. Kafka reports addresses since version 3.9. */
    String addressOf(int voterId) {
        if (quorumInfo == null || !quorumInfo.nodes().containsKey(voterId)) {
            return "";
        }
        return quorumInfo.nodes().get(voterId).endpoints().stream()
                .map(endpoint -> Utils.formatAddress(endpoint.host(), endpoint.port()))
                .findFirst()
                .orElse("");
    }

    /**
     * Queries the time of each node's last metadata fetch, in milliseconds on the active controller's clock. The result
     * is empty if there is no active controller.
     */
    Map<Integer, Long> lastFetchTimes() throws InterruptedException {
        Map<Integer, Long> fetchTimes = new TreeMap<>();
        if (!refreshQuorumInfo()) {
            return fetchTimes;
        }

        for (var replicas : List.of(quorumInfo.observers(), quorumInfo.voters())) {
            for (var replica : replicas) {
                fetchTimes.merge(
                        replica.replicaId(), replica.lastFetchTimestamp().orElse(NEVER_FETCHED), Math::max);
            }
        }
        return fetchTimes;
    }

    /** Describes the quorum again, and returns true if a majority of the voters follows its leader. */
    private boolean refreshQuorumInfo() throws InterruptedException {
        Optional<QuorumInfo> response = FindController.followedQuorum(admin, DESCRIBE_QUORUM_TIMEOUT);
        response.ifPresent(info -> quorumInfo = info);
        return response.isPresent();
    }

    private QuorumHealth toQuorumHealth() {
        List<Integer> voters = quorumInfo.voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
        return new QuorumHealth(quorumInfo.leaderId(), voters, List.copyOf(Voters.followers(quorumInfo)), "");
    }

    /** Runs find-controller, which also tries the other nodes and reports the voters that don't respond. */
    private QuorumHealth runFindController() throws Exception {
        List<String> options = new ArrayList<>(List.of("-b", common.bootstrapServer, "--timeout", "3s"));
        if (common.commandConfig != null) {
            options.addAll(List.of("--command-config", common.commandConfig.toString()));
        }

        List<Map<String, Object>> events = new ArrayList<>();
        FindController script = new FindController();
        script.common.configure(script, common.err, events::add, options);

        try {
            Standalone.call(script::call);
            quorumInfo = script.found.orElse(null);
            return quorumInfo == null ? QuorumHealth.UNKNOWN : toQuorumHealth();
        } catch (Cli.Exit exit) {
            if (exit.code != Cli.NO_CONTROLLER) {
                throw exit;
            }
            return lostQuorum(events, exit.getMessage());
        }
    }

    /** Builds the result from the events and the error message of find-controller. */
    private QuorumHealth lostQuorum(List<Map<String, Object>> events, String error) throws InterruptedException {
        List<Integer> responsive = collectIds(events, "answering");
        List<Integer> voters = new ArrayList<>(responsive);
        voters.addAll(collectIds(events, "silent"));
        Collections.sort(voters);

        String message = error.replaceFirst("\\.$", "");
        if (voters.isEmpty()) {
            message = new ConfiguredControllers(admin).describeLoss().orElse(message);
        }
        return new QuorumHealth(QuorumHealth.NO_CONTROLLER_ID, voters, responsive, message);
    }

    private static List<Integer> collectIds(List<Map<String, Object>> events, String field) {
        return events.stream()
                .filter(event -> event.get(field) != null)
                .flatMap(event -> ((List<?>) event.get(field)).stream())
                .map(Integer.class::cast)
                .toList();
    }
}
