package scripts.lib.cluster.leaders;

import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import scripts.lib.core.cli.BrokenPipeDetector;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.events.ControllerEvent;
import scripts.lib.core.events.LeaderEvent;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Reporter;

/**
 * Sees each change of controller, leader and ISR within about 10 ms. It holds a connection to each controller and
 * broker: a killed process closes it, which starts the next poll. While the quorum has no leader, each controller is
 * asked every 10 ms (only the leader answers, and at once); when there is one, each broker is asked for its metadata,
 * every 10 ms while a partition is degraded. A connection has at most one request at a time; when nothing is degraded,
 * or nothing has changed for a minute, each is asked four times a second.
 */
public final class LeaderWatch implements LeaderLink.Owner, LeaderView.Changes {
    private static final long MS = LeaderLink.MS;
    private static final long FAST = 10 * MS;
    private static final int QUORUM_TIMEOUT_MS = 3_000;
    /** A partition that stays degraded for this long without any change will not recover soon. */
    private static final long PATIENCE = 60_000 * MS;

    /** Each partition adds this much to the time between two requests to a broker, which spares a large cluster. */
    private static final long INTERVAL_PER_PARTITION_NANOS = MS / 10;

    private final ClusterConnection connection;
    private final Reporter reporter;
    private final Set<String> topics;
    private final boolean internal;
    final List<LeaderLink> links = new ArrayList<>();
    private final LeaderView view = new LeaderView(this);
    private NetworkClient client;
    private RoundTrip roundTrip = new RoundTrip(0);
    private int partitionsPerResponse;
    private String clusterId;

    /** The brokers on whose ports another cluster responds. */
    private final Set<Integer> takenPorts = new HashSet<>();

    private final Set<String> missingTopics = new HashSet<>();

    /** When each voter was last asked and wasn't the active controller, by System.nanoTime(). */
    private final Map<Integer, Long> followerSeenNanos = new HashMap<>();

    /** When the known state of each partition was last confirmed, by System.nanoTime(). */
    private final Map<TopicPartition, Long> stateSeenNanos = new HashMap<>();

    /** Whether controllers are asked for the quorum's leader, not brokers. */
    private boolean direct = true;

    private final BooleanSupplier isUnread;
    private volatile long shortestInterval = FAST;

    /** @param topics to watch; empty for all, with Kafka's own if internal is set */
    public LeaderWatch(ClusterConnection connection, Reporter reporter, Set<String> topics, boolean internal) {
        this.connection = connection;
        this.reporter = reporter;
        this.topics = topics;
        this.internal = internal;
        isUnread = new BrokenPipeDetector(reporter.out(), reporter.isJson())::isBroken;
    }

    /** Prints and emits every change until stdout closes (true), or the thread is interrupted (false). */
    public boolean watch() throws Exception {
        roundTrip = RoundTrip.measure(connection.clients());
        try (Admin admin = connection.admin();
                NetworkClient opened = LeaderLink.client(connection.client(), roundTrip)) {
            client = opened;
            var cluster = admin.describeCluster();
            clusterId = cluster.clusterId().get();
            cluster.nodes().get().forEach(broker -> add(LeaderLink.Kind.BROKER, broker));
            addControllers(admin);
            admin.close();
            while (!isUnread.getAsBoolean()) {
                if (direct && areControllersUnreachable()) askBrokersInstead();
                look();
                if (Thread.interrupted()) {
                    return false; // an interrupt closes connections: no node is lost
                }
                links.forEach(LeaderLink::polled);
            }
            return true;
        } catch (InterruptedException | InterruptException e) {
            Thread.interrupted(); // the second of them sets it again
            return false;
        }
    }

    /** Makes the shortest time between two requests this many times as long as usual. */
    public void slowDown(int factor) {
        shortestInterval = factor * FAST;
    }

    /** Returns about how many requests it has sent so far: the loop goes on meanwhile. */
    public int requests() {
        return List.copyOf(links).stream().mapToInt(link -> link.requests).sum();
    }

    private void add(LeaderLink.Kind kind, Node node) {
        links.add(new LeaderLink(kind, node, client, this));
    }

