///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Shows in-sync replicas and offline partitions, or waits for a condition

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.security.NoSuchAlgorithmException;
import java.time.*;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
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
 */
@Command(
        name = "watch-isr",
        header = {"  ./jbang watch-isr", "  ./jbang watch-isr --until in-sync --timeout 2m"},
        description = "Watches the in-sync replicas (ISR), the brokers and the active controller. The command prints a"
                + " line for every change until you press Ctrl-C.",
        footerHeading = "%nTerms in the output:%n",
        footer = {
            "  brokers  The IDs of the brokers that are registered and not fenced.",
            "  online   The partitions that have a leader. The others are offline.",
            "  URP      The under-replicated partitions, whose ISR lacks a replica.",
            "  ports    How each node reacts to a request. 'answers 2,3, refuses 1' means",
            "           that nodes 2 and 3 respond, and nothing listens on node 1's port.",
            "           A 'silent' node doesn't respond, for example because it is paused.",
            "'controller not shown' means that there is one, but the query for it failed."
        })
public class WatchIsr implements Callable<Integer> {
    @Option(names = "--once", description = "Print the current state and exit.")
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

    @Option(names = "--interval", paramLabel = "DURATION", description = "How often to poll (default: 500ms).")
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
     */
    public record Settings(Set<String> topics, boolean includesInternal, Duration interval, boolean waitsForCluster) {}

    public interface Listener {
        /** The first snapshot is a change from {@link Snapshot#EMPTY}. */
        default void onChange(Snapshot before, Snapshot now) {}

        default void onSnapshot(Snapshot now) {}
    }

    /** Polls the metadata, the quorum and the ports in parallel, and combines the latest responses into snapshots. */
    private static final class Poller implements AutoCloseable {
        private static final int REQUEST_TIMEOUT_MS = 1_500;
        private static final int PROBE_TIMEOUT_MS = 1_000;

        /** A broker that hears from the controller is never more than this many metadata records behind. */
        private static final int MAX_LAG_RECORDS = 10;

        /** If the metadata stalls for longer than any election, it is frozen even if all ports respond. */
        private static final int MAX_ELECTION_MS = 10_000;

        /** For this long after a controller has died, its last records may still be reaching the brokers. */
        private static final long PROPAGATION_NANOS = 1_000_000_000;

        /** The first requests to the quorum may be slow, and only a response can name a missing permission. */
        private static final int MIN_QUORUM_ATTEMPTS = 3;

        private final Supplier<Clients> connection;
        private final Settings settings;
        private final ExecutorService pool = Executors.newCachedThreadPool();
        private final Poll<Metadata> metadata = new Poll<>(this::requestMetadata);
        private final Poll<QuorumInfo> quorum = new Poll<>(this::requestQuorum);
        private final Map<Integer, Poll<Port>> ports = new TreeMap<>();

        private volatile Clients clients;
        private volatile String brokerAddresses;
        private volatile String controllerAddresses = "";
        private volatile long highestOffset = -1;
        private int brokersTried;

        // A single advance may just mean that a more current broker responded, so progress takes two.
        private long lastAdvanceNanos = System.nanoTime();
        private long progressNanos = lastAdvanceNanos;

        /** One broker's view of the cluster, and its position in the metadata log. */
        private record Metadata(List<Node> brokers, Map<String, List<TopicPartitionInfo>> topics, long offset) {}

        Poller(Supplier<Clients> connection, Settings settings) {
            this.connection = connection;
            this.settings = settings;
            bootstrap();
        }

