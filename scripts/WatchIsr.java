///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//DESCRIPTION Shows in-sync replicas and offline partitions, or waits for a condition

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.security.NoSuchAlgorithmException;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.*;
import java.util.regex.*;
import java.util.stream.Stream;
import javax.net.ssl.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Watches the in-sync replicas, and the brokers and the controller that they depend on.
 *
 * <p>The essential call is {@code admin.describeTopics(names)}, which returns the replicas and the ISR of each
 * partition. However, only the active controller can change an ISR. Without a quorum, the metadata freezes, and a
 * cluster with two dead nodes can still report 48 of 48. This script therefore also polls the quorum and each node's
 * port. If the quorum doesn't respond and the metadata has stopped changing, the quorum is lost.
 *
 * <p>You can stop reading at "Shared code". The rest is generated, and only lets this file run alone.
 */
@Command(
        name = "watch-isr",
        header = {"./jbang watch-isr", "./jbang watch-isr --until in-sync --timeout 2m"},
        description =
                "Watches the in-sync replicas (ISR), the brokers and the active controller. The command says what is"
                    + " broken, starting with the worst partitions, and how far a recovery has come. It prints a line"
                    + " for every change until you press Ctrl-C.",
        footer = {
            "Terms in the output:",
            "  brokers  The IDs of the brokers that are registered and not fenced.",
            "  online   The partitions that have a leader. The others are offline.",
            "  URP      The under-replicated partitions, whose ISR lacks a replica.",
            "           A replica that a reassignment is adding doesn't count.",
            "  ports    How each node reacts to a request. 'answers 2,3, refuses 1' means",
            "           that nodes 2 and 3 respond, and nothing listens on node 1's port.",
            "           A 'silent' node doesn't respond, for example because it is paused.",
            "'controller not shown' means that there is one, but the query for it failed."
        })
public class WatchIsr implements Callable<Integer> {
    @Option(
            names = "--once",
            description =
                    "Print the current state and exit. Without --until, an unhealthy cluster isn't an error, but a"
                            + " missing --topic is.")
    boolean once;

    @Option(
            names = "--until",
            paramLabel = "CONDITION",
            description = "Exit as soon as the cluster reaches this state. The possible states are:"
                    + " ${COMPLETION-CANDIDATES}. The exit code is 15 if --timeout expires first.")
    Until until;

    @Option(
            names = "--topic",
            split = " *, *",
            paramLabel = "TOPIC,...",
            hideParamSyntax = true,
            description = "Watch only these topics (default: all topics).")
    Set<String> topics = new TreeSet<>();