    private void addControllers(Admin admin) throws InterruptedException {
        try {
            QuorumInfo quorum = QuorumRequests.describe(admin, roundTrip.forHandshakeMs(QUORUM_TIMEOUT_MS));
            quorum.nodes().values().forEach(this::addController);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                direct = false; // and no broker is asked for it instead
                reporter.say("This cluster reports no KRaft quorum, so controller elections won't be" + " shown.");
                return;
            }
            if (e.getCause() instanceof ClusterAuthorizationException) {
                throw new Cli.Exit(
                        1,
                        "You aren't authorized to describe the metadata quorum. Grant your principal the DESCRIBE"
                                + " permission on the cluster.");
            }
            reporter.say(
                    "Couldn't get the controllers' addresses from an active controller. The brokers will be queried"
                            + " instead, so elections will take longer to detect.");
        }
    }

    private void addController(QuorumInfo.Node controller) {
        controller.endpoints().stream()
                .findFirst()
                .map(endpoint -> new Node(controller.nodeId(), endpoint.host(), endpoint.port()))
                .ifPresent(node -> add(LeaderLink.Kind.CONTROLLER, node));
    }

    /** They may be in a separate network, or want another protocol or other credentials. */
    private boolean areControllersUnreachable() {
        return links.stream()
                .filter(link -> link.kind == LeaderLink.Kind.CONTROLLER)
                .allMatch(link -> link.unreachable);
    }

    /** A broker forwards the request, but answers later. */
    private void askBrokersInstead() {
        direct = false;
        for (LeaderLink link : List.copyOf(links)) {
            if (link.kind == LeaderLink.Kind.BROKER) {
                add(LeaderLink.Kind.BY_BROKER, link.node);
            } else {
                link.end();
                links.remove(link);
            }
        }
    }

    /** Sends the requests that are due, then waits for an answer, a closed connection, or the next due request. */
    private void look() {
        long now = AwakeClock.nanoTime();
        long wake = now + LeaderLink.CALM;
        boolean patient = now - view.changedAt() < PATIENCE;
        boolean askForController = isLeaderless(now);
        // Without a controller, metadata does not change.
        boolean askForPartitions = view.isDegraded(liveBrokers()) && (view.controller() >= 0 || !direct);
        for (LeaderLink link : links) {
            boolean fast = link.kind == LeaderLink.Kind.BROKER ? askForPartitions : askForController;
            long interval = Math.max(shortestInterval, patient && fast ? FAST : LeaderLink.CALM);
            if (link.kind == LeaderLink.Kind.BROKER) {
                interval = Math.max(interval, partitionsPerResponse * INTERVAL_PER_PARTITION_NANOS);
            }
            wake = Math.min(wake, link.tick(now, interval));
        }
        client.poll(Math.max(1, (wake - now) / MS), System.currentTimeMillis());
    }

    /** Returns whether the quorum has no leader, or its leader is late; and enough voters are left to elect one. */
    private boolean isLeaderless(long now) {
        List<LeaderLink> voters = links.stream()
                .filter(link -> link.kind == LeaderLink.Kind.CONTROLLER)
                .toList();
        boolean lateAnswer = voters.stream()
                .filter(voter -> voter.node.id() == view.controller())
                .anyMatch(voter -> voter.pending && now - voter.askedAt > LeaderLink.DOUBT);
        long live = voters.stream().filter(voter -> voter.live).count();
        boolean electable = voters.isEmpty() || live * 2 > voters.size();
        return electable && (view.controller() < 0 || lateAnswer);
    }

    private Set<Integer> liveBrokers() {
        return links.stream()
                .filter(link -> link.kind == LeaderLink.Kind.BROKER && link.live)
                .map(link -> link.node.id())
                .collect(Collectors.toSet());
    }

    // ---- Answers ----

    @Override
    public Collection<String> topics() {
        return topics;
    }

    @Override
    public RoundTrip roundTrip() {
        return roundTrip;
    }

    @Override
    public void answered(LeaderLink link, AbstractResponse response) {
        int id = link.node.id();
        if (response instanceof MetadataResponse metadata) {
            if (isClusterGone()) {
                clusterId = metadata.clusterId();
            }
            if (clusterId == null || metadata.clusterId() == null || clusterId.equals(metadata.clusterId())) {
                takenPorts.remove(id);
                see(link, metadata);
            } else if (takenPorts.add(id)) {
                reporter.say("Another cluster responds on the port of node %d, so that node is ignored.", id);
            }
        } else if (!takenPorts.contains(id)) {
            see(link, ((DescribeQuorumResponse) response).data());
        }
    }

    /** A new cluster on the same ports then takes the place of the old one. */
    private boolean isClusterGone() {
        return !takenPorts.isEmpty()
                && links.stream()
                        .filter(link -> link.kind == LeaderLink.Kind.BROKER)
                        .allMatch(link ->
                                takenPorts.contains(link.node.id()) || client.connectionFailed(link.connection));
    }

    @Override
    public void lost(LeaderLink link) {
        if (link.kind == LeaderLink.Kind.CONTROLLER && link.node.id() == view.controller()) view.seeNoController();
    }

    @Override
    public void found(LeaderLink link) {
        if (link.kind == LeaderLink.Kind.CONTROLLER) reporter.emit("voter-back", "node", link.node.id());
    }

    void see(LeaderLink link, DescribeQuorumResponseData answer) {
        boolean byBroker = link.kind == LeaderLink.Kind.BY_BROKER;
        Optional<DescribeQuorumResponseData.PartitionData> leading = answer.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .limit(answer.errorCode() == 0 ? 1 : 0)
                .filter(quorum -> quorum.errorCode() == 0 && quorum.leaderId() >= 0)
                .filter(quorum -> byBroker || quorum.leaderId() == link.node.id())
                .findFirst();
        link.named = leading.map(quorum -> quorum.leaderId()).orElse(-1);
        if (leading.isPresent()) {
            view.seeController(leading.get().leaderId(), leading.get().leaderEpoch(), link.asked());
            return;
        }
        if (!byBroker) {
            followerSeenNanos.put(link.node.id(), link.askedNanos);
        }

        boolean resigned = byBroker ? nobodyNames(view.controller()) : link.node.id() == view.controller();
        if (resigned) view.seeNoController();
    }

    /**
     * Returns whether no broker names the controller any more: a late or isolated broker does not overrule another one
     * that still reports it.
     */
    private boolean nobodyNames(int controller) {
        long now = AwakeClock.nanoTime();
        return links.stream()
                .filter(link -> link.kind == LeaderLink.Kind.BY_BROKER && link.live)
                .noneMatch(link -> link.named == controller && !link.isSilent(now));
    }

    private void see(LeaderLink link, MetadataResponse metadata) {
        partitionsPerResponse = 0;
        for (MetadataResponse.TopicMetadata topic : metadata.topicMetadata()) {
            partitionsPerResponse += topic.partitionMetadata().size();
            if (topic.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION && missingTopics.add(topic.topic())) {
                reporter.say("Topic %s doesn't exist. It will be shown if it is created.", topic.topic());
            }
            if (topics.isEmpty() && topic.isInternal() && !internal) continue;
            for (MetadataResponse.PartitionMetadata partition : topic.partitionMetadata()) {
                int leader = partition.leaderId.orElse(-1);
                int epoch = partition.leaderEpoch.orElse(-1);
                List<Integer> isr = sorted(partition.inSyncReplicaIds);
                List<Integer> replicas = sorted(partition.replicaIds);
                var seen = new LeaderView.Leader(leader, epoch, isr, replicas);
                view.seePartition(link.node.id(), partition.topicPartition, seen);
                if (view.isCurrent(partition.topicPartition, seen)) {
                    stateSeenNanos.merge(partition.topicPartition, link.askedNanos, Math::max);
                }
            }
        }
    }

    private static List<Integer> sorted(Collection<Integer> ids) {
        return ids.stream().sorted().toList();
    }

    @Override
    public void controller(int node, int epoch, Instant at) {
        reporter.emit(new ControllerEvent(node, (long) epoch, at, clusterId, msSince(followerSeenNanos.remove(node))));
        String none = "no active controller" + (epoch < 0 ? "" : " after epoch " + epoch);
        print(node < 0 ? none : "controller " + node + " epoch " + epoch);
    }

    @Override
    public void leader(TopicPartition partition, LeaderView.Leader leader) {
        Long unseenMs = msSince(stateSeenNanos.get(partition));
        reporter.emit(new LeaderEvent(
                partition.topic(),
                partition.partition(),
                leader.node(),
                leader.epoch(),
                leader.isr(),
                leader.replicas(),
                unseenMs == null ? true : null,
                unseenMs));
        String node = leader.node() < 0 ? "none" : "" + leader.node();
        String isr = leader.isr().stream().map(String::valueOf).collect(Collectors.joining(","));
        String leaderEpoch = leader.epoch() < 0 ? "unknown" : String.valueOf(leader.epoch());
        print(Cli.printable(partition) + " leader " + node + " epoch " + leaderEpoch + " ISR " + isr);
    }

    private static Long msSince(Long nanos) {
        return nanos == null ? null : Math.ceilDiv(System.nanoTime() - nanos, MS);
    }

    private void print(String change) {
        if (!reporter.isJson()) reporter.out().println(Cli.timestamp() + " " + change);
    }
}