        /** A topic that the user has named, but that doesn't exist, gets an empty list. */
        private Map<String, List<TopicPartitionInfo>> describeTopics(Admin admin) throws Exception {
            Set<String> names = settings.topics;
            if (names.isEmpty()) {
                var options = new ListTopicsOptions().listInternal(settings.includesInternal);
                names = admin.listTopics(options).names().get();
            }

            Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
            settings.topics.forEach(name -> topics.put(name, List.of()));
            for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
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

        private Metadata requestMetadata() throws Exception {
            if (metadata.latest == null && metadata.failures > 0) {
                bootstrap();
            }
            // Until the quorum has responded, only another broker can reveal that this one is isolated.
            if (quorum.latest == null && rejection(quorum.error).isEmpty() && brokersTried < quorum.failures) {
                brokersTried = quorum.failures;
                metadata.closeClient();
            }

            // In KRaft, the epoch of the finalized features is the broker's offset in the metadata log.
            Admin admin = client(metadata, "bootstrap.servers", brokerAddresses);
            long knownOffset = quorum.latest == null ? highestOffset : quorum.latest.highWatermark();
            var features = admin.describeFeatures().featureMetadata().get();
            long offset = features.finalizedFeaturesEpoch().orElse(-1L);

            // An isolated broker keeps serving its old metadata. The next client may find another broker.
            if (metadata.latest != null && offset >= 0 && knownOffset - offset > MAX_LAG_RECORDS) {
                throw new IllegalStateException("The broker isn't receiving metadata from the controller.");
            }
            return new Metadata(ClusterNodes.brokers(admin, REQUEST_TIMEOUT_MS), describeTopics(admin), offset);
        }

        /** Every other retry goes to the controllers, because a broker waits 30 s for a paused controller. */
        private QuorumInfo requestQuorum() throws Exception {
            Admin admin = quorum.failures % 2 == 1 && !controllerAddresses.isEmpty()
                    ? client(quorum, "bootstrap.controllers", controllerAddresses)
                    : client(quorum, "bootstrap.servers", brokerAddresses);
            QuorumInfo info = admin.describeMetadataQuorum().quorumInfo().get();
            if (!Voters.isFollowed(info)) {
                throw new LeaderNotAvailableException("The quorum's leader has lost its majority.");
            }
            return info;
        }

        private Port probe(Node node) throws IOException {
            try {
                if (Endpoint.isAnotherNode(node, PROBE_TIMEOUT_MS, clients.protocol())) {
                    throw new IOException("A different Kafka node responded on this port.");
                }
            } catch (SSLException e) {
                // A TLS alert is a sign of life too.
            }
            return Port.ANSWERS;
        }

        /** Starts the requests that aren't still running, and collects the responses that arrive by the deadline. */
        void poll(long deadlineNanos) throws InterruptedException {
            List<Poll<?>> polls = new ArrayList<>(List.of(metadata, quorum));
            polls.addAll(ports.values());
            polls.forEach(poll -> poll.start(pool));
            for (Poll<?> poll : polls) {
                poll.collect(deadlineNanos);
            }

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
            }

            Map<Integer, Node> nodes = voters();
            latest.brokers.forEach(broker -> nodes.put(broker.id(), broker));
            ports.keySet().retainAll(nodes.keySet());
            nodes.forEach((id, node) -> ports.putIfAbsent(id, new Poll<>(() -> probe(node))));

            String responding = respondingAddresses(latest.brokers);
            brokerAddresses = responding.isEmpty() ? brokerAddresses : responding;
            controllerAddresses = respondingAddresses(voters().values());
        }

        /** Returns true once every port has been tried, and it is known whether there is an active controller. */
        boolean isComplete() {
            if (ports.isEmpty()
                    || ports.values().stream().anyMatch(port -> port.latest == null && port.failures == 0)) {
                return false;
            }
            return switch (judgeQuorum().status) {
                case NO_LEADER -> quorum.latest != null;
                case NOT_SHOWN -> quorum.latest != null || quorum.failures >= MIN_QUORUM_ATTEMPTS;
                default -> true;
            };
        }

        Snapshot snapshot() {
            Metadata latest = metadata.latest;
            if (latest == null) {
                String problem = "no metadata was received from " + clients.usableAddresses();
                throw Failures.unreachable(clients.clusterName(), problem);
            }

            Quorum state = judgeQuorum();
            Set<Integer> dedicated = voters().keySet();
            dedicated.removeAll(ClusterNodes.ids(latest.brokers));
            Map<Integer, Port> nodes = new TreeMap<>();
            ports.forEach((id, poll) -> {
                // Clients often can't reach a controller's port, which is harmless while it follows the leader.
                boolean isOutOfReach = dedicated.contains(id) && poll.latest == null;
                if (!isOutOfReach
                        || state.isLeaderless()
                        || !Voters.followers(quorum.latest).contains(id)) {
                    nodes.put(id, portOf(id));
                }
            });

            // The list of brokers omits those without this listener and, before Kafka 4.0, the fenced ones.
            Set<Integer> unfenced = new TreeSet<>();
            latest.brokers.stream().filter(broker -> !broker.isFenced()).forEach(broker -> unfenced.add(broker.id()));
            latest.topics.values().stream().flatMap(List::stream).forEach(partition -> {
                partition.replicas().forEach(replica -> dedicated.remove(replica.id()));
                if (partition.isr().size() > 1) {
                    partition.isr().forEach(replica -> unfenced.add(replica.id()));
                }
            });
            String time = Output.timestamp(Instant.now());
            return new Snapshot(time, state, List.copyOf(unfenced), nodes, dedicated, latest.topics);
        }