    @Option(names = "--internal", description = "Include Kafka's internal topics, such as __consumer_offsets.")
    boolean internal;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description =
                    "How often to poll (default: 500ms). With --until, the interval is at most a second. In any case,"
                            + " the partitions of a large cluster are described less often.")
    Duration interval = Duration.ofMillis(500);

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    private Clients clients;

    public static void main(String... args) {
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new WatchIsr().runner().run(out, err, args);
    }

    Runner runner() {
        return new Runner(this, output, connection);
    }

    @Override
    public Integer call() throws Exception {
        clients = connection.resolve(output::say);
        Watcher watcher =
                new Watcher(this::currentClients, new Settings(topics, internal, interval, until != null && !once));

        Report report = new Report();
        Snapshot last;
        try (report) {
            if (once) {
                last = watcher.snapshot();
                report.printOnce(last);
            } else if (until != null) {
                last = watcher.await(until, connection.timeout, report);
            } else {
                last = watcher.watchUntil(new BrokenPipeDetector(output.out, output.json)::isBroken, report);
            }
        } catch (InterruptedException | InterruptException e) {
            report.sayInterrupted();
            return INTERRUPTED;
        }

        if (until != null && !until.test(last)) {
            throw missed("The cluster isn't in the state " + until, last);
        }
        if (once && until == null && !last.missingTopics().isEmpty()) {
            throw new Exit(
                    FAILED,
                    "The cluster has no topic " + Phrases.firstOf(last.missingTopics(), MAX_LISTED)
                            + ". Check --topic.");
        }
        if (until == Until.IN_SYNC) {
            report.sayWhatWasChecked(last, watcher.mayHideTopics(last));
        }
        return OK;
    }

    /** The lab's cluster may start after this command, and it writes its client properties only then. */
    private Clients currentClients() {
        if (connection.commandConfig == null) {
            clients = connection.resolve(repeatedWarning -> {});
        }
        return clients;
    }

    // ---- The engine ----

    /**
     * @param topics the topics to watch, or an empty set for all
     * @param waitsForCluster whether to keep polling if no broker is listening yet
     * @param injectsFaults whether the caller may pause or disconnect the nodes, so that it can trust their silence
     */
    public record Settings(
            Set<String> topics,
            boolean includesInternal,
            Duration interval,
            boolean waitsForCluster,
            boolean injectsFaults) {
        public Settings(Set<String> topics, boolean includesInternal, Duration interval, boolean waitsForCluster) {
            this(topics, includesInternal, interval, waitsForCluster, false);
        }
    }

    public interface Listener {
        /** The first snapshot is a change from {@link Snapshot#EMPTY}. */
        default void onChange(Snapshot before, Snapshot now) {}

        default void onSnapshot(Snapshot now) {}
    }

    /** Polls the metadata, the quorum and the ports in parallel, and combines the latest responses into snapshots. */
    private static final class Poller implements AutoCloseable {
        private static final int REQUEST_TIMEOUT_MS = 1_500;
        private static final int SLOW_REQUEST_TIMEOUT_MS = 5_000;
        private static final int PROBE_TIMEOUT_MS = 1_000;

        /** A broker that hears from the controller is never more than this many metadata records behind. */
        private static final int MAX_LAG_RECORDS = 10;

        /** If the metadata stalls for longer than any election, it is frozen even if all ports respond. */
        private static final int MAX_ELECTION_MS = 10_000;

        /** For this long after a controller has died, its last records may still be reaching the brokers. */
        private static final long PROPAGATION_NANOS = 1_000_000_000;

        /** The first requests to the quorum may be slow, and only a response can name a missing permission. */
        private static final int MIN_QUORUM_ATTEMPTS = 3;

        /** An active controller writes a record twice a second, even in an idle cluster. */
        private static final long MIN_STALL_NANOS = 2_000_000_000;

        private final Supplier<Clients> connection;
        private final Settings settings;
        private final TopicReader topicReader;
        private final RecoveryTracker recoveries = new RecoveryTracker();
        private final ExecutorService pool = Executors.newCachedThreadPool();
        private final Poll<Metadata> metadata = new Poll<>(this::requestMetadata);
        private final Poll<QuorumInfo> quorum = new Poll<>(this::requestQuorum);
        private final Poll<Void> sizes = new Poll<>(this::requestSizes);
        private final Map<Integer, Poll<Port>> ports = new TreeMap<>();
        private final Map<Integer, Node> endpoints = new ConcurrentHashMap<>();

        private volatile Clients clients;
        private volatile RoundTrip roundTrip = new RoundTrip(0);
        private volatile String brokerAddresses;
        private volatile String controllerAddresses = "";
        private volatile boolean areAllBrokersDown;
        private volatile long highestOffset = -1;
        private volatile long bootstrapNanos;
        private boolean trustsSilence;
        private int brokersTried;
        private int lastResponseMs;

        // A single advance may just mean that a more current broker responded, so progress takes two.
        private long lastAdvanceNanos = System.nanoTime();
        private long progressNanos = lastAdvanceNanos;

        /** When the metadata was last known to have stalled. A missing response alone doesn't show that. */
        private long stallSeenNanos = lastAdvanceNanos;

        /** One broker's view of the cluster, and its position in the metadata log at a certain time. */
        private record Metadata(List<Node> brokers, Topics topics, long offset, long askedNanos) {}

        Poller(Supplier<Clients> connection, Settings settings) {
            this.connection = connection;
            this.settings = settings;
            topicReader = new TopicReader(settings);
        }

        /** Returns false if the cluster that is awaited hasn't started yet. Call this until it returns true. */
        boolean findCluster() throws InterruptedException {
            clients = connection.get();
            brokerAddresses = settings.waitsForCluster
                    ? clients.usableAddresses(Endpoint.SILENT, Endpoint.CLOSED)
                    : clients.usableAddresses();

            bootstrapNanos = System.nanoTime();
            trustsSilence = settings.injectsFaults || LabCluster.isAt(clients.addresses());

            Optional<RoundTrip> measured = clients.findRoundTrip();
            roundTrip = measured.orElse(roundTrip);
            lastResponseMs = roundTrip.ms();
            return measured.isPresent() || !settings.waitsForCluster;
        }

        private Metadata requestMetadata(int timeoutMs) throws Exception {
            // Until the quorum has responded, only another broker can reveal that this one is isolated.
            if (quorum.latest == null && rejection(quorum.error).isEmpty() && brokersTried < quorum.failures) {
                brokersTried = quorum.failures;
                metadata.closeClient();
            }

            // In KRaft, the epoch of the finalized features is the broker's offset in the metadata log.
            Admin admin = metadata.client(() -> ConnectedAdmin.race(() -> newAdmin(), roundTrip));
            long knownOffset = quorum.latest == null ? highestOffset : quorum.latest.highWatermark();
            long askedNanos = System.nanoTime();
            var features = admin.describeFeatures(new DescribeFeaturesOptions().timeoutMs(timeoutMs));
            long offset =
                    features.featureMetadata().get().finalizedFeaturesEpoch().orElse(-1L);
            updateRoundTrip(millisSince(askedNanos));

            // An isolated broker keeps serving its old metadata. The next client may find another broker.
            if (metadata.latest != null && offset >= 0 && knownOffset - offset > MAX_LAG_RECORDS) {
                throw new IllegalStateException("The broker isn't receiving metadata from the controller.");
            }

            List<Node> brokers = ClusterNodes.brokers(admin, timeoutMs);
            boolean mayHaveController =
                    quorum.failures == 0 || rejection(quorum.error).isPresent();
            int controllerTimeoutMs = mayHaveController ? roundTrip.forHandshakeMs(REQUEST_TIMEOUT_MS) : 0;
            int topicTimeoutMs = metadata.latest == null ? limitMs() : timeoutMs;
            return new Metadata(
                    brokers, topicReader.read(admin, brokers, topicTimeoutMs, controllerTimeoutMs), offset, askedNanos);
        }

        /** The network can slow down during a watch. One late response doesn't count, because a JVM can pause. */
        private void updateRoundTrip(int responseMs) {
            roundTrip = new RoundTrip(Math.min(lastResponseMs, responseMs));
            lastResponseMs = responseMs;
        }

        private QuorumInfo requestQuorum(int timeoutMs) throws Exception {
            // Every other retry goes to the controllers, because a broker waits 30 s for a paused controller.
            String controllers = controllerAddresses;
            boolean asksControllers = quorum.failures % 2 == 1 && !controllers.isEmpty();
            Admin admin = quorum.client(() -> asksControllers
                    ? new ConnectedAdmin(clients.adminAt("bootstrap.controllers", controllers, limitMs()))
                    : ConnectedAdmin.race(this::newAdminForQuorum, roundTrip));

            var options = new DescribeMetadataQuorumOptions()
                    .timeoutMs(asksControllers ? roundTrip.forHandshakeMs(timeoutMs) : timeoutMs);
            try {
                QuorumInfo info =
                        admin.describeMetadataQuorum(options).quorumInfo().get();
                if (!Voters.isFollowed(info)) {
                    throw new LeaderNotAvailableException("The quorum's leader has lost its majority.");
                }
                return info;
            } catch (ExecutionException e) {
                // A starting controller reports the same error as ZooKeeper's brokers, and its client never recovers.
                if (e.getCause() instanceof UnsupportedVersionException && quorum.latest != null) {
                    throw new NetworkException("The controller hasn't loaded its metadata yet.", e);
                }
                throw e;
            }
        }

        private Void requestSizes(int timeoutMs) throws Exception {
            try {
                recoveries.measure(sizes.client(() -> ConnectedAdmin.race(this::newAdmin, roundTrip)), timeoutMs);
            } catch (ExecutionException e) {
                recoveries.forgetSizes(
                        e.getCause() instanceof AuthorizationException ? Progress.DENIED : Progress.UNKNOWN);
                throw e;
            }
            return null;
        }

        private Port probe(int id, int timeoutMs) throws IOException {
            try {
                if (Endpoint.isAnotherNode(endpoints.get(id), timeoutMs, clients.protocol())) {
                    throw new IOException("A different Kafka node responded on this port.");
                }
            } catch (SSLException e) {
                // A TLS alert is a sign of life too.
            }
            return Port.ANSWERS;
        }

        /** Starts the requests that aren't still running, and collects the responses that arrive by the deadline. */
        void poll(long deadlineNanos) throws InterruptedException {
            // After a timeout, a request gets more time if something else shows that its node is only slow.
            int requestMs = roundTrip.forRequestMs(REQUEST_TIMEOUT_MS);
            int probeMs = roundTrip.forRequestMs(PROBE_TIMEOUT_MS);
            Set<Integer> running = quorum.failures == 0 || isAdvancing() ? runningNodes() : Set.of();
            metadata.start(pool, requestMs, limitMs());
            if (metadata.latest != null || quorum.latest == null) {
                boolean isOnlySlow = isAdvancing() && quorum.failures >= MIN_QUORUM_ATTEMPTS;
                quorum.start(pool, requestMs, isOnlySlow ? limitMs() : requestMs);
            }
            ports.forEach((id, port) ->
                    port.start(pool, probeMs, running.contains(id) && port.failures > 1 ? limitMs() : probeMs));

            List<Poll<?>> polls = new ArrayList<>(List.of(metadata, quorum));
            polls.addAll(ports.values());
            for (Poll<?> poll : polls) {
                poll.collect(deadlineNanos);
            }
            sizes.collect(System.nanoTime());

            for (Poll<?> poll : List.of(metadata, quorum)) {
                boolean isTolerated = poll.error instanceof RetriableException
                        || rejection(poll.error).isPresent();
                boolean isPermanent = poll.error instanceof Exit || poll.error instanceof KafkaException;
                if (poll.latest == null && isPermanent && !isTolerated) {
                    throw (RuntimeException) poll.error;
                }
            }
            if (metadata.latest != null) {
                follow(metadata.latest);
            }
        }

        private void follow(Metadata latest) {
            if (latest.offset > highestOffset) {
                highestOffset = latest.offset;
                progressNanos = lastAdvanceNanos;
                lastAdvanceNanos = System.nanoTime();
            } else if (latest.askedNanos - lastAdvanceNanos > MIN_STALL_NANOS
                    && latest.askedNanos - stallSeenNanos > 0) {
                stallSeenNanos = latest.askedNanos;
            }

            // A broker can return with a new address.
            Set<Integer> ids = new TreeSet<>(voters().keySet());
            ids.addAll(ClusterNodes.ids(latest.brokers));
            voters().forEach(endpoints::putIfAbsent);
            latest.brokers.forEach(broker -> endpoints.put(broker.id(), broker));
            ports.keySet().retainAll(ids);
            ids.forEach(id -> ports.putIfAbsent(id, new Poll<>(timeoutMs -> probe(id, timeoutMs))));

            String responding = respondingAddresses(latest.brokers);
            brokerAddresses = responding.isEmpty() ? brokerAddresses : responding;
            controllerAddresses = respondingAddresses(voters().values());
            areAllBrokersDown = latest.brokers.stream().allMatch(broker -> hasFailed(broker.id()));

            // If most nodes are down, there may be no broker left to show the stall.
            boolean isOverdue = (metadata.running != null || metadata.failures > 0)
                    && millisSince(metadata.sinceNanos) > roundTrip.forHandshakeMs(REQUEST_TIMEOUT_MS);
            if (isOverdue && isMajorityDown() && !isCutOff()) {
                stallSeenNanos = System.nanoTime();
            }
        }

        boolean hasUntriedPorts() {
            return ports.values().stream().anyMatch(Poll::isUntried);
        }

        /** Returns true once every port has been tried, and it is known whether there is an active controller. */
        boolean isComplete() {
            if (ports.isEmpty() || hasUntriedPorts()) {
                return false;
            }
            return switch (judgeQuorum().status) {
                case NO_LEADER, UNKNOWN -> quorum.latest != null;
                case NOT_SHOWN -> quorum.latest != null || quorum.failures >= MIN_QUORUM_ATTEMPTS;
                default -> true;
            };
        }

        Snapshot snapshot() {
            Metadata latest = metadata.latest;
            if (latest == null) {
                String problem = "no metadata was received from " + clients.usableAddresses(Endpoint.SILENT)
                        + " within --timeout";
                throw Failures.unreachable(clients.clusterName(), problem);
            }

            Quorum state = judgeQuorum();
            Set<Integer> dedicated = voters().keySet();
            dedicated.removeAll(ClusterNodes.ids(latest.brokers));
            Map<Integer, Port> nodes = new TreeMap<>();
            ports.forEach((id, poll) -> {
                // Clients often can't reach a controller's port, which is harmless while it follows the leader.
                boolean isOutOfReach = dedicated.contains(id) && poll.latest == null;
                boolean isHarmless = isOutOfReach
                        && !state.isLeaderless()
                        && Voters.followers(quorum.latest).contains(id);
                if (!isHarmless) {
                    nodes.put(id, portOf(id));
                }
            });

            // The list of brokers omits those without this listener and, before Kafka 4.0, the fenced ones.
            Set<Integer> unfenced = new TreeSet<>();
            latest.brokers.stream().filter(broker -> !broker.isFenced()).forEach(broker -> unfenced.add(broker.id()));
            for (PartitionReplicas partition : latest.topics.partitions) {
                partition.replicas().forEach(dedicated::remove);
                if (partition.isr().size() > 1) {
                    unfenced.addAll(partition.isr());
                }
            }

            Set<Integer> serving = new TreeSet<>(unfenced);
            serving.removeIf(id -> nodes.get(id) != Port.ANSWERS || state.status == Status.LOST);
            trackRecoveries(latest.topics.partitions, serving);

            Set<Integer> running = state.isLeaderless() ? Set.of() : runningNodes();
            String time = Output.timestamp(Instant.now());
            return new Snapshot(
                    time, state, List.copyOf(unfenced), nodes, dedicated, running, latest.topics, recoveries.current());
        }

        private void trackRecoveries(List<PartitionReplicas> partitions, Set<Integer> serving) {
            recoveries.follow(partitions, serving);
            if (sizes.running != null) {
                return;
            }

            if (recoveries.isDue()) {
                sizes.start(pool, roundTrip.forHandshakeMs(SLOW_REQUEST_TIMEOUT_MS), limitMs());
            } else if (recoveries.current().isEmpty()) {
                sizes.closeClient();
            }
        }

        /** One failed request doesn't depose a leader, unless the leader's port has stopped responding too. */
        private Quorum judgeQuorum() {
            QuorumInfo known = quorum.latest;
            boolean isLeaderDown = false;
            if (known != null) {
                Poll<Port> port = ports.get(known.leaderId());
                isLeaderDown = port != null && port.latest != null && portOf(known.leaderId()) != Port.ANSWERS;
                boolean hasJustResponded = quorum.failures == 0 && quorum.running == null;
                if (hasJustResponded || quorum.failures < 2 && !isLeaderDown) {
                    return Quorum.ledBy(known.leaderId(), known.leaderEpoch());
                }
            }

            if (isCutOff()) {
                return new Quorum(Status.UNKNOWN, -1, -1, quorum.since, known == null);
            }

            // A request that only times out may have been slow, so a missing leader takes further evidence.
            boolean lacksLeader = isLeaderDown
                    || isMajorityDown()
                    || isStalled()
                    || quorum.error instanceof LeaderNotAvailableException;
            Status withoutProgress = lacksLeader ? Status.NO_LEADER : Status.UNKNOWN;
            Status status = rejection(quorum.error).orElse(isAdvancing() ? Status.NOT_SHOWN : withoutProgress);
            if (status != Status.ZOOKEEPER && isFrozen()) {
                status = Status.LOST;
            }
            return new Quorum(status, -1, -1, quorum.since, known == null);
        }

        /** Metadata that advances proves that there is a controller, even if the request doesn't reach it. */
        private boolean isAdvancing() {
            return progressNanos - quorum.sinceNanos > PROPAGATION_NANOS;
        }

        private boolean isStalled() {
            return quorum.failures > 0 && stallSeenNanos - progressNanos > 0;
        }

        private boolean isFrozen() {
            long responding =
                    voterIds().stream().filter(id -> portOf(id) == Port.ANSWERS).count();
            long limitMs = responding * 2 <= voterIds().size() ? 2 * REQUEST_TIMEOUT_MS : MAX_ELECTION_MS;

            long stallNanos = Math.min(stallSeenNanos - progressNanos, stallSeenNanos - quorum.sinceNanos);
            return quorum.failures > 0 && TimeUnit.NANOSECONDS.toMillis(stallNanos) > limitMs;
        }

        /** A controller's port that has never responded may be behind a firewall. */
        private boolean isMajorityDown() {
            List<Integer> brokers = ClusterNodes.ids(metadata.latest.brokers);
            long down = voterIds().stream()
                    .filter(id -> hasFailed(id) && (brokers.contains(id) || ports.get(id).latest != null))
                    .count();
            return down * 2 >= voterIds().size() || areAllBrokersDown && controllerAddresses.isEmpty();
        }

        private boolean hasFailed(int id) {
            return !ports.get(id).isUntried() && portOf(id) != Port.ANSWERS;
        }

        private Set<Integer> voterIds() {
            return voters().isEmpty() ? ports.keySet() : voters().keySet();
        }

        /** If the quorum doesn't say who is running, a broker counts as alive until it is fenced. */
        private Set<Integer> runningNodes() {
            if (quorum.latest != null && quorum.failures == 0) {
                return Voters.runningNodes(quorum.latest);
            }
            List<Node> brokers = metadata.latest == null ? List.of() : metadata.latest.brokers;
            return brokers.stream()
                    .filter(broker -> !broker.isFenced())
                    .map(Node::id)
                    .collect(toSet());
        }

        /** If nothing arrives from a remote cluster, the likeliest cause is this client's own network. */
        private boolean isCutOff() {
            boolean isAnySilent = ports.values().stream()
                    .anyMatch(port ->
                            port.latest != null && port.error != null && !(port.error instanceof ConnectException));
            return !trustsSilence && isAnySilent && ports.values().stream().allMatch(port -> port.failures > 0);
        }

        /** Recognizes the errors with which a working cluster declines to describe its quorum. */
        private static Optional<Status> rejection(Throwable error) {
            if (error instanceof UnsupportedVersionException) {
                return Optional.of(Status.ZOOKEEPER);
            }
            return error instanceof ClusterAuthorizationException ? Optional.of(Status.DENIED) : Optional.empty();
        }

        /** A listener that isn't Kafka counts as a closed port, and one slow response doesn't count as silence. */
        private Port portOf(int id) {
            Poll<Port> poll = ports.get(id);
            if (poll.error instanceof ConnectException || poll.error instanceof ProtocolException) {
                return Port.REFUSES;
            }
            return poll.failures > 1 || poll.latest == null ? Port.SILENT : poll.latest;
        }

        private String respondingAddresses(Collection<Node> nodes) {
            var responding = nodes.stream().filter(node -> portOf(node.id()) == Port.ANSWERS);
            return responding.map(Endpoint::address).collect(joining(","));
        }

        private Map<Integer, Node> voters() {
            return quorum.latest == null ? new TreeMap<>() : Voters.endpoints(quorum.latest);
        }

        private int limitMs() {
            return Math.max(REQUEST_TIMEOUT_MS, clients.timeoutMs());
        }

        private Admin newAdmin() {
            // The only bootstrap server that responded may have died before it named the other brokers.
            if (metadata.latest == null
                    && millisSince(bootstrapNanos) > roundTrip.forHandshakeMs(SLOW_REQUEST_TIMEOUT_MS)) {
                brokerAddresses = clients.usableAddresses(Endpoint.SILENT, Endpoint.CLOSED);
                bootstrapNanos = System.nanoTime();
            }
            return clients.adminAt("bootstrap.servers", brokerAddresses, limitMs());
        }

        /** Waiting for a broker would keep the next attempt from asking the controllers. */
        private Admin newAdminForQuorum() {
            if (areAllBrokersDown) {
                throw new NetworkException("No broker responds.");
            }
            return newAdmin();
        }

        @Override
        public void close() {
            pool.shutdownNow();
            List.of(metadata, quorum, sizes).forEach(Poll::end);
        }
    }

    /** A repeated request. Each has its own client, because a paused controller blocks a whole connection. */
    private static final class Poll<T> {
        private interface Request<T> {
            T send(int timeoutMs) throws Exception;
        }

        private final Request<T> request;
        private Future<T> running;
        private ConnectedAdmin client;
        private boolean hasEnded;
        private int timeoutMs;
        private volatile int durationMs;
        private volatile T latest;

        // These describe the attempts after the latest response, and when the first of them began.
        private volatile int failures;
        private volatile Throwable error;
        private Instant since;
        private long sinceNanos;

        Poll(Request<T> request) {
            this.request = request;
        }

        /** Each timeout doubles the time for the next attempt. That time shrinks when the responses are fast again. */
        void start(ExecutorService pool, int usualTimeoutMs, int maxRetryTimeoutMs) {
            if (running != null) {
                return;
            }

            if (failures == 0) {
                since = Instant.now();
                sinceNanos = System.nanoTime();
            }
            long neededMs = failures == 0
                    ? Math.min(2L * durationMs, timeoutMs)
                    : Math.min(2L * Math.min(durationMs, timeoutMs), maxRetryTimeoutMs);
            timeoutMs = (int) Math.max(usualTimeoutMs, neededMs);

            running = pool.submit(() -> {
                long startNanos = System.nanoTime();
                try {
                    return request.send(timeoutMs);
                } finally {
                    durationMs = millisSince(startNanos);
                }
            });
        }

        void collect(long deadlineNanos) throws InterruptedException {
            if (running == null) {
                return;
            }

            try {
                latest = running.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);

                failures = 0;
                error = null;
            } catch (ExecutionException e) {
                error = e.getCause() instanceof ExecutionException inner ? inner.getCause() : e.getCause();
                countFailure();
            } catch (java.util.concurrent.TimeoutException stillRunning) {
                return;
            }
            running = null;
        }

        /** A client keeps waiting for a paused node, so it is replaced unless the cluster has declined the request. */
        private synchronized void countFailure() {
            failures++;
            if (Poller.rejection(error).isEmpty()) {
                closeClient();
            }
        }

        boolean isUntried() {
            return latest == null && failures == 0;
        }

        Admin client(Callable<ConnectedAdmin> connector) throws Exception {
            ConnectedAdmin current = client == null ? connector.call() : client;
            synchronized (this) {
                client = current;
                if (hasEnded) {
                    closeClient();
                }
            }
            return current.admin();
        }

        synchronized void closeClient() {
            if (client != null) {
                client.close();
                client = null;
            }
        }

        synchronized void end() {
            hasEnded = true;
            closeClient();
        }
    }

    /** Reads the partitions, and adds their min ISRs and reassignments. The more a request costs, the rarer it is. */
    private static final class TopicReader {
        private static final int MIN_REFRESH_MS = 5_000;
        private static final int SETTINGS_REFRESH_MS_PER_TOPIC = 30;

        /** A response may take this many times as long as the previous one. */
        private static final int SLOWDOWN_TOLERATED = 3;

        private final Settings settings;
        private final AtomicBoolean isUrgent = new AtomicBoolean();

        /** The settings cost a broker more than the partitions do, and a single look rarely needs all of them. */
        private volatile boolean skipsHealthyTopics;

        private Topics latest;
        private List<Node> latestBrokers;
        private long latestNanos;
        private volatile int describeMs;

        private MinIsrs minIsrs;
        private MinIsrCap cap = MinIsrCap.UNKNOWN;
        private Set<String> topicsWithSettings = Set.of();
        private long settingsNanos;
        private int settingsMs;

        /** The replicas that each partition had when it was last known which of them were being added. */
        private Map<TopicPartition, List<Integer>> explainedReplicas = Map.of();

        private Reassignments reassignments = new Reassignments(Map.of());
        private Throwable reassignmentError;
        private long reassignmentsNanos;
        private int reassignmentsMs;

        TopicReader(Settings settings) {
            this.settings = settings;
        }

        /**
         * Returns the previous result if it is recent enough, and no broker has come or gone.
         *
         * @param controllerTimeoutMs the timeout for a request to the controller, or 0 if there seems to be none
         */
        Topics read(Admin admin, List<Node> brokers, int timeoutMs, int controllerTimeoutMs) throws Exception {
            boolean isRecent = brokers.equals(latestBrokers)
                    && millisSince(latestNanos) < latest.pause().toMillis();
            if (!isUrgent.getAndSet(false) && isRecent) {
                return latest;
            }

            long startNanos = System.nanoTime();
            var described = describeTopics(admin, Math.max(timeoutMs, SLOWDOWN_TOLERATED * describeMs));
            describeMs = millisSince(startNanos);

            List<PartitionReplicas> partitions = new ArrayList<>(Topics.of(described).partitions);
            Set<Gap> gaps = EnumSet.noneOf(Gap.class);
            addReassignments(admin, partitions, controllerTimeoutMs).ifPresent(gaps::add);

            // If the brokers cap the min ISR, a partition with a full ISR meets it.
            if (skipsHealthyTopics && latest == null && !brokers.isEmpty()) {
                cap = MinIsrCap.query(admin, brokers.get(0).id(), timeoutMs);
            }
            boolean skips = skipsHealthyTopics && cap == MinIsrCap.CAPPED;
            if (skips) {
                gaps.add(Gap.MIN_ISR_SKIPPED);
            }
            var needed = partitions.stream().filter(partition -> !skips || !partition.hasFullIsr());
            addMinIsrs(admin, needed.map(PartitionReplicas::topic).collect(toSet()), partitions, timeoutMs)
                    .ifPresent(gaps::add);

            latest = new Topics(described, partitions, gaps);
            latestBrokers = brokers;
            latestNanos = System.nanoTime();
            return latest;
        }

        /** A topic that the user has named, but that doesn't exist, gets an empty list. */
        private Map<String, List<TopicPartitionInfo>> describeTopics(Admin admin, int timeoutMs) throws Exception {
            Set<String> names = settings.topics;
            if (names.isEmpty()) {
                var options = new ListTopicsOptions()
                        .listInternal(settings.includesInternal)
                        .timeoutMs(timeoutMs);
                names = admin.listTopics(options).names().get();
            }

            Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
            settings.topics.forEach(name -> topics.put(name, List.of()));
            var responses = admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(timeoutMs));
            for (var topic : responses.topicNameValues().entrySet()) {
                try {
                    topics.put(topic.getKey(), topic.getValue().get().partitions());
                } catch (ExecutionException e) {
                    Errors error = Errors.forException(e.getCause());
                    if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
                        String problem = "The principal isn't authorized to see topic " + topic.getKey();
                        throw new Exit(FAILED, problem + ". Grant it DESCRIBE on the topic.");
                    } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION && error != Errors.INVALID_TOPIC_EXCEPTION) {
                        throw e;
                    }
                }
            }
            return topics;
        }

        private Optional<Gap> addMinIsrs(
                Admin admin, Set<String> names, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {

            int refreshMs = Math.max(MIN_REFRESH_MS, SETTINGS_REFRESH_MS_PER_TOPIC * names.size());
            if (minIsrs == null
                    || millisSince(settingsNanos)
                            > (minIsrs.hasFailure(RetriableException.class) ? MIN_REFRESH_MS : refreshMs)) {
                long startNanos = System.nanoTime();
                MinIsrs fresh = MinIsrs.query(admin, names, Math.max(timeoutMs, SLOWDOWN_TOLERATED * settingsMs));
                minIsrs = minIsrs == null ? fresh : minIsrs.updatedWith(fresh, names);
                settingsMs = millisSince(startNanos);
                settingsNanos = System.nanoTime();
                updateCap(admin, partitions, timeoutMs);
            } else if (!topicsWithSettings.containsAll(names)) {
                List<String> added = names.stream()
                        .filter(name -> !topicsWithSettings.contains(name))
                        .toList();
                minIsrs = minIsrs.updatedWith(MinIsrs.query(admin, added, timeoutMs), names);
                updateCap(admin, partitions, timeoutMs);
            }
            topicsWithSettings = names;

            partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
            return minIsrs.hasFailure(AuthorizationException.class)
                    ? Optional.of(Gap.MIN_ISR_DENIED)
                    : Optional.empty();
        }

        private void updateCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            if (cap != MinIsrCap.CAPPED) {
                cap = minIsrs.queryCap(admin, partitions, timeoutMs);
            }
        }

        /** A reassignment starts by extending the list of replicas, so an ordinary failure needs no request. */
        private Optional<Gap> addReassignments(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            boolean isDue = millisSince(reassignmentsNanos) > MIN_REFRESH_MS;
            boolean isNeeded = partitions.stream().allMatch(partition -> isExplained(partition))
                    ? isDue && !reassignments.byPartition().isEmpty()
                    : isDue || reassignmentError == null;
            boolean isFresh = isNeeded && timeoutMs > 0 && queryReassignments(admin, timeoutMs);

            explainedReplicas = partitions.stream()
                    .filter(partition -> isFresh || isExplained(partition))
                    .collect(toMap(PartitionReplicas::partition, PartitionReplicas::replicas));
            partitions.replaceAll(partition -> partition.hasFullIsr() ? partition : reassignments.applyTo(partition));

            if (explainedReplicas.size() == partitions.size()) {
                return Optional.empty();
            }
            boolean isDenied = reassignmentError instanceof AuthorizationException;
            return Optional.of(isDenied ? Gap.REASSIGNMENTS_DENIED : Gap.REASSIGNMENTS_UNKNOWN);
        }

        private boolean isExplained(PartitionReplicas partition) {
            return partition.hasFullIsr() || partition.replicas().equals(explainedReplicas.get(partition.partition()));
        }

        private boolean queryReassignments(Admin admin, int timeoutMs) throws InterruptedException {
            long startNanos = System.nanoTime();
            try {
                int extraMs = Math.min(reassignmentsMs, SLOWDOWN_TOLERATED * timeoutMs);
                reassignments = Reassignments.query(admin, timeoutMs + extraMs);
                reassignmentError = null;
            } catch (ExecutionException e) {
                reassignmentError = e.getCause();
            }
            reassignmentsMs = millisSince(startNanos);
            reassignmentsNanos = System.nanoTime();
            return reassignmentError == null;
        }
    }

    /**
     * Estimates how much data each live broker lacks, by comparing the sizes of its replicas with their leaders'.
     * Retention and compaction run separately on each broker, so even replicas that are in sync can differ in size.
     */
    private static final class RecoveryTracker {
        private static final int INTERVAL_MS = 5_000;

        /** The partitions in which each live broker is behind a live leader. */
        private Map<Integer, List<PartitionReplicas>> behind = Map.of();

        private final Map<Integer, Recovery> measured = new HashMap<>();
        private long measuredNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS);

        synchronized void follow(List<PartitionReplicas> partitions, Set<Integer> serving) {
            behind = new TreeMap<>();
            for (PartitionReplicas partition : partitions) {
                for (int id : partition.replicas()) {
                    if (!partition.isr().contains(id) && serving.contains(id) && serving.contains(partition.leader())) {
                        behind.computeIfAbsent(id, any -> new ArrayList<>()).add(partition);
                    }
                }
            }
            measured.keySet().retainAll(behind.keySet());
        }

        /** Returns true if it is time to call {@link #measure}. */
        synchronized boolean isDue() {
            return !behind.isEmpty() && millisSince(measuredNanos) >= INTERVAL_MS;
        }

        synchronized List<Recovery> current() {
            List<Recovery> all = new ArrayList<>();
            behind.forEach((id, partitions) -> {
                Recovery last = measured.getOrDefault(id, Recovery.withoutSize(id, 0, Progress.MEASURING));
                all.add(new Recovery(id, partitions.size(), last.progress, last.bytes, last.bytesPerSecond));
            });
            return all;
        }

        synchronized void forgetSizes(Progress reason) {
            behind.forEach((id, partitions) -> measured.put(id, Recovery.withoutSize(id, partitions.size(), reason)));
            measuredNanos = System.nanoTime();
        }

        void measure(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
            Map<Integer, List<PartitionReplicas>> wanted;
            synchronized (this) {
                wanted = behind;
            }
            Set<Integer> brokers = new TreeSet<>(wanted.keySet());
            wanted.values().forEach(partitions -> partitions.forEach(partition -> brokers.add(partition.leader())));

            Map<Integer, Collection<LogDirDescription>> logDirs = new HashMap<>();
            var responses = admin.describeLogDirs(brokers, new DescribeLogDirsOptions().timeoutMs(timeoutMs));
            responses.allDescriptions().get().forEach((id, byPath) -> logDirs.put(id, byPath.values()));

            synchronized (this) {
                for (var node : wanted.entrySet()) {
                    Recovery unknown =
                            Recovery.withoutSize(node.getKey(), node.getValue().size(), Progress.UNKNOWN);
                    measured.put(
                            node.getKey(),
                            estimate(node.getKey(), node.getValue(), logDirs).orElse(unknown));
                }
                measuredNanos = System.nanoTime();
            }
        }

        private Optional<Recovery> estimate(
                int node, List<PartitionReplicas> partitions, Map<Integer, Collection<LogDirDescription>> logDirs) {

            boolean hasFailedDisk = logDirs.get(node).stream().anyMatch(logDir -> logDir.error() != null);
            long bytes = 0;
            for (PartitionReplicas partition : partitions) {
                Optional<Long> own = sizeOf(partition, logDirs.get(node));
                Optional<Long> full = sizeOf(partition, logDirs.getOrDefault(partition.leader(), List.of()));
                if (own.isEmpty() && hasFailedDisk) {
                    return Optional.of(Recovery.withoutSize(node, partitions.size(), Progress.OFFLINE_DIRECTORY));
                } else if (full.isEmpty()) {
                    return Optional.empty();
                }
                bytes += Math.max(0, full.get() - own.orElse(0L));
            }

            Recovery previous = measured.get(node);
            if (previous == null || previous.bytes == null) {
                return Optional.of(new Recovery(node, partitions.size(), Progress.FIRST_ESTIMATE, bytes, null));
            }

            long perSecond = (previous.bytes - bytes) * 1000 / millisSince(measuredNanos);
            Progress direction = perSecond > 0 ? Progress.SHRINKING : Progress.GROWING;
            return Optional.of(new Recovery(
                    node,
                    partitions.size(),
                    perSecond == 0 ? Progress.UNCHANGED : direction,
                    bytes,
                    Math.abs(perSecond)));
        }

        /** A future replica is a copy that is moving to another directory of the same broker. */
        private static Optional<Long> sizeOf(PartitionReplicas partition, Collection<LogDirDescription> logDirs) {
            return logDirs.stream()
                    .map(logDir -> logDir.replicaInfos().get(partition.partition()))
                    .filter(replica -> replica != null && !replica.isFuture())
                    .map(replica -> replica.size())
                    .findFirst();
        }
    }

    private static int millisSince(long startNanos) {
        return (int) Math.min(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), Integer.MAX_VALUE);
    }

    /** Takes snapshots at an interval, and reports the changes. Use it for one watch or one wait at a time. */
    public static final class Watcher {
        /** A complete snapshot takes a few polls, so a single one is taken at a short interval. */
        private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(20);

        /** The first snapshot and a confirmation don't wait for a long interval. */
        private static final Duration PROMPT_INTERVAL = Duration.ofMillis(100);

        /** With a longer interval, a wait could miss a state that passes. */
        private static final Duration MAX_WAIT_INTERVAL = Duration.ofSeconds(1);

        /** A condition that holds at the deadline gets at least this long for its confirmation. */
        private static final Duration MIN_CONFIRMATION_GRACE = Duration.ofSeconds(5);

        private final Supplier<Clients> connection;
        private final Settings settings;
        private volatile Duration interval;

        private Snapshot reported = Snapshot.EMPTY;
        private Snapshot reportedBefore = Snapshot.EMPTY;
        private boolean isSingleLook;
        private boolean isInDoubt;
        private Duration confirmationGrace;

        private enum Next {
            POLL_LATER,
            CONFIRM,
            STOP
        }

        /** The connection is requested again until the cluster has responded. */
        public Watcher(Supplier<Clients> connection, Settings settings) {
            this.connection = connection;
            this.settings = settings;
            interval = settings.interval;
        }

        /** Another thread may call this during a watch. */
        public void setInterval(Duration interval) {
            this.interval = interval;
        }

        /** If a broker is catching up, this also waits for the first estimate. */
        public Snapshot snapshot() throws InterruptedException {
            interval = SNAPSHOT_INTERVAL;
            isSingleLook = true;
            long deadlineNanos = System.nanoTime() + connection.get().timeout().toNanos();
            return poll(deadlineNanos, new Listener() {}, (now, isComplete) -> {
                if (System.nanoTime() - deadlineNanos > 0) {
                    return Next.STOP;
                }

                // A dead broker that isn't fenced yet affects partitions whose ISR is still full.
                boolean hasSkipped = now.watched.gaps.contains(Gap.MIN_ISR_SKIPPED);
                if (hasSkipped && now.hasRespondingBroker() && !Collections.disjoint(now.downBrokers(), now.brokers)) {
                    return Next.CONFIRM;
                }

                boolean isMeasuring = now.recoveries.stream().anyMatch(each -> each.progress == Progress.MEASURING);
                return isMeasuring ? Next.POLL_LATER : Next.STOP;
            });
        }

        public Snapshot watchUntil(BooleanSupplier isDone, Listener listener) throws InterruptedException {
            isSingleLook = false;
            long deadlineNanos = System.nanoTime() + connection.get().timeout().toNanos();
            return poll(
                    deadlineNanos, listener, (now, isComplete) -> isDone.getAsBoolean() ? Next.STOP : Next.POLL_LATER);
        }

        /**
         * The condition must hold for two responses in a row, because one may come from a broker that lags. The wait
         * fails only after a last look at the deadline.
         */
        public Snapshot await(Predicate<Snapshot> condition, Duration timeout, Listener listener)
                throws InterruptedException {
            isSingleLook = false;
            interval = Collections.min(List.of(interval, MAX_WAIT_INTERVAL));
            long deadlineNanos = System.nanoTime() + timeout.toNanos();

            // Snapshots share their topics until a new response arrives.
            Set<Topics> confirmations = Collections.newSetFromMap(new IdentityHashMap<>());
            Set<Topics> seenLate = Collections.newSetFromMap(new IdentityHashMap<>());
            return poll(deadlineNanos, listener, (now, isComplete) -> {
                boolean holds = condition.test(now);
                if (holds && isComplete) {
                    confirmations.add(now.watched);
                } else {
                    confirmations.clear();
                }

                // If no broker is left, no second response can arrive.
                if (confirmations.size() >= (now.hasRespondingBroker() ? 2 : 1)) {
                    return Next.STOP;
                }

                long lateNanos = System.nanoTime() - deadlineNanos;
                if (lateNanos > 0) {
                    seenLate.add(now.watched);
                    boolean isRefuted = !holds && (seenLate.size() > 1 || !now.hasRespondingBroker());
                    if (isRefuted || lateNanos > confirmationGrace.toNanos()) {
                        String goal = condition instanceof Until ? "the state " + condition : "the expected state";
                        throw missed("The cluster didn't reach " + goal + " within " + timeout.toMillis() + " ms", now);
                    }
                }
                return holds || lateNanos > 0 ? Next.CONFIRM : Next.POLL_LATER;
            });
        }

        /** After the deadline, a snapshot is used even if the state of the quorum is unknown. */
        private Snapshot poll(long deadlineNanos, Listener listener, BiFunction<Snapshot, Boolean, Next> decision)
                throws InterruptedException {
            try (Poller poller = new Poller(connection, settings)) {
                poller.topicReader.skipsHealthyTopics = isSingleLook;
                while (!poller.findCluster() && System.nanoTime() - deadlineNanos < 0) {
                    Thread.sleep(PROMPT_INTERVAL.toMillis());
                }

                Next next = Next.CONFIRM;
                while (true) {
                    long startNanos = System.nanoTime();
                    poller.poll(startNanos + intervalBefore(next).toNanos());

                    boolean isComplete = poller.isComplete();
                    if (isComplete || System.nanoTime() - deadlineNanos > 0 && !poller.hasUntriedPorts()) {
                        confirmationGrace = MIN_CONFIRMATION_GRACE
                                .plusMillis(2L * poller.topicReader.describeMs)
                                .plusMillis(poller.roundTrip.forHandshakeMs(0));
                        Snapshot now = poller.snapshot();
                        report(now, listener);
                        next = decision.apply(now, isComplete);
                        if (next == Next.STOP) {
                            return now;
                        } else if (next == Next.CONFIRM) {
                            poller.topicReader.skipsHealthyTopics = false;
                            poller.topicReader.isUrgent.set(true);
                        }
                    }
                    TimeUnit.NANOSECONDS.sleep(startNanos + intervalBefore(next).toNanos() - System.nanoTime());
                }
            }
        }

        private Duration intervalBefore(Next next) {
            return next == Next.CONFIRM ? Collections.min(List.of(interval, PROMPT_INTERVAL)) : interval;
        }

        /** A return to the previous state may come from a broker that lags, so the next poll has to confirm it. */
        private void report(Snapshot now, Listener listener) {
            isInDoubt = !isInDoubt && now.hasSameStateAs(reportedBefore);
            if (!isInDoubt && !now.hasSameStateAs(reported)) {
                listener.onChange(reported, now);
                reportedBefore = reported;
                reported = now;
            }
            listener.onSnapshot(now);
        }

        /** Kafka silently omits the topics that an ACL hides, although it lists their log directories. */
        public boolean mayHideTopics(Snapshot now) throws ExecutionException, InterruptedException {
            if (now.total().partitions > 0) {
                return mayHaveAuthorizer(now);
            }

            try (Admin admin = connection.get().admin(Map.of())) {
                return ClusterNodes.topicsOnDisk(admin, now.brokers).stream()
                        .anyMatch(topic -> settings.includesInternal || !Topic.isInternal(topic));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthorizationException) {
                    return true;
                }
                throw e;
            }
        }

        private boolean mayHaveAuthorizer(Snapshot now) throws InterruptedException {
            Clients clients = connection.get();
            RoundTrip roundTrip = clients.measureRoundTrip();
            int timeoutMs = roundTrip.forHandshakeMs(Poller.REQUEST_TIMEOUT_MS);
            try (Admin admin = clients.adminAt("bootstrap.servers", clients.addresses(), timeoutMs)) {
                var config = ClusterNodes.settings(admin, now.brokers.get(0), timeoutMs);
                return !"".equals(config.get("authorizer.class.name"));
            }
        }
    }

    /**
     * The watched topics, as one response describes them.
     *
     * @param partitions the same partitions, with their min ISRs and reassignments
     */
    public record Topics(
            Map<String, List<TopicPartitionInfo>> described, List<PartitionReplicas> partitions, Set<Gap> gaps) {
        private static final int PARTITIONS_PER_SECOND = 2_000;
        private static final int MAX_PAUSE_MS = 15_000;

        /** Returns the topics without their min ISRs and reassignments. */
        public static Topics of(Map<String, List<TopicPartitionInfo>> described) {
            List<PartitionReplicas> partitions = new ArrayList<>();
            described.forEach(
                    (topic, infos) -> infos.forEach(info -> partitions.add(PartitionReplicas.of(topic, info))));
            return new Topics(described, partitions, Set.of());
        }

        /** Returns how long to wait before the next request, so that watching a large cluster doesn't burden it. */
        public Duration pause() {
            return Duration.ofMillis(Math.min(partitions.size() * 1000L / PARTITIONS_PER_SECOND, MAX_PAUSE_MS));
        }
    }

    /** A reason why the partitions' states may be incomplete. */
    public enum Gap {
        /** The min ISR was read only for the topics in which an ISR lacks a replica. */
        MIN_ISR_SKIPPED,
        MIN_ISR_DENIED,
        REASSIGNMENTS_DENIED,
        REASSIGNMENTS_UNKNOWN
    }

    /**
     * A live broker that is behind in some partitions.
     *
     * @param bytes an estimate of the data that the broker lacks, or null
     * @param bytesPerSecond how fast that estimate is shrinking or growing, or null
     */
    public record Recovery(int node, int partitions, Progress progress, Long bytes, Long bytesPerSecond) {
        static Recovery withoutSize(int node, int partitions, Progress progress) {
            return new Recovery(node, partitions, progress, null, null);
        }
    }

    public enum Progress {
        MEASURING,
        FIRST_ESTIMATE,
        SHRINKING,
        UNCHANGED,
        GROWING,
        OFFLINE_DIRECTORY,
        DENIED,
        UNKNOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The state of the cluster at one time.
     *
     * @param brokers the brokers that are registered and not fenced
     * @param controllers the voters that aren't brokers
     * @param running the nodes that count as alive, even if this client can't reach them
     */
    public record Snapshot(
            String ts,
            Quorum quorum,
            List<Integer> brokers,
            Map<Integer, Port> nodes,
            Set<Integer> controllers,
            Set<Integer> running,
            Topics watched,
            List<Recovery> recoveries) {
        static final Snapshot EMPTY = new Snapshot("", Quorum.ledBy(0, -1), List.of(), Map.of(), Set.of(), Map.of());

        /** Creates a snapshot from the metadata and the ports alone. */
        public Snapshot(
                String ts,
                Quorum quorum,
                List<Integer> brokers,
                Map<Integer, Port> nodes,
                Set<Integer> controllers,
                Map<String, List<TopicPartitionInfo>> topics) {
            this(ts, quorum, brokers, nodes, controllers, Set.of(), Topics.of(topics), List.of());
        }

        public Map<String, List<TopicPartitionInfo>> topics() {
            return watched.described;
        }

        public int controller() {
            return quorum.controller;
        }

        /** Returns false if the metadata is frozen, and therefore only the last known state. */
        public boolean alive() {
            return quorum.status != Status.LOST;
        }

        public Stream<TopicPartitionInfo> partitions() {
            return topics().values().stream().flatMap(List::stream);
        }

        public ReplicaCounts total() {
            return ReplicaCounts.of(watched.partitions);
        }

        public Map<String, ReplicaCounts> countsByTopic() {
            var byTopic = watched.partitions.stream().collect(groupingBy(partition -> partition.topic()));
            Map<String, ReplicaCounts> counts = new TreeMap<>();
            topics().keySet()
                    .forEach(name -> counts.put(name, ReplicaCounts.of(byTopic.getOrDefault(name, List.of()))));
            return counts;
        }

        /** Returns the unhealthy partitions, worst first. Unlike the counts, this doesn't wait for any fencing. */
        public List<AffectedPartition> affected() {
            return AffectedPartition.worstFirst(watched.partitions, downBrokers(), alive());
        }

        /** The topics that don't exist come first. The others are in the order of their worst partitions. */
        public List<String> topicsWorstFirst() {
            Set<String> names = new LinkedHashSet<>(missingTopics());
            affected().forEach(partition -> names.add(partition.topic()));
            reassigned().forEach(partition -> names.add(partition.topic()));
            names.addAll(new TreeSet<>(topics().keySet()));
            return List.copyOf(names);
        }

        List<String> missingTopics() {
            return topics().keySet().stream()
                    .filter(name -> topics().get(name).isEmpty())
                    .toList();
        }

        List<PartitionReplicas> reassigned() {
            return watched.partitions.stream()
                    .filter(partition -> !partition.adding().isEmpty())
                    .toList();
        }

        /** Before Kafka 4.0, a fenced broker appears only in the lists of replicas. */
        public Set<Integer> allBrokers() {
            Set<Integer> all = new TreeSet<>(nodes.keySet());
            all.removeAll(controllers);
            watched.partitions.forEach(partition -> all.addAll(partition.replicas()));
            return all;
        }

        /** A broker that only this client can't reach still serves its replicas. */
        Set<Integer> downBrokers() {
            Set<Integer> down = allBrokers();
            down.removeIf(id -> !isFenced(id) && (responds(id) || running.contains(id)));
            return down;
        }

        Map<NodeProblem, List<Integer>> nodeProblems() {
            Set<Integer> down = downBrokers();
            Set<Integer> troubled = new TreeSet<>(down);
            nodes.keySet().stream().filter(id -> !responds(id)).forEach(troubled::add);

            Function<Integer, NodeProblem> problem = id -> down.contains(id) ? problemOfBroker(id) : NodeProblem.SILENT;
            return troubled.stream().collect(groupingBy(problem, TreeMap::new, toList()));
        }

        /** Silence alone doesn't prove that a broker is down, because the network may be at fault. */
        private NodeProblem problemOfBroker(int id) {
            Port port = nodes.get(id);
            if (port == Port.ANSWERS || port != Port.REFUSES && running.contains(id)) {
                return NodeProblem.FENCED;
            }
            return port == Port.SILENT && !isFenced(id) ? NodeProblem.SILENT : NodeProblem.DOWN;
        }

        /** A broker that lacks the client's listener isn't probed, so its registration has to be trusted. */
        public boolean responds(int id) {
            return nodes.getOrDefault(id, Port.ANSWERS) == Port.ANSWERS;
        }

        boolean hasRespondingBroker() {
            return brokers.stream().anyMatch(this::responds);
        }

        /** Returns the number of ISRs that each broker is in. */
        public Map<Integer, Integer> isrs() {
            var members = partitions().flatMap(partition -> partition.isr().stream());
            return members.collect(toMap(Node::id, member -> 1, Integer::sum, TreeMap::new));
        }

        List<Integer> nodesWith(Port state) {
            return nodes.keySet().stream().filter(id -> nodes.get(id) == state).toList();
        }

        boolean isFenced(int id) {
            return !brokers.contains(id) && !controllers.contains(id);
        }

        /** A dead broker stays in the ISR until it is fenced. A broker without this listener isn't probed. */
        List<Integer> failedNodes() {
            Set<Integer> members = isrs().keySet();
            Set<Integer> needed = members.isEmpty() ? nodes.keySet() : members;
            return needed.stream().filter(id -> !responds(id) || isFenced(id)).toList();
        }

        /** This also waits for a reassignment, because a restart in the middle of one is risky. */
        boolean isInSync() {
            boolean areTopicsInSync = missingTopics().isEmpty()
                    && watched.partitions.stream()
                            .allMatch(partition -> partition.isOnline() && partition.hasFullIsr());
            boolean hasController = !quorum.isLeaderless() && quorum.status != Status.UNKNOWN;
            return areTopicsInSync && hasController && failedNodes().isEmpty();
        }

        /** A new leader for a partition isn't a change. */
        boolean hasSameStateAs(Snapshot other) {
            return quorum.equals(other.quorum)
                    && brokers.equals(other.brokers)
                    && nodes.equals(other.nodes)
                    && controllers.equals(other.controllers)
                    && countsByTopic().equals(other.countsByTopic())
                    && reassigned().size() == other.reassigned().size()
                    && nodeProblems().equals(other.nodeProblems())
                    && partitionStates().equals(other.partitionStates());
        }

        private List<?> partitionStates() {
            return affected().stream()
                    .map(each -> List.of(each.replicas().partition(), each.state(), each.liveIsr()))
                    .toList();
        }
    }

    /** The partitions and replicas of one topic, or of all. A topic that doesn't exist has no partitions. */
    public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
        public static ReplicaCounts of(List<PartitionReplicas> partitions) {
            int online = 0;
            int underReplicated = 0;
            int inSync = 0;
            int replicas = 0;
            for (PartitionReplicas partition : partitions) {
                online += partition.isOnline() ? 1 : 0;
                underReplicated += partition.inSyncCount() < partition.replicationFactor() ? 1 : 0;
                inSync += partition.inSyncCount();
                replicas += partition.replicationFactor();
            }
            return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
        }

        int offline() {
            return partitions - online;
        }
    }

    /**
     * The controller and the epoch are -1 unless the status is ACTIVE.
     *
     * @param since when the quorum stopped responding, or null if it responds
     * @param mayBeEarlier whether it didn't respond from the start of the watch
     */
    public record Quorum(Status status, int controller, long epoch, Instant since, boolean mayBeEarlier) {
        public static Quorum ledBy(int controller, long epoch) {
            return new Quorum(Status.ACTIVE, controller, epoch, null, false);
        }

        public boolean isLeaderless() {
            return status == Status.NO_LEADER || status == Status.LOST;
        }
    }

    public enum Status {
        ACTIVE,
        /** An election may be in progress. */
        NO_LEADER,
        LOST,
        /** There is an active controller, but requests don't reach it. */
        NOT_SHOWN,
        /** The quorum hasn't responded, but the connection may just be slow. */
        UNKNOWN,
        DENIED,
        ZOOKEEPER
    }

    enum NodeProblem {
        DOWN,
        FENCED,
        SILENT
    }

    public enum Port {
        ANSWERS,
        REFUSES,
        SILENT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The conditions of --until. Only no-quorum can hold while the metadata is frozen. */
    public enum Until implements Predicate<Snapshot> {
        IN_SYNC,
        UNDER_REPLICATED,
        OFFLINE,
        NO_QUORUM;

        @Override
        public boolean test(Snapshot now) {
            return switch (this) {
                case IN_SYNC -> now.isInSync();
                case UNDER_REPLICATED -> now.alive() && now.total().underReplicated > 0;
                case OFFLINE -> now.alive() && now.total().offline() > 0;
                case NO_QUORUM -> !now.alive();
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    // ---- The output ----

    /** No list in a line has more items than this, however large the cluster is. */
    private static final int MAX_LISTED = 5;

    record NodeEvent(int node, String state) {}

    record ControllerEvent(int controller, long epoch) {}

    record OfflineEvent(String topic, int partition) {}

    record TopicCounts(int inSync, int online, int partitions, int replicas) {}

    /** Turns each change into events. */
    public static class Events implements Listener {
        private final EventSink sink;

        public Events(EventSink sink) {
            this.sink = sink;
        }

        @Override
        public void onChange(Snapshot before, Snapshot now) {
            now.nodes.forEach((id, port) -> {
                if (port != before.nodes.get(id)) {
                    sink.emit("node", new NodeEvent(id, port.toString()));
                }
            });

            boolean isKnown = now.quorum.status == Status.ACTIVE || now.quorum.isLeaderless();
            if (isKnown && (now.controller() != before.controller() || now.quorum.epoch != before.quorum.epoch)) {
                sink.emit("controller", new ControllerEvent(now.controller(), now.quorum.epoch));
            }

            sink.emit("isr", isrFields(now));
            Set<OfflineEvent> newlyOffline = offline(now);
            newlyOffline.removeAll(offline(before));
            newlyOffline.forEach(partition -> sink.emit("offline", partition));
        }

        Map<String, Object> isrFields(Snapshot now) {
            Map<String, TopicCounts> topics = new TreeMap<>();
            now.countsByTopic().forEach((name, counts) -> {
                topics.put(name, new TopicCounts(counts.inSync, counts.online, counts.partitions, counts.replicas));
            });
            var needs = Map.of(Status.DENIED, "DESCRIBE on the cluster", Status.ZOOKEEPER, "KRaft");

            ReplicaCounts total = now.total();
            Map<String, Object> event = new LinkedHashMap<>();
            event.put("online", total.online);
            event.put("partitions", total.partitions);
            event.put("underReplicated", total.underReplicated);
            event.put("inSync", total.inSync);
            event.put("replicas", total.replicas);
            event.put("brokers", now.brokers);
            event.put("topics", topics);
            event.put("controller", now.controller());
            event.put("epoch", now.quorum.epoch);
            event.put("answering", now.nodesWith(Port.ANSWERS));
            event.put("frozenSince", now.alive() ? null : Output.timestamp(now.quorum.since));
            event.put("controllers", now.controllers);
            event.put("needs", needs.get(now.quorum.status));
            return event;
        }

        private static Set<OfflineEvent> offline(Snapshot snapshot) {
            Set<OfflineEvent> offline = new LinkedHashSet<>();
            snapshot.watched.partitions.stream()
                    .filter(partition -> !partition.isOnline())
                    .forEach(each -> offline.add(
                            new OfflineEvent(each.topic(), each.partition().partition())));
            return offline;
        }
    }

    /** Prints the whole state for each change. A terminal shows only the news, above a view of the state. */
    private final class Report extends Events implements AutoCloseable {
        private static final int ONCE_TABLE_LINES = 12;

        private final StatusArea screen = output.json || once ? StatusArea.none() : StatusArea.on(output.out);
        private final long startNanos = System.nanoTime();
        private List<Recovery> reportedRecoveries = List.of();
        private int changes;

        Report() {
            super(output::emit);
            screen.colorizer = line -> StatusArea.COLOR_ENABLED ? paint(line) : line;
        }

        void printOnce(Snapshot now) {
            output.emit("isr", isrFields(now));

            Findings findings = new Findings(now);
            findings.headlineText().ifPresent(output::printSentence);
            describe(now).forEach(line -> output.printSentence(line));
            findings.notes().forEach(note -> output.printSentence(note.text()));
            if (!findings.affected.isEmpty()) {
                output.print("");
                Screen.partitionTable(findings.affected, TerminalWidth.of(output.out), ONCE_TABLE_LINES)
                        .forEach(output::print);
            }
        }

        /** An experiment's events leave these fields out, because its report derives the partitions' states itself. */
        @Override
        Map<String, Object> isrFields(Snapshot now) {
            Map<String, Object> event = super.isrFields(now);
            if (output.json || output.events != null) {
                Findings findings = new Findings(now);
                event.put("summary", findings.headlineText().orElse(""));
                event.put(
                        "partitionFaults",
                        findings.affected.stream()
                                .map(AffectedPartition::eventFields)
                                .toList());
                event.put("reassignments", now.reassigned().size());
                event.put("recoveries", now.recoveries);
                event.put(
                        "notShown",
                        findings.unknowns().stream().map(Finding::text).toList());
            }
            return event;
        }

        @Override
        public void onChange(Snapshot before, Snapshot now) {
            super.onChange(before, now);
            changes += before.equals(Snapshot.EMPTY) ? 0 : 1;
            if (screen.isOn()) {
                screen.clear();
                news(before, now, screen.width()).forEach(output::print);
            } else {
                Findings findings = new Findings(now);
                List<String> parts = describe(now);
                parts.addAll(isrMoves(before, now));
                findings.headlineText().ifPresent(headline -> parts.add(0, headline));
                findings.unknowns().forEach(unknown -> parts.add(unknown.text()));
                output.print(now.ts + " " + String.join(" | ", parts));
            }
        }

        @Override
        public void onSnapshot(Snapshot now) {
            reportRecoveries(now);
            if (screen.isOn()) {
                screen.draw(new Screen(now, screen.width(), screen.height()).lines((long) seconds()));
            }
        }

        /** The number of partitions changes between the estimates too, but the state's own line covers that. */
        private void reportRecoveries(Snapshot now) {
            for (Recovery recovery : now.recoveries) {
                boolean isKnown = reportedRecoveries.stream()
                        .anyMatch(old -> old.node == recovery.node
                                && old.progress == recovery.progress
                                && Objects.equals(old.bytes, recovery.bytes));
                if (!isKnown && recovery.progress != Progress.MEASURING) {
                    output.emit("recovery", recovery);
                    if (!screen.isOn()) {
                        output.print(now.ts + " " + Findings.describe(recovery).text());
                    }
                }
            }
            reportedRecoveries = now.recoveries;
        }

        /** If all topics are hidden, success would invite a script to take down the next node. */
        void sayWhatWasChecked(Snapshot now, boolean mayHideTopics) {
            int partitions = now.total().partitions;
            if (partitions > 0) {
                String scope = countOf(now.topics().size(), "topic") + " with " + countOf(partitions, "partition");
                String limit = " Only topics that the principal is authorized to see are included.";
                output.say("Checked %s.%s", scope, mayHideTopics ? limit : "");
            } else if (mayHideTopics) {
                String reason = "because the principal can't see any topics. Grant it DESCRIBE on the topics.";
                throw new Exit(FAILED, "Cannot tell whether the replicas are in sync, " + reason);
            }
        }

        void sayInterrupted() {
            output.say("Watched for %.1f s and saw %s.", seconds(), countOf(changes, "change"));
        }

        private double seconds() {
            return (System.nanoTime() - startNanos) / 1e9;
        }

        @Override
        public void close() {
            screen.closeKeepingContent();
        }
    }

    /** The sentences that describe a cluster. The dashboard has a translation for each of them. */
    public enum Sentence {
        QUORUM_LOST("The quorum is lost."),
        NO_CONTROLLER("There is no active controller."),
        DOWN("{1|Node|Nodes} %2$s {1|is|are} down."),
        FENCED("{1|Node|Nodes} %2$s {1|is|are} running, but fenced."),
        SILENT("{1|Node|Nodes} %2$s {1|doesn't|don't} respond."),
        OFFLINE("%2$s {1|is|are} offline."),
        MANY_OFFLINE("%1$s partitions are offline, such as %2$s."),
        REFUSING("%2$s {1|refuses|refuse} acks=all."),
        MANY_REFUSING("%1$s partitions refuse acks=all, such as %2$s."),
        STUCK("In %1$s {1|partition|partitions}, acks=all waits for a replica that is down."),
        LACKING("%1$s {1|partition lacks|partitions lack} a replica."),
        OTHERS_LACKING("%1$s other {1|partition lacks|partitions lack} a replica."),
        REASSIGNED("%1$s {1|partition is|partitions are} being reassigned."),
        BEHIND("Node %2$s is behind in %1$s {1|partition|partitions}."),
        ESTIMATE("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}."),
        SHRINKING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, shrinking by %4$s/s."),
        UNCHANGED("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, and that isn't shrinking."),
        GROWING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, growing by %4$s/s."),
        REJOINING("Node %2$s lacks no data by estimate, but hasn't joined %1$s {1|ISR|ISRs} yet."),
        OFFLINE_DIRECTORY("Node %2$s has an offline log directory, and is behind in %1$s {1|partition|partitions}."),
        SIZES_DENIED(
                "Node %2$s is behind in %1$s {1|partition|partitions}. An estimate needs DESCRIBE on the cluster."),
        MORE_BEHIND("%1$s more {1|node is|nodes are} behind."),
        MIN_ISR_UNKNOWN("%1$s {1|partition|partitions} may refuse acks=all, because the min ISR is unknown."),
        MIN_ISR_DENIED("Reading the min ISR needs DESCRIBE_CONFIGS on the topics."),
        REASSIGNMENTS_UNKNOWN("The reassignments are unknown, so a new replica counts as missing."),
        REASSIGNMENTS_DENIED("Reading the reassignments needs DESCRIBE on the cluster.");

        /** The first argument is a count, which chooses between the singular and the plural in {1|is|are}. */
        public final String template;

        Sentence(String template) {
            this.template = template;
        }

        public String key() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        Finding with(int count, String... words) {
            return new Finding(
                    this,
                    Stream.<Object>concat(Stream.of(count), Stream.of(words)).toList());
        }
    }

    public record Finding(Sentence sentence, List<Object> arguments) {
        public String text() {
            Object[] values = arguments.toArray();
            String format =
                    sentence.template.replaceAll("\\{1\\|([^|]*)\\|([^}]*)}", values[0].equals(1) ? "$1" : "$2");
            values[0] = String.format(Locale.ROOT, "%,d", (Integer) values[0]);
            return String.format(Locale.ROOT, format, values);
        }
    }

    /** Says what is broken, what that means for clients, and whether it is getting better. */
    public static final class Findings {
        private static final int MAX_NAMED_PARTITIONS = 3;
        private static final int MAX_NAME_COLUMNS = 60;
        private static final int MAX_RECOVERIES = 3;

        private final Snapshot now;
        private final List<AffectedPartition> affected;

        public Findings(Snapshot now) {
            this.now = now;
            affected = now.affected();
        }

        /** The list is empty if the cluster is healthy and at rest. */
        public List<Finding> headline() {
            List<Finding> findings = new ArrayList<>();
            if (now.quorum.isLeaderless()) {
                findings.add((now.alive() ? Sentence.NO_CONTROLLER : Sentence.QUORUM_LOST).with(1));
            }
            now.nodeProblems()
                    .forEach((problem, ids) ->
                            findings.add(sentenceFor(problem).with(ids.size(), Phrases.firstOf(ids, ids.size()))));

            name(PartitionState.NO_LEADER, Sentence.OFFLINE, Sentence.MANY_OFFLINE)
                    .ifPresent(findings::add);
            name(PartitionState.UNDER_MIN_ISR, Sentence.REFUSING, Sentence.MANY_REFUSING)
                    .ifPresent(findings::add);
            int stuck = (int) partitionsAtRisk().filter(this::isStuck).count();
            if (stuck > 0) {
                findings.add(Sentence.STUCK.with(stuck));
            }
            int atRisk = (int) partitionsAtRisk().count() - stuck;
            if (atRisk > 0) {
                findings.add((atRisk < affected.size() ? Sentence.OTHERS_LACKING : Sentence.LACKING).with(atRisk));
            }
            if (!now.reassigned().isEmpty()) {
                findings.add(Sentence.REASSIGNED.with(now.reassigned().size()));
            }
            return findings;
        }

        public Optional<String> headlineText() {
            return headline().stream().map(finding -> finding.text()).reduce((text, next) -> text + " " + next);
        }

        /** Returns the progress of the recoveries, followed by anything that is unknown. */
        public List<Finding> notes() {
            return Stream.concat(progress().stream(), unknowns().stream()).toList();
        }

        /** The node that lacks the most data comes first. */
        public List<Finding> progress() {
            List<Finding> findings = now.recoveries.stream()
                    .sorted(Comparator.comparing(Recovery::bytes, Comparator.nullsFirst(Comparator.reverseOrder())))
                    .limit(MAX_RECOVERIES)
                    .map(Findings::describe)
                    .collect(toCollection(ArrayList::new));
            if (now.recoveries.size() > MAX_RECOVERIES) {
                findings.add(Sentence.MORE_BEHIND.with(now.recoveries.size() - MAX_RECOVERIES));
            }
            return findings;
        }

        /** A missing fact is mentioned only if it could change the state of a partition. */
        List<Finding> unknowns() {
            List<Finding> findings = new ArrayList<>();
            Set<Gap> gaps = now.watched.gaps;
            long withoutMinIsr = partitionsAtRisk()
                    .filter(partition -> partition.replicas().minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR)
                    .count();
            if (withoutMinIsr > 0) {
                findings.add(Sentence.MIN_ISR_UNKNOWN.with((int) withoutMinIsr));
                if (gaps.contains(Gap.MIN_ISR_DENIED)) {
                    findings.add(Sentence.MIN_ISR_DENIED.with(1));
                }
            }

            // A replica on a broker that is down counts as missing even if it is new.
            Set<Integer> down = now.downBrokers();
            boolean isDenied = gaps.contains(Gap.REASSIGNMENTS_DENIED);
            boolean mayBeNew = affected.stream().anyMatch(partition -> !down.containsAll(partition.missing()));
            if (mayBeNew && (isDenied || gaps.contains(Gap.REASSIGNMENTS_UNKNOWN))) {
                findings.add(Sentence.REASSIGNMENTS_UNKNOWN.with(1));
                if (isDenied) {
                    findings.add(Sentence.REASSIGNMENTS_DENIED.with(1));
                }
            }
            return findings;
        }

        private Stream<AffectedPartition> partitionsAtRisk() {
            return affected.stream().filter(partition -> !partition.state().blocksWrites());
        }

        private static Sentence sentenceFor(NodeProblem problem) {
            return switch (problem) {
                case DOWN -> Sentence.DOWN;
                case FENCED -> Sentence.FENCED;
                case SILENT -> Sentence.SILENT;
            };
        }

        /** Only a controller can remove a dead replica from an ISR. Until then, acks=all waits for that replica. */
        private boolean isStuck(AffectedPartition partition) {
            return !now.alive()
                    && partition.liveIsr().size() < partition.replicas().isr().size();
        }

        private Optional<Finding> name(PartitionState state, Sentence few, Sentence many) {
            List<String> names = affected.stream()
                    .filter(partition -> partition.state() == state)
                    .map(AffectedPartition::name)
                    .toList();
            if (names.isEmpty()) {
                return Optional.empty();
            }

            String all = Phrases.firstOf(names, MAX_NAMED_PARTITIONS);
            boolean fits =
                    names.size() == 1 || names.size() <= MAX_NAMED_PARTITIONS && all.length() <= MAX_NAME_COLUMNS;
            return Optional.of(fits ? few.with(names.size(), all) : many.with(names.size(), names.get(0)));
        }

        static Finding describe(Recovery recovery) {
            Sentence sentence = switch (recovery.progress) {
                case MEASURING, UNKNOWN -> Sentence.BEHIND;
                case FIRST_ESTIMATE -> Sentence.ESTIMATE;
                case SHRINKING -> Sentence.SHRINKING;
                case UNCHANGED -> Sentence.UNCHANGED;
                case GROWING -> Sentence.GROWING;
                case OFFLINE_DIRECTORY -> Sentence.OFFLINE_DIRECTORY;
                case DENIED -> Sentence.SIZES_DENIED;
            };
            if (Objects.equals(recovery.bytes, 0L)) {
                sentence = Sentence.REJOINING;
            }
            return sentence.with(
                    recovery.partitions,
                    String.valueOf(recovery.node),
                    formatBytes(recovery.bytes),
                    formatBytes(recovery.bytesPerSecond));
        }

        private static String formatBytes(Long bytes) {
            if (bytes == null) {
                return "";
            }

            List<String> units = List.of("B", "KiB", "MiB", "GiB", "TiB");
            double amount = bytes;
            int unit = 0;
            while (amount >= 1024 && unit < units.size() - 1) {
                amount /= 1024;
                unit++;
            }
            return String.format(Locale.ROOT, unit > 0 && amount < 10 ? "%.1f %s" : "%.0f %s", amount, units.get(unit));
        }
    }

    /** Fits the state on a terminal. Each table starts with its worst rows, and counts those that don't fit. */
    static final class Screen {
        /** These lines stay free for the latest changes, which scroll above the view. */
        private static final int NEWS_LINES = 3;

        /** On a short terminal, the tables take the lines for the changes too, until they have this many. */
        private static final int MIN_TABLE_LINES = 10;

        private final Snapshot now;
        private final Findings findings;
        private final int width;
        private final int height;
        private final List<String> lines = new ArrayList<>();

        Screen(Snapshot now, int width, int height) {
            this.now = now;
            this.width = width;
            this.height = height;
            findings = new Findings(now);
        }

        List<String> lines(long seconds) {
            ReplicaCounts total = now.total();
            findings.headlineText().ifPresent(this::addWrapped);
            lines.add(withoutDates(describeQuorum(now.quorum)) + " | watched " + seconds + " s");

            // Frozen metadata still names dead leaders, so its count of offline partitions would mislead.
            String offline = now.alive() ? " | offline " + total.offline() + " of " + total.partitions : "";
            lines.add(
                    lastKnown(now) + "in-sync replicas " + inSync(total) + " | URP " + total.underReplicated + offline);
            findings.notes().forEach(note -> addWrapped(note.text()));

            int free = height - lines.size();
            int room = Math.min(free, Math.max(free - NEWS_LINES, MIN_TABLE_LINES));
            List<String> nodes = nodeTable(findings.affected.isEmpty() ? room / 2 : (room + 2) / 3);
            room -= nodes.size();

            // In an incident, the partitions matter more than the topics' totals, unless those take little room.
            boolean showsTopics =
                    findings.affected.isEmpty() || now.alive() && now.topics().size() < room / 3;
            List<String> topics = showsTopics ? topicTable(findings.affected.isEmpty() ? room : room / 2) : List.of();

            lines.addAll(partitionTable(findings.affected, width, room - topics.size()));
            lines.addAll(nodes);
            lines.addAll(topics);
            return lines;
        }

        private void addWrapped(String text) {
            TerminalWidth.wrap(Output.printable(text), width).lines().forEach(line -> lines.addAll(split(line, width)));
        }

        static List<String> partitionTable(List<AffectedPartition> affected, int width, int maxLines) {
            var rows = affected.stream().map(partition -> {
                int leader = partition.replicas().leader();
                int minIsr = partition.replicas().minIsr();
                String named = leader + (partition.liveIsr().contains(leader) ? "" : " (down)");
                String unnamed = partition.replicas().isOnline() ? "unknown" : "none";
                return List.of(
                        partition.name(),
                        partition.state().label(),
                        leader < 0 ? unnamed : named,
                        commas(partition.liveIsr()),
                        minIsr == PartitionReplicas.UNKNOWN_MIN_ISR ? "?" : String.valueOf(minIsr));
            });
            var header = List.of("TOPIC-PARTITION", "STATE", "LEADER", "ISR", "MIN");
            return new Table(
                            "partition",
                            header,
                            rows.limit(Math.max(0, maxLines)).toList(),
                            affected.size())
                    .fit(width, maxLines);
        }

        private List<String> nodeTable(int maxLines) {
            List<Integer> ids = new ArrayList<>(now.nodes.keySet());
            if (ids.size() >= maxLines) {
                ids.sort(Comparator.comparing(id -> now.responds(id) && !now.isFenced(id)));
            }

            Map<Integer, Integer> isrs = now.isrs();
            List<List<String>> rows = new ArrayList<>();
            for (int id : ids) {
                String up = now.alive() ? "up" : "up (frozen)";
                String absent = now.isFenced(id) ? "fenced" : "-";
                rows.add(List.of(
                        String.valueOf(id),
                        now.nodes.get(id).toString(),
                        now.brokers.contains(id) ? up : absent,
                        String.valueOf(isrs.getOrDefault(id, 0)),
                        id == now.controller() ? "active controller" : ""));
            }
            return new Table("node", List.of("NODE", "PORT", "BROKER", "IN ISRS", ""), rows, rows.size())
                    .fit(width, maxLines);
        }

        private List<String> topicTable(int maxLines) {
            Map<String, ReplicaCounts> counts = now.countsByTopic();
            var rows = now.topicsWorstFirst().stream()
                    .limit(Math.max(0, maxLines))
                    .map(name -> {
                        ReplicaCounts topic = counts.get(name);
                        String inSync = topic.partitions == 0 ? "no such topic" : inSync(topic);
                        return List.of(
                                name, inSync, String.valueOf(topic.underReplicated), String.valueOf(topic.offline()));
                    });
            return new Table("topic", List.of("TOPIC", "IN SYNC", "URP", "OFFLINE"), rows.toList(), counts.size())
                    .fit(width, maxLines);
        }
    }

    /** The first rows of a table. A name that is too long gets its own line, because shortened names look alike. */
    private record Table(String subject, List<String> header, List<List<String>> rows, int totalRows) {
        private static final int GAP_COLUMNS = 2;

        List<String> fit(int width, int maxLines) {
            for (int count = Math.min(rows.size(), maxLines); count >= 0 && totalRows > 0; count--) {
                List<String> lines = count == 0 ? new ArrayList<>() : layOut(rows.subList(0, count), width);
                if (count < totalRows) {
                    String noun = (count == 0 ? "" : "more ") + subject;
                    lines.add("... and " + countOf(totalRows - count, noun) + " (use --json to list them all)");
                }
                if (lines.size() <= maxLines) {
                    return lines;
                }
            }
            return List.of();
        }

        private List<String> layOut(List<List<String>> shown, int width) {
            List<List<String>> all =
                    Stream.concat(Stream.of(header), shown.stream()).toList();
            int[] widths = new int[header.size()];
            Arrays.setAll(
                    widths,
                    column -> all.stream()
                            .mapToInt(row -> row.get(column).length())
                            .max()
                            .orElse(0));
            int otherColumns = Arrays.stream(widths)
                    .skip(1)
                    .map(each -> each + GAP_COLUMNS)
                    .sum();
            widths[0] = Math.max(header.get(0).length(), Math.min(widths[0], width - otherColumns));

            List<String> lines = new ArrayList<>();
            for (List<String> row : all) {
                StringBuilder line = new StringBuilder();
                for (int column = 0; column < widths.length; column++) {
                    String cell = row.get(column);
                    if (cell.length() > widths[column]) {
                        lines.addAll(split(cell, width));
                        cell = "";
                    }
                    line.append(cell).append(" ".repeat(widths[column] - cell.length() + GAP_COLUMNS));
                }
                lines.add(line.toString().stripTrailing());
            }
            return lines;
        }
    }

    /** Breaks a word that is wider than the terminal. */
    private static List<String> split(String text, int width) {
        return Pattern.compile("(?s).{1," + Math.max(1, width) + "}")
                .matcher(text)
                .results()
                .map(part -> part.group())
                .toList();
    }

    static List<String> describe(Snapshot now) {
        Map<String, ReplicaCounts> counts = now.countsByTopic();
        List<String> topics = now.topicsWorstFirst().stream()
                .map(name ->
                        counts.get(name).partitions == 0 ? "no topic " + name : name + " " + inSync(counts.get(name)))
                .toList();
        String worst = topics.isEmpty() ? "no topics" : Output.printable(Phrases.firstOf(topics, MAX_LISTED));

        List<String> parts = describeCluster(now);
        parts.add("in-sync replicas " + inSync(now.total()) + " (" + worst + ")");
        return parts;
    }

    private static List<String> describeCluster(Snapshot now) {
        List<String> parts = new ArrayList<>(List.of(describeQuorum(now.quorum)));
        if (now.nodesWith(Port.ANSWERS).size() < now.nodes.size()) {
            parts.add(new TreeSet<>(now.nodes.values())
                    .stream()
                            .map(port -> port + " " + commas(now.nodesWith(port)))
                            .collect(joining(", ", "ports: ", "")));
        }
        if (!now.controllers.isEmpty()) {
            parts.add("dedicated controllers " + commas(now.controllers));
        }

        ReplicaCounts total = now.total();
        parts.add(lastKnown(now) + "brokers " + commas(now.brokers));
        parts.add(lastKnown(now) + "online " + total.online + " of " + total.partitions);
        parts.add("URP " + total.underReplicated);
        return parts;
    }

    private static String describeQuorum(Quorum quorum) {
        String suffix = quorum.mayBeEarlier ? " or before" : "";
        return switch (quorum.status) {
            case ACTIVE -> "controller " + quorum.controller + " epoch " + quorum.epoch;
            case NO_LEADER -> "no active controller since " + Output.timestamp(quorum.since) + suffix;
            case LOST -> "quorum lost, metadata frozen since " + Output.timestamp(quorum.since) + suffix;
            case NOT_SHOWN -> "controller not shown";
            case UNKNOWN -> "controller unknown (no response yet)";
            case DENIED -> "controller not shown (the principal needs DESCRIBE on the cluster)";
            case ZOOKEEPER -> "no KRaft quorum (the cluster uses ZooKeeper)";
        };
    }

    /** Returns phrases such as "broker 2 left 16 ISRs". */
    private static List<String> isrMoves(Snapshot before, Snapshot now) {
        Map<Integer, Integer> gains = now.isrs();
        before.isrs().forEach((id, count) -> gains.merge(id, -count, Integer::sum));

        List<String> moves = new ArrayList<>();
        gains.forEach((id, gain) -> {
            if (gain != 0 && !before.equals(Snapshot.EMPTY)) {
                moves.add("broker " + id + (gain < 0 ? " left " : " joined ") + countOf(Math.abs(gain), "ISR"));
            }
        });
        return moves;
    }

    /** Lays out a change for a terminal. The parts that don't fit move to further lines, so that none is cut off. */
    static List<String> news(Snapshot before, Snapshot now, int width) {
        List<String> parts = isrMoves(before, now);
        if (!now.countsByTopic().equals(before.countsByTopic())) {
            parts.add(lastKnown(now) + "in-sync replicas " + inSync(now.total()));
        }
        parts.addAll(describeCluster(now));
        if (!before.equals(Snapshot.EMPTY)) {
            parts.removeAll(describeCluster(before));
        }
        boolean doAllAnswer = now.nodesWith(Port.ANSWERS).size() == now.nodes.size();
        if (doAllAnswer && before.nodesWith(Port.ANSWERS).size() < before.nodes.size()) {
            parts.add("ports: answers " + commas(now.nodesWith(Port.ANSWERS)));
        }

        if (parts.isEmpty()) {
            new Findings(now).headline().forEach(finding -> parts.add(finding.text()));
        }
        if (parts.isEmpty()) {
            parts.add("in-sync replicas " + inSync(now.total()));
        }

        String time = now.ts.replaceFirst(".*T(.*\\.\\d{3}).*", "$1 ");
        List<String> lines = new ArrayList<>();
        String line = time + withoutDates(parts.remove(0));
        for (String part : parts.stream().map(WatchIsr::withoutDates).toList()) {
            if ((line + " | " + part).length() <= width) {
                line += " | " + part;
            } else {
                lines.add(line);
                line = " ".repeat(time.length()) + part;
            }
        }
        lines.add(line);
        return lines;
    }

    /** Lists the reasons why the cluster isn't in sync, or else its whole state. */
    private static Exit missed(String problem, Snapshot now) {
        ReplicaCounts total = now.total();
        StringJoiner reasons = new StringJoiner("; ").setEmptyValue(String.join("; ", describe(now)));
        if (now.quorum.isLeaderless() || now.quorum.status == Status.UNKNOWN) {
            reasons.add(describeQuorum(now.quorum));
        }
        if (!now.missingTopics().isEmpty()) {
            reasons.add("topic " + Phrases.firstOf(now.missingTopics(), MAX_LISTED) + " doesn't exist");
        }
        if (!now.reassigned().isEmpty()) {
            reasons.add("a reassignment is moving " + countOf(now.reassigned().size(), "partition"));
        }
        if (total.underReplicated > 0) {
            reasons.add("in-sync replicas " + inSync(total));
        }
        if (total.offline() > 0) {
            reasons.add("online partitions " + total.online + " of " + total.partitions);
        }
        for (int id : now.failedNodes()) {
            String failure = switch (now.nodes.getOrDefault(id, Port.ANSWERS)) {
                case REFUSES -> " refuses connections";
                case SILENT -> " doesn't respond";
                case ANSWERS -> " is fenced";
            };
            reasons.add("node " + id + failure);
        }
        return new Exit(MISSED, problem + ". Current state: " + reasons + ".");
    }

    public static String paint(String line) {
        String red = "\\b(refuses?( acks=all)?|silent|fenced|quorum( is)? lost|(?<=is |are )(down|offline)|no leader"
                + "|under min ISR|[Nn]o active controller|offline [1-9]\\d*)\\b";
        String green = "\\b(answers|up(?! .frozen)|(?<![Nn]o )active controller)\\b";
        String yellow = "\\b(frozen|URP [1-9]\\d*)\\b";
        return line.replaceAll(red, "\033[31m$1\033[m")
                .replaceAll(green, "\033[32m$1\033[m")
                .replaceAll(yellow, "\033[33m$1\033[m");
    }

    private static String withoutDates(String text) {
        return text.replaceAll("\\d{4}-\\d\\d-\\d\\dT([\\d:]{8})\\S*Z", "$1");
    }

    private static String lastKnown(Snapshot now) {
        return now.alive() ? "" : "last known: ";
    }

    private static String inSync(ReplicaCounts counts) {
        return counts.partitions == 0 ? "none" : counts.inSync + " of " + counts.replicas;
    }

    private static String countOf(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static String commas(Collection<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(joining(","));
    }

    // ---- Shared code: './jbang format' copies the rest from scripts/lib/core/cli. ----

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 10;
    public static final int MISSED = 15;
    public static final int INTERRUPTED = 130;

    /** An expected failure. Its message states the problem and the fix. */
    public static class Exit extends RuntimeException implements IntSupplier {
        public final int code;

        public Exit(int code, String message) {
            super(message);
            this.code = code;
        }

        /** Each script has its own copy of this class, so other code recognizes it by a JDK interface. */
        @Override
        public int getAsInt() {
            return code;
        }
    }

    /**
     * A partition that isn't healthy.
     *
     * @param liveIsr the in-sync replicas on live brokers
     * @param missing the replicas that are out of sync or down
     */
    public record AffectedPartition(
            PartitionReplicas replicas, PartitionState state, List<Integer> liveIsr, List<Integer> missing) {
        /**
         * Returns the unhealthy partitions, with the most severe first.
         *
         * @param canElectLeader whether an active controller is available to replace a dead leader
         */
        public static List<AffectedPartition> worstFirst(
                List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
            List<AffectedPartition> affected = new ArrayList<>();
            for (PartitionReplicas partition : partitions) {
                PartitionState state = partition.state(downBrokers, canElectLeader);
                if (state != PartitionState.HEALTHY) {
                    affected.add(new AffectedPartition(
                            partition, state, partition.liveIsr(downBrokers), partition.missing(downBrokers)));
                }
            }

            affected.sort(Comparator.comparing(AffectedPartition::state)
                    .thenComparing(AffectedPartition::topic)
                    .thenComparing(AffectedPartition::partition));
            return affected;
        }

        public String topic() {
            return replicas.topic();
        }

        public int partition() {
            return replicas.partition().partition();
        }

        /** Returns Kafka's name for the partition, such as orders-0. */
        public String name() {
            return replicas.partition().toString();
        }

        /** Returns the partition's entry in the list "partitionFaults" of an event. */
        public Map<String, Object> eventFields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", topic());
            fields.put("partition", partition());
            fields.put("state", state.toString());
            fields.put("leader", replicas.leader());
            fields.put("isr", liveIsr);
            fields.put("missing", missing);
            fields.put("minIsr", replicas.minIsr());
            return fields;
        }
    }

    /**
     * Detects that the reader of stdout has closed the pipe, even while the script prints nothing. Java notices that
     * only when it writes, so a helper process watches the pipe. If no helper works, JSON output gets spaces.
     */
    public static final class BrokenPipeDetector {
        private static final int SIGPIPE_EXIT_CODE = 128 + 13;
        private static final long SPACE_INTERVAL_NANOS = 200_000_000;

        /** The write end of a pipe becomes readable when its reader is gone. The script also exits if the JVM dies. */
        private static final String PERL_WATCHER = "$jvm = getppid; vec($stdout, 1, 1) = 1; while (getppid == $jvm)"
                + " { exit " + SIGPIPE_EXIT_CODE + " if select($ready = $stdout, undef, undef, 0.5) > 0 }";

        private final PrintWriter out;
        private final boolean mayWriteSpaces;
        private Optional<Process> helper = Optional.empty();
        private long lastSpaceNanos = System.nanoTime();

        /** Starts watching stdout. Spaces are harmless between JSON objects, but they would corrupt lines of text. */
        public BrokenPipeDetector(PrintWriter out, boolean isJson) {
            this.out = out;
            OptionalInt type = Output.stdoutType();
            boolean isPipe = type.equals(OptionalInt.of(Output.PIPE));
            mayWriteSpaces = isJson && (isPipe || type.isEmpty() && System.console() == null);

            // Perl comes with macOS and most Linux systems. Only GNU's version of tail watches its output.
            if (isPipe) {
                String pidOption = "--pid=" + ProcessHandle.current().pid();
                helper = start("perl", "-e", PERL_WATCHER).or(() -> start("tail", pidOption, "-f", "/dev/null"));
            }
        }

        /** Call this regularly from the thread that prints, and only between lines. */
        public boolean isBroken() {
            if (helper.filter(Process::isAlive).isPresent()) {
                return out.checkError();
            }

            if (mayWriteSpaces && System.nanoTime() - lastSpaceNanos > SPACE_INTERVAL_NANOS) {
                out.print(' ');
                lastSpaceNanos = System.nanoTime();
            }
            return out.checkError() || helper.isPresent() && helper.get().exitValue() == SIGPIPE_EXIT_CODE;
        }

        /** A helper that outlives the JVM keeps stdout open, so a parent that reads stdout to the end would hang. */
        private static Optional<Process> start(String... command) {
            try {
                ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.INHERIT);
                Process process = builder.start();
                try {
                    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
                } catch (IllegalStateException alreadyExiting) {
                    process.destroy();
                }
                return Optional.of(process);
            } catch (IOException notInstalled) {
                return Optional.empty();
            }
        }
    }

    /**
     * Creates the Kafka clients for one cluster.
     *
     * @param clusterName how an error message refers to the cluster
     */
    public record Clients(Properties properties, Duration timeout, String clusterName) {
        private static final int PROBE_TIMEOUT_MS = 1_500;
        private static final int MAX_ROUND_TRIP_MS = 5_000;

        public String addresses() {
            return properties.getProperty("bootstrap.servers");
        }

        public String protocol() {
            return properties.getProperty("security.protocol", "PLAINTEXT");
        }

        public int timeoutMs() {
            return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
        }

        /** Measures the round trip to the bootstrap servers. The result is empty if none of them responds. */
        public Optional<RoundTrip> findRoundTrip() throws InterruptedException {
            int limitMs = Math.min(patienceMs(), MAX_ROUND_TRIP_MS);
            return Endpoint.fastestRoundTrip(Endpoint.parse(addresses()), limitMs, protocol());
        }

        /** If no bootstrap server responds, this returns a round trip that extends no timeout. */
        public RoundTrip measureRoundTrip() throws InterruptedException {
            return findRoundTrip().orElse(new RoundTrip(0));
        }

        /** Returns a copy of the client properties with the overrides applied. */
        public Properties propertiesWith(Map<String, ?> overrides) {
            Properties copy = (Properties) properties.clone();
            overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
            return copy;
        }

        /** Prefers the addresses that respond, because a client keeps waiting for a paused broker. */
        public Admin admin(Map<String, ?> overrides) {
            Properties config = propertiesWith(overrides);
            config.put("bootstrap.servers", usableAddresses(Endpoint.SILENT));

            // The client rejects a request timeout that exceeds the timeout of the whole call.
            int requestTimeoutMs = new AdminClientConfig(config).getInt("request.timeout.ms");
            config.put("request.timeout.ms", String.valueOf(Math.min(requestTimeoutMs, timeout.toMillis())));
            config.putIfAbsent("default.api.timeout.ms", String.valueOf(timeout.toMillis()));
            return create(Admin::create, config);
        }

        /** Connects without a probe. The property is bootstrap.servers, or bootstrap.controllers (KIP-919). */
        public Admin adminAt(String property, String addresses, int timeoutMs) {
            var config = propertiesWith(Map.of("request.timeout.ms", timeoutMs, "default.api.timeout.ms", timeoutMs));
            config.remove("bootstrap.servers");
            config.put(property, addresses);
            return create(Admin::create, config);
        }

        /** Returns the usable bootstrap addresses, or else those in a tolerated state. Fails if there are neither. */
        public String usableAddresses(Endpoint.State... tolerated) {
            var found = Endpoint.probeAll(Endpoint.parse(addresses()), PROBE_TIMEOUT_MS, protocol());

            // Any other state comes from a server that has responded in time.
            boolean mayBeSlow = Set.of(Endpoint.SILENT, Endpoint.CLOSED).containsAll(found.keySet());
            if (mayBeSlow && Collections.disjoint(found.keySet(), List.of(tolerated))) {
                found = probePatiently(found);
            }

            if (found.containsKey(Endpoint.USABLE)) {
                return found.get(Endpoint.USABLE);
            }
            for (Endpoint.State state : tolerated) {
                if (found.containsKey(state)) {
                    return found.get(state);
                }
            }

            var problems = found.keySet().stream().map(Endpoint.State::problem).sorted();
            throw Failures.unreachable(clusterName, problems.collect(joining(". At another address, ")));
        }

        /** Doubles the timeout of the probes until an address is usable, or until the time is used up. */
        private Map<Endpoint.State, String> probePatiently(Map<Endpoint.State, String> firstResult) {
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs() - PROBE_TIMEOUT_MS);
            Map<Endpoint.State, String> found = firstResult;
            long attemptMs = PROBE_TIMEOUT_MS;
            while (found.containsKey(Endpoint.SILENT) && !found.containsKey(Endpoint.USABLE)) {
                long startNanos = System.nanoTime();
                attemptMs = Math.min(2 * attemptMs, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - startNanos));
                if (attemptMs <= PROBE_TIMEOUT_MS) {
                    break;
                }

                found = probeInterruptibly((int) attemptMs);
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < attemptMs / 2) {
                    // No probe has timed out, so more time wouldn't help.
                    break;
                }
            }
            return found;
        }

        /** A socket ignores Ctrl-C, so a long probe runs on another thread. */
        private Map<Endpoint.State, String> probeInterruptibly(int attemptMs) {
            var probes = new FutureTask<>(() -> Endpoint.probeAll(Endpoint.parse(addresses()), attemptMs, protocol()));
            Daemons.start("probes", probes);
            try {
                return probes.get();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            } catch (ExecutionException e) {
                throw new CompletionException(e.getCause());
            }
        }

        /** The lab's nodes run on this machine, so a silent one is paused. Any other broker may be distant or busy. */
        public int patienceMs() {
            return LabCluster.isAt(addresses()) ? PROBE_TIMEOUT_MS : Math.max(PROBE_TIMEOUT_MS, timeoutMs());
        }

        /** Calls a client's constructor, and reports rejected properties as a usage error. */
        public static <T> T create(Function<Properties, T> constructor, Properties config) {
            try {
                return constructor.apply(config);
            } catch (KafkaException e) {
                boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
                if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                    throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
                }
                throw Failures.invalidProperties(e);
            }
        }
    }

    /** Lists the brokers of a cluster, and reads their settings. */
    public static final class ClusterNodes {
        /** Returns the registered brokers, sorted by ID. The list includes fenced brokers if the server supports it. */
        public static List<Node> brokers(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
            try {
                return describe(
                        admin, new DescribeClusterOptions().timeoutMs(timeoutMs).includeFencedBrokers(true));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RetriableException) {
                    throw e;
                }
                // Controllers, and brokers older than Kafka 4.0, can't list fenced brokers.
                return describe(admin, new DescribeClusterOptions().timeoutMs(timeoutMs));
            }
        }

        /** Returns a broker's configuration, which needs no quorum. It is empty if the request fails or is denied. */
        public static Map<String, String> settings(Admin admin, int broker, int timeoutMs) throws InterruptedException {
            var resource = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker));
            var response = admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().timeoutMs(timeoutMs));
            try {
                return response.all().get().get(resource).entries().stream()
                        .filter(entry -> entry.value() != null)
                        .collect(toMap(ConfigEntry::name, ConfigEntry::value));
            } catch (ExecutionException e) {
                return Map.of();
            }
        }

        /** Returns the topics that these brokers store, including those that the principal can't describe. */
        public static Set<String> topicsOnDisk(Admin admin, List<Integer> brokers)
                throws ExecutionException, InterruptedException {
            return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                    .flatMap(logDirs -> logDirs.values().stream())
                    .flatMap(logDir -> logDir.replicaInfos().keySet().stream())
                    .map(partition -> partition.topic())
                    .collect(toCollection(TreeSet::new));
        }

        public static List<Integer> ids(Collection<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }

        private static List<Node> describe(Admin admin, DescribeClusterOptions options)
                throws ExecutionException, InterruptedException {
            Collection<Node> nodes = admin.describeCluster(options).nodes().get();
            return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
        }
    }

    /**
     * An admin client to which a broker has already responded. The client prefers that connection, so the timeout of a
     * request doesn't have to cover a handshake.
     */
    public record ConnectedAdmin(Admin admin) implements AutoCloseable {
        private static final int NEXT_CLIENT_AFTER_MS = 1_000;
        private static final int MAX_CLIENTS = 4;

        /**
         * A client chooses a random broker, and a paused broker looks just like a slow handshake. So instead of
         * aborting a late client, this starts another one beside it, and keeps the first that gets a response.
         *
         * @throws ExecutionException if the authentication fails, or if the first client reaches its own timeout
         */
        public static ConnectedAdmin race(Supplier<Admin> newClient, RoundTrip roundTrip)
                throws ExecutionException, InterruptedException {
            Deque<Admin> racing = new ConcurrentLinkedDeque<>();
            BlockingQueue<Map.Entry<Admin, Future<?>>> finished = new LinkedBlockingQueue<>();
            try {
                while (true) {
                    // The oldest clients stay, because a slow handshake needs all of its time.
                    if (racing.size() == MAX_CLIENTS) {
                        racing.removeLast().close(Duration.ZERO);
                    }

                    Admin client = newClient.get();
                    racing.add(client);
                    var response = client.describeCluster().nodes();
                    response.whenComplete((nodes, error) -> {
                        if (racing.contains(client)) {
                            finished.add(Map.entry(client, response));
                        }
                    });

                    var first = finished.poll(roundTrip.forHandshakeMs(NEXT_CLIENT_AFTER_MS), TimeUnit.MILLISECONDS);
                    if (first != null && racing.contains(first.getKey())) {
                        first.getValue().get();
                        racing.remove(first.getKey());
                        return new ConnectedAdmin(first.getKey());
                    }
                }
            } finally {
                racing.forEach(loser -> loser.close(Duration.ZERO));
            }
        }

        /** This doesn't wait for the nodes that don't respond. */
        @Override
        public void close() {
            admin.close(Duration.ZERO);
        }
    }

    /** Turns the options that select a cluster into client properties. */
    public static class ConnectionOptions {
        /** These commands accept the options of this class, and use a running cluster. */
        private static final String CLUSTER_COMMANDS =
                "create-topic|find-controller|watch-.*|health|probe|check-.*|resilient-.*|perf|consumer-perf|dashboard";

        /** These commands also need to know where the nodes run. */
        private static final String NODE_COMMANDS = "kill-node|start-node|nodes";

        public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                converter = Addresses.class,
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP, or else the lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LabCluster.DEFAULT_ADDRESSES + "}")
        public String bootstrapServer;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "A file of client properties, such as TLS and SASL (default: $$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up, such as 500ms or 2m (default: 30s).")
        public Duration timeout = DEFAULT_TIMEOUT;

        @CommandLine.Spec
        CommandLine.Model.CommandSpec spec;

        /** Gets the passwords in the file of client properties. */
        Secrets secrets = new Secrets();

        /** Whether another cluster than the one in the user's home has supplied the defaults. */
        boolean hasDefaults;

        /** Whether a property on the command line has replaced the address. */
        private boolean isAddressOverridden;

        /** PowerShell takes a list with commas for an array, and passes it on with spaces instead. */
        static final class Addresses implements CommandLine.ITypeConverter<String> {
            @Override
            public String convert(String addresses) {
                return addresses.replaceAll("(?<=:\\d{1,5})\\h+(?=[^,\\h])", ",");
            }
        }

        /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
        public Clients resolve(Consumer<String> warnings) {
            // A shell disables a variable for one command by setting it to an empty string.
            if (Path.of("").equals(commandConfig)) {
                commandConfig = null;
            }

            boolean usesChosenHome = !hasDefaults && hasDefaultAddress() && LabCluster.CHOSEN_HOME.isPresent();
            if (!hasDefaults) {
                applyDefaults(LabCluster.addresses(), LabCluster.CLIENT_FILE);
            }

            Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
            if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
                properties.put("bootstrap.servers", bootstrapServer);
            }

            if (usesChosenHome
                    && LabCluster.isAt(properties.getProperty("bootstrap.servers"))
                    && !LabCluster.isRunning()) {
                warnings.accept("The cluster in KRAFT_LAB_HOME isn't running, so the default ports may belong to"
                        + " another cluster. Run './jbang cluster status' to find out.");
            }
            return adopt(properties);
        }

        /** Returns the user's options that make another command use the same cluster. Variables apply to it anyway. */
        List<String> optionsFor(String command, CommandLine.ParseResult typed) {
            List<String> options = new ArrayList<>();
            if (typed == null || !command.matches(CLUSTER_COMMANDS + "|" + NODE_COMMANDS)) {
                return options;
            }

            if (typed.hasMatchedOption("-b") || isAddressOverridden) {
                options.addAll(List.of("-b", bootstrapServer));
            }
            if (commandConfig != null
                    && typed.matchedOptions().stream().anyMatch(option -> commandConfig.equals(option.getValue()))) {
                options.addAll(List.of("--command-config", commandConfig.toString()));
            }
            for (String name : List.of("--runtime", "--data-dir")) {
                if (command.matches(NODE_COMMANDS) && typed.hasMatchedOption(name)) {
                    options.addAll(List.of(
                            name,
                            typed.matchedOption(name).originalStringValues().get(0)));
                }
            }
            return options;
        }

        /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
        private Clients adopt(Properties properties) {
            bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
            properties.put("bootstrap.servers", bootstrapServer);
            // Kafka ignores the case of the protocol, and the spaces around it.
            UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
            properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
            return new Clients(properties, timeout, clusterName());
        }

        private void applyDefaults(String nodeAddresses, Path clientFile) {
            if (hasDefaultAddress()) {
                bootstrapServer = nodeAddresses;
            }

            boolean lacksFile = commandConfig == null || Path.of("").equals(commandConfig);
            if (lacksFile && Files.exists(clientFile) && LabCluster.leadsTo(nodeAddresses, bootstrapServer)) {
                commandConfig = clientFile;
            }
        }

        /** Returns true if nothing has chosen an address yet. Picocli reads a system property like a variable. */
        public boolean hasDefaultAddress() {
            String variable = System.getProperty("KAFKA_BOOTSTRAP", System.getenv("KAFKA_BOOTSTRAP"));
            boolean isUnchanged = bootstrapServer.isEmpty() || bootstrapServer.equals(LabCluster.DEFAULT_ADDRESSES);
            return isUnchanged && !hasExplicitAddress() && (variable == null || variable.isEmpty());
        }

        public boolean hasExplicitAddress() {
            return spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        String clusterName() {
            return bootstrapServer + (commandConfig == null ? "" : " with the settings in " + commandConfig);
        }

        /** Kafka's config providers replace placeholders such as ${env:NAME}. */
        Properties readCommandConfig() {
            try {
                Properties properties = InputParser.parseProperties(Files.readAllBytes(commandConfig));
                properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
                properties.forEach((name, value) -> new KafkaSecrets(secrets).addSetting(name + "=" + value));
                return properties;
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
            }
        }
    }

    /** Replaces the characters that a terminal would interpret with escapes, which are also valid in JSON. */
    public static final class ControlCharacters {
        private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
        private static final Pattern PLAIN_ASCII = Pattern.compile("[ -~]*");

        static String escape(String text) {
            if (PLAIN_ASCII.matcher(text).matches()) {
                return text;
            }

            Matcher control = CONTROL_CHARACTER.matcher(text);
            IntFunction<String> escape = unit -> String.format(Locale.ROOT, "\\\\u%04x", unit);
            return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
        }
    }

    /** Creates threads that don't keep the JVM alive. */
    public static final class Daemons {
        public static Thread start(String name, Runnable task) {
            Thread thread = named(name).newThread(task);
            thread.start();
            return thread;
        }

        public static ThreadFactory named(String name) {
            return task -> {
                Thread thread = new Thread(task, name);
                thread.setDaemon(true);
                return thread;
            };
        }
    }

    /** Probes a node's port to find out why a client can't use it. A Kafka client would only report a timeout. */
    public static final class Endpoint {
        public record State(String problem) {}

        public static final State USABLE = new State("");
        public static final State CONTROLLER =
                new State("the port belongs to a controller. Specify a broker's port instead");
        public static final State SILENT =
                new State("there is no response. Run './jbang find-controller' to see which nodes are down");
        public static final State CLOSED = new State("nothing is listening there. Start a cluster with"
                + " './jbang cluster up', or specify your own with --bootstrap-server");

        /** In place of a security.protocol, this asks only whether Kafka responds. */
        public static final String ANY = "any";

        /** The first version of the DescribeCluster request that can include fenced brokers. */
        private static final short LISTS_FENCED_BROKERS = 2;

        private static final int TLS_ALERT = 0x15;
        private static final int TLS_HANDSHAKE = 0x16;

        /** A broker may take this many times as long to respond as the bootstrap server did. */
        private static final int SLOWDOWN_TOLERATED = 4;

        /** Parses HOST:PORT,... into nodes with the IDs -1, -2 and so on. */
        public static List<Node> parse(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                if (port == null || port > 65_535) {
                    String advice = "Use HOST:PORT, as in localhost:9092.";
                    throw new Exit(USAGE, "'" + address + "' is not a broker address. " + advice);
                }
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        public static String address(Node node) {
            return Utils.formatAddress(node.host(), node.port());
        }

        static boolean anyResponds(Collection<Node> nodes, int timeoutMs) {
            return probeAll(nodes, timeoutMs, ANY).containsKey(USABLE);
        }

        /**
         * Returns true if the Kafka on the node's port doesn't list the node's ID among its brokers. Only a
         * plaintext broker listener can be queried without a client, so any other listener counts as the node.
         *
         * @throws IOException if Kafka doesn't respond at all; an SSLException if the listener uses TLS
         */
        public static boolean isAnotherNode(Node node, int timeoutMs, String protocol) throws IOException {
            ApiVersionsResponse apis = askVersions(node, timeoutMs, protocol);
            if (node.id() < 0 || !protocol.equals("PLAINTEXT") || apis.apiVersion(ApiKeys.METADATA.id) == null) {
                return false;
            }

            try {
                // A fenced broker is missing from its own metadata. Since Kafka 4.0, DescribeCluster can list it.
                var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);
                boolean listsFenced = describeCluster != null && describeCluster.maxVersion() >= LISTS_FENCED_BROKERS;
                var brokers = listsFenced
                        ? registeredNodes(node, EndpointType.BROKER, timeoutMs)
                        : liveBrokers(node, timeoutMs);
                return !brokers.isEmpty() && !brokers.containsKey(node.id());
            } catch (IOException | RuntimeException e) {
                // Kafka has responded once, and nothing proves that it is another node.
                return false;
            }
        }

        /** Lists the controllers, or the brokers including the fenced ones. */
        static Map<Integer, Node> registeredNodes(Node node, EndpointType type, int timeoutMs) throws IOException {
            boolean isBroker = type == EndpointType.BROKER;
            var data =
                    new DescribeClusterRequestData().setEndpointType(type.id()).setIncludeFencedBrokers(isBroker);
            var request = new DescribeClusterRequest.Builder(data).build(isBroker ? LISTS_FENCED_BROKERS : 1);
            return ((DescribeClusterResponse) ask(node, request, timeoutMs)).nodes();
        }

        private static Map<Integer, Node> liveBrokers(Node node, int timeoutMs) throws IOException {
            var request = new MetadataRequest.Builder(List.of(), true).build((short) 1);
            return ((MetadataResponse) ask(node, request, timeoutMs)).brokersById();
        }

        /** Groups the nodes' addresses by state. Each probe has a thread, so that a dead host delays no other. */
        public static Map<State, String> probeAll(Collection<Node> nodes, int timeoutMs, String protocol) {
            Executor newThread = task -> new Thread(task).start();
            Map<String, CompletableFuture<State>> states = new LinkedHashMap<>();
            for (Node node : nodes) {
                Supplier<State> probe = () -> probe(node, timeoutMs, protocol);
                states.computeIfAbsent(address(node), address -> CompletableFuture.supplyAsync(probe, newThread));
            }
            Function<String, State> awaitState = address -> states.get(address).join();
            return states.keySet().stream().collect(groupingBy(awaitState, LinkedHashMap::new, joining(",")));
        }

        private static State probe(Node node, int timeoutMs, String protocol) {
            State afterDisconnect = SILENT;
            try {
                long startNanos = System.nanoTime();
                ApiVersionsResponse apis = askVersions(node, timeoutMs, protocol);
                long responseMs = (System.nanoTime() - startNanos) / 1_000_000;
                if (protocol.endsWith("SSL")) {
                    return new State("security.protocol requires TLS, but the listener doesn't use it");
                } else if (!protocol.equals("PLAINTEXT")) {
                    return USABLE;
                } else if (apis.apiVersion(ApiKeys.METADATA.id) == null) {
                    return CONTROLLER;
                }

                // A client continues with the addresses in the metadata, so one of those must work too.
                afterDisconnect = needsProtocol("the broker requires authentication", "SASL_PLAINTEXT");
                List<Node> brokers = List.copyOf(liveBrokers(node, timeoutMs).values());
                int brokerTimeoutMs = (int) Math.max(timeoutMs, SLOWDOWN_TOLERATED * responseMs);
                if (brokers.isEmpty() || anyResponds(brokers, brokerTimeoutMs)) {
                    return USABLE;
                }
                return new State("the cluster advertises the address " + address(brokers.get(0))
                        + ", which is unreachable. Check advertised.listeners on the brokers");
            } catch (SSLException e) {
                return protocol.equals("PLAINTEXT") ? needsProtocol("the listener requires TLS", "SSL") : USABLE;
            } catch (UnknownHostException e) {
                return new State("the host name is unknown");
            } catch (ConnectException | NoRouteToHostException e) {
                return CLOSED;
            } catch (ProtocolException e) {
                return new State("the server on that port isn't Kafka");
            } catch (IOException | RuntimeException e) {
                return e instanceof SocketTimeoutException ? SILENT : afterDisconnect;
            }
        }

        private static State needsProtocol(String problem, String protocol) {
            return new State(problem + ". Set security.protocol=" + protocol + " in the --command-config file");
        }

        /**
         * Sends a plaintext ApiVersions request. Kafka's TLS listener responds with an alert, but a TLS proxy ignores
         * the request or closes the connection. So if the client uses TLS, this also tries the start of a handshake.
         *
         * @throws SSLException if the listener uses TLS
         */
        private static ApiVersionsResponse askVersions(Node node, int timeoutMs, String protocol) throws IOException {
            try {
                return (ApiVersionsResponse) ask(node, versionsRequest(), timeoutMs);
            } catch (ConnectException | NoRouteToHostException e) {
                throw e;
            } catch (SocketTimeoutException | SocketException | EOFException e) {
                if (protocol.endsWith("SSL") && respondsToTlsHello(node, timeoutMs)) {
                    throw new SSLException("the listener uses TLS");
                }
                throw e;
            }
        }

        private static boolean respondsToTlsHello(Node node, int timeoutMs) {
            try (Socket socket = connect(node, timeoutMs)) {
                socket.getOutputStream().write(tlsHello(node));
                int recordType = socket.getInputStream().read();
                return recordType == TLS_HANDSHAKE || recordType == TLS_ALERT;
            } catch (IOException | NoSuchAlgorithmException e) {
                return false;
            }
        }

        /** The hello includes the host name, by which a proxy may choose the broker. */
        private static byte[] tlsHello(Node node) throws IOException, NoSuchAlgorithmException {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine(node.host(), node.port());
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        }

        /** Returns the round trip to the node that responds first. The result is empty if none of them responds. */
        static Optional<RoundTrip> fastestRoundTrip(List<Node> nodes, int timeoutMs, String protocol)
                throws InterruptedException {
            List<Callable<RoundTrip>> measurements = new ArrayList<>();
            for (Node node : nodes) {
                measurements.add(() -> {
                    byte[] greeting = protocol.endsWith("SSL") ? tlsHello(node) : frame(versionsRequest());
                    // A single measurement may include a pause of either JVM.
                    int firstMs = responseTimeMs(node, greeting, timeoutMs);
                    return new RoundTrip(Math.min(firstMs, responseTimeMs(node, greeting, timeoutMs)));
                });
            }

            ExecutorService threads = Executors.newCachedThreadPool();
            try {
                return Optional.of(threads.invokeAny(measurements));
            } catch (ExecutionException noResponse) {
                return Optional.empty();
            } finally {
                threads.shutdown();
            }
        }

        private static int responseTimeMs(Node node, byte[] greeting, int timeoutMs) throws IOException {
            try (Socket socket = connect(node, timeoutMs)) {
                socket.getOutputStream().write(greeting);
                long sentNanos = System.nanoTime();
                if (socket.getInputStream().read() < 0) {
                    throw new EOFException();
                }
                return (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
            }
        }

        private static AbstractRequest versionsRequest() {
            return new ApiVersionsRequest.Builder().build((short) 0);
        }

        private static RequestHeader headerOf(AbstractRequest request) {
            return new RequestHeader(request.apiKey(), request.version(), "", 1);
        }

        /** If the size were written separately, Nagle's algorithm would hold back the rest for a round trip. */
        private static byte[] frame(AbstractRequest request) {
            ByteBuffer body = request.serializeWithHeader(headerOf(request));
            return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                    .putInt(body.remaining())
                    .put(body)
                    .array();
        }

        /** Sends one request without a client. Throws SSLException if the listener uses TLS. */
        static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
            try (Socket socket = connect(node, timeoutMs)) {
                socket.getOutputStream().write(frame(request));
                DataInputStream in = new DataInputStream(socket.getInputStream());
                int size = in.readInt();
                int firstByte = size >>> 24;
                if (firstByte != 0) {
                    throw firstByte == TLS_ALERT ? new SSLException("the listener uses TLS") : new ProtocolException();
                }
                return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), headerOf(request));
            }
        }

        /** Connects to the first address of a node's name that accepts it, as clients do. */
        public static Socket connect(Node node, int timeoutMs) throws IOException {
            IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket();
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), timeoutMs);
                    socket.setSoTimeout(timeoutMs);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    // A refusal proves that the host is up, so it outweighs an address without a route.
                    failure = e instanceof ConnectException ? e : failure;
                }
            }
            throw failure;
        }
    }

    /** Appends lines to a file that several commands may share. Each line takes one write, so lines never mix. */
    public static final class EventFile {
        /** Opening the file again from time to time lets the user rotate it. */
        private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

        private OutputStream stream;
        private long openedNanos;

        synchronized void appendLine(File file, String line) throws IOException {
            if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
                // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
                try (OutputStream previous = stream) {
                    stream = null;
                    stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                    openedNanos = System.nanoTime();
                }
            }
            stream.write((line + "\n").getBytes(UTF_8));
        }

        /** A later line opens the file again. */
        synchronized void release() throws IOException {
            try (OutputStream previous = stream) {
                stream = null;
            }
        }
    }

    /** Receives a script's events. The fields come from a record or a map. */
    public interface EventSink {
        void emit(String type, Object fields);
    }

    /** Gives each exception its exit code and a message for the user. */
    public static final class Failures {
        private static final String REJECTED = "The Kafka client rejected its properties: ";

        /** The name of the cluster appears in the message if the connection to it has failed. */
        public static Exit toExit(Throwable e, String cluster) {
            if (e instanceof IntSupplier exit) {
                return new Exit(exit.getAsInt(), e.getMessage());
            } else if (e instanceof InterruptedException) {
                return new Exit(INTERRUPTED, "Interrupted.");
            } else if (e instanceof AuthenticationException) {
                return unreachable(cluster, reason(e));
            } else if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            } else if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
                return unreachable(cluster, Endpoint.SILENT.problem());
            } else if (e instanceof ConfigException) {
                return invalidProperties(e);
            } else if (e.getCause() != null) {
                return toExit(e.getCause(), cluster);
            }
            return new Exit(FAILED, describe(e) + " (use -v to see the stack trace)");
        }

        public static Exit unreachable(String cluster, String problem) {
            String readable = problem.replace("NotAfter:", "the certificate expired on");
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + cluster + ": " + readable + ".");
        }

        static Exit invalidProperties(Throwable e) {
            // The parser's own message quotes the word at which it failed, and that is often a part of the password.
            if (Arrays.stream(rootCause(e).getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"))) {
                String example = "MODULE required username=\"USER\" password=\"PASSWORD\";";
                return new Exit(
                        USAGE, REJECTED + "the JAAS setting sasl.jaas.config is malformed. Write it as: " + example);
            }
            return new Exit(USAGE, REJECTED + describe(e) + ".");
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Returns the root cause's message. Without one, its class gives the reason, as in "no such file". */
        public static String reason(Throwable e) {
            Throwable root = rootCause(e);
            String message = root instanceof FileSystemException file ? file.getReason() : root.getMessage();
            String kind = root.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            String words = kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
            return message == null ? words : message;
        }

        private static String describe(Throwable e) {
            return rootCause(e).getClass().getSimpleName() + ": " + rootCause(e).getMessage();
        }

        static Throwable rootCause(Throwable e) {
            return e.getCause() == null ? e : rootCause(e.getCause());
        }
    }

    /**
     * Lays out {@code --help} in 80 columns: the examples, the description, the usage and the groups of options. The
     * examples are the {@code header} of the {@code @Command}. Picocli's own layout would split names such as
     * min.insync.replicas at their dots.
     */
    public static final class HelpLayout implements CommandLine.IHelpSectionRenderer {
        /** Starts a group of options. It continues until the next group in the same class. Equal titles are merged. */
        @Retention(RetentionPolicy.RUNTIME)
        public @interface Group {
            String value();
        }

        static final String COMMON_GROUP = "Common options";

        private static final String DEFAULT_GROUP = "Options";
        private static final int WIDTH = 80;
        private static final int DESCRIPTION_COLUMN = 26;
        private static final String USAGE_PREFIX = "Usage: ";
        private static final String CONTINUATION = " \\";

        /** Matches the indentation of a paragraph, and its first cell if it is a table row. */
        private static final String HANGING_INDENT = " *(\\S+( \\S+)? {2,}(?=\\S))?";

        /** Matches as much of a command as possible, up to an option that is outside quotes and comments. */
        private static final String BEFORE_LAST_OPTION = " *\\S(?:[^'\"#]|'[^']*'|\"[^\"]*\")*(?= -)";

        static void install(CommandLine line) {
            line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", new HelpLayout()));
        }

        @Override
        public String render(CommandLine.Help help) {
            CommandLine.Model.CommandSpec command = help.commandSpec();
            CommandLine.Model.UsageMessageSpec texts = command.usageMessage();

            StringBuilder page = new StringBuilder();
            if (texts.header().length > 0) {
                page.append("Examples:\n");
                expand(String.join("\n", texts.header())).lines().forEach(line -> page.append(fold("  " + line)));
                page.append('\n');
            }

            page.append(wrap(0, texts.description())).append('\n').append(usage(help));
            rowsByGroup(command).forEach((title, rows) -> page.append('\n' + title + ":\n" + rows));
            if (texts.footer().length > 0) {
                page.append('\n').append(wrap(0, texts.footer()));
            }
            return page.toString().replace("\n", System.lineSeparator());
        }

        /** An example can outgrow the line when it is adapted to the catalog. Its last options then move down. */
        private static String fold(String example) {
            if (example.length() <= WIDTH) {
                return example.stripTrailing() + "\n";
            }

            var start = Pattern.compile(BEFORE_LAST_OPTION).matcher(example).region(0, WIDTH);
            if (!start.lookingAt()) {
                return example + "\n";
            }
            return start.group() + CONTINUATION + "\n" + fold("     " + example.substring(start.end()));
        }

        /** Adds the required options to picocli's abbreviated synopsis. */
        private static String usage(CommandLine.Help help) {
            if (help.commandSpec().usageMessage().customSynopsis().length > 0) {
                return USAGE_PREFIX + Invocation.adapt(help.customSynopsis()).replace(System.lineSeparator(), "\n");
            }

            String required = help.commandSpec().options().stream()
                    .filter(option -> option.required())
                    .map(option -> label(option) + " ")
                    .collect(joining());
            String synopsis = help.abbreviatedSynopsis().strip().replace("[OPTIONS]", required + "[OPTION...]");
            return USAGE_PREFIX + wrap(USAGE_PREFIX.length(), synopsis).stripLeading();
        }

        private static Map<String, String> rowsByGroup(CommandLine.Model.CommandSpec command) {
            Map<String, String> rows = new LinkedHashMap<>();
            for (var parameter : command.positionalParameters()) {
                if (!parameter.hidden()) {
                    rows.merge("Arguments", row(parameter.paramLabel(), parameter.description()), String::concat);
                }
            }

            Map<Class<?>, String> titles = new HashMap<>();
            for (var option : command.options()) {
                String title = DEFAULT_GROUP;
                Optional<String> mixinTitle = mixinTitle(command, option);
                if (mixinTitle.isPresent()) {
                    title = mixinTitle.get();
                } else if (option.usageHelp() || option.versionHelp()) {
                    title = COMMON_GROUP;
                } else if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    if (element.isAnnotationPresent(Group.class)) {
                        titles.put(
                                member.getDeclaringClass(),
                                element.getAnnotation(Group.class).value());
                    }
                    title = titles.getOrDefault(member.getDeclaringClass(), DEFAULT_GROUP);
                }

                if (!option.hidden()) {
                    rows.merge(title, row(label(option), option.description()), String::concat);
                }
            }

            // The common options come last, wherever the command declares them.
            Optional.ofNullable(rows.remove(COMMON_GROUP)).ifPresent(common -> rows.put(COMMON_GROUP, common));
            return rows;
        }

        /**
         * A mixin whose name is capitalized forms a group. An {@code @ArgGroup} would also print a heading, but it
         * silently forgets the group's earlier options if the user repeats one.
         */
        private static Optional<String> mixinTitle(
                CommandLine.Model.CommandSpec command, CommandLine.Model.OptionSpec option) {
            for (var mixin : command.mixins().entrySet()) {
                if (mixin.getValue().options().contains(option)) {
                    Optional<String> own =
                            Optional.of(mixin.getKey()).filter(name -> Character.isUpperCase(name.charAt(0)));
                    Object options = mixin.getValue().userObject();
                    return options instanceof Output || options instanceof ConnectionOptions
                            ? Optional.of(COMMON_GROUP)
                            : mixinTitle(mixin.getValue(), option).or(() -> own);
                }
            }
            return Optional.empty();
        }

        private static String label(CommandLine.Model.OptionSpec option) {
            String names = String.join(", ", option.names());
            if (option.arity().max() == 0) {
                return names;
            }
            return option.arity().min() == 0
                    ? names + "[=" + option.paramLabel() + "]"
                    : names + " " + option.paramLabel();
        }

        /** The description starts on the next line if the label is too long. */
        private static String row(String label, String[] description) {
            String start = "  " + label;
            String text = wrap(DESCRIPTION_COLUMN, description);
            boolean fits = start.length() + 2 <= DESCRIPTION_COLUMN && text.length() > DESCRIPTION_COLUMN;
            return fits ? start + text.substring(start.length()) : start + "\n" + text;
        }

        private static String wrap(int indent, String... paragraphs) {
            StringBuilder text = new StringBuilder();
            for (String paragraph : expand(String.join("\n", paragraphs)).split("\n", -1)) {
                String line = (" ".repeat(indent) + paragraph).stripTrailing();
                var hanging = Pattern.compile(HANGING_INDENT).matcher(line);
                boolean isTooLong = line.length() > WIDTH && hanging.lookingAt();
                text.append(isTooLong ? TerminalWidth.wrapFrom(line, hanging.end(), hanging.end(), WIDTH) : line);
                text.append('\n');
            }
            return text.toString();
        }

        /** The texts in picocli's annotations are format strings. */
        private static String expand(String text) {
            return Invocation.adapt(text.replace("%n", "\n").replace("%%", "%"));
        }
    }

    /** Parses durations, client property files and argument files. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        public static final String BYTE_ORDER_MARK = "\ufeff";

        private static final String PROTECTED_PREFIX = "kraft-lab-argument:";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
        public static Duration parseDuration(String text) {
            String normalized = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^[\\d.]+$", "$0s");
            if (!normalized.matches("(" + DURATION_PART + ")+")) {
                throw new TypeConversionException("'" + text + "' is not a duration such as 500ms or 2m");
            }

            double totalMs = 0;
            var parts = Pattern.compile(DURATION_PART).matcher(normalized);
            while (parts.find()) {
                totalMs += Double.parseDouble(parts.group(1)) * MILLIS_PER_UNIT.get(parts.group(2));
            }
            return Duration.ofMillis(Math.round(totalMs));
        }

        /** Parses client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark. */
        public static Properties parseProperties(byte[] bytes) throws IOException {
            Optional<String> unicode = decodeUnicode(bytes);
            String text = unicode.orElse(new String(bytes, ISO_8859_1));
            Properties properties = new Properties();
            properties.load(new StringReader(text));

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            boolean isGarbled = unicode.isEmpty() && properties.toString().matches(IMPLAUSIBLE_LATIN_1);
            if (isGarbled || text.contains("\0")) {
                throw new IOException("the file's encoding isn't supported. Save the file as UTF-8");
            }
            return properties;
        }

        /** Removes the prefix with which the launcher has kept an installed JBang from changing an argument. */
        public static List<String> unprotect(String... arguments) {
            return Stream.of(arguments)
                    .map(word -> word.startsWith(PROTECTED_PREFIX) ? word.substring(PROTECTED_PREFIX.length()) : word)
                    .toList();
        }

        /**
         * Replaces each @FILE with the arguments in it. Picocli would treat a byte order mark as text.
         *
         * @param runsProgram true if the words after "--" are a program and its own arguments. Among those, only a
         *     doubled "@" before the name of an existing file changes, and becomes a single one.
         */
        static String[] expandFiles(Consumer<String> onEmptyFile, boolean runsProgram, String... arguments) {
            List<String> expanded = new ArrayList<>();
            Predicate<List<String>> isInProgram =
                    before -> runsProgram && before.contains("--") && before.indexOf("--") < before.size() - 1;
            for (String argument : arguments) {
                // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
                boolean isEscapedFile = argument.startsWith("@@") && new File(argument.substring(2)).canRead();
                String word = isEscapedFile ? argument.substring(1) : argument;
                new Expansion(expanded, isInProgram, onEmptyFile, new HashSet<>()).add(word);
            }
            return expanded.toArray(String[]::new);
        }

        private record Expansion(
                List<String> words,
                Predicate<List<String>> isInProgram,
                Consumer<String> onEmptyFile,
                Set<String> filesRead) {
            void add(String argument) {
                if (isInProgram.test(words)) {
                    words.add(argument);
                } else if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
                    words.add(argument.replaceFirst("^@@", "@"));
                } else if (filesRead.add(argument)) {
                    List<String> stored = readArguments(argument);
                    if (stored.isEmpty()) {
                        onEmptyFile.accept(argument);
                    }
                    stored.forEach(this::add);
                }
            }
        }

        private static List<String> readArguments(String argument) {
            try {
                byte[] bytes = Files.readAllBytes(Path.of(argument.substring(1)));
                return splitArguments(decodeUnicode(bytes).orElse(new String(bytes, Charset.defaultCharset())));
            } catch (IOException e) {
                throw new Exit(USAGE, "Cannot read " + argument + ": " + Failures.reason(e) + ".");
            }
        }

        /** Splits the text of an argument file by picocli's rules for quotes and comments. */
        public static List<String> splitArguments(String text) throws IOException {
            StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
            tokens.resetSyntax();
            tokens.wordChars('!', Character.MAX_VALUE);
            tokens.whitespaceChars(0, ' ');
            tokens.quoteChar('"');
            tokens.quoteChar('\'');
            tokens.commentChar('#');

            List<String> arguments = new ArrayList<>();
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                arguments.add(tokens.sval);
            }
            return arguments;
        }

        /** Decodes UTF-8, or UTF-16 with a byte order mark. Both bytes of that mark are invalid in UTF-8. */
        static Optional<String> decodeUnicode(byte[] bytes) {
            String utf8 = new String(bytes, UTF_8).replaceFirst("^" + BYTE_ORDER_MARK, "");
            String text = utf8.startsWith(REPLACEMENT_CHARACTER.repeat(2)) ? new String(bytes, UTF_16) : utf8;
            return text.contains(REPLACEMENT_CHARACTER) ? Optional.empty() : Optional.of(text);
        }
    }

    /** Rewrites a suggested command, such as {@code ./jbang cluster up}, for the way that the user started this one. */
    public static final class Invocation {
        /** If the user started the release JAR, this system property holds the path that they typed. */
        public static final String JAR_PROPERTY = "kraft-lab.jar";

        private static final String LAUNCHER = "./jbang";

        /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
        private static final String LAUNCHER_COMMAND = "(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)";

        /** Matches the files of the repository that messages refer to. */
        private static final Pattern OWN_FILE =
                Pattern.compile("(?<![\\w./-])(docs/(guides|reference|results)/[a-z-]+\\.md"
                        + "|examples/lab(-ru)?\\.ipynb|compose/compose\\.yaml)");

        /** Zsh expands a word that starts with an equals sign. */
        private static final String NEEDS_NO_QUOTES = "(?!=)[A-Za-z0-9_./:,@=+-]+";

        private static final Map<String, String> STANDALONE_FILES = Map.of(
                "create-topic", "CreateTopic.java",
                "perf", "PerfTest.java",
                "find-controller", "FindController.java",
                "kill-node", "KillNode.java",
                "start-node", "KillNode.java --restore",
                "watch-isr", "WatchIsr.java",
                "resilient-producer", "ResilientProducer.java");

        /** Adapts the commands and paths in a message for the screen. Don't use it for JSON or for stored text. */
        public static String adapt(String message) {
            String javaCommand = System.getProperty("sun.java.command", "");
            return OWN_FILE.matcher(adaptCommands(message))
                    .replaceAll(file ->
                            javaCommand.contains(file.group()) ? "$0" : Matcher.quoteReplacement(locate(file.group())));
        }

        /** Inserts options after the name of each suggested command, unless the suggestion has its own address. */
        static String addOptions(String message, Function<String, List<String>> optionsOfCommand) {
            if (!message.contains(LAUNCHER) || mayQuoteLauncher()) {
                return message;
            }

            String lacksAddress = "(?!.*(?: -b| --bootstrap-server|bootstrap\\.servers"
                    + "| --command-config| --data-dir| --runtime)[ =]\\S)";
            return Pattern.compile(LAUNCHER_COMMAND + lacksAddress)
                    .matcher(message)
                    .replaceAll(suggestion -> {
                        String name = suggestion.group(1);
                        return Matcher.quoteReplacement(command(name, optionsOfCommand.apply(name)));
                    });
        }

        /** Leaves the message alone if it may quote the launcher from the user's own arguments. */
        static String adaptCommands(String message) {
            return mayQuoteLauncher() ? message : rewrite(message);
        }

        private static boolean mayQuoteLauncher() {
            return System.getProperty("sun.java.command", "").contains(LAUNCHER);
        }

        private static String rewrite(String message) {
            Matcher commands = Pattern.compile(LAUNCHER_COMMAND).matcher(message);
            return commands.replaceAll(command -> Matcher.quoteReplacement(howToStart(command.group(1))));
        }

        /** JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER. */
        private static String howToStart(String name) {
            String launcher = System.getenv("KRAFT_LAB_LAUNCHER");
            if (System.getProperty(JAR_PROPERTY) != null) {
                return "java -jar " + quote(System.getProperty(JAR_PROPERTY)) + " " + name;
            } else if (launcher != null || System.getenv("JBANG_RUNTIME_SHELL") == null) {
                return (launcher == null || isInClone() ? LAUNCHER : quote(launcher)) + " " + name;
            } else if (isCatalogRegistered()) {
                return "jbang " + name + "@kraft-lab";
            } else if (isInClone()) {
                return "jbang " + name;
            }
            String file = STANDALONE_FILES.get(name);
            return file == null ? "KRAFT_LAB_CLONE/jbang " + name : "jbang " + file;
        }

        /** JBang looks for catalogs in the working directory, in its parents, and in JBang's own directory. */
        private static boolean isCatalogRegistered() {
            String own = System.getenv().getOrDefault("JBANG_DIR", System.getProperty("user.home") + "/.jbang");
            Stream<Path> nearby = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent);
            return Stream.concat(nearby, Stream.of(Path.of(own))).anyMatch(directory -> {
                try {
                    return Files.readString(directory.resolve("jbang-catalog.json"))
                            .contains("\"kraft-lab\"");
                } catch (IOException noCatalog) {
                    return false;
                }
            });
        }

        /** Returns the path at which the user finds a file of the repository. */
        public static String locate(String file) {
            if (isInClone()) {
                return file;
            }

            Path launcher = Path.of(System.getenv().getOrDefault("KRAFT_LAB_LAUNCHER", ""));
            if (launcher.isAbsolute()) {
                return quote(launcher.resolveSibling(file).toString());
            }
            return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
        }

        private static boolean isInClone() {
            return Files.exists(Path.of("scripts/launcher/commands.sh"));
        }

        /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
        public static String command(String name, List<String> arguments) {
            StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
            arguments.forEach(argument -> command.add(quote(argument)));
            return command.toString();
        }

        /** Quotes an argument for this system's shell, if necessary. */
        public static String quote(String argument) {
            return quote(argument, File.separatorChar == '\\');
        }

        /** The Command Prompt of Windows understands only double quotes. */
        static String quote(String argument, boolean isWindows) {
            if (argument.matches(NEEDS_NO_QUOTES)) {
                return argument;
            }
            return isWindows ? '"' + argument.replace("\"", "\\\"") + '"' : "'" + argument.replace("'", "'\\''") + "'";
        }
    }

    /** Finds the secrets in Kafka's settings and in addresses. Every command uses this finder. */
    public record KafkaSecrets(Secrets secrets) {
        private static final Pattern SECRET_NAME =
                Pattern.compile("(?i)(password|passwd|passphrase|(?<![a-z])(pass|sig)|pwd|secret"
                        + "|token|credentials?|authorization|user.info"
                        + "|(api|access|account|private|secret|master).?key)\\d*$");

        private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'";
        private static final Pattern NAME = Pattern.compile("(?<![\\w.-])([\\w.-]++)(?:\\s*+=|(?<=password):)\\s*+");
        private static final Pattern VALUE = Pattern.compile(QUOTED + "|[^\\s;&]++");

        private static final Pattern JAAS_WORD = Pattern.compile("[\\w$.-]++");
        private static final Pattern VALID_JAAS = Pattern.compile("(?:\\s*+" + JAAS_WORD + "\\s++[A-Za-z]++(?:\\s++"
                + JAAS_WORD + "\\s*+=\\s*+(?:" + QUOTED + "|[A-Za-z_$][\\w$.-]*+))*+\\s*+;)++\\s*+");

        /** A password follows a user's name, and may contain any character. A token can also stand alone in a URL. */
        private static final List<Pattern> CREDENTIALS = List.of(
                Pattern.compile("(?s)://[^\\s/:@]*+:(?!\\d++[/,?\\s])(.{1,2000})@"),
                Pattern.compile("(?s)(?:^|[=,])(?!jdbc:)[\\w.-]++:(?!//|\\d++,)(.{1,2000})@[\\w.-]++:\\d++(?=,|$)"),
                Pattern.compile("https?://([^\\s/:@]++)@"));

        /** Kafka gives its own secrets a type. A listener's or a plug-in's prefix may precede their names. */
        static boolean isSecret(String name) {
            return SECRET_NAME.matcher(name).find()
                    || AdminClientConfig.configDef().configKeys().values().stream()
                            .anyMatch(key -> key.type == ConfigDef.Type.PASSWORD && name.endsWith(key.name));
        }

        /** No command has an option such as --password, but the usage error would repeat its value. */
        void addArguments(List<String> arguments) {
            String previous = "";
            for (String argument : arguments) {
                if (previous.matches("-[\\w.-]+")
                        && SECRET_NAME.matcher(previous).find()) {
                    secrets.add(previous + " ", argument);
                }
                addSetting(argument);
                previous = argument;
            }
        }

        /** The text is an address or has the form NAME=VALUE. A value may contain further settings, as JAAS does. */
        void addSetting(String text) {
            CREDENTIALS.stream()
                    .flatMap(form -> form.matcher(text).results())
                    .forEach(found -> secrets.add(SecretValue.leadOf(text, found.start(1)), found.group(1)));

            boolean isJaas = text.contains("LoginModule") || text.contains("jaas.config=");
            Matcher setting = NAME.matcher(text);
            while (setting.find()) {
                String name = setting.group(1);
                boolean isKeyInUrl = name.equals("key") && text.contains("://");
                if (name.endsWith("jaas.config")) {
                    addIfMalformedJaas(setting.group(), text.substring(setting.end()));
                } else if (isSecret(name) || isKeyInUrl || (isJaas && name.startsWith("user_"))) {
                    addValue(text, setting, isJaas);
                }
            }
        }

        private void addValue(String text, MatchResult setting, boolean isJaas) {
            String lead = setting.group();
            String rest = text.substring(setting.end());
            Matcher value = VALUE.matcher(rest);
            if (value.lookingAt()) {
                secrets.add(lead, value.group());
            }

            if (lead.contains("user.info")) {
                secrets.add(lead, rest.substring(rest.indexOf(':') + 1));
            }

            // Outside JAAS, nothing has to be quoted, so the value may last until the next parameter or the end.
            char before = setting.start() == 0 ? '=' : text.charAt(setting.start() - 1);
            if (before == '?' || before == '&') {
                secrets.add(lead, rest.split("&", 2)[0]);
            } else if (!isJaas && before != ';') {
                secrets.add(lead, before == '=' ? rest : rest.split("\\s", 2)[0]);
            }
        }

        /** Kafka's error about a malformed value can quote any word of it, so all unusual words count as secrets. */
        private void addIfMalformedJaas(String lead, String jaas) {
            if (!VALID_JAAS.matcher(jaas).matches()) {
                secrets.add(lead, jaas);
                JAAS_WORD.matcher(jaas).results().forEach(word -> secrets.addPart(lead, word.group()));
            }
        }
    }

    /** Locates the lab's own cluster, which the commands use unless the user names another. */
    public static final class LabCluster {
        public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
        static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
        private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
        static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");
        private static final int PROBE_TIMEOUT_MS = 1_000;

        /**
         * Returns true if the addresses lead to the cluster in the user's home. Without one, the default ports count.
         */
        public static boolean isAt(String addresses) {
            return leadsTo(addresses(), addresses);
        }

        /**
         * This is the one rule for whether addresses belong to a local cluster: one is a node's address, and none is on
         * another host. Further ports are tolerated, because a list may have been written for more nodes.
         */
        public static boolean leadsTo(String nodeAddresses, String addresses) {
            List<String> nodes = normalize(nodeAddresses);
            List<String> given = normalize(addresses);
            return !Collections.disjoint(nodes, given) && hostsOf(nodes).containsAll(hostsOf(given));
        }

        private static List<String> normalize(String addresses) {
            String thisMachine = "(?i)^(127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):";
            return Arrays.stream(addresses.toLowerCase(Locale.ROOT).split("[,\\h]+"))
                    .filter(address -> !address.isEmpty())
                    .map(address -> address.replaceFirst("^\\w+://", "").replaceFirst(thisMachine, "localhost:"))
                    .toList();
        }

        private static List<String> hostsOf(List<String> addresses) {
            return addresses.stream()
                    .map(address -> address.replaceFirst(":\\d+$", ""))
                    .toList();
        }

        static String addresses() {
            try {
                Properties client = InputParser.parseProperties(Files.readAllBytes(CLIENT_FILE));
                return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return DEFAULT_ADDRESSES;
            }
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        static boolean isRunning() {
            File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
            return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                    || CHOSEN_HOME.isEmpty()
                            && Endpoint.anyResponds(Endpoint.parse(DEFAULT_ADDRESSES), PROBE_TIMEOUT_MS);
        }

        private static boolean hasProcess(File directory) {
            try {
                Object pid = JSON.std.mapFrom(new File(directory, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException notAStartedNode) {
                return false;
            }
        }
    }

    /** Masks the text of each write. It buffers nothing, so that prompts and progress bars still appear at once. */
    public static final class MaskedStream extends PrintWriter implements BooleanSupplier {
        private final PrintWriter destination;
        private final UnaryOperator<String> mask;

        MaskedStream(PrintWriter destination, UnaryOperator<String> mask) {
            super(destination);
            this.destination = destination;
            this.mask = mask;
        }

        /** Masks the lines that a library logs. Bytes pass unchanged, because they come from a user's program. */
        static PrintStream forLogging(PrintStream destination, UnaryOperator<String> mask) {
            return new PrintStream(destination, true) {
                @Override
                public void println(String line) {
                    destination.println(mask.apply(String.valueOf(line)));
                }

                @Override
                public void println(Object line) {
                    println(String.valueOf(line));
                }
            };
        }

        @Override
        public void write(String text, int start, int length) {
            String masked = mask.apply(text.substring(start, start + length));
            super.write(masked, 0, masked.length());
        }

        @Override
        public void write(char[] text, int start, int length) {
            write(new String(text, start, length));
        }

        // The destination decides when to flush, because that can block if its reader is slow.
        @Override
        public void println() {
            destination.println();
        }

        @Override
        public PrintWriter format(String format, Object... values) {
            return format(Locale.getDefault(Locale.Category.FORMAT), format, values);
        }

        @Override
        public PrintWriter format(Locale locale, String format, Object... values) {
            destination.format(Locale.ROOT, "%s", mask.apply(String.format(locale, format, values)));
            return this;
        }

        @Override
        public boolean checkError() {
            return destination.checkError();
        }

        /** Returns true if the destination is a terminal. */
        @Override
        public boolean getAsBoolean() {
            return destination instanceof BooleanSupplier tty && tty.getAsBoolean();
        }
    }

    /**
     * How a broker treats a min ISR above the number of replicas. Since Kafka 3.7, it caps the value at that number.
     * Earlier versions reject every write with acks=all to such a partition.
     */
    public enum MinIsrCap {
        CAPPED,
        UNCAPPED,
        UNKNOWN;

        private static final short FIRST_METADATA_VERSION_OF_3_7 = 15;
        private static final String SETTING_SINCE_3_7 = "telemetry.max.bytes";

        /** Infers the rule from the brokers' version. If the cluster uses ZooKeeper, this asks the given broker. */
        public static MinIsrCap query(Admin admin, int brokerId, int timeoutMs) throws InterruptedException {
            try {
                var options = new DescribeFeaturesOptions().timeoutMs(timeoutMs);
                var features = admin.describeFeatures(options).featureMetadata().get();
                SupportedVersionRange versions = features.supportedFeatures().get("metadata.version");
                if (versions == null) {
                    return fromSettings(ClusterNodes.settings(admin, brokerId, timeoutMs));
                }
                return versions.maxVersion() >= FIRST_METADATA_VERSION_OF_3_7 ? CAPPED : UNCAPPED;
            } catch (ExecutionException e) {
                return UNKNOWN;
            }
        }

        private static MinIsrCap fromSettings(Map<String, String> settings) {
            if (settings.isEmpty()) {
                return UNKNOWN;
            }
            return settings.containsKey(SETTING_SINCE_3_7) ? CAPPED : UNCAPPED;
        }

        /** Returns how many in-sync replicas a write with acks=all needs. An unknown version counts as recent. */
        public int effectiveMinIsr(int configuredMinIsr, int replicaCount) {
            return this == UNCAPPED ? configuredMinIsr : Math.min(configuredMinIsr, replicaCount);
        }
    }

    /**
     * The topics' values of min.insync.replicas. A topic that was deleted in the meantime isn't listed anywhere.
     *
     * @param inherited the topics that have no value of their own
     * @param unreported the topics for which the broker omits the setting
     * @param failures the topics whose settings couldn't be read
     */
    public record MinIsrs(
            Map<String, Integer> byTopic,
            Set<String> inherited,
            Set<String> unreported,
            Map<String, ExecutionException> failures) {
        private static final String NAME = "min.insync.replicas";

        /** Reads the settings of all the topics with one request. */
        public static MinIsrs query(Admin admin, Collection<String> topics, int timeoutMs) throws InterruptedException {
            var resources = topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
            var responses =
                    admin.describeConfigs(resources.toList(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            MinIsrs found = new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>());
            for (var response : responses.values().entrySet()) {
                String topic = response.getKey().name();
                try {
                    found.addTopic(topic, response.getValue().get().get(NAME));
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        found.failures.put(topic, e);
                    }
                }
            }
            return found;
        }

        private void addTopic(String topic, ConfigEntry setting) {
            OptionalInt value = valueIn(setting);
            if (value.isEmpty()) {
                unreported.add(topic);
                return;
            }

            byTopic.put(topic, value.getAsInt());
            if (setting.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                inherited.add(topic);
            }
        }

        /** Merges a later result for the topics that still exist. If a request has failed, the known value stays. */
        public MinIsrs updatedWith(MinIsrs later, Set<String> topics) {
            MinIsrs merged = new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>());
            for (String topic : topics) {
                boolean isAbsent =
                        !byTopic.containsKey(topic) && !failures.containsKey(topic) && !unreported.contains(topic);
                MinIsrs source = isAbsent || later.byTopic.containsKey(topic) ? later : this;
                merged.byTopic.compute(topic, (name, none) -> source.byTopic.get(name));
                merged.failures.compute(topic, (name, none) -> source.failures.get(name));
                if (source.inherited.contains(topic)) {
                    merged.inherited.add(topic);
                } else if (source.unreported.contains(topic)) {
                    merged.unreported.add(topic);
                }
            }
            return merged;
        }

        public boolean hasFailure(Class<? extends Exception> type) {
            return failures.values().stream().anyMatch(failure -> type.isInstance(failure.getCause()));
        }

        /** Returns true if the result for this partition depends on the brokers' {@link MinIsrCap}. */
        public boolean exceedsReplicasOf(PartitionReplicas partition) {
            return configuredFor(partition) > partition.replicas().size();
        }

        /** Queries the brokers' version only if one of the partitions depends on it. */
        public MinIsrCap queryCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            for (PartitionReplicas partition : partitions) {
                if (exceedsReplicasOf(partition) && partition.leader() >= 0) {
                    return MinIsrCap.query(admin, partition.leader(), timeoutMs);
                }
            }
            return MinIsrCap.UNKNOWN;
        }

        /** Returns the partition with its effective min ISR. */
        public PartitionReplicas applyTo(PartitionReplicas partition, MinIsrCap cap) {
            return partition.withMinIsr(configuredFor(partition), cap);
        }

        private int configuredFor(PartitionReplicas partition) {
            return byTopic.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR);
        }

        private static OptionalInt valueIn(ConfigEntry entry) {
            boolean isNumber =
                    entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
            return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
        }
    }

    /** Writes results to stdout, messages to stderr, and events to the places that the options name. */
    @Command(mixinStandardHelpOptions = true, version = "kraft-lab " + Output.VERSION, abbreviateSynopsis = true)
    public static class Output {
        public static final String VERSION = "0.4.0";

        static final int PIPE = 0010000;
        static final int SOCKET = 0140000;
        private static final int FILE_TYPE_MASK = 0170000;
        private static final DateTimeFormatter TIMESTAMP =
                new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

        /**
         * No terminal is too narrow for a line of this length, so such a line doesn't have to wait for a measurement.
         */
        private static final int ALWAYS_FITTING_COLUMNS = 39;

        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(names = "--events", paramLabel = "FILE", description = "Append the events to this JSON Lines file.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        /** The streams and the events are masked with these, so a message needn't mask what it quotes. */
        public Secrets secrets = new Secrets();

        public PrintWriter out;
        public PrintWriter err;

        /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
        public Executor writer = Runnable::run;

        /** Returns the options that a suggested command needs to reach the same cluster. */
        Function<String, List<String>> optionsForAdvice = command -> List.of();

        // A command may replace out and err with writers that draw a progress bar.
        PrintWriter originalOut;
        PrintWriter originalErr;
        private volatile int errorColumns;

        private final EventFile eventFile = new EventFile();

        /** This is created for the first event, and then keeps what it has learned about each type of record. */
        private JSON jackson;

        /** With --json, stdout carries events, which {@link #publish} has masked without breaking their structure. */
        void useStreams(PrintWriter stdout, PrintWriter stderr) {
            out = new MaskedStream(stdout, text -> json ? text : secrets.hideInData(text));
            err = new MaskedStream(stderr, text -> secrets.hideInOwnText(text));
            originalOut = stdout;
            originalErr = stderr;
        }

        /** Prints a line of the result, unless the user asked for JSON. */
        public void print(String line) {
            if (!json) {
                out.println(printable(line));
            }
        }

        /** Prints prose as a part of the result. On a terminal, it is wrapped between words. */
        public void printSentence(String sentence) {
            if (!json) {
                out.println(wrapForStdout(printable(secrets.hideInData(sentence))));
            }
        }

        String wrapForStdout(String text) {
            return text.length() <= ALWAYS_FITTING_COLUMNS
                    ? text
                    : TerminalWidth.wrap(text, TerminalWidth.of(originalOut));
        }

        /** Prints progress, a warning or an error. On a terminal, it is wrapped between words. */
        public void say(String format, Object... values) {
            String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);

            // Wrapping could separate a secret from the name that marks it, so the stream would mask it too late.
            String masked = secrets.hideInOwnText(Invocation.addOptions(message, optionsForAdvice));
            String text = Invocation.adapt(printable(masked));
            err.println(text.length() <= ALWAYS_FITTING_COLUMNS ? text : TerminalWidth.wrap(text, errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        private int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        /** Writes an event, whose fields come from a record or a map. Null values are left out. */
        public synchronized void emit(String type, Object fields) {
            if (json || events != null) {
                Instant time = Instant.now();
                writer.execute(() -> write(time, type, fields));
            }
        }

        private void write(Instant time, String type, Object fields) {
            try {
                if (jackson == null) {
                    jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
                }

                String start =
                        "{\"ts\":\"" + timestamp(time) + "\",\"source\":\"" + spec.name() + "\",\"type\":\"" + type;
                publish(printable(start + "\"," + jackson.asString(fields).substring("{".length())));
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public void publish(String event) throws IOException {
            String masked = secrets.hideInJson(event);
            if (json) {
                out.println(masked);
            }
            if (events != null) {
                eventFile.appendLine(events, masked);
            }
        }

        void closeEvents() {
            try {
                eventFile.release();
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public static String timestamp(Instant time) {
            return TIMESTAMP.format(time);
        }

        /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
        public static String printable(Object value) {
            return ControlCharacters.escape(String.valueOf(value));
        }

        /** Returns the Unix file type of stdout, such as {@link #PIPE}, if the system reports it. */
        static OptionalInt stdoutType() {
            try {
                return OptionalInt.of((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE_MASK);
            } catch (IOException | UnsupportedOperationException e) {
                return OptionalInt.empty();
            }
        }
    }

    /**
     * A partition's leader and replicas, according to the cluster metadata. All commands derive a partition's state
     * from the rules in this record.
     *
     * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
     * @param replicas the replicas in the order of their assignment
     * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or,
     *     if the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
     * @param minIsr the number of in-sync replicas that a write with acks=all needs, or {@link #UNKNOWN_MIN_ISR}
     * @param adding the replicas that a reassignment is adding. They are also in {@code replicas}.
     */
    public record PartitionReplicas(
            TopicPartition partition,
            int leader,
            List<Integer> isr,
            List<Integer> replicas,
            List<Integer> eligibleLeaders,
            int minIsr,
            List<Integer> adding) {
        public static final int NO_LEADER_ID = -1;

        /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
        public static final int UNKNOWN_MIN_ISR = 0;

        /** The metadata includes neither the min ISR nor the reassignments, so the caller adds them. */
        public static PartitionReplicas of(String topic, TopicPartitionInfo partition) {
            boolean isLeaderNamed =
                    partition.leader() != null && !partition.leader().isEmpty();
            List<Integer> isr = sortedIds(partition.isr());

            return new PartitionReplicas(
                    new TopicPartition(topic, partition.partition()),
                    isLeaderNamed ? partition.leader().id() : NO_LEADER_ID,
                    isr,
                    ClusterNodes.ids(partition.replicas()),
                    isr.isEmpty() ? sortedIds(partition.elr()) : isr,
                    UNKNOWN_MIN_ISR,
                    List.of());
        }

        private static List<Integer> sortedIds(List<Node> nodes) {
            List<Integer> ids = new ArrayList<>();
            if (nodes != null) {
                nodes.forEach(node -> ids.add(node.id()));
            }
            ids.sort(null);
            return List.copyOf(ids);
        }

        public String topic() {
            return partition.topic();
        }

        public PartitionReplicas withMinIsr(int configuredMinIsr, MinIsrCap cap) {
            int effectiveMinIsr = cap.effectiveMinIsr(configuredMinIsr, replicas.size());
            return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding);
        }

        public PartitionReplicas withAdding(List<Integer> addingReplicas) {
            return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, minIsr, addingReplicas);
        }

        /** Like Kafka's own tools, this leaves out the replicas that a reassignment is adding. */
        public int replicationFactor() {
            return withoutAdding(replicas).size();
        }

        /** Returns how many of the replicas that {@link #replicationFactor} counts are in the ISR. */
        public int inSyncCount() {
            return withoutAdding(isr).size();
        }

        private List<Integer> withoutAdding(List<Integer> ids) {
            return adding.isEmpty()
                    ? ids
                    : ids.stream().filter(id -> !adding.contains(id)).toList();
        }

        /** Returns false even if the ISR lacks only a replica that is being added. */
        public boolean hasFullIsr() {
            return isr.size() == replicas.size();
        }

        /**
         * An ISR with several members has a leader. The metadata omits that leader if it lacks the client's listener.
         */
        public boolean isOnline() {
            return leader >= 0 || isr.size() > 1;
        }

        /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
        public List<Integer> liveIsr(Set<Integer> downBrokers) {
            return downBrokers.isEmpty()
                    ? isr
                    : isr.stream().filter(id -> !downBrokers.contains(id)).toList();
        }

        /**
         * Returns the replicas that are out of sync or down. A new replica that is still being filled isn't missing.
         */
        public List<Integer> missing(Set<Integer> downBrokers) {
            List<Integer> liveIsr = liveIsr(downBrokers);
            return replicas.stream()
                    .filter(id -> !liveIsr.contains(id))
                    .filter(id -> !adding.contains(id) || downBrokers.contains(id))
                    .sorted()
                    .toList();
        }

        /**
         * Returns the partition's state while the given brokers are down.
         *
         * @param canElectLeader whether an active controller is available to replace a dead leader
         */
        public PartitionState state(Set<Integer> downBrokers, boolean canElectLeader) {
            if (!hasLeader(downBrokers, canElectLeader)) {
                return PartitionState.NO_LEADER;
            }

            int liveCount = liveIsr(downBrokers).size();
            if (liveCount < minIsr) {
                return PartitionState.UNDER_MIN_ISR;
            }
            if (liveCount == replicas.size() || missing(downBrokers).isEmpty()) {
                return PartitionState.HEALTHY;
            }
            if (liveCount == 1) {
                return PartitionState.ONE_COPY_LEFT;
            }
            return liveCount == minIsr ? PartitionState.AT_MIN_ISR : PartitionState.UNDER_REPLICATED;
        }

        private boolean hasLeader(Set<Integer> downBrokers, boolean canElectLeader) {
            if (!canElectLeader) {
                return leader >= 0 && !downBrokers.contains(leader);
            }
            return isOnline() && !liveIsr(downBrokers).isEmpty();
        }
    }

    /**
     * The replication states of a partition, with the most severe first. Their names appear in the output and events.
     */
    public enum PartitionState {
        NO_LEADER,
        UNDER_MIN_ISR,
        ONE_COPY_LEFT,
        AT_MIN_ISR,
        UNDER_REPLICATED,
        HEALTHY;

        /** Returns true if writes with acks=all fail. In the other unhealthy states, they are only at risk. */
        public boolean blocksWrites() {
            return this == NO_LEADER || this == UNDER_MIN_ISR;
        }

        /** Returns the name used in the table, such as "no leader". */
        public String label() {
            return toString().replace('-', ' ').replace("isr", "ISR");
        }

        /** Returns the name used in events, such as "no-leader". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Builds the parts of messages that must stay short, however large the cluster is. */
    public static final class Phrases {
        /** Returns a phrase such as "a, b, c and 7 more". */
        public static String firstOf(Collection<?> items, int limit) {
            String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
            return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
        }
    }

    /** The reassignments in progress. In the metadata, a replica that is being added looks like one that has failed. */
    public record Reassignments(Map<TopicPartition, PartitionReassignment> byPartition) {
        /** This needs an active controller, and DESCRIBE on the cluster. */
        public static Reassignments query(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
            var options = new ListPartitionReassignmentsOptions().timeoutMs(timeoutMs);
            return new Reassignments(
                    admin.listPartitionReassignments(options).reassignments().get());
        }

        /** Returns the partition with the replicas that are being added. */
        public PartitionReplicas applyTo(PartitionReplicas partition) {
            PartitionReassignment reassignment = byPartition.get(partition.partition());
            return reassignment == null ? partition : partition.withAdding(reassignment.addingReplicas());
        }
    }

    /**
     * The time that a cluster needs to respond to a trivial request. It extends the timeouts that suit a local cluster.
     */
    public record RoundTrip(int ms) {
        /** A request on a new TCP connection takes two round trips. The rest is a margin. */
        private static final int PER_REQUEST = 4;

        /** With TLS and SCRAM, a client needs about nine round trips for a bootstrap server, and nine for a broker. */
        private static final int PER_NEW_CLIENT = 24;

        /** The timeouts for a local cluster already allow for this round trip. */
        private static final int LOCAL_MS = 10;

        /** Returns the timeout for a probe of a port, or for a request on an open connection. */
        public int forRequestMs(int localTimeoutMs) {
            return localTimeoutMs + PER_REQUEST * Math.max(0, ms - LOCAL_MS);
        }

        /** Returns the timeout for a request that has to connect and authenticate first. */
        public int forHandshakeMs(int localTimeoutMs) {
            return localTimeoutMs + PER_NEW_CLIENT * Math.max(0, ms - LOCAL_MS);
        }
    }

    /** Runs a command, and turns its failures and Ctrl-C into a message and an exit code. */
    public static final class Runner {
        public static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

        private static final int MAX_SUGGESTIONS = 3;

        public final CommandLine commandLine;
        private final Output output;
        private final ConnectionOptions connection;
        private Supplier<Duration> cleanupTimeout = () -> CLEANUP_TIMEOUT;
        private Consumer<String> onEmptyFile = argument -> {};

        /** Finds the secrets in the arguments. A command that runs the user's programs needs a more thorough finder. */
        BiConsumer<List<String>, List<CommandLine.Model.ArgSpec>> secretFinder;

        public Runner(Object command, Output output, ConnectionOptions connection) {
            this.output = output;
            this.connection = connection;
            commandLine = new CommandLine(command)
                    .registerConverter(Duration.class, InputParser::parseDuration)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                    .setExecutionStrategy(this::execute)
                    .setParameterExceptionHandler(this::explainUsage)
                    .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
            HelpLayout.install(commandLine);

            // Picocli's warning about an unbalanced quote repeats the argument, and bypasses the masking.
            CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
            connection.secrets = output.secrets;
            secretFinder = (arguments, matched) -> new KafkaSecrets(output.secrets).addArguments(arguments);
            output.optionsForAdvice = name -> connection.optionsFor(name, commandLine.getParseResult());
        }

        /** Ctrl-C interrupts the command, so that it can clean up before the JVM exits with 130. */
        public int run(PrintWriter out, PrintWriter err, String... args) {
            output.useStreams(out, err);
            commandLine.setOut(output.out).setErr(output.err);

            Thread worker = Thread.currentThread();
            CompletableFuture<Void> finished = new CompletableFuture<>();
            Thread onCtrlC = new Thread(() -> {
                worker.interrupt();
                long timeoutMs = cleanupTimeout.get().toMillis();
                finished.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                        .join();
            });

            Runtime.getRuntime().addShutdownHook(onCtrlC);
            try {
                String[] expanded = expand(InputParser.unprotect(args).toArray(String[]::new));
                int code = commandLine.setExpandAtFiles(false).execute(expanded);
                output.closeEvents();
                if (isLost(out) && code == OK) {
                    throw new Exit(FAILED, "The output couldn't be written. Check whether the disk is full.");
                }
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                return code == OK || onCtrlC.getState() == Thread.State.NEW ? code : INTERRUPTED;
            } catch (Exit e) {
                return explain(e);
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (onCtrlC.getState() == Thread.State.NEW) {
                    Runtime.getRuntime().removeShutdownHook(onCtrlC);
                }
                finished.complete(null);
            }
        }

        private String[] expand(String... args) {
            boolean runsProgram =
                    commandLine.getCommandSpec().positionalParameters().stream().anyMatch(Runner::isProgram);
            return commandLine.isExpandAtFiles() ? InputParser.expandFiles(onEmptyFile, runsProgram, args) : args;
        }

        private int execute(CommandLine.ParseResult parsed) {
            String logLevel = output.verbose ? "info" : "off";
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel);
            collectSecrets(parsed);

            PrintStream log = System.err;
            if (output.verbose) {
                System.setErr(MaskedStream.forLogging(log, output.secrets::hide));
            }
            try {
                return new CommandLine.RunLast().execute(parsed);
            } finally {
                if (output.verbose) {
                    System.setErr(log);
                }
            }
        }

        static boolean isProgram(CommandLine.Model.ArgSpec argument) {
            return argument.paramLabel().equals("COMMAND");
        }

        void collectSecrets(CommandLine.ParseResult parsed) {
            var matched = parsed.matchedArgs().stream().distinct().toList();
            matched.stream()
                    .filter(argument -> !isProgram(argument))
                    .flatMap(argument -> argument.stringValues().stream())
                    .filter(Secrets.NAME.asMatchPredicate())
                    .forEach(output.secrets.typedNames::add);

            new KafkaSecrets(output.secrets).addSetting(connection.bootstrapServer);
            secretFinder.accept(parsed.originalArgs(), matched);
        }

        /** A failed write to a pipe or a socket only means that its reader has finished. */
        private static boolean isLost(PrintWriter out) {
            out.flush();
            return out.checkError()
                    && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
        }

        private int explainUsage(CommandLine.ParameterException e, String[] arguments) {
            secretFinder.accept(List.of(arguments), List.of());
            String message = output.secrets.hide(withTypedChoices(e.getMessage())) + " (see --help)";
            if (e instanceof CommandLine.UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
                List<String> similar = similarOptions(unmatched);
                message += similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
            }
            return explain(new Exit(USAGE, message));
        }

        /** Picocli suggests every option with the same first two letters. This keeps those that match for longest. */
        private List<String> similarOptions(CommandLine.UnmatchedArgumentException e) {
            char[] typed = e.getUnmatched().get(0).replaceFirst("^-+", "--").toCharArray();
            NavigableMap<Integer, List<String>> bySharedLength = new TreeMap<>();
            for (String name : e.getSuggestions()) {
                if (!commandLine.getCommandSpec().findOption(name).hidden()) {
                    int mismatch = Arrays.mismatch(typed, name.toCharArray());
                    int length = mismatch < 0 ? Integer.MAX_VALUE : mismatch;
                    bySharedLength
                            .computeIfAbsent(length, any -> new ArrayList<>())
                            .add(name);
                }
            }
            return bySharedLength.isEmpty()
                    ? List.of()
                    : bySharedLength.lastEntry().getValue().stream()
                            .limit(MAX_SUGGESTIONS)
                            .toList();
        }

        /** Picocli lists the Java names of an enum's constants, and also the names that users type if those differ. */
        private static String withTypedChoices(String message) {
            Matcher list = Pattern.compile("(?<=expected one of \\[)[^]]*").matcher(message);
            return list.replaceAll(choices -> {
                String withoutJavaNames = choices.group().replaceAll("\\b[A-Z_]+, (?=[a-z])", "");
                return Matcher.quoteReplacement(withoutJavaNames.toLowerCase(Locale.ROOT));
            });
        }

        private int explain(Exception problem) {
            if (output.verbose) {
                output.secrets
                        .hide(Utils.stackTrace(problem))
                        .lines()
                        .map(Output::printable)
                        .forEach(output.err::println);
            }

            Exit exit = Failures.toExit(problem, connection.clusterName());
            output.say("%s", exit.getMessage());
            if (exit.code == UNREACHABLE
                    && connection.bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"))
                    && !LabCluster.isAt(connection.bootstrapServer)
                    && LabCluster.isRunning()) {
                output.say("That address comes from KAFKA_BOOTSTRAP. To use the local cluster, unset the variable.");
            }
            if (exit.code == UNREACHABLE && connection.bootstrapServer.matches("(kafka0\\d:\\d+[, ]*)+")) {
                suggestLabAddresses(connection.bootstrapServer);
            }

            // The launcher replaces the CDS archive of a run that ended before it had loaded most classes.
            String archive = System.getProperty("kl_archive");
            if (archive != null && (exit.code == USAGE || exit.code == UNREACHABLE)) {
                new File(archive + ".few").mkdir();
            }
            return exit.code;
        }

        /** Prints the user's command again, with addresses that work on this machine. */
        private void suggestLabAddresses(String dockerAddresses) {
            String host = dockerAddresses.substring(0, dockerAddresses.indexOf(':'));
            if (!new InetSocketAddress(host, 0).isUnresolved() || !LabCluster.isRunning()) {
                return;
            }

            List<String> typed = commandLine.getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, LabCluster.addresses()));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", LabCluster.addresses()));
            }

            output.say("These host names work only inside Docker. To reach the lab's cluster, run:");
            output.say("  %s", Invocation.command(commandLine.getCommandName(), corrected));
        }
    }

    /** Finds one secret in a text, even if a shell, JSON, XML or a URL has escaped some of its characters. */
    public static final class SecretValue {
        static final String MASK = "***";

        /** Says in which texts a value is masked. Each constant includes the ones before it. */
        public enum Reach {
            /**
             * A value such as "postgres" is common in any text, so it is masked only after a lead such as "password=".
             */
            IN_PLACE,
            /** A value such as "order-service" may well be the name of a topic that a message mentions. */
            IN_FOREIGN_TEXT,
            /** An unusual value is masked in messages too, but a table may have a topic with that name. */
            IN_OWN_TEXT,
            /** The value has a character that names don't have. */
            EVERYWHERE
        }

        /** Test servers have such passwords, but these are also users, settings, counts and addresses. */
        private static final Pattern COMMON =
                Pattern.compile("(?is).{0,3}|\\d{1,7}|(\\d+\\.){3}\\d+(:\\d+)?|true|false|none"
                        + "|null|postgres|mysql|mariadb|redis|kafka|test|root|admin|guest|user|pass|password"
                        + "|secret|example|broker|client|producer|consumer|localhost");

        /** Matches words and numbers as people combine them in names, such as kafka01, e2e-orders or OrderService. */
        private static final Pattern ORDINARY =
                Pattern.compile("(?:(?:\\p{Ll}{0,20}+(?:\\p{Lu}\\p{Ll}{1,15}+){0,6}+V?\\d{0,4}+"
                        + "|\\p{Lu}{1,15}+\\d{0,4}+|\\d{1,10}+[a-z]?|[a-z]\\d{1,2}[a-z])(?:[-_./:, ]++|$))++");

        /** People don't mix both cases with digits, except in a version, and their words have vowels. */
        private static final Pattern GENERATED =
                Pattern.compile("^(?=.*\\p{Lu})(?=.*\\p{Ll}).*(?<![Vv\\d])\\d|(?i:[b-df-hj-np-tv-xz]{7})");

        private static final int MIN_TOKEN_LENGTH = 6;

        /** These leads mark a secret, even if the user has given it under another name. */
        private static final Pattern GENERAL_LEAD = Pattern.compile("(pass(word|wd)?|pwd|secret|token)[=:]$");

        private static final int MAX_LEAD_CHARS = 60;

        /** A letter before a word doesn't belong to it if it ends a color, an escape or a short option. */
        private static final Pattern NAME_BEFORE = Pattern.compile(
                "(?<=\\p{Alnum}[._/-]?)(?<![\\[;]\\d{0,3}m|\\\\[nrt]|\\\\u\\w{4}|%\\p{XDigit}{2}|(?<!\\w)-[A-Za-z])");

        private static final Pattern NAME_AFTER = Pattern.compile("[._/-]?\\p{Alnum}|:\\d");

        /** Each level of quoting adds some of these characters, so their number isn't compared. */
        private static final String QUOTING = "(?:['\"\\\\]|&(?:quot|apos|#39|#x27|#34);|%2[27]|%5C|u002[27])";

        private static final Pattern OUTER_QUOTING = Pattern.compile("^['\"\\\\\\s]++|['\"\\\\\\s]++$");
        private static final Pattern PART =
                Pattern.compile("(\\p{Alnum}++)|(['\"\\\\]*+\\s['\"\\\\\\s]*+)|(['\"\\\\]++)|.", Pattern.DOTALL);

        /** The pattern for a longer value could overflow the stack, so such a value is only found as it is. */
        private static final int MAX_ESCAPED_LENGTH = 500;

        private final String text;
        private final Pattern pattern;

        /** No escaping changes this part of the value, so a text without it needs no search. */
        private final String anchor;

        /** Masking the value any further could damage other text. */
        private final Reach safeReach;

        private final Set<String> leads = new CopyOnWriteArraySet<>();
        private volatile Reach reach = Reach.IN_PLACE;

        SecretValue(String text) {
            this.text = text;
            pattern = Pattern.compile(toRegex(text));
            safeReach = safeReachOf(text);
            anchor = Arrays.stream(text.split("\\P{Alnum}+"))
                    .max(Comparator.comparing(String::length))
                    .orElse("");
        }

        private static Reach safeReachOf(String value) {
            if (COMMON.matcher(value).matches()) {
                return Reach.IN_PLACE;
            } else if (isOrdinary(value)) {
                return Reach.IN_FOREIGN_TEXT;
            }
            return value.matches("[\\w.-]++") ? Reach.IN_OWN_TEXT : Reach.EVERYWHERE;
        }

        /** Returns true if the value is too unusual to occur in other text by chance. */
        static boolean isToken(String value) {
            return value.length() >= MIN_TOKEN_LENGTH && !isOrdinary(value);
        }

        private static boolean isOrdinary(String value) {
            return ORDINARY.matcher(value).matches()
                    && !GENERATED.matcher(value).find();
        }

        static String withoutQuotes(String value) {
            return OUTER_QUOTING.matcher(value).replaceAll("");
        }

        synchronized void addPlace(String before, Reach widest) {
            reach = Collections.max(List.of(reach, Collections.min(List.of(widest, safeReach))));
            String lead = leadOf(before, before.length());
            if (!lead.isBlank()) {
                leads.add(lead);
            }
        }

        boolean mayBeIn(String other) {
            return other.contains(anchor);
        }

        String hideIn(String context, String other, Reach needed, Set<String> visibleNames) {
            String whole = context.isEmpty() ? other : context + other;
            StringBuilder hidden = new StringBuilder();
            int copiedUpTo = context.length();
            int start = text.startsWith(anchor) ? whole.indexOf(anchor, copiedUpTo) : copiedUpTo;
            Matcher match = pattern.matcher(whole).region(start, whole.length());
            while (match.find()) {
                if (isInPlace(whole, match) || isWithinReach(whole, match, needed, visibleNames)) {
                    hidden.append(whole, copiedUpTo, match.start()).append(MASK);
                    copiedUpTo = match.end();
                }
            }
            return hidden.isEmpty() ? other : hidden + whole.substring(copiedUpTo);
        }

        private boolean isInPlace(String whole, MatchResult match) {
            String lead = leadOf(whole, match.start());
            if (whole.startsWith("@", match.end())
                    && (lead.endsWith(":") || lead.endsWith("/") && !lead.endsWith("//"))) {
                return true;
            }

            boolean isAssigned = lead.endsWith("=") || lead.endsWith(":");
            boolean isLed = lead.equals("--password ")
                    || (isAssigned && GENERAL_LEAD.matcher(lead).find());
            for (String known : leads) {
                isLed |= lead.endsWith(known);
            }
            return isLed && (isUnusual() || !isAt(NAME_AFTER, whole, match.end()));
        }

        /** A part of a longer name isn't the secret. However, a program may attach a token to anything. */
        private boolean isWithinReach(String whole, MatchResult match, Reach needed, Set<String> visibleNames) {
            if (reach.compareTo(needed) < 0) {
                return false;
            }

            boolean mayBeAttached = reach == Reach.EVERYWHERE || (isUnusual() && needed == Reach.IN_FOREIGN_TEXT);
            if (!mayBeAttached && (isAt(NAME_BEFORE, whole, match.start()) || isAt(NAME_AFTER, whole, match.end()))) {
                return false;
            }
            return visibleNames.stream()
                    .noneMatch(
                            name -> name.contains(text) && whole.startsWith(name, match.start() - name.indexOf(text)));
        }

        private boolean isUnusual() {
            return safeReach.compareTo(Reach.IN_OWN_TEXT) >= 0;
        }

        private static boolean isAt(Pattern boundary, String whole, int position) {
            return boundary.matcher(whole)
                    .region(position, whole.length())
                    .useTransparentBounds(true)
                    .lookingAt();
        }

        /** Returns the word and the punctuation before a position, such as "password=" or "-a ", without any quotes. */
        static String leadOf(String whole, int position) {
            int limit = Math.max(0, position - MAX_LEAD_CHARS);
            int wordEnd = position;
            String punctuation = "";
            while (wordEnd > limit && !Character.isLetterOrDigit(whole.charAt(wordEnd - 1))) {
                char character = whole.charAt(--wordEnd);
                if (Character.isWhitespace(character)) {
                    punctuation = punctuation.isEmpty() ? " " : punctuation;
                } else if ("'\"\\,".indexOf(character) < 0) {
                    punctuation = character + punctuation.strip();
                }
            }

            int wordStart = wordEnd;
            while (wordStart > limit && isInWord(whole.charAt(wordStart - 1))) {
                wordStart--;
            }
            return whole.substring(wordStart, wordEnd).toLowerCase(Locale.ROOT).concat(punctuation);
        }

        private static boolean isInWord(char character) {
            return Character.isLetterOrDigit(character) || "._-".indexOf(character) >= 0;
        }

        private static String toRegex(String value) {
            if (value.length() > MAX_ESCAPED_LENGTH) {
                return Pattern.quote(value);
            }

            StringBuilder regex = new StringBuilder();
            Matcher part = PART.matcher(value);
            while (part.find()) {
                if (part.group(1) != null) {
                    regex.append(part.group());
                } else if (part.group(2) != null) {
                    // A terminal may have wrapped the text here.
                    regex.append("(?:\\s|\\+|%20|\\\\[nrt]|\\\\u000[9ad]|" + QUOTING + ")++");
                } else if (part.group(3) != null) {
                    regex.append(QUOTING + "++");
                } else {
                    regex.append(part.start() == 0 ? "" : QUOTING + "*+").append(spellings(part.group()));
                }
            }
            return regex.toString();
        }

        /** The backslash of an escape counts as quoting. A file is read as Latin-1, so UTF-8 arrives byte by byte. */
        private static String spellings(String character) {
            StringBuilder percent = new StringBuilder();
            for (byte unit : character.getBytes(UTF_8)) {
                percent.append('%').append(HexFormat.of().toHexDigits(unit));
            }

            StringJoiner unicode = new StringJoiner("\\\\+u", "u", "");
            character.chars().forEach(unit -> unicode.add(HexFormat.of().toHexDigits((char) unit)));

            String entity = Map.of("&", "&amp;|", "<", "&lt;|", ">", "&gt;|").getOrDefault(character, "");
            String bytes = new String(character.getBytes(UTF_8), ISO_8859_1);
            return "(?:" + entity + "(?i:" + percent + "|" + unicode + ")|" + Pattern.quote(character) + "|"
                    + Pattern.quote(bytes) + ")";
        }
    }

    /**
     * The passwords and tokens of one command, which are masked where text leaves the program. A secret is always
     * masked in its place, as in "password=***". The more it resembles a name, the less it is masked elsewhere. This
     * class is thread-safe.
     */
    public static final class Secrets {
        /** Matches a topic, a group, an ID, a path or an address. */
        static final Pattern NAME = Pattern.compile("[\\w./-]++(:\\d++)?");

        /** Matches a string, and the colon that makes it a field's name. */
        private static final Pattern JSON_STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")(\\s*+:)?");

        /** Unlike a topic's name, these fields may contain any character. */
        private static final Set<String> IDENTIFYING_FIELDS = Set.of("group", "producer", "id", "key");

        private static final Pattern NOT_A_SECRET = Pattern.compile("[\\s*'\"]*|-----.*-----|\\{env\\.\\w+}");
        private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

        /** The longest values come first, so that a secret which contains another one is masked whole. */
        private final Map<String, SecretValue> values = new ConcurrentSkipListMap<>(
                Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

        /** The user has typed these names, so they stay visible even if they contain a password. */
        final Set<String> typedNames = ConcurrentHashMap.newKeySet();

        /** The lead is the text before the secret, such as "password=". */
        void add(String lead, String secret) {
            add(lead, secret, SecretValue.Reach.EVERYWHERE);
        }

        /** A log is masked line by line, a program may decode a URL, and a parser's error may quote only a fragment. */
        void add(String lead, String secret, SecretValue.Reach widest) {
            List<String> forms = new ArrayList<>(List.of(secret.split("\\R|(\\\\r)?\\\\n")));
            forms.add(secret);
            if (!INVALID_ESCAPE.matcher(secret).find()) {
                forms.add(URLDecoder.decode(secret.replace("+", "%2B"), UTF_8));
                forms.add(URLDecoder.decode(secret, UTF_8));
            }

            forms.forEach(form -> put(lead, form, widest));
            if (widest == SecretValue.Reach.EVERYWHERE) {
                List.of(secret.split("[,;&|<>'\"#?]")).forEach(fragment -> addPart(lead, fragment));
            }
        }

        /** Adds a part of a secret. An ordinary word is masked only after the lead. */
        void addPart(String lead, String part) {
            put(lead, part, SecretValue.isToken(part) ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_PLACE);
        }

        private void put(String lead, String form, SecretValue.Reach widest) {
            String text = SecretValue.withoutQuotes(form);
            if (!NOT_A_SECRET.matcher(text).matches()) {
                values.computeIfAbsent(text, SecretValue::new).addPlace(lead, widest);
            }
        }

        boolean hasValues() {
            return !values.isEmpty();
        }

        /** Masks the output of a user's program or of a library, which may print a secret anywhere. */
        public String hide(String text) {
            return hide("", text, SecretValue.Reach.IN_FOREIGN_TEXT, typedNames);
        }

        /** Masks a message or a report. */
        public String hideInOwnText(String text) {
            return hide("", text, SecretValue.Reach.IN_OWN_TEXT, typedNames);
        }

        /** Masks a result that a program may read, such as a table. No name in it changes. */
        public String hideInData(String text) {
            return hide("", text, SecretValue.Reach.EVERYWHERE, typedNames);
        }

        /** Masks the secrets that have the needed reach or are in their places. The context precedes the text. */
        String hide(String context, String text, SecretValue.Reach needed, Set<String> visibleNames) {
            String hidden = text;
            for (SecretValue value : values.values()) {
                if (value.mayBeIn(hidden)) {
                    hidden = value.hideIn(context, hidden, needed, visibleNames);
                }
            }
            return hidden;
        }

        /** Masks the text inside the strings of a JSON document, and leaves its structure and its numbers alone. */
        public String hideInJson(String json) {
            if (!mayBeIn(json)) {
                return json;
            }

            StringBuilder hidden = new StringBuilder();
            String field = "";
            Matcher string = JSON_STRING.matcher(json);
            while (string.find()) {
                String literal = string.group(1);
                if (string.group(2) != null) {
                    field = literal.substring(1, literal.length() - 1);
                } else if (!IDENTIFYING_FIELDS.contains(field) && mayBeIn(literal)) {
                    string.appendReplacement(hidden, Matcher.quoteReplacement(hideInField(field, literal)));
                }
            }
            return string.appendTail(hidden).toString();
        }

        private String hideInField(String field, String literal) {
            try {
                String text = (String) JSON.std.anyFrom(literal);
                var needed =
                        NAME.matcher(text).matches() ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_OWN_TEXT;
                String hidden = hide(field + "=", text, needed, typedNames);
                return hidden.equals(text) ? literal : ControlCharacters.escape(JSON.std.asString(hidden));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean mayBeIn(String text) {
            return hasValues() && values.values().stream().anyMatch(value -> value.mayBeIn(text));
        }
    }

    /** The stdout or stderr of this process. Any other writer's destination is unknown, so it isn't a terminal. */
    public static final class StandardStream extends PrintWriter implements BooleanSupplier {
        private final String fileDescriptor;

        /** This is null until it is first needed, because finding it out starts a process. */
        private Boolean isTty;

        StandardStream(PrintStream stream, Charset charset) {
            super(stream, true, charset);
            fileDescriptor = stream == System.out ? "1" : "2";
        }

        /** Returns true if the stream is a terminal that supports cursor movement. */
        public static boolean isTerminal(PrintWriter stream) {
            // A Jupyter notebook cell claims to be a terminal, but it can't redraw lines.
            boolean isNotebookCell = System.getenv("JPY_PARENT_PID") != null;
            boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
            return !isNotebookCell && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
        }

        /** Returns true if this stream is connected to a terminal. */
        @Override
        public synchronized boolean getAsBoolean() {
            if (isTty == null) {
                isTty = isTty(fileDescriptor);
            }
            return isTty;
        }

        /**
         * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
         * terminals or, in newer Java versions, neither of them.
         */
        static boolean isTty(String fileDescriptor) {
            // On Windows, "test" would start any test.exe in the current directory.
            if (File.separatorChar != '/') {
                return false;
            }

            ProcessBuilder test = new ProcessBuilder("test", "-t", fileDescriptor).inheritIO();
            try {
                return test.start().onExit().join().exitValue() == 0;
            } catch (IOException e) {
                return false;
            }
        }
    }

    /**
     * Redraws a status area in the last lines of a terminal, while normal output scrolls above it. If the stream is a
     * pipe, a file, a dumb terminal or a writer supplied by another script, this class doesn't draw or write any
     * control characters. It never hides the cursor, so the terminal needs no cleanup when the script exits.
     *
     * <p>JLine isn't used because it takes 250 ms instead of 50 ms to open a terminal, fails if stdin isn't a terminal,
     * and adds two jars.
     */
    public static final class StatusArea {
        /** The process's stdout, in the encoding of the terminal. */
        public static final PrintWriter OUT = newWriter(System.out);

        public static final PrintWriter ERR = newWriter(System.err);

        public static final boolean COLOR_ENABLED =
                System.getenv().getOrDefault("NO_COLOR", "").isEmpty();

        /** Whether the terminal can display non-ASCII characters, such as the blocks of a bar chart. */
        public static final boolean SUPPORTS_UNICODE = stdoutEncoding().equalsIgnoreCase("UTF-8");

        private static final long SIZE_CHECK_INTERVAL_NANOS = 400_000_000;

        private static final String ERASE_TO_LINE_END = "\033[K";
        private static final String ERASE_TO_SCREEN_END = "\033[J";
        private static final String CURSOR_UP = "\033[A";
        private static final char ELLIPSIS = '\u2026';

        private static final int FIRST_COMBINING_CODE_POINT = 0x300;
        private static final int FIRST_CJK_CODE_POINT = 0x2e80;

        /** Adds colors to a line after it has been truncated to the terminal's width. */
        public UnaryOperator<String> colorizer = line -> line;

        /** The terminal to draw on, or null if the area is disabled or closed. */
        private PrintWriter terminal;

        private List<String> drawnLines = List.of();
        private TerminalWidth.Size size = TerminalWidth.DEFAULT_SIZE;
        private long lastSizeCheckNanos = System.nanoTime() - SIZE_CHECK_INTERVAL_NANOS;

        private StatusArea(PrintWriter terminal) {
            this.terminal = terminal;
        }

        /** Returns an area that never draws. */
        public static StatusArea none() {
            return new StatusArea(null);
        }

        /** Returns an area that draws on the stream if the stream is a terminal. */
        public static StatusArea on(PrintWriter stream) {
            return StandardStream.isTerminal(stream) ? new StatusArea(stream) : none();
        }

        public boolean isOn() {
            return terminal != null;
        }

        /** Returns the usable width. It excludes the last column, because terminals differ in how they wrap there. */
        public synchronized int width() {
            if (System.nanoTime() - lastSizeCheckNanos >= SIZE_CHECK_INTERVAL_NANOS) {
                lastSizeCheckNanos = System.nanoTime();
                size = TerminalWidth.readSize(size);
            }
            return size.columns() - 1;
        }

        /** Returns how many lines fit, as of the latest call of {@link #width}. */
        public synchronized int height() {
            return Math.max(1, size.rows() - 1);
        }

        /** Replaces the area's content. Lines that don't fit on the screen are truncated or omitted. */
        public synchronized void draw(List<String> lines) {
            if (terminal == null) {
                return;
            }

            // Between draws, the cursor rests at the start of the area's last line.
            int width = width();
            int previousRows =
                    drawnLines.stream().mapToInt(this::rowsOccupiedBy).sum();
            int rowsUp =
                    drawnLines.isEmpty() ? 0 : previousRows - rowsOccupiedBy(drawnLines.get(drawnLines.size() - 1));
            String moveToTop = rowsUp == 0 ? "\r" : "\r\033[" + rowsUp + "A";

            drawnLines = lines.stream()
                    .limit(height())
                    .map(line -> truncate(Output.printable(line), width))
                    .toList();
            List<String> colored = drawnLines.stream().map(colorizer).toList();

            // Erase line by line, because tmux copies the screen to its history if the whole screen is cleared at once.
            terminal.print(moveToTop + ERASE_TO_LINE_END + String.join("\n" + ERASE_TO_LINE_END, colored));
            if (!drawnLines.isEmpty()) {
                terminal.print(ERASE_TO_SCREEN_END + "\r");
            } else if (previousRows > 1) {
                terminal.print("\n" + ERASE_TO_SCREEN_END + CURSOR_UP + "\r");
            } else {
                terminal.print("\r");
            }
            terminal.flush();
        }

        /** Erases the area until the next draw. */
        synchronized void clear() {
            if (!drawnLines.isEmpty()) {
                draw(List.of());
            }
        }

        /** Erases the area and stops drawing. */
        public synchronized void close() {
            clear();
            terminal = null;
        }

        /** Stops drawing, but leaves the current content on the screen. */
        synchronized void closeKeepingContent() {
            // Redraw to overwrite the ^C that the terminal may have echoed.
            draw(drawnLines);
            if (!drawnLines.isEmpty()) {
                terminal.println();
            }

            drawnLines = List.of();
            terminal = null;
        }

        /** Returns the number of terminal columns that the line occupies. */
        public static int displayWidth(String line) {
            return line.codePoints().map(StatusArea::codePointWidth).sum();
        }

        /** Shortens a line to fit the columns and marks the truncation. Control characters become question marks. */
        public static String truncate(String line, int columns) {
            StringBuilder result = new StringBuilder();
            int remainingColumns = displayWidth(line) <= columns ? columns : columns - 1;
            for (int codePoint : line.codePoints().toArray()) {
                remainingColumns -= codePointWidth(codePoint);
                if (remainingColumns < 0) {
                    return result.append(SUPPORTS_UNICODE ? ELLIPSIS : '>').toString();
                }
                result.appendCodePoint(Character.isISOControl(codePoint) ? '?' : codePoint);
            }
            return result.toString();
        }

        /**
         * Treats every character from the CJK blocks onward as wide. An overestimate only truncates a line early,
         * whereas an underestimate would make it wrap.
         */
        private static int codePointWidth(int codePoint) {
            if (codePoint < FIRST_COMBINING_CODE_POINT) {
                return 1;
            }
            return switch (Character.getType(codePoint)) {
                case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> 0;
                default -> codePoint < FIRST_CJK_CODE_POINT ? 1 : 2;
            };
        }

        /** A drawn line occupies several rows if the user has narrowed the terminal since the last draw. */
        private int rowsOccupiedBy(String line) {
            return Math.max(1, (displayWidth(line) + size.columns() - 1) / size.columns());
        }

        /** If no locale is set, as in a container or under cron, Java assumes ASCII, but readers expect UTF-8. */
        private static PrintWriter newWriter(PrintStream stream) {
            Charset charset = Charset.forName(stdoutEncoding());
            return new StandardStream(stream, charset.equals(US_ASCII) ? UTF_8 : charset);
        }

        private static String stdoutEncoding() {
            return System.getProperty(
                    "stdout.encoding", Charset.defaultCharset().name());
        }
    }

    /** Measures the terminal's width, and wraps lines that exceed it. */
    public static final class TerminalWidth {
        /** The width of a file, a pipe, or a writer supplied by another script. */
        public static final int NO_LIMIT = Integer.MAX_VALUE;

        static final Size DEFAULT_SIZE = new Size(24, 80);

        private static final int HANGING_INDENT_COLUMNS = 2;

        /** A table cell would be hard to read if it were wrapped into fewer columns. */
        private static final int MIN_WRAPPED_CELL_COLUMNS = 20;

        /** Matches a table row up to the start of its last cell. At least two spaces separate the cells. */
        private static final Pattern BEFORE_LAST_CELL = Pattern.compile(" *\\S.*\\S {2,}(?=\\S)");

        private static final String PASTED_PROGRAM = "(?:(?:\\./)?jbang|kafka-[a-z-]+\\.sh)";
        private static final String PROGRAM = "(?:" + PASTED_PROGRAM + "|docker|sudo|ss|kill)";

        /**
         * Matches a word. A command counts as one word, so that users can copy it. It stands in backticks or quotes, or
         * it follows a colon at the end of the line.
         */
        private static final Pattern WORD =
                Pattern.compile("(?:`[^`]*+`|'" + PROGRAM + " [^']*+'|(?<=^|: )" + PASTED_PROGRAM + " .*+|[^ ])++");

        record Size(int rows, int columns) {}

        /** Returns a stream's usable width. It excludes the last column, because terminals wrap differently there. */
        public static int of(PrintWriter stream) {
            return StandardStream.isTerminal(stream) ? readSize(DEFAULT_SIZE).columns - 1 : NO_LIMIT;
        }

        /**
         * Wraps a line at word boundaries without dropping any text. A shell command that starts with "$ " is continued
         * with backslashes, so it can still be copied.
         *
         * <p>In a table row, only the last cell wraps, and it stays in its column. If that column is too narrow, the
         * row is returned unchanged for the caller to truncate.
         */
        public static String wrap(String line, int width) {
            if (length(line) <= width) {
                return line;
            }

            Matcher leadingCells = BEFORE_LAST_CELL.matcher(line);
            if (leadingCells.lookingAt()) {
                int cellStart = leadingCells.end();
                return width - cellStart < MIN_WRAPPED_CELL_COLUMNS
                        ? line
                        : wrapFrom(line, cellStart, cellStart, width);
            }

            int textStart = line.length() - line.stripLeading().length();
            return wrapFrom(line, textStart, textStart + HANGING_INDENT_COLUMNS, width);
        }

        /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
        static String wrapFrom(String line, int start, int indentColumns, int width) {
            String text = line.substring(start);
            String continuation = text.startsWith("$ ") ? " \\" : "";

            StringBuilder wrapped = new StringBuilder();
            StringBuilder current = new StringBuilder(line.substring(0, start));
            boolean isFirstWord = true;
            for (String word :
                    WORD.matcher(text).results().map(MatchResult::group).toList()) {
                if (isFirstWord) {
                    current.append(word);
                    isFirstWord = false;
                } else if (length(current + " " + word) + continuation.length() > width) {
                    wrapped.append(current).append(continuation).append('\n');
                    current = new StringBuilder(" ".repeat(indentColumns)).append(word);
                } else {
                    current.append(' ').append(word);
                }
            }
            return wrapped.append(current).toString();
        }

        /** Returns the fallback if the terminal doesn't report its size. */
        static Size readSize(Size fallback) {
            ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
            try (Scanner output = new Scanner(stty.start().getInputStream(), UTF_8)) {
                int rows = output.nextInt();
                int columns = output.nextInt();
                return new Size(rows > 0 ? rows : fallback.rows, columns > 0 ? columns : fallback.columns);
            } catch (IOException | NoSuchElementException e) {
                return fallback;
            }
        }

        private static int length(String text) {
            return text.codePointCount(0, text.length());
        }
    }

    /** Identifies the voters of a metadata quorum, and checks which of them follow its leader. */
    public static final class Voters {
        private static final long MAX_FETCH_AGE_MS = 3_000;
        private static final long NEVER_FETCHED = -1;

        /** A running node fetches the metadata log twice a second. */
        private static final long MAX_RUNNING_FETCH_AGE_MS = 1_500;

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
}