        /** One failed request doesn't depose a leader, unless the leader's port has stopped responding too. */
        private Quorum judgeQuorum() {
            QuorumInfo known = quorum.latest;
            if (known != null) {
                Poll<Port> port = ports.get(known.leaderId());
                boolean isDown = port != null && port.latest != null && portOf(known.leaderId()) != Port.ANSWERS;
                boolean hasJustResponded = quorum.failures == 0 && quorum.running == null;
                if (hasJustResponded || quorum.failures < 2 && !isDown) {
                    return Quorum.ledBy(known.leaderId(), known.leaderEpoch());
                }
            }

            // Metadata that advances proves that there is a controller, even if the request doesn't reach it.
            boolean isAdvancing = progressNanos - quorum.sinceNanos > PROPAGATION_NANOS;
            Status status = rejection(quorum.error).orElse(isAdvancing ? Status.NOT_SHOWN : Status.NO_LEADER);
            if (status != Status.ZOOKEEPER && isFrozen()) {
                status = Status.LOST;
            }
            return new Quorum(status, -1, -1, quorum.since, known == null);
        }

        private boolean isFrozen() {
            Set<Integer> voters = voters().isEmpty() ? ports.keySet() : voters().keySet();
            long responding =
                    voters.stream().filter(id -> portOf(id) == Port.ANSWERS).count();
            long limitMs = responding * 2 <= voters.size() ? 2 * REQUEST_TIMEOUT_MS : MAX_ELECTION_MS;
            long stallNanos = Math.min(System.nanoTime() - progressNanos, System.nanoTime() - quorum.sinceNanos);
            return TimeUnit.NANOSECONDS.toMillis(stallNanos) > limitMs;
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

        private void bootstrap() {
            clients = connection.get();
            brokerAddresses = settings.waitsForCluster
                    ? clients.usableAddresses(Endpoint.SILENT, Endpoint.CLOSED)
                    : clients.usableAddresses();
        }

        /** Replaces the client after a failure, because a client keeps waiting for a paused node. */
        private synchronized Admin client(Poll<?> poll, String property, String addresses) {
            if (pool.isShutdown()) {
                throw new CancellationException();
            }
            if (poll.client == null || poll.failures > 0) {
                poll.closeClient();
                poll.client = clients.adminAt(property, addresses, REQUEST_TIMEOUT_MS);
            }
            return poll.client;
        }

        @Override
        public synchronized void close() {
            pool.shutdownNow();
            metadata.closeClient();
            quorum.closeClient();
        }
    }

    /** A repeated request. Each has its own client, because a paused controller blocks a whole connection. */
    private static final class Poll<T> {
        private final Callable<T> request;
        private Future<T> running;
        private Admin client;
        private T latest;

        // These describe the attempts after the latest response, and when the first of them began.
        private int failures;
        private Throwable error;
        private Instant since;
        private long sinceNanos;

        Poll(Callable<T> request) {
            this.request = request;
        }

        void start(ExecutorService pool) {
            if (running == null) {
                if (failures == 0) {
                    since = Instant.now();
                    sinceNanos = System.nanoTime();
                }
                running = pool.submit(request);
            }
        }

        void collect(long deadlineNanos) throws InterruptedException {
            try {
                latest = running.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);

                failures = 0;
                error = null;
            } catch (ExecutionException e) {
                failures++;
                error = e.getCause() instanceof ExecutionException inner ? inner.getCause() : e.getCause();
            } catch (java.util.concurrent.TimeoutException stillRunning) {
                return;
            }
            running = null;
        }

        void closeClient() {
            if (client != null) {
                client.close(Duration.ZERO);
                client = null;
            }
        }
    }

    /** Takes snapshots at an interval, and reports the changes. Use it for one watch or one wait at a time. */
    public static final class Watcher {
        /** A complete snapshot takes a few polls, so a single one is taken at a short interval. */
        private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(20);

        private final Supplier<Clients> connection;
        private final Settings settings;
        private volatile Duration interval;

        private Snapshot reported = Snapshot.EMPTY;
        private Snapshot reportedBefore = Snapshot.EMPTY;
        private boolean isInDoubt;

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

        public Snapshot snapshot() throws InterruptedException {
            interval = SNAPSHOT_INTERVAL;
            return watchUntil(() -> true, new Listener() {});
        }

        public Snapshot watchUntil(BooleanSupplier isDone, Listener listener) throws InterruptedException {
            return poll(connection.get().timeout(), listener, (now, isLate) -> isDone.getAsBoolean());
        }

        /** The condition must hold for two responses in a row, because one may come from a broker that lags. */
        public Snapshot await(Predicate<Snapshot> condition, Duration timeout, Listener listener)
                throws InterruptedException {
            // Snapshots share their map of topics until a new response arrives.
            Set<Object> confirmations = Collections.newSetFromMap(new IdentityHashMap<>());
            return poll(timeout, listener, (now, isLate) -> {
                if (condition.test(now)) {
                    confirmations.add(now.topics);
                } else {
                    confirmations.clear();
                }

                if (isLate && confirmations.size() < 2) {
                    String goal = condition instanceof Until ? "the state " + condition : "the expected state";
                    throw missed("The cluster didn't reach " + goal + " within " + timeout.toMillis() + " ms", now);
                }
                return confirmations.size() == 2;
            });
        }

        /** After the timeout, even an incomplete snapshot is used. */
        private Snapshot poll(Duration timeout, Listener listener, BiPredicate<Snapshot, Boolean> isLast)
                throws InterruptedException {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            try (Poller poller = new Poller(connection, settings)) {
                while (true) {
                    long nextPollNanos = System.nanoTime() + interval.toNanos();
                    poller.poll(nextPollNanos);

                    boolean isLate = System.nanoTime() - deadlineNanos > 0;
                    if (isLate || poller.isComplete()) {
                        Snapshot now = poller.snapshot();
                        report(now, listener);
                        if (isLast.test(now, isLate)) {
                            return now;
                        }
                    }
                    TimeUnit.NANOSECONDS.sleep(nextPollNanos - System.nanoTime());
                }
            }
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
            try (Admin admin = clients.adminAt("bootstrap.servers", clients.addresses(), Poller.REQUEST_TIMEOUT_MS)) {
                var config = ClusterNodes.settings(admin, now.brokers.get(0), Poller.REQUEST_TIMEOUT_MS);
                return !"".equals(config.get("authorizer.class.name"));
            }
        }
    }

    /**
     * The state of the cluster at one time.
     *
     * @param brokers the brokers that are registered and not fenced
     * @param controllers the voters that aren't brokers
     */
    public record Snapshot(
            String ts,
            Quorum quorum,
            List<Integer> brokers,
            Map<Integer, Port> nodes,
            Set<Integer> controllers,
            Map<String, List<TopicPartitionInfo>> topics) {
        static final Snapshot EMPTY = new Snapshot("", Quorum.ledBy(0, -1), List.of(), Map.of(), Set.of(), Map.of());

        public int controller() {
            return quorum.controller;
        }

        /** Returns false if the metadata is frozen, and therefore only the last known state. */
        public boolean alive() {
            return quorum.status != Status.LOST;
        }

        public Stream<TopicPartitionInfo> partitions() {
            return topics.values().stream().flatMap(List::stream);
        }

        public ReplicaCounts total() {
            return ReplicaCounts.of(partitions().toList());
        }

        Map<String, ReplicaCounts> countsByTopic() {
            Map<String, ReplicaCounts> counts = new TreeMap<>();
            topics.forEach((topic, partitions) -> counts.put(topic, ReplicaCounts.of(partitions)));
            return counts;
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
            return needed.stream()
                    .filter(id -> nodes.getOrDefault(id, Port.ANSWERS) != Port.ANSWERS || isFenced(id))
                    .toList();
        }

        boolean isInSync() {
            boolean areTopicsInSync = countsByTopic().values().stream().allMatch(ReplicaCounts::isComplete);
            return areTopicsInSync && !quorum.isLeaderless() && failedNodes().isEmpty();
        }

        /** A new leader for a partition isn't a change. */
        boolean hasSameStateAs(Snapshot other) {
            return quorum.equals(other.quorum)
                    && brokers.equals(other.brokers)
                    && nodes.equals(other.nodes)
                    && controllers.equals(other.controllers)
                    && countsByTopic().equals(other.countsByTopic());
        }
    }

    /** The partitions and replicas of one topic, or of all. A topic that doesn't exist has no partitions. */
    public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
        static ReplicaCounts of(List<TopicPartitionInfo> partitions) {
            int online = 0;
            int underReplicated = 0;
            int inSync = 0;
            int replicas = 0;
            for (TopicPartitionInfo partition : partitions) {
                online += isOnline(partition) ? 1 : 0;
                underReplicated += partition.isr().size() < partition.replicas().size() ? 1 : 0;
                inSync += partition.isr().size();
                replicas += partition.replicas().size();
            }
            return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
        }

        /** An ISR with several members has a leader, although the metadata omits a leader without this listener. */
        static boolean isOnline(TopicPartitionInfo partition) {
            Node leader = partition.leader();
            return partition.isr().size() > 1 || leader != null && !leader.isEmpty();
        }

        int offline() {
            return partitions - online;
        }

        boolean isComplete() {
            return partitions > 0 && offline() == 0 && underReplicated == 0;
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
        DENIED,
        ZOOKEEPER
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

            emitIsr(now);
            Set<OfflineEvent> newlyOffline = offline(now);
            newlyOffline.removeAll(offline(before));
            newlyOffline.forEach(partition -> sink.emit("offline", partition));
        }

        void emitIsr(Snapshot now) {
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
            sink.emit("isr", event);
        }

        private static Set<OfflineEvent> offline(Snapshot snapshot) {
            Set<OfflineEvent> offline = new LinkedHashSet<>();
            snapshot.topics.forEach((topic, partitions) -> partitions.stream()
                    .filter(partition -> !ReplicaCounts.isOnline(partition))
                    .forEach(partition -> offline.add(new OfflineEvent(topic, partition.partition()))));
            return offline;
        }
    }

    /** Prints the whole state for each change. A terminal shows only the news, above a view of the state. */
    private final class Report extends Events implements AutoCloseable {
        private final StatusArea screen = output.json || once ? StatusArea.none() : StatusArea.on(output.out);
        private final long startNanos = System.nanoTime();
        private int changes;

        Report() {
            super(output::emit);
            screen.colorizer = line -> StatusArea.COLOR_ENABLED ? paint(line) : line;
        }

        void printOnce(Snapshot now) {
            emitIsr(now);
            describe(now).forEach(output::print);
        }

        @Override
        public void onChange(Snapshot before, Snapshot now) {
            super.onChange(before, now);
            changes += before.equals(Snapshot.EMPTY) ? 0 : 1;
            if (screen.isOn()) {
                screen.clear();
                news(before, now, screen.width()).forEach(output::print);
            } else {
                List<String> parts = describe(now);
                parts.addAll(isrMoves(before, now));
                output.print(now.ts + " " + String.join(" | ", parts));
            }
        }

        @Override
        public void onSnapshot(Snapshot now) {
            if (screen.isOn()) {
                screen.draw(view(now, (long) seconds()));
            }
        }

        /** If all topics are hidden, success would invite a script to take down the next node. */
        void sayWhatWasChecked(Snapshot now, boolean mayHideTopics) {
            int partitions = now.total().partitions;
            if (partitions > 0) {
                String scope = countOf(now.topics.size(), "topic") + " with " + countOf(partitions, "partition");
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

    static List<String> describe(Snapshot now) {
        StringJoiner topics = new StringJoiner(", ", " (", ")").setEmptyValue(" (no topics)");
        now.countsByTopic().forEach((name, counts) -> {
            topics.add(Output.printable(counts.partitions == 0 ? "no topic " + name : name + " " + inSync(counts)));
        });

        List<String> parts = describeCluster(now);
        parts.add("in-sync replicas " + inSync(now.total()) + topics);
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
        if (parts.isEmpty() || doAllAnswer && before.nodesWith(Port.ANSWERS).size() < before.nodes.size()) {
            parts.add("ports: answers " + commas(now.nodesWith(Port.ANSWERS)));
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

    private static List<String> view(Snapshot now, long seconds) {
        ReplicaCounts total = now.total();
        List<String> lines = new ArrayList<>();
        lines.add(withoutDates(describeQuorum(now.quorum)) + " | " + seconds + " s");
        lines.add(lastKnown(now) + "in-sync replicas " + inSync(total) + " | URP " + total.underReplicated
                + " | offline " + total.offline() + " of " + total.partitions);

        Map<Integer, Integer> isrs = now.isrs();
        String nodeRow = "%-5s %-8s %-11s %7s%s";
        lines.add(String.format(Locale.ROOT, nodeRow, "NODE", "PORT", "BROKER", "IN ISRS", ""));
        now.nodes.forEach((id, port) -> {
            String up = now.alive() ? "up" : "up (frozen)";
            String absent = now.isFenced(id) ? "fenced" : "-";
            String broker = now.brokers.contains(id) ? up : absent;
            String remark = id == now.controller() ? "  active controller" : "";
            lines.add(String.format(Locale.ROOT, nodeRow, id, port, broker, isrs.getOrDefault(id, 0), remark));
        });

        // The screen may be too short for all topics, so those that lack the most replicas come first.
        var topics = new ArrayList<>(now.countsByTopic().entrySet());
        topics.sort(Comparator.comparing(topic -> topic.getValue().inSync - topic.getValue().replicas));
        int nameColumns = 32;
        String topicRow = "%-" + nameColumns + "s %11s %4s %7s";
        lines.add(String.format(Locale.ROOT, topicRow, "TOPIC", "IN SYNC", "URP", "OFFLINE"));
        for (var topic : topics) {
            String name = StatusArea.truncate(Output.printable(topic.getKey()), nameColumns);
            ReplicaCounts row = topic.getValue();
            lines.add(String.format(Locale.ROOT, topicRow, name, inSync(row), row.underReplicated, row.offline()));
        }
        return lines;
    }

    /** Lists the reasons why the cluster isn't in sync, or else its whole state. */
    private static Exit missed(String problem, Snapshot now) {
        ReplicaCounts total = now.total();
        StringJoiner reasons = new StringJoiner("; ").setEmptyValue(String.join("; ", describe(now)));
        if (now.quorum.isLeaderless()) {
            reasons.add(describeQuorum(now.quorum));
        }
        now.topics.keySet().stream()
                .filter(topic -> now.topics.get(topic).isEmpty())
                .forEach(topic -> reasons.add("topic " + topic + " doesn't exist"));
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
        String red = "\\b(refuses|silent|fenced|quorum lost|[Nn]o active controller|offline [1-9]\\d*)\\b";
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

        public String addresses() {
            return properties.getProperty("bootstrap.servers");
        }

        public String protocol() {
            return properties.getProperty("security.protocol", "PLAINTEXT");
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

    /** Turns the options that select a cluster into client properties. */
    public static class ConnectionOptions {
        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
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
        public Duration timeout = Duration.ofSeconds(30);

        @CommandLine.Spec
        CommandLine.Model.CommandSpec spec;

        /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
        public Clients resolve(Consumer<String> warnings) {
            // A shell disables a variable for one command by setting it to an empty string.
            if (bootstrapServer.isEmpty() && !hasExplicitAddress()) {
                bootstrapServer = LabCluster.DEFAULT_ADDRESSES;
            }
            if (Path.of("").equals(commandConfig)) {
                commandConfig = null;
            }

            if (bootstrapServer.equals(LabCluster.DEFAULT_ADDRESSES)) {
                useLabHome(warnings);
            }

            Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
            if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
                properties.put("bootstrap.servers", bootstrapServer);
            }
            return clientsFor(properties);
        }

        /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
        public Clients clientsFor(Properties properties) {
            bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
            properties.put("bootstrap.servers", bootstrapServer);
            // Kafka ignores the case of the protocol, and the spaces around it.
            UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
            properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
            return new Clients(properties, timeout, clusterName());
        }

        public boolean hasExplicitAddress() {
            return spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        String clusterName() {
            return bootstrapServer + (commandConfig == null ? "" : " with the settings in " + commandConfig);
        }

        void useLabHome(Consumer<String> warnings) {
            if (commandConfig == null && Files.exists(LabCluster.CLIENT_FILE)) {
                commandConfig = LabCluster.CLIENT_FILE;
            }
            if (!hasExplicitAddress() && LabCluster.CHOSEN_HOME.isPresent() && !LabCluster.isRunning()) {
                warnings.accept("The cluster in KRAFT_LAB_HOME isn't running, so the default ports may belong to"
                        + " another cluster. Run './jbang cluster status' to find out.");
            }
        }

        /** Kafka's config providers replace placeholders such as ${env:NAME}. */
        Properties readCommandConfig() {
            try {
                Properties properties = InputParser.parseProperties(Files.readAllBytes(commandConfig));
                properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
                return properties;
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
            }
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
                return (ApiVersionsResponse) ask(node, new ApiVersionsRequest.Builder().build((short) 0), timeoutMs);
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
                // The hello includes the host name, by which a proxy may choose the broker.
                SSLEngine engine = SSLContext.getDefault().createSSLEngine(node.host(), node.port());
                engine.setUseClientMode(true);
                ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
                engine.wrap(ByteBuffer.allocate(0), hello);
                socket.getOutputStream().write(hello.array(), 0, hello.position());

                int recordType = socket.getInputStream().read();
                return recordType == TLS_HANDSHAKE || recordType == TLS_ALERT;
            } catch (IOException | NoSuchAlgorithmException e) {
                return false;
            }
        }

        /** Sends one request without a client. Throws SSLException if the listener uses TLS. */
        static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
            RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 1);
            ByteBuffer question = request.serializeWithHeader(header);
            try (Socket socket = connect(node, timeoutMs)) {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(question.remaining());
                out.write(question.array(), 0, question.remaining());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                int size = in.readInt();
                int firstByte = size >>> 24;
                if (firstByte != 0) {
                    throw firstByte == TLS_ALERT ? new SSLException("the listener uses TLS") : new ProtocolException();
                }
                return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), header);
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

    /** Receives a script's events. The fields come from a record or a map. */
    public interface EventSink {
        void emit(String type, Object fields);
    }

    /** Gives each exception its exit code and a message for the user. */
    public static final class Failures {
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
            return new Exit(USAGE, "The Kafka client rejected its properties: " + describe(e) + ".");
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

    /** Parses durations, client property files and argument files. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        public static final String BYTE_ORDER_MARK = "\ufeff";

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

        /** Replaces each @FILE with the arguments in it. Picocli would treat a byte order mark as text. */
        static String[] expandFiles(String... arguments) {
            List<String> expanded = new ArrayList<>();
            for (String argument : arguments) {
                expand(argument, expanded, new HashSet<>());
            }
            return expanded.toArray(String[]::new);
        }

        private static void expand(String argument, List<String> expanded, Set<String> filesRead) {
            if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
                expanded.add(argument.replaceFirst("^@@", "@"));
            } else if (filesRead.add(argument)) {
                try {
                    byte[] bytes = Files.readAllBytes(Path.of(argument.substring(1)));
                    String text = decodeUnicode(bytes).orElse(new String(bytes, Charset.defaultCharset()));
                    splitArguments(text).forEach(word -> expand(word, expanded, filesRead));
                } catch (IOException e) {
                    throw new Exit(USAGE, "Cannot read " + argument + ": " + Failures.reason(e) + ".");
                }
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

        /** Leaves the message alone if it may quote the launcher from the user's own arguments. */
        static String adaptCommands(String message) {
            return System.getProperty("sun.java.command", "").contains(LAUNCHER) ? message : rewrite(message);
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

    /** Locates the lab's own cluster, which the commands use unless the user names another. */
    public static final class LabCluster {
        public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
        static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
        private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
        static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");
        private static final int PROBE_TIMEOUT_MS = 1_000;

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

    /** Writes results to stdout, messages to stderr, and events to the places that the options name. */
    @Command(
            mixinStandardHelpOptions = true,
            version = "kraft-lab " + Output.VERSION,
            sortOptions = false,
            abbreviateSynopsis = true,
            headerHeading = "Examples:%n",
            synopsisHeading = "%nUsage: ",
            parameterListHeading = "%nArguments:%n",
            optionListHeading = "%nOptions:%n")
    public static class Output {
        public static final String VERSION = "0.3.0";

        static final int PIPE = 0010000;
        static final int SOCKET = 0140000;
        private static final int FILE_TYPE_MASK = 0170000;
        private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
        private static final String EVENT_FORMAT = "{\"ts\":\"%s\",\"source\":\"%s\",\"type\":\"%s\",%s";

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

        public PrintWriter out;
        public PrintWriter err;

        /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
        public Executor writer = Runnable::run;

        /** Prints a line of the result, unless the user asked for JSON. */
        public void print(String line) {
            if (!json) {
                out.println(printable(line));
            }
        }

        /** Prints progress, a warning or an error. */
        public void say(String format, Object... values) {
            String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);
            err.println(Invocation.adaptCommands(printable(message)));
        }

        /** Writes an event, whose fields come from a record or a map. Null values are left out. */
        public synchronized void emit(String type, Object fields) {
            if (json || events != null) {
                String time = timestamp(Instant.now());
                writer.execute(() -> write(time, type, fields));
            }
        }

        private void write(String time, String type, Object fields) {
            try {
                JSON jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
                String rest = jackson.asString(fields).substring("{".length());
                publish(printable(String.format(Locale.ROOT, EVENT_FORMAT, time, spec.name(), type, rest)));
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public void publish(String event) throws IOException {
            if (json) {
                out.println(event);
            }
            if (events != null) {
                Files.writeString(events.toPath(), event + "\n", CREATE, APPEND);
            }
        }

        public static String timestamp(Instant time) {
            return new DateTimeFormatterBuilder().appendInstant(6).toFormatter().format(time);
        }

        /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
        public static String printable(Object value) {
            Matcher control = CONTROL_CHARACTER.matcher(String.valueOf(value));
            IntFunction<String> escape = unit -> String.format(Locale.ROOT, "\\\\u%04x", unit);
            return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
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

    /** Runs a command, and turns its failures and Ctrl-C into a message and an exit code. */
    public static final class Runner {
        public static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);
        private static final String SECRET_PROPERTY = "(?s)(password|secret|jaas\\.config|\\.key)=.*";

        public final CommandLine commandLine;
        private final Output output;
        private final ConnectionOptions connection;
        private Supplier<Duration> cleanupTimeout = () -> CLEANUP_TIMEOUT;

        public Runner(Object command, Output output, ConnectionOptions connection) {
            this.output = output;
            this.connection = connection;
            commandLine = new CommandLine(command)
                    .registerConverter(Duration.class, InputParser::parseDuration)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                    .setExecutionStrategy(this::execute)
                    .setParameterExceptionHandler((e, arguments) -> explainUsage(e.getMessage()))
                    .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
            commandLine.getHelpSectionMap().put("header", help -> Invocation.adaptCommands(help.header()));
        }

        /** Ctrl-C interrupts the command, so that it can clean up before the JVM exits with 130. */
        public int run(PrintWriter out, PrintWriter err, String... args) {
            output.out = out;
            output.err = err;
            commandLine.setOut(out).setErr(err);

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
                String[] expanded = commandLine.isExpandAtFiles() ? InputParser.expandFiles(args) : args;
                int code = commandLine.setExpandAtFiles(false).execute(expanded);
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

        private int execute(CommandLine.ParseResult parsed) {
            String logLevel = output.verbose ? "info" : "off";
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel);
            return new CommandLine.RunLast().execute(parsed);
        }

        /** A failed write to a pipe or a socket only means that its reader has finished. */
        private static boolean isLost(PrintWriter out) {
            out.flush();
            return out.checkError()
                    && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
        }

        /** Picocli lists an enum constant twice if its Java name differs from the name that users type. */
        private int explainUsage(String message) {
            String withoutJavaNames = message.replaceAll("\\b[A-Z_]+, (?=[a-z-]+[,\\]].*insensitive)", "");
            return explain(new Exit(USAGE, withoutJavaNames + " (see --help)"));
        }

        private int explain(Exception problem) {
            if (output.verbose) {
                Utils.stackTrace(problem).lines().map(Output::printable).forEach(output.err::println);
            }

            Exit exit = Failures.toExit(problem, connection.clusterName());
            output.say("%s", exit.getMessage());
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

        /** Prints the user's command again, with addresses that work on this machine, and without its secrets. */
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
            corrected.replaceAll(argument -> argument.replaceFirst(SECRET_PROPERTY, "$1=..."));

            output.say("These host names work only inside Docker. To reach the lab's cluster, run:");
            output.say("  %s", Invocation.command(commandLine.getCommandName(), corrected));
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
                    .limit(Math.max(1, size.rows() - 1))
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
        static final Size DEFAULT_SIZE = new Size(24, 80);

        record Size(int rows, int columns) {}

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
    }

    /** Identifies the voters of a metadata quorum, and checks which of them follow its leader. */
    public static final class Voters {
        private static final long MAX_FETCH_AGE_MS = 3_000;
        private static final long NEVER_FETCHED = -1;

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
