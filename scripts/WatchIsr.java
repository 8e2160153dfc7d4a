///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
// This file is yours to copy and change. It runs alone in any directory.
// A contribution belongs in scripts/lib/steps/watchisr, from which './jbang format' assembles it.
// The formatter notices an edit by this checksum: 58cdae82
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS org.bitbucket.b_c:jose4j:0.9.7
// This replaces Kafka's older API, which wouldn't find the logger.
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
// These are the options of the catalog's alias. generators/Catalog.java gives their reasons.
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC
//RUNTIME_OPTIONS -XX:-UseShenandoahGC -XX:+UseSerialGC -XX:NewSize=16m -XX:MaxNewSize=16m -Xlog:disable
//RUNTIME_OPTIONS -XX:+DisplayVMOutputToStderr
// Later runs start from a cache of classes, which the class StartCache creates.
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:watch-isr}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:watch-isr}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:watch-isr}.aot.list"
//DESCRIPTION Shows in-sync replicas and offline partitions, or waits for a condition

package scripts;

import module java.base;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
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
 * <p>After the script's own code come the Kafka rules and requests that it uses. You can stop reading at
 * "Shared code", which connects to the cluster and lets this file run alone.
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
            "  online   The partitions that have a leader, or are about to get a new",
            "           one. The others are offline.",
            "  URP      The under-replicated partitions, in which a replica is out of",
            "           sync or down. One that a reassignment is adding doesn't count.",
            "  metadata still lists",
            "           Kafka's own counts, if they still include a dead broker.",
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
                    + " ${COMPLETION-CANDIDATES}. If a broker has just died, the wait lasts until it is fenced or"
                    + " the quorum is lost. The exit code is 15 if the state doesn't hold when --timeout expires.")
    Until until;

    @Option(
            names = "--topic",
            split = " *, *",
            paramLabel = "TOPIC,...",
            hideParamSyntax = true,
            description = "Watch only these topics (default: all topics).")
    Set<String> topics = new TreeSet<>();

    @Option(
            names = "--internal",
            description = "Also count Kafka's internal topics, such as __consumer_offsets. Otherwise, their partitions"
                    + " appear only if they are unusable.")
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
        Runner.startJmxEarly();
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
        clients = connection.resolve();
        Watcher watcher = new Watcher(
                this::currentClients, new WatchSettings(topics, internal, interval, until != null && !once));

        IsrReport report = new IsrReport(output, output.json || once ? StatusArea.none() : StatusArea.on(output.out));
        report.clusterId = () -> watcher.clusterId.get();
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
        } catch (Exit e) {
            if (e.code == MISSED) {
                output.emit("objective", Output.ordered("met", false, "text", e.getMessage()));
            }
            throw e;
        }

        if (until != null && !until.test(last)) {
            throw StateText.missed("The cluster isn't in the state " + until, last);
        }
        if (once && until == null && !last.missingTopics().isEmpty()) {
            throw new Exit(
                    FAILED,
                    "The cluster has no topic " + Phrases.firstOf(last.missingTopics(), StateText.MAX_LISTED)
                            + ". Check --topic.");
        }
        if (until == Until.IN_SYNC) {
            boolean mayHideTopics = watcher.mayHideTopics();
            if (mayHideTopics && topics.isEmpty() && watcher.hidesTopics(last)) {
                String fix = "Grant the principal DESCRIBE on all topics, or choose some with --topic.";
                throw new Exit(INCOMPLETE, "Cannot tell whether the topics that ACLs hide are in sync. " + fix);
            }
            report.sayWhatWasChecked(last, mayHideTopics);
        }
        return OK;
    }

    /** The lab's cluster may start after this command, and it writes its client properties only then. */
    private Clients currentClients() {
        if (connection.commandConfig == null) {
            clients = connection.resolve();
        }
        return clients;
    }

    // ---- The engine ----

    /** Reads the partitions, and adds their min ISRs and reassignments. The more a request costs, the rarer it is. */
    static final class TopicReader {
        private static final int MIN_REFRESH_MS = 5_000;
        private static final int SETTINGS_REFRESH_MS_PER_TOPIC = 30;

        /** A response may take this many times as long as the previous one. */
        private static final int SLOWDOWN_TOLERATED = 3;

        private final WatchSettings settings;
        private final boolean isApacheKafka;
        final AtomicBoolean isUrgent = new AtomicBoolean();

        /** The settings cost a broker more than the partitions do, and a single look rarely needs all of them. */
        volatile boolean skipsHealthyTopics;

        private WatchedTopics latest;
        private List<Node> latestBrokers;
        private long latestNanos;
        volatile int describeMs;

        volatile MinIsrs minIsrs;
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

        TopicReader(WatchSettings settings, boolean isApacheKafka) {
            this.isApacheKafka = isApacheKafka;
            this.settings = settings;
        }

        /**
         * Returns the previous result if it is recent enough, and no broker has come or gone.
         *
         * @param controllerTimeoutMs the timeout for a request to the controller, or 0 if there seems to be none
         */
        WatchedTopics read(Admin admin, List<Node> brokers, int timeoutMs, int controllerTimeoutMs) throws Exception {
            boolean isRecent = brokers.equals(latestBrokers)
                    && Await.millisSince(latestNanos) < latest.pause().toMillis();
            if (!isUrgent.getAndSet(false) && isRecent) {
                return latest;
            }

            Instant askedAt = Instant.now();
            long startNanos = System.nanoTime();
            var described = describeTopics(admin, Math.max(timeoutMs, SLOWDOWN_TOLERATED * describeMs));
            describeMs = Await.millisSince(startNanos);

            List<PartitionReplicas> partitions =
                    new ArrayList<>(WatchedTopics.of(described).partitions());
            Set<WatchedTopics.Gap> gaps = EnumSet.noneOf(WatchedTopics.Gap.class);
            addReassignments(admin, partitions, controllerTimeoutMs).ifPresent(gaps::add);

            // If the brokers cap the min ISR, a partition with a full ISR meets it.
            if (skipsHealthyTopics && latest == null && !brokers.isEmpty()) {
                cap = MinIsrCap.query(admin, brokers.get(0).id(), timeoutMs);
            }
            boolean skips = skipsHealthyTopics && cap == MinIsrCap.CAPPED;
            if (skips) {
                gaps.add(WatchedTopics.Gap.MIN_ISR_SKIPPED);
            }
            var needed = partitions.stream().filter(partition -> !skips || !partition.hasFullIsr());
            addMinIsrs(admin, needed.map(PartitionReplicas::topic).collect(toSet()), partitions, timeoutMs)
                    .ifPresent(gaps::add);

            List<Integer> listed = ClusterNodes.ids(brokers);
            if (!partitions.stream().allMatch(partition -> partition.followsKafkasRules(isApacheKafka, listed))) {
                gaps.add(WatchedTopics.Gap.FOREIGN_METADATA);
            }

            var byCounting = partitions.stream().collect(partitioningBy(partition -> isCounted(partition.topic())));
            described.keySet().removeIf(topic -> !isCounted(topic));
            latest = new WatchedTopics(described, byCounting.get(true), gaps, byCounting.get(false), askedAt);
            latestBrokers = brokers;
            latestNanos = System.nanoTime();
            return latest;
        }

        private boolean isCounted(String topic) {
            return settings.includesInternal() || settings.topics().contains(topic) || !Topic.isInternal(topic);
        }

        /** A topic that the user has named, but that doesn't exist, gets an empty list. */
        private Map<String, List<TopicPartitionInfo>> describeTopics(Admin admin, int timeoutMs) throws Exception {
            Set<String> names = settings.topics();
            if (names.isEmpty()) {
                var options = new ListTopicsOptions().listInternal(true).timeoutMs(timeoutMs);
                names = admin.listTopics(options).names().get();
            }

            Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
            settings.topics().forEach(name -> topics.put(name, List.of()));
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

        private Optional<WatchedTopics.Gap> addMinIsrs(
                Admin admin, Set<String> names, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {

            int refreshMs = Math.max(MIN_REFRESH_MS, SETTINGS_REFRESH_MS_PER_TOPIC * names.size());
            if (minIsrs == null
                    || Await.millisSince(settingsNanos)
                            > (minIsrs.hasFailure(RetriableException.class) ? MIN_REFRESH_MS : refreshMs)) {
                long startNanos = System.nanoTime();
                MinIsrs fresh = MinIsrs.query(admin, names, Math.max(timeoutMs, SLOWDOWN_TOLERATED * settingsMs));
                minIsrs = minIsrs == null ? fresh : minIsrs.updatedWith(fresh, names);
                settingsMs = Await.millisSince(startNanos);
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
                    ? Optional.of(WatchedTopics.Gap.MIN_ISR_DENIED)
                    : Optional.empty();
        }

        private void updateCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            if (cap != MinIsrCap.CAPPED) {
                cap = minIsrs.queryCap(admin, partitions, timeoutMs);
            }
        }

        /** A reassignment starts by extending the list of replicas, so an ordinary failure needs no request. */
        private Optional<WatchedTopics.Gap> addReassignments(
                Admin admin, List<PartitionReplicas> partitions, int timeoutMs) throws InterruptedException {
            boolean isDue = Await.millisSince(reassignmentsNanos) > MIN_REFRESH_MS;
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
            return Optional.of(
                    isDenied ? WatchedTopics.Gap.REASSIGNMENTS_DENIED : WatchedTopics.Gap.REASSIGNMENTS_UNKNOWN);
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
            reassignmentsMs = Await.millisSince(startNanos);
            reassignmentsNanos = System.nanoTime();
            return reassignmentError == null;
        }
    }

    /**
     * Which topics a watch covers, and how it polls them.
     *
     * @param topics the topics to watch, or an empty set for all
     * @param waitsForCluster whether to keep polling if no broker is listening yet
     * @param injectsFaults whether the caller may pause or disconnect the nodes, so that it can trust their silence
     */
    public record WatchSettings(
            Set<String> topics,
            boolean includesInternal,
            Duration interval,
            boolean waitsForCluster,
            boolean injectsFaults) {
        public WatchSettings(Set<String> topics, boolean includesInternal, Duration interval, boolean waitsForCluster) {
            this(topics, includesInternal, interval, waitsForCluster, false);
        }
    }

    /** Reads the topics from a broker that the observer has found usable, and combines both results into snapshots. */
    static final class Poller implements AutoCloseable {
        private static final int CONTROLLER_TIMEOUT_MS = 1_500;

        private final Clients clients;
        final ClusterObserver observer;
        final TopicReader topicReader;
        private final RecoveryTracker recoveries = new RecoveryTracker();
        private final RestartedBrokers restarted = new RestartedBrokers();
        private final AdminPoll<WatchedTopics> topics;
        private final AdminPoll<Void> sizes;

        ClusterState state;

        /** When the quorum stopped responding, or null while it responds. */
        private Instant unansweredSince;

        Poller(Clients clients, WatchSettings settings) {
            this.clients = clients;
            observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES);
            observer.trustSilenceIf(settings.injectsFaults());
            topicReader = new TopicReader(settings, observer.contact.view().isApacheKafka());
            topics = new AdminPoll<>(clients, observer.contact);
            sizes = new AdminPoll<>(clients, observer.contact);
            state = observer.judge();
        }

        /** Starts the requests that aren't still running, and collects the responses that arrive in the given time. */
        void poll(Duration wait) throws InterruptedException {
            long deadlineNanos = System.nanoTime() + wait.toNanos();
            List<Node> brokers = state.brokers();
            int controllerTimeoutMs = state.status().isLeaderless() || state.unansweredMs() > CONTROLLER_TIMEOUT_MS
                    ? 0
                    : observer.contact.extend(CONTROLLER_TIMEOUT_MS);
            topics.start(state, (admin, timeoutMs) -> topicReader.read(admin, brokers, timeoutMs, controllerTimeoutMs));

            observer.poll(wait.toMillis());
            Optional<Throwable> error = topics.collect(deadlineNanos);
            sizes.collect(System.nanoTime());
            state = observer.judge();
            restarted.update(state.ports(), state.running());

            if (state.status() == QuorumStatus.FAILED && state.sample().isEmpty()) {
                throw observer.quorumError();
            }

            boolean isPermanent = error.filter(e -> e instanceof RuntimeException && !(e instanceof RetriableException))
                    .isPresent();
            if (topics.latest == null && isPermanent) {
                throw (RuntimeException) error.get();
            }
        }

        /** Returns true once every port has been tried, and it is known whether there is an active controller. */
        boolean isComplete() {
            boolean isQuorumKnown = state.isConclusive() || state.sample().isPresent() || state.isLeaderHidden();
            return topics.latest != null && state.hasTriedAllPorts() && isQuorumKnown;
        }

        Snapshot snapshot() {
            if (topics.latest == null) {
                throw Failures.unreachable(clients.clusterName(), "no metadata was received within --timeout");
            }

            Set<Integer> dedicated = new TreeSet<>(state.ports().keySet());
            dedicated.removeAll(ClusterNodes.ids(state.brokers()));
            Map<Integer, Snapshot.Port> nodes = new TreeMap<>();
            state.ports().forEach((id, port) -> nodes.put(id, Snapshot.Port.of(port)));
            nodes.keySet().removeIf(id -> state.hiddenControllers().contains(id) || state.portOf(id) == PortState.OPEN);

            // The list of brokers omits those without this listener and, before Kafka 4.0, the fenced ones.
            Set<Integer> unfenced = new TreeSet<>();
            state.brokers().stream().filter(broker -> !broker.isFenced()).forEach(broker -> unfenced.add(broker.id()));
            for (PartitionReplicas partition : topics.latest.partitions()) {
                partition.replicas().forEach(dedicated::remove);
                if (partition.isr().size() > 1) {
                    unfenced.addAll(partition.isr());
                }
            }

            // An unlisted broker's controller port may be inside Docker, and then says nothing about that broker.
            List<Integer> listed = ClusterNodes.ids(state.brokers());
            nodes.keySet()
                    .removeIf(id ->
                            state.portOf(id) == PortState.NO_ROUTE && !listed.contains(id) && !dedicated.contains(id));

            trackRecoveries();
            String time = Output.timestamp(Instant.now());
            return new Snapshot(
                    time,
                    quorum(),
                    List.copyOf(unfenced),
                    nodes,
                    dedicated,
                    restarted.withoutStarting(state.running(), unfenced),
                    state.activeQuorum().map(QuorumSample::absentVoters).orElse(Set.of()),
                    nodes.keySet().stream()
                            .filter(id -> state.portOf(id) == PortState.REJECTS)
                            .collect(toSet()),
                    topics.latest,
                    recoveries.current());
        }

        private Snapshot.Quorum quorum() {
            if (state.isConclusive() && state.status() != QuorumStatus.LOST) {
                unansweredSince = null;
            } else if (unansweredSince == null) {
                unansweredSince = Instant.now().minusMillis(state.unansweredMs());
            }
            return state.activeQuorum()
                    .map(active -> Snapshot.Quorum.ledBy(active.leader(), active.epoch()))
                    .orElse(new Snapshot.Quorum(
                            state.status(),
                            -1,
                            -1,
                            unansweredSince,
                            state.sample().isEmpty()));
        }

        private void trackRecoveries() {
            List<Node> serving = state.status() == QuorumStatus.LOST ? List.of() : state.usableBrokers();
            recoveries.follow(topics.latest.partitions(), Set.copyOf(ClusterNodes.ids(serving)));
            if (recoveries.isDue()) {
                sizes.start(state, this::requestSizes);
            } else if (recoveries.current().isEmpty()) {
                sizes.reset();
            }
        }

        private Void requestSizes(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
            try {
                recoveries.measure(admin, timeoutMs, topicReader.minIsrs.topicsWith(MinIsrs.Policy::isCompacted));
                return null;
            } catch (ExecutionException e) {
                recoveries.forgetSizes(
                        e.getCause() instanceof AuthorizationException
                                ? Recovery.Progress.DENIED
                                : Recovery.Progress.UNKNOWN);
                throw e;
            }
        }

        @Override
        public void close() {
            observer.close();
            topics.close();
            sizes.close();
        }
    }

    /** A repeated request on its own thread. Its admin client is replaced whenever a broker stops being usable. */
    static final class AdminPoll<T> implements AutoCloseable {
        /** While a broker is silent, the client may turn to it, so an attempt is short. Each failure extends it. */
        private static final int CAUTIOUS_TIMEOUT_MS = 2_000;

        interface Request<T> {
            T send(Admin admin, int timeoutMs) throws Exception;
        }

        private final Clients clients;
        private final Contact contact;
        private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("admin-poll"));
        private List<Node> usable = List.of();
        private Node broker;
        private Admin admin;
        private Future<T> running;
        private int failures;
        T latest;

        AdminPoll(Clients clients, Contact contact) {
            this.clients = clients;
            this.contact = contact;
        }

        void start(ClusterState state, Request<T> request) {
            // The first request doesn't wait for the observer.
            List<Node> candidates =
                    latest == null && state.usableBrokers().isEmpty() ? List.of(contact.node()) : state.usableBrokers();
            if (usable.stream()
                    .anyMatch(node -> !candidates.contains(node) && state.portOf(node.id()) != PortState.UNKNOWN)) {
                reset();
            }
            if (running != null || candidates.isEmpty()) {
                return;
            }

            if (admin == null) {
                broker = candidates.get(failures % candidates.size());
                admin = ConnectedAdmin.create(clients, broker);
            }
            usable = Stream.concat(Stream.of(broker), candidates.stream()).toList();

            long cautiousMs = (failures + 1L) * contact.extend(CAUTIOUS_TIMEOUT_MS);
            int timeoutMs = (int)
                    (state.ports().containsValue(PortState.SILENT)
                            ? cautiousMs
                            : Math.max(cautiousMs, clients.timeoutMs()));
            Admin client = admin;
            Node target = broker;
            running = thread.submit(() -> {
                ConnectedAdmin.turnTo(client, target, timeoutMs);
                return request.send(client, timeoutMs);
            });
        }

        /** Returns the error if the request has failed. A denial doesn't cost the connection. */
        Optional<Throwable> collect(long deadlineNanos) throws InterruptedException {
            try {
                if (running != null) {
                    latest = running.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                    running = null;
                    failures = 0;
                }
                return Optional.empty();
            } catch (java.util.concurrent.TimeoutException stillRunning) {
                return Optional.empty();
            } catch (ExecutionException e) {
                Throwable error = e.getCause() instanceof ExecutionException inner ? inner.getCause() : e.getCause();
                running = null;
                if (!(error instanceof AuthorizationException || error instanceof Exit)) {
                    failures++;
                    reset();
                }
                return Optional.of(error);
            }
        }

        void reset() {
            if (running != null) {
                running.cancel(true);
            }
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
            running = null;
            admin = null;
            usable = List.of();
        }

        @Override
        public void close() {
            reset();
            thread.shutdownNow();
        }
    }

    /**
     * Estimates how much data each live broker lacks, by comparing the sizes of its replicas with their leaders'.
     * Retention and compaction run separately on each broker, so even replicas that are in sync can differ in size.
     */
    static final class RecoveryTracker {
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
            return !behind.isEmpty() && Await.millisSince(measuredNanos) >= INTERVAL_MS;
        }

        synchronized List<Recovery> current() {
            List<Recovery> all = new ArrayList<>();
            behind.forEach((id, partitions) -> {
                Recovery last = measured.getOrDefault(id, Recovery.withoutSize(id, 0, Recovery.Progress.MEASURING));
                all.add(new Recovery(id, partitions.size(), last.progress(), last.bytes(), last.bytesPerSecond()));
            });
            return all;
        }

        synchronized void forgetSizes(Recovery.Progress reason) {
            behind.forEach((id, partitions) -> measured.put(id, Recovery.withoutSize(id, partitions.size(), reason)));
            measuredNanos = System.nanoTime();
        }

        void measure(Admin admin, int timeoutMs, Set<String> compacted)
                throws ExecutionException, InterruptedException {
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
                            Recovery.withoutSize(node.getKey(), node.getValue().size(), Recovery.Progress.UNKNOWN);
                    measured.put(
                            node.getKey(),
                            estimate(node.getKey(), node.getValue(), logDirs, compacted)
                                    .orElse(unknown));
                }
                measuredNanos = System.nanoTime();
            }
        }

        private Optional<Recovery> estimate(
                int node,
                List<PartitionReplicas> partitions,
                Map<Integer, Collection<LogDirDescription>> logDirs,
                Set<String> compacted) {
            boolean hasFailedDisk = logDirs.get(node).stream().anyMatch(logDir -> logDir.error() != null);
            long bytes = 0;
            long possiblyOutdatedBytes = 0;
            for (PartitionReplicas partition : partitions) {
                Optional<Long> own = sizeOf(partition, logDirs.get(node));
                Optional<Long> full = sizeOf(partition, logDirs.getOrDefault(partition.leader(), List.of()));
                if (own.isEmpty() && hasFailedDisk) {
                    return Optional.of(
                            Recovery.withoutSize(node, partitions.size(), Recovery.Progress.OFFLINE_DIRECTORY));
                } else if (full.isEmpty()) {
                    return Optional.empty();
                }
                bytes += Math.max(0, full.get() - own.orElse(0L));
                possiblyOutdatedBytes += compacted.contains(partition.topic()) ? own.orElse(0L) : 0;
            }

            // A compacted log can have the right size although all of its values are outdated.
            if (possiblyOutdatedBytes > bytes) {
                return Optional.empty();
            }

            Recovery previous = measured.get(node);
            if (previous == null || previous.bytes() == null) {
                return Optional.of(
                        new Recovery(node, partitions.size(), Recovery.Progress.FIRST_ESTIMATE, bytes, null));
            }

            long perSecond = (previous.bytes() - bytes) * 1000 / Await.millisSince(measuredNanos);
            Recovery.Progress direction = perSecond > 0 ? Recovery.Progress.SHRINKING : Recovery.Progress.GROWING;
            return Optional.of(new Recovery(
                    node,
                    partitions.size(),
                    perSecond == 0 ? Recovery.Progress.UNCHANGED : direction,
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

    /**
     * Remembers the brokers that were seen dead, and haven't responded since. A restarted node votes several seconds
     * before
     * it serves its replicas, and Kafka hasn't fenced it if there was no quorum.
     */
    static final class RestartedBrokers {
        private final Set<Integer> reached = new HashSet<>();
        private final Set<Integer> died = new HashSet<>();

        /** A closed port alone proves no death, because only this client's tunnel may have ended. */
        void update(Map<Integer, PortState> ports, Set<Integer> running) {
            ports.forEach((id, port) -> {
                if (port == PortState.RESPONDS) {
                    reached.add(id);
                    died.remove(id);
                } else if (port == PortState.CLOSED && reached.contains(id) && !running.contains(id)) {
                    died.add(id);
                }
            });
        }

        /** Returns the running nodes without those that Kafka still lists as serving from before their death. */
        Set<Integer> withoutStarting(Set<Integer> running, Set<Integer> unfenced) {
            Set<Integer> alive = new HashSet<>(running);
            alive.removeIf(id -> died.contains(id) && unfenced.contains(id));
            return alive;
        }
    }

    /** Takes snapshots at an interval, and reports the changes. Use it for one watch or one wait at a time. */
    public static final class Watcher {
        /** A complete snapshot takes a few polls, so a single one is taken at a short interval. */
        private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(20);

        /** The first snapshot and a confirmation don't wait for a long interval. */
        private static final Duration PROMPT_INTERVAL = Duration.ofMillis(100);

        private static final int RECONNECT_INTERVAL_MS = 250;

        /** With a longer interval, a wait could miss a state that passes. */
        private static final Duration MAX_WAIT_INTERVAL = Duration.ofSeconds(1);

        /** By this time, a node without a response counts as silent. */
        private static final Duration MAX_RESPONSE_WAIT = Duration.ofSeconds(3);

        /** A condition that holds at the deadline gets at least this long for its confirmation. */
        private static final Duration MIN_CONFIRMATION_GRACE = Duration.ofSeconds(5);

        private final Supplier<Clients> connection;
        private final WatchSettings settings;
        private volatile Duration interval;
        Supplier<String> clusterId = () -> null;

        private Snapshot reported = Snapshot.EMPTY;
        private Snapshot reportedBefore = Snapshot.EMPTY;
        private boolean isSingleLook;
        private boolean isEndless;
        private boolean isInDoubt;
        private Duration confirmationGrace;

        private enum Next {
            POLL_LATER,
            CONFIRM,
            STOP
        }

        /** The connection is requested again until the cluster has responded. */
        public Watcher(Supplier<Clients> connection, WatchSettings settings) {
            this.connection = connection;
            this.settings = settings;
            interval = settings.interval();
        }

        /** If a broker is catching up, this also waits for the first estimate. */
        public Snapshot snapshot() throws InterruptedException {
            interval = SNAPSHOT_INTERVAL;
            isSingleLook = true;
            isEndless = false;
            long deadlineNanos = System.nanoTime() + connection.get().timeout().toNanos();
            return poll(deadlineNanos, new Listener() {}, (now, isComplete) -> {
                if (System.nanoTime() - deadlineNanos > 0) {
                    return Next.STOP;
                }

                // A dead broker that isn't fenced yet affects partitions whose ISR is still full.
                boolean hasSkipped = now.watched().gaps().contains(WatchedTopics.Gap.MIN_ISR_SKIPPED);
                if (hasSkipped
                        && now.hasRespondingBroker()
                        && !Collections.disjoint(now.downBrokers(), now.brokers())) {
                    return Next.CONFIRM;
                }

                boolean isMeasuring =
                        now.recoveries().stream().anyMatch(each -> each.progress() == Recovery.Progress.MEASURING);
                return isMeasuring ? Next.POLL_LATER : Next.STOP;
            });
        }

        public Snapshot watchUntil(BooleanSupplier isDone, Listener listener) throws InterruptedException {
            isSingleLook = false;
            isEndless = true;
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
            isEndless = false;
            interval = Collections.min(List.of(interval, MAX_WAIT_INTERVAL));
            long deadlineNanos = System.nanoTime() + timeout.toNanos();

            // Snapshots share their topics until a new response arrives.
            Set<WatchedTopics> confirmations = Collections.newSetFromMap(new IdentityHashMap<>());
            Set<WatchedTopics> seenLate = Collections.newSetFromMap(new IdentityHashMap<>());
            return poll(deadlineNanos, listener, (now, isComplete) -> {
                long lateNanos = System.nanoTime() - deadlineNanos;
                boolean holds =
                        condition instanceof Until until && lateNanos <= 0 ? until.endsWait(now) : condition.test(now);
                if (holds && isComplete) {
                    confirmations.add(now.watched());
                } else {
                    confirmations.clear();
                }

                // If no broker is left, no second response can arrive.
                if (confirmations.size() >= (now.hasRespondingBroker() ? 2 : 1)) {
                    return Next.STOP;
                }

                if (lateNanos > 0) {
                    seenLate.add(now.watched());
                    boolean isRefuted = !holds && (seenLate.size() > 1 || !now.hasRespondingBroker());
                    if (isRefuted || lateNanos > confirmationGrace.toNanos()) {
                        String goal = condition instanceof Until ? "the state " + condition : "the expected state";
                        throw StateText.missed(
                                "The cluster didn't reach " + goal + " within " + timeout.toMillis() + " ms", now);
                    }
                }
                return holds || lateNanos > 0 ? Next.CONFIRM : Next.POLL_LATER;
            });
        }

        /** After the deadline, a snapshot is used even if the state of the quorum is unknown. */
        private Snapshot poll(long deadlineNanos, Listener listener, BiFunction<Snapshot, Boolean, Next> decision)
                throws InterruptedException {
            try (Poller poller = connect(deadlineNanos)) {
                clusterId = poller.observer::clusterId;
                poller.topicReader.skipsHealthyTopics = isSingleLook;
                if (isEndless) {
                    poller.observer.followNewCluster();
                }

                // A slow handshake must not use up the time for the first snapshot.
                long incompleteNanos =
                        deadlineNanos + TimeUnit.MILLISECONDS.toNanos(2L * poller.observer.contact.extend(0));

                Next next = Next.CONFIRM;
                while (true) {
                    long startNanos = System.nanoTime();
                    poller.poll(Collections.min(List.of(intervalBefore(next), MAX_RESPONSE_WAIT)));

                    boolean isComplete = poller.isComplete();
                    if (isComplete || System.nanoTime() - incompleteNanos > 0 && poller.state.hasTriedAllPorts()) {
                        confirmationGrace = MIN_CONFIRMATION_GRACE
                                .plusMillis(2L * poller.topicReader.describeMs)
                                .plusMillis(poller.observer.contact.extend(0));
                        poller.state.activeQuorum().ifPresent(listener::onQuorum);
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

        /** The cluster that is awaited may not have opened its ports yet. */
        private Poller connect(long deadlineNanos) throws InterruptedException {
            while (true) {
                try {
                    return new Poller(connection.get(), settings);
                } catch (Contact.Unreachable e) {
                    boolean mayStart = settings.waitsForCluster()
                            && (e.problems.contains(Endpoint.CLOSED) || e.problems.contains(Endpoint.NO_ROUTE));
                    if (!mayStart || System.nanoTime() - deadlineNanos > 0) {
                        throw e;
                    }
                    Thread.sleep(RECONNECT_INTERVAL_MS);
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

        public boolean mayHideTopics() throws InterruptedException {
            Clients clients = connection.get();
            try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                int broker = client.contact().node().id();
                var config = ClusterNodes.settings(client.admin(), broker, clients.timeoutMs());
                return !"".equals(config.get("authorizer.class.name"));
            }
        }

        /** Kafka silently omits the topics that an ACL hides, although it lists their log directories. */
        public boolean hidesTopics(Snapshot now) throws InterruptedException {
            try (ConnectedAdmin client = ConnectedAdmin.open(connection.get())) {
                // The client would wait in vain for a broker that lacks its listener.
                var addressed = ClusterNodes.ids(
                        client.admin().describeCluster().nodes().get());
                Set<String> unseen = ClusterNodes.topicsOnDisk(client.admin(), addressed);
                unseen.removeAll(now.topics().keySet());
                unseen.removeIf(topic -> Topic.isInternal(topic) && !settings.includesInternal());
                return ClusterNodes.isAnyHidden(client.admin(), unseen);
            } catch (ExecutionException logDirsUnavailable) {
                return now.topics().isEmpty();
            }
        }

        public interface Listener {
            /** The first snapshot is a change from {@link Snapshot#EMPTY}. */
            default void onChange(Snapshot before, Snapshot now) {}

            default void onSnapshot(Snapshot now) {}

            /** This precedes each snapshot that has an active controller. */
            default void onQuorum(QuorumSample quorum) {}
        }
    }

    // ---- The engine: results ----

    /**
     * The watched topics, as one response describes them.
     *
     * @param partitions the same partitions, with their min ISRs and reassignments
     * @param uncounted the partitions of the internal topics, which appear only if they are unusable
     * @param askedAt when the request was sent, so the partitions were in this state at that time or later
     */
    public record WatchedTopics(
            Map<String, List<TopicPartitionInfo>> described,
            List<PartitionReplicas> partitions,
            Set<Gap> gaps,
            List<PartitionReplicas> uncounted,
            Instant askedAt) {
        private static final int PARTITIONS_PER_SECOND = 2_000;
        private static final int MAX_PAUSE_MS = 15_000;

        /** Returns the topics without their min ISRs and reassignments. */
        public static WatchedTopics of(Map<String, List<TopicPartitionInfo>> described) {
            List<PartitionReplicas> partitions = new ArrayList<>();
            described.forEach(
                    (topic, infos) -> infos.forEach(info -> partitions.add(PartitionReplicas.of(topic, info))));
            return new WatchedTopics(described, partitions, Set.of(), List.of(), Instant.EPOCH);
        }

        /** Returns how long to wait before the next request, so that watching a large cluster doesn't burden it. */
        public Duration pause() {
            return Duration.ofMillis(Math.min(partitions.size() * 1000L / PARTITIONS_PER_SECOND, MAX_PAUSE_MS));
        }

        /** A reason why the partitions' states may be incomplete. */
        public enum Gap {
            /** The min ISR was read only for the topics in which an ISR lacks a replica. */
            MIN_ISR_SKIPPED,
            MIN_ISR_DENIED,
            REASSIGNMENTS_DENIED,
            REASSIGNMENTS_UNKNOWN,
            FOREIGN_METADATA
        }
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
    }

    /**
     * The state of the cluster at one time.
     *
     * @param brokers the brokers that are registered and not fenced
     * @param controllers the voters that aren't brokers
     * @param running the nodes that count as alive, even if this client can't reach them
     * @param absentVoters the voters that don't follow the active controller
     * @param rejecting the brokers that respond only to reject this client. Their released state is "silent".
     */
    public record Snapshot(
            String ts,
            Quorum quorum,
            List<Integer> brokers,
            Map<Integer, Port> nodes,
            Set<Integer> controllers,
            Set<Integer> running,
            Set<Integer> absentVoters,
            Set<Integer> rejecting,
            WatchedTopics watched,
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
            this(
                    ts,
                    quorum,
                    brokers,
                    nodes,
                    controllers,
                    Set.of(),
                    Set.of(),
                    Set.of(),
                    WatchedTopics.of(topics),
                    List.of());
        }

        public Map<String, List<TopicPartitionInfo>> topics() {
            return watched.described();
        }

        public int controller() {
            return quorum.controller;
        }

        /** Returns false if the quorum is lost, so that the metadata is frozen. */
        public boolean alive() {
            return quorum.status != QuorumStatus.LOST;
        }

        public Stream<TopicPartitionInfo> partitions() {
            return topics().values().stream().flatMap(List::stream);
        }

        /** A dead broker's replicas count as missing even before Kafka has fenced it, or if it never can. */
        public ReplicaCounts total() {
            return ReplicaCounts.of(watched.partitions(), downBrokers(), alive());
        }

        /** Returns the counts as the brokers last listed them, which change only when the active controller reacts. */
        public ReplicaCounts listed() {
            return ReplicaCounts.of(watched.partitions(), Set.of(), true);
        }

        public Map<String, ReplicaCounts> countsByTopic() {
            Set<Integer> down = downBrokers();
            var byTopic = watched.partitions().stream().collect(groupingBy(partition -> partition.topic()));
            Map<String, ReplicaCounts> counts = new TreeMap<>();
            topics().keySet()
                    .forEach(name ->
                            counts.put(name, ReplicaCounts.of(byTopic.getOrDefault(name, List.of()), down, alive())));
            return counts;
        }

        /** Returns true if a broker is down, and the controller may still be about to remove it from the metadata. */
        boolean isAwaitingFencing() {
            return alive() && !Collections.disjoint(downBrokers(), brokers);
        }

        /** Returns the unhealthy partitions, worst first. */
        public List<AffectedPartition> affected() {
            return AffectedPartition.worstFirst(watched.partitions(), downBrokers(), alive());
        }

        List<AffectedPartition> unusableInternal() {
            return AffectedPartition.worstFirst(watched.uncounted(), downBrokers(), alive()).stream()
                    .filter(partition -> partition.state().blocksWrites())
                    .toList();
        }

        /** Adds the unusable partitions of the internal topics, after the user's own in the same state. */
        public List<AffectedPartition> allAffected() {
            return Stream.concat(affected().stream(), unusableInternal().stream())
                    .sorted(Comparator.comparing(AffectedPartition::state))
                    .toList();
        }

        public boolean isUnderstood() {
            return !watched.gaps().contains(WatchedTopics.Gap.FOREIGN_METADATA);
        }

        public Set<Integer> allNodes() {
            Set<Integer> all = allBrokers();
            all.addAll(nodes.keySet());
            return all;
        }

        /** An unlisted broker has no address to try. */
        public String describePort(int id) {
            return Objects.toString(nodes.get(id), "unknown");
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
            return watched.partitions().stream()
                    .filter(PartitionReplicas::isBeingReassigned)
                    .toList();
        }

        /** Before Kafka 4.0, a fenced broker appears only in the lists of replicas. */
        public Set<Integer> allBrokers() {
            Set<Integer> all = new TreeSet<>(nodes.keySet());
            all.removeAll(controllers);
            watched.partitions().forEach(partition -> all.addAll(partition.replicas()));
            return all;
        }

        /** A broker that only this client can't reach still serves its replicas. */
        Set<Integer> downBrokers() {
            Set<Integer> down = allBrokers();
            down.removeIf(id -> stateOf(id) == BrokerState.SERVING || stateOf(id) == BrokerState.UNREACHABLE);
            return down;
        }

        Map<NodeProblem, List<Integer>> nodeProblems() {
            Set<Integer> down = downBrokers();
            Set<Integer> troubled = new TreeSet<>(down);
            nodes.keySet().stream().filter(id -> !responds(id)).forEach(troubled::add);

            Function<Integer, NodeProblem> ofPort =
                    id -> rejecting.contains(id) ? NodeProblem.REJECTS : NodeProblem.SILENT;
            Function<Integer, NodeProblem> problem = id -> down.contains(id) ? problemOfBroker(id) : ofPort.apply(id);
            Map<NodeProblem, List<Integer>> problems =
                    troubled.stream().collect(groupingBy(problem, TreeMap::new, toList()));

            List<Integer> onlyAbsent =
                    absentVoters.stream().filter(id -> !troubled.contains(id)).toList();
            if (!onlyAbsent.isEmpty()) {
                problems.put(NodeProblem.NOT_VOTING, onlyAbsent);
            }
            return problems;
        }

        private NodeProblem problemOfBroker(int id) {
            return switch (stateOf(id)) {
                case FENCED, STARTING -> NodeProblem.FENCED;
                case DEAD -> NodeProblem.DOWN;
                default -> isFenced(id) ? NodeProblem.DOWN : NodeProblem.SILENT;
            };
        }

        /** An unlisted broker has no address, so its registration has to be trusted. */
        private BrokerState stateOf(int id) {
            Port port = nodes.getOrDefault(id, isFenced(id) ? Port.REFUSES : Port.ANSWERS);
            return BrokerState.of(
                    isFenced(id),
                    rejecting.contains(id) ? PortState.RESPONDS : port.state,
                    running.contains(id) ? BrokerState.Fetching.YES : BrokerState.Fetching.NO);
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
                    && watched.partitions().stream()
                            .allMatch(partition -> partition.isOnline() && partition.hasFullIsr());
            boolean hasController = !quorum.isLeaderless()
                    && quorum.status != QuorumStatus.UNKNOWN
                    && quorum.status != QuorumStatus.FAILED;
            return isUnderstood()
                    && areTopicsInSync
                    && hasController
                    && failedNodes().isEmpty();
        }

        /** A new leader for a partition isn't a change. */
        boolean hasSameStateAs(Snapshot other) {
            return quorum.equals(other.quorum)
                    && brokers.equals(other.brokers)
                    && nodes.equals(other.nodes)
                    && controllers.equals(other.controllers)
                    && countsByTopic().equals(other.countsByTopic())
                    && listed().equals(other.listed())
                    && reassigned().size() == other.reassigned().size()
                    && isUnderstood() == other.isUnderstood()
                    && nodeProblems().equals(other.nodeProblems())
                    && partitionStates().equals(other.partitionStates());
        }

        private List<?> partitionStates() {
            return allAffected().stream()
                    .map(each -> List.of(each.replicas().partition(), each.state(), each.liveIsr()))
                    .toList();
        }

        /**
         * The controller and the epoch are -1 unless the status is ACTIVE.
         *
         * @param since when the quorum stopped responding, or null if it responds
         * @param mayBeEarlier whether it didn't respond from the start of the watch
         */
        public record Quorum(QuorumStatus status, int controller, long epoch, Instant since, boolean mayBeEarlier) {
            public static Quorum ledBy(int controller, long epoch) {
                return new Quorum(QuorumStatus.ACTIVE, controller, epoch, null, false);
            }

            public boolean isLeaderless() {
                return status.isLeaderless();
            }
        }

        enum NodeProblem {
            DOWN,
            FENCED,
            SILENT,
            REJECTS,
            NOT_VOTING
        }

        /** The states of a port that the output distinguishes. */
        public enum Port {
            ANSWERS(PortState.RESPONDS),
            REFUSES(PortState.CLOSED),
            SILENT(PortState.SILENT);

            private final PortState state;

            Port(PortState state) {
                this.state = state;
            }

            static Port of(PortState state) {
                return Stream.of(values())
                        .filter(port -> port.state == state)
                        .findFirst()
                        .orElse(SILENT);
            }

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /** The partitions and replicas of one topic, or of all. A topic that doesn't exist has no partitions. */
    public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
        /** Counts by the same rules as {@link PartitionReplicas#state}, from which the sentences come. */
        static ReplicaCounts of(List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
            int online = 0;
            int underReplicated = 0;
            int inSync = 0;
            int replicas = 0;
            for (PartitionReplicas partition : partitions) {
                PartitionState state = partition.state(downBrokers, canElectLeader);
                boolean isOnline =
                        partition.replicas().isEmpty() ? partition.isOnline() : state != PartitionState.NO_LEADER;
                online += isOnline ? 1 : 0;
                underReplicated += state == PartitionState.HEALTHY
                                || partition.missing(downBrokers).isEmpty()
                        ? 0
                        : 1;
                inSync += partition.inSyncCount(downBrokers);
                replicas += partition.replicationFactor();
            }
            return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
        }

        int offline() {
            return partitions - online;
        }
    }

    /** The conditions of --until. */
    public enum Until implements Predicate<Snapshot> {
        IN_SYNC,
        UNDER_REPLICATED,
        OFFLINE,
        NO_QUORUM;

        @Override
        public boolean test(Snapshot now) {
            return switch (this) {
                case IN_SYNC -> now.isInSync();
                case UNDER_REPLICATED -> now.total().underReplicated() > 0;
                case OFFLINE -> now.total().offline() > 0;
                case NO_QUORUM -> !now.alive();
            };
        }

        /** A wait lets Kafka fence a dead broker first, so that the user's next step finds new leaders and ISRs. */
        public boolean endsWait(Snapshot now) {
            return test(now) && (this == IN_SYNC || !now.isAwaitingFencing());
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    // ---- The output ----

    /** Turns each change into events. */
    public static class IsrEvents implements Watcher.Listener {
        /** The quorum can seem leaderless for this long after an election, until the brokers' metadata advances. */
        private static final Duration ELECTION_NOTICE = Duration.ofSeconds(1);

        private final EventSink sink;
        private ReplicaCounts reportedCounts;

        // These are the latest times at which the reported states are known to have held.
        private Instant countsSeen;
        private Instant vacancySeen;

        public IsrEvents(EventSink sink) {
            this.sink = sink;
        }

        @Override
        public void onChange(Snapshot before, Snapshot now) {
            now.nodes().forEach((id, port) -> {
                if (port != before.nodes().get(id)) {
                    sink.emit("node", new NodeEvent(id, port.toString()));
                }
            });

            boolean isKnown =
                    now.quorum().status() == QuorumStatus.ACTIVE || now.quorum().isLeaderless();
            if (isKnown
                    && (now.controller() != before.controller()
                            || now.quorum().epoch() != before.quorum().epoch())) {
                Long unseenMs = now.controller() < 0 ? null : msSince(vacancySeen);
                sink.emit(
                        "controller",
                        new ControllerEvent(now.controller(), now.quorum().epoch(), unseenMs));
                vacancySeen = null;
            }

            sink.emit("isr", isrFields(now));
            reportedCounts = now.listed();
            countsSeen = now.watched().askedAt();
            Set<OfflineEvent> newlyOffline = offline(now);
            newlyOffline.removeAll(offline(before));
            newlyOffline.forEach(partition -> sink.emit("offline", partition));
        }

        @Override
        public void onSnapshot(Snapshot now) {
            if (now.listed().equals(reportedCounts)) {
                countsSeen = now.watched().askedAt();
            }
            if (now.quorum().isLeaderless() && now.hasRespondingBroker()) {
                vacancySeen = Instant.parse(now.ts()).minus(ELECTION_NOTICE);
            }
        }

        private static Long msSince(Instant seen) {
            return seen == null ? null : Duration.between(seen, Instant.now()).toMillis();
        }

        Map<String, Object> isrFields(Snapshot now) {
            Map<String, TopicCounts> topics = new TreeMap<>();
            now.countsByTopic().forEach((name, counts) -> {
                topics.put(
                        name,
                        new TopicCounts(counts.inSync(), counts.online(), counts.partitions(), counts.replicas()));
            });
            var needs = Map.of(QuorumStatus.DENIED, "DESCRIBE on the cluster", QuorumStatus.UNSUPPORTED, "KRaft");

            ReplicaCounts total = now.total();
            ReplicaCounts listed = now.listed();
            Map<String, Object> event = new LinkedHashMap<>();
            event.put("online", total.online());
            event.put("partitions", total.partitions());
            event.put("underReplicated", total.underReplicated());
            event.put("inSync", total.inSync());
            event.put("replicas", total.replicas());
            event.put("listed", new ListedCounts(listed.online(), listed.underReplicated(), listed.inSync()));
            event.put("brokers", now.brokers());
            event.put("topics", topics);
            event.put("controller", now.controller());
            event.put("epoch", now.quorum().epoch());
            event.put("answering", now.nodesWith(Snapshot.Port.ANSWERS));
            event.put(
                    "frozenSince",
                    now.alive() ? null : Output.timestamp(now.quorum().since()));
            event.put("controllers", now.controllers());
            event.put("needs", needs.get(now.quorum().status()));
            event.put(countsSeen == null ? "first" : "unseenMs", countsSeen == null ? true : msSince(countsSeen));
            return event;
        }

        private static Set<OfflineEvent> offline(Snapshot snapshot) {
            Set<OfflineEvent> offline = new LinkedHashSet<>();
            snapshot.affected().stream()
                    .filter(partition -> partition.state() == PartitionState.NO_LEADER)
                    .forEach(each -> offline.add(new OfflineEvent(each.topic(), each.partition())));
            return offline;
        }

        record NodeEvent(int node, String state) {}

        record ControllerEvent(int controller, long epoch, Long unseenMs) {}

        record OfflineEvent(String topic, int partition) {}

        record ListedCounts(int online, int underReplicated, int inSync) {}

        record TopicCounts(int inSync, int online, int partitions, int replicas) {}
    }

    /** Prints the whole state for each change. A terminal shows only the news, above a view of the state. */
    static final class IsrReport extends IsrEvents implements AutoCloseable {
        private static final int NOTEBOOK_COLUMNS = 100;
        private static final int ONCE_TABLE_LINES = 12;

        private final Output output;
        private final StatusArea screen;
        private final long startNanos = System.nanoTime();
        private List<Recovery> reportedRecoveries = List.of();
        private int changes;
        Supplier<String> clusterId = () -> null;

        IsrReport(Output output, StatusArea screen) {
            super(output::emit);
            this.output = output;
            this.screen = screen;
            screen.colorizer = line -> StatusArea.COLOR_ENABLED ? Screen.paint(line) : line;
        }

        void printOnce(Snapshot now) {
            output.emit("isr", isrFields(now));

            Findings findings = new Findings(now);
            findings.headlineText().ifPresent(output::printSentence);
            StateText.describe(now).forEach(line -> output.printSentence(line));
            findings.notes().forEach(note -> output.printSentence(note.text()));
            if (!findings.listed.isEmpty()) {
                output.print("");
                Screen.partitionTable(findings.listed, TerminalWidth.of(output.out), ONCE_TABLE_LINES)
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
                        findings.listed.stream()
                                .map(AffectedPartition::eventFields)
                                .toList());
                event.put("clusterId", clusterId.get());
                event.put("reassignments", now.reassigned().size());
                event.put("recoveries", now.recoveries());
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
                StateText.news(before, now, screen.width()).forEach(output::print);
            } else {
                Findings findings = new Findings(now);
                List<String> parts = StateText.describe(now);
                parts.addAll(StateText.isrMoves(before, now));
                findings.headlineText().ifPresent(headline -> parts.add(0, headline));
                findings.unknowns().forEach(unknown -> parts.add(unknown.text()));
                printChange(now.ts() + " ", parts);
            }
        }

        /** A log gets one line for each change, but that is too long for the reader of a notebook. */
        private void printChange(String time, List<String> parts) {
            if (!StandardStream.isNotebookCell()) {
                output.print(time + String.join(" | ", parts));
                return;
            }

            output.print(time.strip());
            for (String part : parts) {
                TerminalWidth.wrap("  " + part, NOTEBOOK_COLUMNS).lines().forEach(output::print);
            }
        }

        @Override
        public void onSnapshot(Snapshot now) {
            super.onSnapshot(now);
            reportRecoveries(now);
            if (screen.isOn()) {
                screen.draw(new Screen(now, screen.width(), screen.height()).lines((long) seconds()));
            }
        }

        /** The number of partitions changes between the estimates too, but the state's own line covers that. */
        private void reportRecoveries(Snapshot now) {
            for (Recovery recovery : now.recoveries()) {
                boolean isKnown = reportedRecoveries.stream()
                        .anyMatch(old -> old.node() == recovery.node()
                                && old.progress() == recovery.progress()
                                && Objects.equals(old.bytes(), recovery.bytes()));
                if (!isKnown && recovery.progress() != Recovery.Progress.MEASURING) {
                    output.emit("recovery", recovery);
                    if (!screen.isOn()) {
                        output.print(
                                now.ts() + " " + Findings.describe(recovery).text());
                    }
                }
            }
            reportedRecoveries = now.recoveries();
        }

        void sayWhatWasChecked(Snapshot now, boolean mayHideTopics) {
            int partitions = now.total().partitions();
            if (partitions > 0) {
                String scope = Phrases.countOf(now.topics().size(), "topic") + " with "
                        + Phrases.countOf(partitions, "partition");
                String limit = " Only topics that the principal is authorized to see are included.";
                output.say("Checked %s.%s", scope, mayHideTopics ? limit : "");
            }
        }

        void sayInterrupted() {
            output.say("Watched for %.1f s and saw %s.", seconds(), Phrases.countOf(changes, "change"));
        }

        private double seconds() {
            return (System.nanoTime() - startNanos) / 1e9;
        }

        @Override
        public void close() {
            screen.closeKeepingContent();
        }
    }

    /** One fact about a cluster, as a sentence and its arguments. */
    public record Finding(Sentence sentence, List<Object> arguments) {
        public String text() {
            Object[] values = arguments.toArray();
            String format =
                    sentence.template.replaceAll("\\{1\\|([^|]*)\\|([^}]*)}", values[0].equals(1) ? "$1" : "$2");
            values[0] = String.format(Locale.ROOT, "%,d", (Integer) values[0]);
            return String.format(Locale.ROOT, format, values);
        }

        /** The sentences that describe a cluster. The dashboard has a translation for each of them. */
        public enum Sentence {
            QUORUM_LOST("The quorum is lost."),
            NO_CONTROLLER("There is no active controller."),
            DOWN("{1|Node|Nodes} %2$s {1|is|are} down."),
            FENCED("{1|Node|Nodes} %2$s {1|is|are} running, but fenced."),
            SILENT("{1|Node|Nodes} %2$s {1|doesn't|don't} respond."),
            REJECTS("{1|Node|Nodes} %2$s {1|rejects|reject} the credentials or the TLS handshake."),
            OFFLINE("%2$s {1|is|are} offline."),
            MANY_OFFLINE("%1$s partitions are offline, such as %2$s."),
            REFUSING("%2$s {1|refuses|refuse} acks=all."),
            MANY_REFUSING("%1$s partitions refuse acks=all, such as %2$s."),
            NOT_VOTING("{1|Voter|Voters} %2$s {1|doesn't|don't} follow the active controller."),
            INTERNAL("%1$s {1|partition|partitions} of %2$s {1|is|are} unusable."),
            FOREIGN_METADATA("The replicas' state is unknown, because the metadata doesn't follow Kafka's rules."),
            STUCK("In %1$s {1|partition|partitions}, acks=all waits for a replica that is down."),
            LACKING("%1$s {1|partition lacks|partitions lack} a replica."),
            OTHERS_LACKING("%1$s other {1|partition lacks|partitions lack} a replica."),
            REASSIGNED("%1$s {1|partition is|partitions are} being reassigned."),
            BEHIND("Node %2$s is behind in %1$s {1|partition|partitions}."),
            ESTIMATE("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}."),
            SHRINKING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, shrinking by %4$s/s."),
            UNCHANGED("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, and that isn't shrinking."),
            GROWING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, growing by %4$s/s."),
            REJOINING("Node %2$s hasn't joined %1$s {1|ISR|ISRs} yet, although its logs are as large as the leaders'."),
            OFFLINE_DIRECTORY(
                    "Node %2$s has an offline log directory, and is behind in %1$s {1|partition|partitions}."),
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
                        Stream.<Object>concat(Stream.of(count), Stream.of(words))
                                .toList());
            }
        }
    }

    /** Says what is broken, what that means for clients, and whether it is getting better. */
    public static final class Findings {
        private static final int MAX_NAMED_PARTITIONS = 3;
        private static final int MAX_NAME_COLUMNS = 60;
        private static final int MAX_RECOVERIES = 3;

        private final Snapshot now;
        private final List<AffectedPartition> affected;
        final List<AffectedPartition> listed;

        public Findings(Snapshot now) {
            this.now = now;
            affected = now.affected();
            listed = now.allAffected();
        }

        /** The list is empty if the cluster is healthy and at rest. */
        public List<Finding> headline() {
            List<Finding> findings = new ArrayList<>();
            if (now.quorum().isLeaderless()) {
                findings.add((now.alive() ? Finding.Sentence.NO_CONTROLLER : Finding.Sentence.QUORUM_LOST).with(1));
            }
            now.nodeProblems()
                    .forEach((problem, ids) ->
                            findings.add(sentenceFor(problem).with(ids.size(), Phrases.firstOf(ids, ids.size()))));

            name(PartitionState.NO_LEADER, Finding.Sentence.OFFLINE, Finding.Sentence.MANY_OFFLINE)
                    .ifPresent(findings::add);
            name(PartitionState.UNDER_MIN_ISR, Finding.Sentence.REFUSING, Finding.Sentence.MANY_REFUSING)
                    .ifPresent(findings::add);
            List<AffectedPartition> internal = now.unusableInternal();
            if (!internal.isEmpty()) {
                String topics = internal.stream()
                        .map(AffectedPartition::topic)
                        .distinct()
                        .collect(joining(", "));
                findings.add(Finding.Sentence.INTERNAL.with(internal.size(), topics));
            }
            if (!now.isUnderstood()) {
                findings.add(Finding.Sentence.FOREIGN_METADATA.with(1));
            }

            int stuck = (int) partitionsAtRisk().filter(this::isStuck).count();
            if (stuck > 0) {
                findings.add(Finding.Sentence.STUCK.with(stuck));
            }
            int atRisk = (int) partitionsAtRisk().count() - stuck;
            if (atRisk > 0) {
                findings.add((atRisk < affected.size() ? Finding.Sentence.OTHERS_LACKING : Finding.Sentence.LACKING)
                        .with(atRisk));
            }
            if (!now.reassigned().isEmpty()) {
                findings.add(Finding.Sentence.REASSIGNED.with(now.reassigned().size()));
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
            List<Finding> findings = now.recoveries().stream()
                    .sorted(Comparator.comparing(Recovery::bytes, Comparator.nullsFirst(Comparator.reverseOrder())))
                    .limit(MAX_RECOVERIES)
                    .map(Findings::describe)
                    .collect(toCollection(ArrayList::new));
            if (now.recoveries().size() > MAX_RECOVERIES) {
                findings.add(Finding.Sentence.MORE_BEHIND.with(now.recoveries().size() - MAX_RECOVERIES));
            }
            return findings;
        }

        /** A missing fact is mentioned only if it could change the state of a partition. */
        List<Finding> unknowns() {
            List<Finding> findings = new ArrayList<>();
            Set<WatchedTopics.Gap> gaps = now.watched().gaps();
            long withoutMinIsr = partitionsAtRisk()
                    .filter(partition -> partition.replicas().minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR)
                    .count();
            if (withoutMinIsr > 0) {
                findings.add(Finding.Sentence.MIN_ISR_UNKNOWN.with((int) withoutMinIsr));
                if (gaps.contains(WatchedTopics.Gap.MIN_ISR_DENIED)) {
                    findings.add(Finding.Sentence.MIN_ISR_DENIED.with(1));
                }
            }

            // A replica on a broker that is down counts as missing even if it is new.
            Set<Integer> down = now.downBrokers();
            boolean isDenied = gaps.contains(WatchedTopics.Gap.REASSIGNMENTS_DENIED);
            boolean mayBeNew = affected.stream().anyMatch(partition -> !down.containsAll(partition.missing()));
            if (mayBeNew && (isDenied || gaps.contains(WatchedTopics.Gap.REASSIGNMENTS_UNKNOWN))) {
                findings.add(Finding.Sentence.REASSIGNMENTS_UNKNOWN.with(1));
                if (isDenied) {
                    findings.add(Finding.Sentence.REASSIGNMENTS_DENIED.with(1));
                }
            }
            return findings;
        }

        private Stream<AffectedPartition> partitionsAtRisk() {
            return affected.stream().filter(partition -> !partition.state().blocksWrites());
        }

        private static Finding.Sentence sentenceFor(Snapshot.NodeProblem problem) {
            return switch (problem) {
                case DOWN -> Finding.Sentence.DOWN;
                case FENCED -> Finding.Sentence.FENCED;
                case SILENT -> Finding.Sentence.SILENT;
                case REJECTS -> Finding.Sentence.REJECTS;
                case NOT_VOTING -> Finding.Sentence.NOT_VOTING;
            };
        }

        /** Only a controller can remove a dead replica from an ISR. Until then, acks=all waits for that replica. */
        private boolean isStuck(AffectedPartition partition) {
            return !now.alive()
                    && partition.liveIsr().size() < partition.replicas().isr().size();
        }

        private Optional<Finding> name(PartitionState state, Finding.Sentence few, Finding.Sentence many) {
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
            Finding.Sentence sentence = switch (recovery.progress()) {
                case MEASURING, UNKNOWN -> Finding.Sentence.BEHIND;
                case FIRST_ESTIMATE -> Finding.Sentence.ESTIMATE;
                case SHRINKING -> Finding.Sentence.SHRINKING;
                case UNCHANGED -> Finding.Sentence.UNCHANGED;
                case GROWING -> Finding.Sentence.GROWING;
                case OFFLINE_DIRECTORY -> Finding.Sentence.OFFLINE_DIRECTORY;
                case DENIED -> Finding.Sentence.SIZES_DENIED;
            };
            if (Objects.equals(recovery.bytes(), 0L)) {
                sentence = Finding.Sentence.REJOINING;
            }
            return sentence.with(
                    recovery.partitions(),
                    String.valueOf(recovery.node()),
                    formatBytes(recovery.bytes()),
                    formatBytes(recovery.bytesPerSecond()));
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
            lines.add(StateText.withoutDates(StateText.describeQuorum(now.quorum())) + " | watched " + seconds + " s");

            lines.add("in-sync replicas " + StateText.inSync(total) + " | URP " + total.underReplicated()
                    + " | offline " + total.offline() + " of " + total.partitions());
            StateText.stillListed(now).ifPresent(lines::add);
            findings.notes().forEach(note -> addWrapped(note.text()));

            int free = height - lines.size();
            int room = Math.min(free, Math.max(free - NEWS_LINES, MIN_TABLE_LINES));
            List<String> nodes = nodeTable(findings.listed.isEmpty() ? room / 2 : (room + 2) / 3);
            room -= nodes.size();

            // In an incident, the partitions matter more than the topics' totals, unless those take little room.
            boolean showsTopics = findings.listed.isEmpty() || now.topics().size() < room / 3;
            List<String> topics = showsTopics ? topicTable(findings.listed.isEmpty() ? room : room / 2) : List.of();

            lines.addAll(partitionTable(findings.listed, width, room - topics.size()));
            lines.addAll(nodes);
            lines.addAll(topics);
            return lines;
        }

        private void addWrapped(String text) {
            TerminalWidth.wrap(Output.printable(text), width)
                    .lines()
                    .forEach(line -> lines.addAll(Table.split(line, width)));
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
                        StateText.commas(partition.liveIsr()),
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
            List<Integer> ids = new ArrayList<>(now.allNodes());
            if (ids.size() >= maxLines) {
                ids.sort(Comparator.comparing(id -> now.responds(id) && !now.isFenced(id)));
            }

            Map<Integer, Integer> isrs = now.isrs();
            List<List<String>> rows = new ArrayList<>();
            for (int id : ids) {
                String up = now.alive() ? "up" : "up (frozen)";
                String unfenced = now.responds(id) ? up : "unfenced";
                String absent = now.isFenced(id) ? "fenced" : "-";
                rows.add(List.of(
                        String.valueOf(id),
                        now.describePort(id),
                        now.brokers().contains(id) ? unfenced : absent,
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
                        String inSync = topic.partitions() == 0 ? "no such topic" : StateText.inSync(topic);
                        return List.of(
                                name, inSync, String.valueOf(topic.underReplicated()), String.valueOf(topic.offline()));
                    });
            return new Table("topic", List.of("TOPIC", "IN SYNC", "URP", "OFFLINE"), rows.toList(), counts.size())
                    .fit(width, maxLines);
        }

        public static String paint(String line) {
            String red =
                    "\\b(refuses?( acks=all)?|silent|fenced|quorum( is)? lost|(?<=is |are )(down|offline)|no leader"
                            + "|under min ISR|[Nn]o active controller|offline [1-9]\\d*)\\b";
            String green = "\\b(answers|up(?! .frozen)|(?<![Nn]o )active controller)\\b";
            String yellow = "\\b(frozen|URP [1-9]\\d*)\\b";
            return line.replaceAll(red, "\033[31m$1\033[m")
                    .replaceAll(green, "\033[32m$1\033[m")
                    .replaceAll(yellow, "\033[33m$1\033[m");
        }
    }

    /** The first rows of a table. A name that is too long gets its own line, because shortened names look alike. */
    record Table(String subject, List<String> header, List<List<String>> rows, int totalRows) {
        private static final int GAP_COLUMNS = 2;

        List<String> fit(int width, int maxLines) {
            for (int count = Math.min(rows.size(), maxLines); count >= 0 && totalRows > 0; count--) {
                List<String> lines = count == 0 ? new ArrayList<>() : layOut(rows.subList(0, count), width);
                if (count < totalRows) {
                    String noun = (count == 0 ? "" : "more ") + subject;
                    lines.add("... and " + Phrases.countOf(totalRows - count, noun) + " (use --json to list them all)");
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

        /** Breaks a word that is wider than the terminal. */
        static List<String> split(String text, int width) {
            return Pattern.compile("(?s).{1," + Math.max(1, width) + "}")
                    .matcher(text)
                    .results()
                    .map(part -> part.group())
                    .toList();
        }
    }

    /** Describes a snapshot, or the change between two, in phrases that fit on a line. */
    static final class StateText {
        /** No list in a line has more items than this, however large the cluster is. */
        static final int MAX_LISTED = 5;

        static List<String> describe(Snapshot now) {
            Map<String, ReplicaCounts> counts = now.countsByTopic();
            List<String> topics = now.topicsWorstFirst().stream()
                    .map(name -> counts.get(name).partitions() == 0
                            ? "no topic " + name
                            : name + " " + inSync(counts.get(name)))
                    .toList();
            String worst = topics.isEmpty() ? "no topics" : Output.printable(Phrases.firstOf(topics, MAX_LISTED));

            List<String> parts = describeCluster(now);
            parts.add("in-sync replicas " + inSync(now.total()) + " (" + worst + ")");
            stillListed(now).ifPresent(parts::add);
            return parts;
        }

        private static List<String> describeCluster(Snapshot now) {
            List<String> parts = new ArrayList<>(List.of(describeQuorum(now.quorum())));
            if (now.nodesWith(Snapshot.Port.ANSWERS).size() < now.nodes().size()) {
                parts.add(new TreeSet<>(now.nodes().values())
                        .stream()
                                .map(port -> port + " " + commas(now.nodesWith(port)))
                                .collect(joining(", ", "ports: ", "")));
            }
            if (!now.controllers().isEmpty()) {
                parts.add("dedicated controllers " + commas(now.controllers()));
            }

            ReplicaCounts total = now.total();
            parts.add((now.alive() ? "" : "last known: ") + "brokers " + commas(now.brokers()));
            parts.add("online " + total.online() + " of " + total.partitions());
            parts.add("URP " + total.underReplicated());
            return parts;
        }

        static String describeQuorum(Snapshot.Quorum quorum) {
            String suffix = quorum.mayBeEarlier() ? " or before" : "";
            return switch (quorum.status()) {
                case ACTIVE -> "controller " + quorum.controller() + " epoch " + quorum.epoch();
                case NO_LEADER -> "no active controller since " + Output.timestamp(quorum.since()) + suffix;
                case LOST -> "quorum lost, metadata frozen since " + Output.timestamp(quorum.since()) + suffix;
                case NOT_SHOWN -> "controller not shown";
                case FAILED -> "controller unknown (the request failed)";
                case UNKNOWN -> "controller unknown (no response yet)";
                case DENIED -> "controller not shown (the principal needs DESCRIBE on the cluster)";
                case UNSUPPORTED -> "no KRaft quorum reported";
            };
        }

        /** Returns phrases such as "broker 2 left 16 ISRs". */
        static List<String> isrMoves(Snapshot before, Snapshot now) {
            Map<Integer, Integer> gains = now.isrs();
            before.isrs().forEach((id, count) -> gains.merge(id, -count, Integer::sum));

            List<String> moves = new ArrayList<>();
            gains.forEach((id, gain) -> {
                if (gain != 0 && !before.equals(Snapshot.EMPTY)) {
                    moves.add("broker " + id + (gain < 0 ? " left " : " joined ")
                            + Phrases.countOf(Math.abs(gain), "ISR"));
                }
            });
            return moves;
        }

        /**
         * Lays out a change for a terminal. The parts that don't fit move to further lines, so that none is cut off.
         */
        static List<String> news(Snapshot before, Snapshot now, int width) {
            List<String> parts = isrMoves(before, now);
            if (!now.countsByTopic().equals(before.countsByTopic())) {
                parts.add("in-sync replicas " + inSync(now.total()));
            }
            parts.addAll(describeCluster(now));
            if (!before.equals(Snapshot.EMPTY)) {
                parts.removeAll(describeCluster(before));
            }
            boolean doAllAnswer =
                    now.nodesWith(Snapshot.Port.ANSWERS).size() == now.nodes().size();
            if (doAllAnswer
                    && before.nodesWith(Snapshot.Port.ANSWERS).size()
                            < before.nodes().size()) {
                parts.add("ports: answers " + commas(now.nodesWith(Snapshot.Port.ANSWERS)));
            }

            if (parts.isEmpty()) {
                new Findings(now).headline().forEach(finding -> parts.add(finding.text()));
            }
            if (parts.isEmpty()) {
                parts.add("in-sync replicas " + inSync(now.total()));
            }

            String time = now.ts().replaceFirst(".*T(.*\\.\\d{3}).*", "$1 ");
            List<String> lines = new ArrayList<>();
            String line = time + withoutDates(parts.remove(0));
            for (String part : parts.stream().map(StateText::withoutDates).toList()) {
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
        static Exit missed(String problem, Snapshot now) {
            ReplicaCounts total = now.total();
            StringJoiner reasons = new StringJoiner("; ").setEmptyValue(String.join("; ", describe(now)));
            if (now.quorum().isLeaderless() || now.quorum().status() == QuorumStatus.UNKNOWN) {
                reasons.add(describeQuorum(now.quorum()));
            }
            if (!now.isUnderstood()) {
                reasons.add("unknown, because the metadata doesn't follow Apache Kafka's rules");
            }
            if (!now.missingTopics().isEmpty()) {
                reasons.add("topic " + Phrases.firstOf(now.missingTopics(), MAX_LISTED) + " doesn't exist");
            }
            if (!now.reassigned().isEmpty()) {
                reasons.add("a reassignment is moving "
                        + Phrases.countOf(now.reassigned().size(), "partition"));
            }
            if (total.underReplicated() > 0) {
                reasons.add("in-sync replicas " + inSync(total));
            }
            if (total.offline() > 0) {
                reasons.add("online partitions " + total.online() + " of " + total.partitions());
            }
            for (int id : now.failedNodes()) {
                String failure = switch (now.nodes().getOrDefault(id, Snapshot.Port.ANSWERS)) {
                    case REFUSES -> " refuses connections";
                    case SILENT ->
                        now.rejecting().contains(id) ? " rejects the credentials or TLS" : " doesn't respond";
                    case ANSWERS -> " is fenced";
                };
                reasons.add("node " + id + failure);
            }
            return new Exit(MISSED, problem + ". Current state: " + reasons + ".");
        }

        static String withoutDates(String text) {
            return text.replaceAll("\\d{4}-\\d\\d-\\d\\dT([\\d:]{8})\\S*Z", "$1");
        }

        /** Other tools show the metadata as it is, so this explains why their counts differ. */
        static Optional<String> stillListed(Snapshot now) {
            ReplicaCounts listed = now.listed();
            return Optional.of("metadata still lists " + listed.online() + " online, " + listed.inSync() + " in sync")
                    .filter(text -> !listed.equals(now.total()));
        }

        static String inSync(ReplicaCounts counts) {
            return counts.partitions() == 0 ? "none" : counts.inSync() + " of " + counts.replicas();
        }

        static String commas(Collection<Integer> ids) {
            return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(joining(","));
        }
    }

    // ---- Requests to the nodes and the quorum, from scripts/lib/core/observer ----

    /**
     * Asks the nodes and the quorum, and records the results for {@link ClusterJudge}. It keeps one connection to each
     * node. A request for the quorum has another one, because it blocks its connection while there is no controller.
     */
    public static final class ClusterObserver implements AutoCloseable {
        /** After this long, the quorum is late, and the ports have to explain why. */
        private static final int LATE_MS = 1_000;

        /** After this long, another way to the quorum is tried, even if nothing shows that it has a leader. */
        private static final int DETOUR_MS = 5_000;

        private static final String STATIC_VOTERS = "controller.quorum.voters";
        private static final String DYNAMIC_VOTERS = "controller.quorum.bootstrap.servers";

        public enum Scope {
            /** The nodes are asked only if the quorum is late. */
            QUORUM,
            ALL_NODES,
            /** No controller's port is contacted, as if a firewall hid them all. */
            BROKERS
        }

        public final Contact contact;

        /** Set this if the caller may pause or disconnect all nodes. See {@link ClusterJudge}. */
        private boolean trustsSilence;

        /** The reason for the status FAILED. */
        private volatile RuntimeException quorumError;

        private final Clients clients;
        private final Observations seen;
        private final long startNanos = AwakeClock.nanoTime();
        private final Map<Route, NodeLine> lines = new HashMap<>();

        /** The lines' threads leave their results here, so that only the polling thread touches the observations. */
        private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

        private final List<CompletableFuture<?>> round = new ArrayList<>();
        private Scope scope;
        private Route quorumRoute;
        private long quorumAskedMs;
        private long votersAskedMs = -DETOUR_MS;

        private enum Purpose {
            PORT,
            QUORUM,
            VOTERS,
            BOOTSTRAP
        }

        private record Route(Purpose purpose, int id, String address, boolean isController) {
            static Route toBroker(Purpose purpose, Node node) {
                return new Route(purpose, node.id(), Endpoint.address(node), false);
            }

            static Route toController(Purpose purpose, Node node) {
                return new Route(purpose, node.id(), Endpoint.address(node), true);
            }
        }

        /** Takes over the contact's connection. */
        public ClusterObserver(Clients clients, Contact contact, Scope scope) {
            this.clients = clients;
            this.contact = contact;
            this.scope = scope;
            trustsSilence = LabCluster.isAt(clients.addresses());
            seen = new Observations(contact.view(), contact.handshakeMs());

            Node first = contact.node();
            quorumRoute = new Route(
                    Purpose.QUORUM,
                    first.id(),
                    Endpoint.address(first),
                    contact.view().isController());
            lineOf(quorumRoute).adopt(contact.client());
        }

        /** An observer checks the cluster ID on each port, so it can tolerate another cluster on some of them. */
        public static ClusterObserver open(Clients clients, Scope scope) {
            try {
                return new ClusterObserver(clients, Contact.withBroker(clients), scope);
            } catch (ClusterChoice.Ambiguous e) {
                String meant = e.choice.views.keySet().stream()
                        .filter(address -> e.choice.isMeant(e.choice.views.get(address)))
                        .findFirst()
                        .orElseThrow(() -> e);
                Contact contact = Contact.withBroker(clients.with(Map.of("bootstrap.servers", meant)));
                return new ClusterObserver(clients, contact, scope);
            }
        }

        /** This is the request that reveals the active controller. */
        private Runnable describeQuorum(Route route, long askedMs, NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            Set<Errors> errors;
            try {
                var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), timeoutMs);
                errors = response.errorCounts().keySet();
                if (Set.of(Errors.NONE).containsAll(errors)) {
                    QuorumSample sample = QuorumSample.of(response.data());
                    long atMs = nowMs();
                    return () -> {
                        seen.onQuorumDescribed(sample, askedMs, atMs);
                        quorumRoute = sample.isFollowed() ? route : quorumRoute;
                    };
                }
            } catch (UnsupportedVersionException e) {
                errors = Set.of(Errors.UNSUPPORTED_VERSION);
            }

            long atMs = nowMs();
            Optional<Observations.Reply> reply = replyFor(errors, route);
            return () -> reply.ifPresent(result -> seen.onQuorumReplied(result, askedMs, atMs));
        }

        public RuntimeException quorumError() {
            return quorumError;
        }

        public void trustSilenceIf(boolean mayBePaused) {
            trustsSilence |= mayBePaused;
        }

        /** Call this for a watch without an end. See {@link Observations#followsNewCluster}. */
        public void followNewCluster() {
            seen.followsNewCluster = true;
        }

        /** Sends each request that isn't still pending, and waits up to the given time for those. */
        public ClusterState poll(long waitMs) throws InterruptedException {
            return poll(judge(), waitMs);
        }

        /**
         * Adds a description of the quorum that the caller has requested itself, at a time on the {@link AwakeClock}.
         */
        public void add(QuorumSample sample, long askedNanos) {
            seen.onQuorumDescribed(sample, TimeUnit.NANOSECONDS.toMillis(askedNanos - startNanos), nowMs());
        }

        private ClusterState poll(ClusterState state, long waitMs) throws InterruptedException {
            ask(state, state.unansweredMs() > LATE_MS || state.status().isLeaderless());
            try {
                CompletableFuture.allOf(round.toArray(CompletableFuture<?>[]::new))
                        .get(waitMs, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
                // The judge sees which requests have no response.
            }
            round.clear();
            return judge();
        }

        private void ask(ClusterState state, boolean isLate) {
            if (isLate && scope == Scope.QUORUM) {
                scope = Scope.ALL_NODES;
            }

            // Before version 3.9, the quorum doesn't report the address of a dedicated controller.
            boolean hasDedicated = !ClusterNodes.ids(state.brokers()).containsAll(ClusterNodes.ids(state.voters()));
            if (isLate || (scope == Scope.ALL_NODES && hasDedicated && votersAskedMs < 0)) {
                askForVoters(state);
            }
            if (scope != Scope.QUORUM) {
                askNodes(state, isLate);
            }
            askQuorum(state);

            // Before version 4.0, the list omits fenced brokers, and those may be the only ones that return.
            if (seen.haveAllBrokersFailed()) {
                Endpoint.parse(clients.addresses())
                        .forEach(node ->
                                start(Route.toBroker(Purpose.BOOTSTRAP, node), this::bootstrapAgain, port -> () -> {}));
            }
        }

        public String clusterId() {
            return seen.cluster.clusterId();
        }

        /** Judges the results that have arrived, without sending anything. */
        public ClusterState judge() {
            // A slow bootstrap server may have responded only now.
            if (!contact.choice().isMeant(contact.view())) {
                contact.choice().requireOnly(contact.view());
            }

            while (!results.isEmpty()) {
                results.remove().run();
            }
            return new ClusterJudge(seen, nowMs(), trustsSilence).judge();
        }

        /** A controller may reject the credentials for the brokers, so it gets a request only to explain a failure. */
        private void askNodes(ClusterState state, boolean isLate) {
            state.brokers().forEach(broker -> askNode(Route.toBroker(Purpose.PORT, broker), this::describeNode));
            for (Node voter : scope == Scope.BROKERS ? List.<Node>of() : state.voters()) {
                PortState latest = seen.latestReaction(voter.id());
                boolean isLeftAlone = (latest == PortState.OPEN || latest == PortState.REJECTS)
                        && !isLate
                        && (state.status() != QuorumStatus.ACTIVE
                                || state.running().contains(voter.id()));
                if (!voter.isEmpty() && !ClusterNodes.ids(state.brokers()).contains(voter.id()) && !isLeftAlone) {
                    askNode(
                            Route.toController(Purpose.PORT, voter),
                            latest.acceptsConnections() ? this::describeNode : this::knock);
                }
            }
        }

        private void askNode(Route route, NodeLine.Request request) {
            // A node can return with another address, and only one of its ports is asked at a time.
            for (Route old : List.copyOf(lines.keySet())) {
                boolean isRival = old.purpose == Purpose.PORT || old.isController == route.isController;
                if (old.id == route.id && isRival && !old.address.equals(route.address)) {
                    lines.remove(old).close();
                }
            }

            NodeLine line = lineOf(route);
            if (line.isFree()) {
                seen.onNodeAsked(route.id, nowMs());
                start(route, request, state -> () -> seen.onNodeReacted(route.id, state));
            }
        }

        private Runnable describeNode(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            long atMs = nowMs();
            return () -> seen.onNodeResponded(client.node.id(), view, atMs);
        }

        private Runnable bootstrapAgain(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            return () -> seen.onBootstrapResponded(view);
        }

        private Runnable knock(NodeClient client, int timeoutMs) {
            PortState state = Endpoint.knock(client.node);
            return () -> seen.onNodeReacted(client.node.id(), state);
        }

        /**
         * A broker forwards the request, and waits 30 s for a silent controller, even if another has been elected. So
         * further brokers are asked one by one, and the controllers themselves if they seem to have a leader.
         */
        private void askQuorum(ClusterState state) {
            seen.onQuorumAsked(nowMs());
            List<Route> brokers = state.brokers().stream()
                    .filter(broker -> state.portOf(broker.id()) == PortState.RESPONDS)
                    .map(broker -> Route.toBroker(Purpose.QUORUM, broker))
                    .toList();
            boolean hasLeader = state.status() == QuorumStatus.NOT_SHOWN;
            boolean isStuck = nowMs() - quorumAskedMs > (hasLeader ? LATE_MS : DETOUR_MS);
            boolean hasFailed = state.portOf(quorumRoute.id).hasFailed()
                    || (lineOf(quorumRoute).isFree() && state.unansweredMs() > 0);
            if ((isStuck || hasFailed) && state.unansweredMs() > 0 && !brokers.isEmpty()) {
                quorumRoute = brokers.get((brokers.indexOf(quorumRoute) + 1) % brokers.size());
                quorumAskedMs = nowMs();
            }
            if (lineOf(quorumRoute).isFree()) {
                quorumAskedMs = nowMs();
                askQuorumAt(quorumRoute);
            }

            boolean mayHaveLeader = state.votersWhosePort(PortState::hasFailed).size() * 2
                    < state.voters().size();
            if (hasLeader || (mayHaveLeader && state.unansweredMs() > (brokers.isEmpty() ? LATE_MS : DETOUR_MS))) {
                state.voters().stream()
                        .filter(voter -> !voter.isEmpty())
                        .forEach(voter -> askQuorumAt(Route.toController(Purpose.QUORUM, voter)));
            }
        }

        /** The quorum's description has no cluster ID, so that is checked first if the port may have been taken. */
        private void askQuorumAt(Route route) {
            long askedMs = nowMs();
            NodeLine.Request trusting = (client, timeoutMs) -> describeQuorum(route, askedMs, client, timeoutMs);
            NodeLine.Request checking = (client, timeoutMs) -> {
                NodeView view = client.describe(timeoutMs);
                Runnable result = trusting.send(client, timeoutMs);
                return () -> {
                    if (seen.isOwn(view)) {
                        result.run();
                    }
                };
            };

            boolean mayBeTaken =
                    route.isController || seen.latestReaction(route.id).hasFailed();
            start(route, mayBeTaken ? checking : trusting, state -> () -> {});
        }

        /**
         * A controller's own error says little, because it may be a follower, be starting, or see another principal.
         */
        private Optional<Observations.Reply> replyFor(Set<Errors> errors, Route route) {
            if (errors.contains(Errors.CLUSTER_AUTHORIZATION_FAILED)
                    && route.isController == contact.view().isController()) {
                return Optional.of(Observations.Reply.DENIED);
            } else if (route.isController) {
                return Optional.empty();
            } else if (errors.contains(Errors.UNSUPPORTED_VERSION)) {
                return Optional.of(Observations.Reply.UNSUPPORTED);
            } else if (errors.contains(Errors.NOT_LEADER_OR_FOLLOWER)) {
                return Optional.of(Observations.Reply.NO_LEADER);
            }

            var unexpected = errors.stream()
                    .map(Errors::exception)
                    .filter(e -> e != null && !(e instanceof RetriableException))
                    .findAny();
            unexpected.ifPresent(error -> quorumError = error);
            return unexpected.map(error -> Observations.Reply.FAILED);
        }

        /** Even without a quorum, a broker's configuration names the static voters, or controllers that know them. */
        private void askForVoters(ClusterState state) {
            boolean isDue = state.voters().stream().allMatch(Node::isEmpty) && nowMs() - votersAskedMs >= DETOUR_MS;
            if (isDue && !contact.view().isController()) {
                votersAskedMs = nowMs();
                start(
                        Route.toBroker(
                                Purpose.VOTERS,
                                state.usableBrokers().stream().findFirst().orElse(contact.node())),
                        this::readVoterSettings,
                        port -> () -> {});
            }
        }

        private Runnable readVoterSettings(NodeClient broker, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            Map<String, String> settings = new HashMap<>();
            for (var result : broker.describeSettings(List.of(STATIC_VOTERS, DYNAMIC_VOTERS), timeoutMs)) {
                result.configs().forEach(setting -> settings.put(setting.name(), setting.value()));
            }

            List<Node> voters = ClusterNodes.parseVoters(settings.get(STATIC_VOTERS));
            String servers = Objects.toString(settings.get(DYNAMIC_VOTERS), "");
            if (!voters.isEmpty() || servers.isBlank()) {
                return () -> seen.addVoters(voters);
            }
            List<Node> controllers = Endpoint.parse(servers);
            return () -> controllers.forEach(
                    node -> start(Route.toController(Purpose.VOTERS, node), this::listControllers, port -> () -> {}));
        }

        private Runnable listControllers(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            return () -> seen.addVoters(
                    view.isController()
                                    && view.clusterId().equals(contact.view().clusterId())
                            ? view.nodes()
                            : List.of());
        }

        private void start(Route route, NodeLine.Request request, Function<PortState, Runnable> onFailure) {
            NodeLine line = lineOf(route);
            if (line.isFree() && !(route.isController && scope == Scope.BROKERS)) {
                round.add(line.start(request, onFailure).thenAccept(results::add));
            }
        }

        private NodeLine lineOf(Route route) {
            return lines.computeIfAbsent(route, any -> {
                Node address = Endpoint.parse(route.address).get(0);
                return new NodeLine(
                        clients, new Node(route.id, address.host(), address.port()), route.isController, contact);
            });
        }

        private long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
        }

        @Override
        public void close() {
            lines.values().forEach(NodeLine::close);
        }
    }

    /** Sends one request at a time to a node, on its own thread, so that a silent node delays no other. */
    public static final class NodeLine {
        /**
         * The first request gets the whole timeout. Later, a network fault can leave the connection dead for good, so
         * it is replaced after twice the time of the previous request, and this much more.
         */
        private static final int EXTRA_TIMEOUT_MS = 10_000;

        private static final long BACKOFF_AFTER_FAILURE_NANOS = 200_000_000;
        private static final long BACKOFF_AFTER_REJECTION_NANOS = 5_000_000_000L;

        /** Returns the action that records its result. */
        interface Request {
            Runnable send(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException;
        }

        private final Node node;
        private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("node-line"));

        /**
         * A controller's listener often has no security, even if the brokers' listener has. The first entry is in use.
         */
        private final List<Clients> settings = new ArrayList<>();

        private final int extraTimeoutMs;
        private final int maxTimeoutMs;
        private volatile NodeClient client;
        private int timeoutMs;
        private boolean isBusy;
        private volatile long freeFromNanos = AwakeClock.nanoTime();

        NodeLine(Clients clients, Node node, boolean isController, Contact contact) {
            this.node = node;
            extraTimeoutMs = contact.extend(EXTRA_TIMEOUT_MS);
            maxTimeoutMs = Math.max(extraTimeoutMs, clients.timeoutMs());
            timeoutMs = maxTimeoutMs;
            settings.add(clients);
            if (isController && !clients.protocol().equals("PLAINTEXT")) {
                settings.add(clients.with(Map.of("security.protocol", "PLAINTEXT")));
            }
        }

        void adopt(NodeClient connected) {
            client = connected;
        }

        boolean isFree() {
            return !isBusy && AwakeClock.nanoTime() - freeFromNanos >= 0;
        }

        /**
         * The line is busy until the caller has run the resulting action. That does nothing once the line is closed.
         */
        CompletableFuture<Runnable> start(Request request, Function<PortState, Runnable> onFailure) {
            isBusy = true;
            return CompletableFuture.supplyAsync(() -> send(request, onFailure), thread)
                    .thenApply(result -> () -> {
                        isBusy = false;
                        if (!thread.isShutdown()) {
                            result.run();
                        }
                    });
        }

        private Runnable send(Request request, Function<PortState, Runnable> onFailure) {
            PortState state = PortState.SILENT;
            for (int attempt = 0; attempt < settings.size(); attempt++) {
                long startNanos = AwakeClock.nanoTime();
                boolean hasTimedOut;
                try {
                    client = client == null ? new NodeClient(settings.get(0), node) : client;
                    return request.send(client, timeoutMs);
                } catch (NodeClient.Failure e) {
                    state = state == PortState.REJECTS ? state : e.problem.state();
                } catch (InterruptedException | RuntimeException closedOrInvalid) {
                    break;
                } finally {
                    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
                    hasTimedOut = elapsedMs >= timeoutMs;
                    timeoutMs = (int) Math.min(2 * elapsedMs + extraTimeoutMs, maxTimeoutMs);
                }

                if (hasTimedOut || !state.acceptsConnections() || settings.size() == 1 || client.wasServed) {
                    break;
                }
                closeClient();
                Collections.rotate(settings, 1);
            }

            freeFromNanos = AwakeClock.nanoTime()
                    + (state == PortState.REJECTS ? BACKOFF_AFTER_REJECTION_NANOS : BACKOFF_AFTER_FAILURE_NANOS);
            return onFailure.apply(state);
        }

        private void closeClient() {
            if (client != null) {
                client.close();
                client = null;
            }
        }

        /** A pending request ends in the background, because a broker may log a broken handshake as a failed login. */
        void close() {
            thread.execute(this::closeClient);
            thread.shutdown();
        }
    }

    // ---- Kafka's rules, from scripts/lib/core/kafka ----

    /**
     * A partition that isn't healthy.
     *
     * @param liveIsr the in-sync replicas on live brokers
     * @param missing the replicas that are out of sync or down
     */
    public record AffectedPartition(
            PartitionReplicas replicas, PartitionState state, List<Integer> liveIsr, List<Integer> missing) {
        /**
         * Returns the unhealthy partitions, with the most severe first. One with only a leader has no known state.
         *
         * @param canElectLeader whether an active controller is available to replace a dead leader
         */
        public static List<AffectedPartition> worstFirst(
                List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
            List<AffectedPartition> affected = new ArrayList<>();
            for (PartitionReplicas partition : partitions) {
                PartitionState state = partition.state(downBrokers, canElectLeader);
                if (state != PartitionState.HEALTHY && !(partition.replicas().isEmpty() && partition.isOnline())) {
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

    /** The state of a broker, from its registration, its port, and its fetches from the active controller. */
    public enum BrokerState {
        SERVING,
        /** Only this client can't reach the broker, or it has been restarted within its session. */
        UNREACHABLE,
        /** The broker fetches metadata, but is fenced and doesn't respond yet. */
        STARTING,
        /** The broker responds to clients, although it is fenced. */
        FENCED,
        /** Silence doesn't prove that a broker is dead, because it may be paused, or the network may be at fault. */
        SILENT,
        DEAD;

        /** Whether a node fetches the metadata log. Only an active controller can tell. */
        public enum Fetching {
            YES,
            NO,
            UNKNOWN
        }

        /** A dead broker is fenced only after its session has expired, and not at all without a quorum. */
        public static BrokerState of(boolean isFenced, PortState port, Fetching fetching) {
            if (port == PortState.RESPONDS) {
                return isFenced ? FENCED : SERVING;
            } else if (fetching == Fetching.YES) {
                return isFenced ? STARTING : UNREACHABLE;
            }
            return !port.acceptsConnections() && (isFenced || fetching == Fetching.NO) ? DEAD : SILENT;
        }
    }

    /**
     * Judges the nodes and the quorum from timed observations. A missing response proves little, because the network
     * may be slow. The best evidence is the metadata log, to which an active controller adds a record twice a second.
     *
     * <pre>
     * ACTIVE       A leader that a majority follows has just described the quorum.
     * NOT_SHOWN    The quorum doesn't respond, but the brokers' metadata advances, so there is a controller.
     * NO_LEADER    The leader or most voters are down, or the metadata has stalled. An election may be running.
     * LOST         The metadata has stalled for longer than any election, or for 3 s while most voters are down.
     * DENIED       The principal may not describe the quorum. This says nothing about its state.
     * FAILED       A broker has returned an unexpected error.
     * UNSUPPORTED  The server doesn't know the request. This says nothing about its state either.
     * UNKNOWN      None of this evidence has arrived.
     * </pre>
     *
     * <p>A node is <em>silent</em> if a request has waited much longer than its previous one. It is <em>down</em> if
     * its port is closed, or is silent while another node responds. A port that this client could never reach doesn't
     * count if a firewall may be the reason.
     *
     * @param trustsSilence true if the nodes are local or may be paused, so that this client's network isn't the
     *     suspect
     */
    public record ClusterJudge(Observations seen, long nowMs, boolean trustsSilence) {
        private static final long FIRST_RESPONSE_MS = 1_000;
        private static final long NEXT_RESPONSE_MS = 1_900;
        private static final long QUORUM_RESPONSE_MS = 3_000;

        /** A node that fetches metadata is alive, so its first handshake is worth a longer wait. */
        private static final long RUNNING_NODE_RESPONSE_MS = 5_000;

        /** In addition to those times, a response may take this many times as long as an earlier one. */
        private static final int SLOWDOWN_TOLERATED = 2;

        /** For this long after a failure, earlier records and responses may still be arriving. */
        private static final long PROPAGATION_MS = 1_000;

        private static final long MIN_STALL_MS = 2_000;
        private static final long STALL_WITHOUT_MAJORITY_MS = 3_000;
        private static final long MAX_ELECTION_MS = 10_000;

        public ClusterState judge() {
            Map<Integer, PortState> ports = new TreeMap<>();
            seen.brokers.forEach(broker -> ports.put(broker.id(), portOf(broker.id())));
            seen.voters.values().stream()
                    .filter(voter -> !voter.isEmpty())
                    .forEach(voter -> ports.put(voter.id(), portOf(voter.id())));

            QuorumStatus status = status();
            List<Node> usable = respondingBrokers().stream()
                    .filter(broker -> !broker.isFenced() && !seen.historyOf(broker.id()).isOutdated)
                    .toList();
            return new ClusterState(
                    status,
                    unansweredMs(),
                    seen.sample,
                    seen.brokers,
                    List.copyOf(seen.voters.values()),
                    ports,
                    hiddenControllers(status),
                    runningNodes(status),
                    Set.copyOf(seen.seenFetching),
                    usable);
        }

        private QuorumStatus status() {
            boolean isReplyCurrent = unansweredMs()
                    <= QUORUM_RESPONSE_MS + SLOWDOWN_TOLERATED * Math.min(seen.quorumResponseTimeMs, MAX_ELECTION_MS);
            if (isReplyCurrent && seen.reply == Observations.Reply.LEADER && !hasLeaderFailed()) {
                return QuorumStatus.ACTIVE;
            } else if (isReplyCurrent && seen.reply == Observations.Reply.DENIED) {
                return QuorumStatus.DENIED;
            } else if (isReplyCurrent && seen.reply == Observations.Reply.FAILED) {
                return QuorumStatus.FAILED;
            } else if (seen.reply == Observations.Reply.UNSUPPORTED) {
                return QuorumStatus.UNSUPPORTED;
            }

            OptionalLong stallMs = stallMs();
            boolean hasAdvanced = seen.advanceFromMs > nowMs - unansweredMs() + PROPAGATION_MS;
            if (hasAdvanced && stallMs.isPresent() && stallMs.getAsLong() <= MIN_STALL_MS) {
                return QuorumStatus.NOT_SHOWN;
            }

            // If no broker can show the stall, it has lasted as long as other evidence rules out a leader.
            boolean isLeaderRuledOut = isMajorityDown(seen.voters.keySet())
                    || (seen.reply == Observations.Reply.NO_LEADER && nowMs - seen.replyMs < QUORUM_RESPONSE_MS);
            long frozenMs = Math.min(unansweredMs(), stallMs.orElse(isLeaderRuledOut ? Long.MAX_VALUE : 0));
            if (seen.reply == Observations.Reply.NO_LEADER && isMajorityDown(seen.voters.keySet())) {
                // The last survivor describes itself as the leader for a while, although the stall has begun.
                frozenMs = stallMs.orElse(frozenMs);
            }

            var likelyVoters = seen.voters.isEmpty() ? ClusterNodes.ids(seen.brokers) : seen.voters.keySet();
            if (frozenMs > (isMajorityDown(likelyVoters) ? STALL_WITHOUT_MAJORITY_MS : MAX_ELECTION_MS)) {
                return QuorumStatus.LOST;
            }

            boolean isElecting = hasLeaderFailed() && unansweredMs() < MAX_ELECTION_MS;
            return isLeaderRuledOut || isElecting || frozenMs > MIN_STALL_MS
                    ? QuorumStatus.NO_LEADER
                    : QuorumStatus.UNKNOWN;
        }

        private long unansweredMs() {
            return nowMs - Math.min(nowMs, seen.quorumUnansweredSinceMs);
        }

        /** Only responses show a stall, and the slowest broker may be the one that has the news. */
        private OptionalLong stallMs() {
            return respondingBrokers().stream()
                    .map(broker -> seen.historyOf(broker.id()))
                    .filter(port -> port.offset >= 0)
                    .mapToLong(port -> port.answeredRequestMs - seen.advanceToMs)
                    .min();
        }

        /** A leader that has described the quorum after its port failed is only out of this client's reach. */
        private boolean hasLeaderFailed() {
            return seen.sample
                    .map(QuorumSample::leader)
                    .filter(id -> isDown(id) && seen.historyOf(id).unansweredSinceMs >= seen.sampleAskedMs)
                    .filter(id -> seen.historyOf(id).wasReached && seen.quorumUnansweredSinceMs <= nowMs)
                    .isPresent();
        }

        private boolean isMajorityDown(Collection<Integer> voters) {
            return !voters.isEmpty() && voters.stream().filter(this::isDown).count() * 2 >= voters.size();
        }

        private boolean isDown(int id) {
            PortState state = portOf(id);
            Observations.PortHistory port = seen.historyOf(id);
            boolean mayBeHidden = seen.seenFetching.contains(id) || (!isBroker(id) && state != PortState.CLOSED);
            if (!state.hasFailed() || (mayBeHidden && !port.wasReached)) {
                return false;
            }

            boolean hasAnotherResponded = seen.ports.entrySet().stream()
                    .filter(other -> other.getValue().answeredRequestMs >= port.unansweredSinceMs + PROPAGATION_MS)
                    .anyMatch(other -> portOf(other.getKey()) == PortState.RESPONDS);
            return state == PortState.CLOSED || trustsSilence || hasAnotherResponded;
        }

        private PortState portOf(int id) {
            Observations.PortHistory port = seen.historyOf(id);
            if (port.pendingSinceMs < nowMs - patienceMs(id, port)) {
                return PortState.SILENT;
            } else if (port.latest == PortState.OPEN && !isQuorumWithheld()) {
                // A dedicated controller's port is left alone while the leader hears from that controller.
                return seen.sample
                                .filter(quorum -> quorum.followers().contains(id))
                                .isPresent()
                        ? PortState.RESPONDS
                        : PortState.UNKNOWN;
            }

            // A controller needn't accept the credentials for the brokers, and only a running one can reject them.
            return port.latest == PortState.REJECTS && !isBroker(id) ? PortState.RESPONDS : port.latest;
        }

        /** No description will come, so an open port is all that can be known about a dedicated controller. */
        private boolean isQuorumWithheld() {
            return switch (seen.reply) {
                case DENIED, FAILED, UNSUPPORTED -> true;
                case NONE, LEADER, NO_LEADER -> false;
            };
        }

        private long patienceMs(int id, Observations.PortHistory port) {
            if (port.latest == PortState.RESPONDS) {
                return NEXT_RESPONSE_MS + SLOWDOWN_TOLERATED * port.responseTimeMs;
            }

            boolean isRunning = isBroker(id)
                    && seen.sample
                            .filter(quorum -> quorum.runningNodes().contains(id))
                            .isPresent();
            return (isRunning ? RUNNING_NODE_RESPONSE_MS : FIRST_RESPONSE_MS)
                    + SLOWDOWN_TOLERATED * seen.fastestHandshakeMs;
        }

        /**
         * If the quorum doesn't say who is running, a broker counts as alive until it is fenced. That needs a leader.
         */
        private Set<Integer> runningNodes(QuorumStatus status) {
            if (status == QuorumStatus.ACTIVE) {
                return seen.sample.orElseThrow().runningNodes();
            }
            return seen.brokers.stream()
                    .filter(broker -> !status.isLeaderless() && !broker.isFenced())
                    .map(Node::id)
                    .collect(toSet());
        }

        private Set<Integer> hiddenControllers(QuorumStatus status) {
            return seen.sample.stream()
                    .flatMap(quorum -> quorum.followers().stream())
                    .filter(id -> !status.isLeaderless() && !isBroker(id) && !seen.historyOf(id).wasReached)
                    .collect(toSet());
        }

        private List<Node> respondingBrokers() {
            return seen.brokers.stream()
                    .filter(broker -> portOf(broker.id()) == PortState.RESPONDS)
                    .toList();
        }

        private boolean isBroker(int id) {
            return seen.brokers.stream().anyMatch(broker -> broker.id() == id);
        }
    }

    /** Lists the brokers of a cluster, and reads their settings. */
    public static final class ClusterNodes {
        /** Returns a broker's configuration, which needs no quorum. It is empty if the request fails or is denied. */
        public static Map<String, String> settings(Admin admin, int broker, int timeoutMs) throws InterruptedException {
            return settings(admin, ConfigResource.Type.BROKER, List.of(broker), timeoutMs)
                    .get(broker);
        }

        /** Returns the configurations of several brokers or topics. One that can't be read is empty. */
        public static <T> Map<T, Map<String, String>> settings(
                Admin admin, ConfigResource.Type type, List<T> names, int timeoutMs) throws InterruptedException {
            Map<ConfigResource, T> resources = names.stream()
                    .distinct()
                    .collect(toMap(name -> new ConfigResource(type, name.toString()), name -> name));
            var responses =
                    admin.describeConfigs(resources.keySet(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            Map<T, Map<String, String>> settings = new HashMap<>();
            for (var response : responses.values().entrySet()) {
                Map<String, String> values;
                try {
                    values = response.getValue().get().entries().stream()
                            .filter(entry -> entry.value() != null)
                            .collect(toMap(ConfigEntry::name, ConfigEntry::value));
                } catch (ExecutionException e) {
                    values = Map.of();
                }
                settings.put(resources.get(response.getKey()), values);
            }
            return settings;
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

        /** Returns true if the principal may not describe one of these topics. A deleted topic doesn't count. */
        public static boolean isAnyHidden(Admin admin, Set<String> topics) throws InterruptedException {
            for (var topic : admin.describeTopics(topics).topicNameValues().values()) {
                try {
                    topic.get();
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof AuthorizationException) {
                        return true;
                    }
                }
            }
            return false;
        }

        public static List<Integer> ids(Collection<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }

        /**
         * Parses the value of controller.quorum.voters, which is null or empty for a dynamic quorum. Kafka's parser for
         * this setting isn't part of the client library.
         */
        public static List<Node> parseVoters(String setting) {
            if (setting == null || !setting.contains("@")) {
                return List.of();
            }
            return Stream.of(setting.split(",")).map(ClusterNodes::parseVoter).toList();
        }

        /** Parses an entry in the form ID@HOST:PORT. */
        private static Node parseVoter(String entry) {
            String[] idAndAddress = entry.strip().split("@", 2);
            int id = Integer.parseInt(idAndAddress[0]);
            return new Node(id, Utils.getHost(idAndAddress[1]), Utils.getPort(idAndAddress[1]));
        }
    }

    /**
     * The judged state of the nodes and the quorum at one moment.
     *
     * @param unansweredMs how long the quorum has failed to name its leader
     * @param sample the latest description of a working quorum. It is current only if the status is ACTIVE.
     * @param voters the known voters at their controller ports. An unknown address is empty.
     * @param ports the ports of the brokers, and of the dedicated controllers whose addresses are known
     * @param hiddenControllers the dedicated controllers that follow the leader, but that this client has never reached
     * @param running the nodes that count as alive, even if this client can't reach them
     * @param seenFetching the nodes that have provably fetched metadata since the observation began
     * @param usableBrokers the unfenced brokers that respond with current metadata
     */
    public record ClusterState(
            QuorumStatus status,
            long unansweredMs,
            Optional<QuorumSample> sample,
            List<Node> brokers,
            List<Node> voters,
            Map<Integer, PortState> ports,
            Set<Integer> hiddenControllers,
            Set<Integer> running,
            Set<Integer> seenFetching,
            List<Node> usableBrokers) {
        /** By this time, the controllers would have responded if this client could ask them directly. */
        private static final long HIDDEN_AFTER_MS = 6_000;

        public boolean isLeaderHidden() {
            return status == QuorumStatus.NOT_SHOWN && unansweredMs > HIDDEN_AFTER_MS;
        }

        public Optional<QuorumSample> activeQuorum() {
            return sample.filter(any -> status == QuorumStatus.ACTIVE);
        }

        public PortState portOf(int id) {
            return ports.getOrDefault(id, PortState.UNKNOWN);
        }

        public boolean hasTriedAllPorts() {
            return !ports.containsValue(PortState.UNKNOWN);
        }

        /** Returns true if the quorum has replied or is lost. Otherwise, it is worth waiting for its leader. */
        public boolean isConclusive() {
            return switch (status) {
                case UNKNOWN, NO_LEADER, NOT_SHOWN -> false;
                case LOST -> hasTriedAllPorts();
                case ACTIVE, DENIED, FAILED, UNSUPPORTED -> true;
            };
        }

        /** Returns the voters whose ports match. A combined node has its client port, as only that may be reachable. */
        public List<Node> votersWhosePort(Predicate<PortState> condition) {
            return voters.stream()
                    .filter(voter -> condition.test(portOf(voter.id())))
                    .map(voter -> brokers.stream()
                            .filter(broker -> broker.id() == voter.id())
                            .findAny()
                            .orElse(voter))
                    .toList();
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
     * @param policies the further settings in the same response that matter after a fault
     */
    public record MinIsrs(
            Map<String, Integer> byTopic,
            Set<String> inherited,
            Set<String> unreported,
            Map<String, ExecutionException> failures,
            Map<String, Policy> policies) {
        public record Policy(boolean allowsUncleanElection, boolean isCompacted) {
            static Policy of(Function<String, ConfigEntry> settings) {
                return new Policy(
                        contains(settings.apply("unclean.leader.election.enable"), "true"),
                        contains(settings.apply("cleanup.policy"), "compact"));
            }

            private static boolean contains(ConfigEntry setting, String word) {
                return setting != null && String.valueOf(setting.value()).contains(word);
            }
        }

        private static final String NAME = "min.insync.replicas";

        /** Reads the settings of all the topics with one request. */
        public static MinIsrs query(Admin admin, Collection<String> topics, int timeoutMs) throws InterruptedException {
            var resources = topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
            var responses =
                    admin.describeConfigs(resources.toList(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            MinIsrs found =
                    new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
            for (var response : responses.values().entrySet()) {
                String topic = response.getKey().name();
                try {
                    var settings = response.getValue().get();
                    found.addTopic(topic, settings.get(NAME));
                    found.policies.put(topic, Policy.of(settings::get));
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
            MinIsrs merged =
                    new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
            for (String topic : topics) {
                boolean isAbsent =
                        !byTopic.containsKey(topic) && !failures.containsKey(topic) && !unreported.contains(topic);
                MinIsrs source = isAbsent || later.byTopic.containsKey(topic) ? later : this;
                merged.byTopic.compute(topic, (name, none) -> source.byTopic.get(name));
                merged.failures.compute(topic, (name, none) -> source.failures.get(name));
                merged.policies.compute(topic, (name, none) -> source.policies.get(name));
                if (source.inherited.contains(topic)) {
                    merged.inherited.add(topic);
                } else if (source.unreported.contains(topic)) {
                    merged.unreported.add(topic);
                }
            }
            return merged;
        }

        public Set<String> topicsWith(Predicate<Policy> condition) {
            Set<String> topics = new TreeSet<>(policies.keySet());
            topics.removeIf(topic -> !condition.test(policies.get(topic)));
            return topics;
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

    /**
     * One node's own view of its cluster, which it can give without a quorum.
     *
     * @param offset the node's position in the metadata log, or -1 if it reports none
     * @param nodes the brokers in the order of their IDs. A controller's port lists the controllers instead.
     * @param isApacheKafka whether the node knows a request that belongs to KRaft or to Kafka with ZooKeeper
     * @param listsFenced whether the nodes include the fenced brokers, as they do since Kafka 4.0
     */
    public record NodeView(
            String clusterId,
            long offset,
            List<Node> nodes,
            boolean isController,
            boolean isApacheKafka,
            boolean listsFenced) {
        /** A server that reports no ID may belong to any cluster. */
        public boolean isOtherCluster(NodeView other) {
            return !clusterId.isEmpty() && !other.clusterId.isEmpty() && !clusterId.equals(other.clusterId);
        }

        /** A broker that doesn't list this ID is another node. A controller may not have registered yet. */
        public boolean mayComeFrom(int id) {
            return isController || nodes.isEmpty() || nodes.stream().anyMatch(node -> node.id() == id);
        }
    }

    /** What a client has asked a cluster, what came back, and when. The times are in milliseconds, on any one clock. */
    public static final class Observations {
        /** The start of a wait that isn't in progress. */
        static final long NOT_WAITING = Long.MAX_VALUE;

        /** A broker that hears from the controller is never more than this many metadata records behind. */
        private static final int MAX_LAG_RECORDS = 10;

        /** A former leader's response may arrive late. After this long, a lower epoch means a new cluster. */
        private static final long MAX_REORDERING_MS = 5_000;

        /** The results of a request for the quorum. */
        public enum Reply {
            NONE,
            LEADER,
            NO_LEADER,
            DENIED,
            FAILED,
            UNSUPPORTED
        }

        /** The requests to one node. A combined node is asked on its client port. */
        static final class PortHistory {
            PortState latest = PortState.UNKNOWN;
            long pendingSinceMs = NOT_WAITING;

            /** When the first request after the latest response was sent. */
            long unansweredSinceMs = NOT_WAITING;

            long answeredRequestMs = Long.MIN_VALUE;
            long responseTimeMs;
            boolean wasReached;
            long offset = -1;
            long expectedOffset;

            boolean isOutdated;

            /** Whether the latest response came from another cluster. */
            boolean isTaken;
        }

        final Map<Integer, PortHistory> ports = new TreeMap<>();
        final Map<Integer, Node> voters = new TreeMap<>();

        /** These nodes have fetched metadata since the observation began. */
        final Set<Integer> seenFetching = new HashSet<>();

        List<Node> brokers = List.of();
        long fastestHandshakeMs;

        // The metadata log last grew between these two times.
        long advanceFromMs = Long.MIN_VALUE;
        long advanceToMs;

        Optional<QuorumSample> sample = Optional.empty();
        long sampleAskedMs;
        Reply reply = Reply.NONE;
        long replyMs;
        long quorumResponseTimeMs;
        long quorumUnansweredSinceMs = NOT_WAITING;

        /** Whether a new cluster on the same ports may replace a stopped cluster. A wait never allows that. */
        public boolean followsNewCluster;

        public NodeView cluster;
        private long firstLeaderTimeMs;

        /** The first view comes from a bootstrap server, which took this long to connect, authenticate and respond. */
        public Observations(NodeView first, long handshakeMs) {
            cluster = first;
            fastestHandshakeMs = handshakeMs;
            if (first.isController()) {
                addVoters(first.nodes());
            } else {
                brokers = first.nodes();
            }
        }

        public void onNodeAsked(int id, long nowMs) {
            PortHistory port = historyOf(id);
            port.pendingSinceMs = nowMs;
            port.unansweredSinceMs = Math.min(port.unansweredSinceMs, nowMs);
            port.expectedOffset = Math.max(
                    highestOffset(), sample.map(QuorumSample::highWatermark).orElse(-1L));
        }

        /** Records a request that has ended without a response. */
        public void onNodeReacted(int id, PortState state) {
            PortHistory port = historyOf(id);
            port.latest = state;
            port.pendingSinceMs = NOT_WAITING;
            port.offset = -1;
            port.isTaken = false;
            if (!state.hasFailed()) {
                port.wasReached = true;
                port.unansweredSinceMs = NOT_WAITING;
            }
        }

        public void onNodeResponded(int id, NodeView view, long nowMs) {
            if (followsNewCluster
                    && view.isController() == cluster.isController()
                    && view.mayComeFrom(id)
                    && isClusterGone()) {
                cluster = view;
            }
            if (!view.mayComeFrom(id) || !isOwn(view) || hasSuccessor(id, view)) {
                onNodeReacted(id, PortState.SILENT);
                historyOf(id).isTaken = true;
                return;
            }

            PortHistory port = historyOf(id);
            if (!view.isController()) {
                followMetadata(port, view, nowMs);
            }

            port.answeredRequestMs = port.pendingSinceMs;
            port.responseTimeMs = nowMs - port.pendingSinceMs;
            if (port.latest == PortState.UNKNOWN) {
                fastestHandshakeMs = Math.min(fastestHandshakeMs, port.responseTimeMs);
            }
            onNodeReacted(id, PortState.RESPONDS);
            port.offset = view.isController() ? -1 : view.offset();
        }

        /** A fenced broker that is still registered may have left its address to a broker with another ID. */
        private boolean hasSuccessor(int id, NodeView view) {
            boolean isRunning =
                    sample.filter(quorum -> quorum.runningNodes().contains(id)).isPresent();
            return !isRunning
                    && view.nodes().stream()
                            .filter(own -> own.id() == id && own.isFenced())
                            .anyMatch(own -> view.nodes().stream()
                                    .filter(other -> !other.isFenced())
                                    .anyMatch(other -> other.port() == own.port()
                                            && other.host().equals(own.host())));
        }

        /** An isolated broker keeps serving its old metadata, so only the most advanced view counts. */
        private void followMetadata(PortHistory port, NodeView view, long nowMs) {
            long highest = highestOffset();
            port.isOutdated = view.offset() >= 0 && port.expectedOffset - view.offset() > MAX_LAG_RECORDS;
            if (view.offset() >= highest && !port.isOutdated && !view.nodes().isEmpty()) {
                // In a rolling upgrade, a fenced broker must not vanish whenever an older broker responds.
                Map<Integer, Node> byId = new TreeMap<>();
                brokers.stream()
                        .filter(broker -> broker.isFenced() && !view.listsFenced())
                        .forEach(broker -> byId.put(broker.id(), broker));
                view.nodes().forEach(broker -> byId.put(broker.id(), broker));
                brokers = List.copyOf(byId.values());
            }
            if (view.offset() > highest) {
                advanceFromMs = Math.max(advanceFromMs, port.answeredRequestMs);
                advanceToMs = nowMs;
            }
        }

        public void onBootstrapResponded(NodeView view) {
            if (haveAllBrokersFailed() && !view.isController() && isOwn(view)) {
                brokers = view.nodes();
            }
        }

        public void onQuorumAsked(long nowMs) {
            quorumUnansweredSinceMs = Math.min(quorumUnansweredSinceMs, nowMs);
        }

        public void onQuorumDescribed(QuorumSample described, long askedMs, long nowMs) {
            boolean isOlder =
                    sample.filter(known -> described.epoch() < known.epoch()).isPresent();
            if (isOlder && askedMs - sampleAskedMs < MAX_REORDERING_MS) {
                return;
            }

            voters.keySet().retainAll(described.voterIds());
            described.voterIds().forEach(id -> voters.putIfAbsent(id, new Node(id, "", -1)));
            described.endpoints().forEach(endpoint -> voters.replace(endpoint.id(), endpoint));
            if (!described.isFollowed()) {
                onQuorumReplied(Reply.NO_LEADER, askedMs, nowMs);
                return;
            }

            if (sample.isEmpty()) {
                firstLeaderTimeMs = described.timeMs();
            }
            seenFetching.addAll(described.fetchedSince(firstLeaderTimeMs + QuorumSample.HELD_FETCH_MS));
            sample = Optional.of(described);
            sampleAskedMs = askedMs;
            onQuorumReplied(Reply.LEADER, askedMs, nowMs);
        }

        public void onQuorumReplied(Reply result, long askedMs, long nowMs) {
            // A description of the quorum outweighs a broker that doesn't know the request, and an older denial of a
            // leader.
            boolean isRefuted = result == Reply.UNSUPPORTED || (result == Reply.NO_LEADER && askedMs <= sampleAskedMs);
            if (sample.isPresent() && isRefuted) {
                return;
            }

            reply = result;
            replyMs = nowMs;
            if (result == Reply.NO_LEADER) {
                onQuorumAsked(askedMs);
            } else {
                quorumResponseTimeMs = nowMs - askedMs;
                quorumUnansweredSinceMs = NOT_WAITING;
            }
        }

        /** Adds the controllers that a configuration names. If the quorum has listed its voters, only those count. */
        public void addVoters(List<Node> controllers) {
            boolean areIdsKnown = !voters.isEmpty();
            controllers.stream()
                    .filter(node -> !areIdsKnown || voters.containsKey(node.id()))
                    .forEach(node -> voters.put(node.id(), node));
        }

        public PortState latestReaction(int id) {
            return historyOf(id).latest;
        }

        PortHistory historyOf(int id) {
            return ports.computeIfAbsent(id, any -> new PortHistory());
        }

        public boolean haveAllBrokersFailed() {
            return brokers.stream()
                    .allMatch(broker -> latestReaction(broker.id()).hasFailed());
        }

        public boolean isOwn(NodeView view) {
            return !cluster.isOtherCluster(view);
        }

        /** A broker that is merely silent may be paused, so its cluster may return. */
        private boolean isClusterGone() {
            return haveAllBrokersFailed()
                    && brokers.stream()
                            .map(broker -> historyOf(broker.id()))
                            .allMatch(port -> port.latest != PortState.SILENT || port.isTaken);
        }

        private long highestOffset() {
            return brokers.stream()
                    .mapToLong(node -> historyOf(node.id()).offset)
                    .reduce(-1, Math::max);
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
     * @param removing the replicas that a reassignment will remove once it is complete
     */
    public record PartitionReplicas(
            TopicPartition partition,
            int leader,
            List<Integer> isr,
            List<Integer> replicas,
            List<Integer> eligibleLeaders,
            int minIsr,
            List<Integer> adding,
            List<Integer> removing) {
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
                    List.of(),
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
            return new PartitionReplicas(
                    partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding, removing);
        }

        public PartitionReplicas withReassignment(List<Integer> added, List<Integer> removed) {
            return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, minIsr, added, removed);
        }

        public boolean isBeingReassigned() {
            return !adding.isEmpty() || !removing.isEmpty();
        }

        /** Like Kafka's own tools, this leaves out the replicas that a reassignment is adding. */
        public int replicationFactor() {
            return withoutAdding(replicas).size();
        }

        /** Returns how many of the replicas that {@link #replicationFactor} counts are alive and in the ISR. */
        public int inSyncCount(Set<Integer> downBrokers) {
            return withoutAdding(liveIsr(downBrokers)).size();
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
         * Other servers may name no replicas, or leave a dead broker in the ISR. Apache Kafka omits an in-sync broker
         * from its list only if that broker lacks the client's listener.
         */
        public boolean followsKafkasRules(boolean isApacheKafka, Collection<Integer> listedBrokers) {
            return !replicas.isEmpty() && (isApacheKafka || !isOnline() || listedBrokers.containsAll(isr));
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

    /** How a node's port reacts to this client. */
    public enum PortState {
        UNKNOWN,
        /** Kafka has responded. A connection or a TLS handshake isn't enough, because a proxy may provide those. */
        RESPONDS,
        /** The port accepts connections, and no request has been sent. */
        OPEN,
        /** The port accepts connections, but doesn't respond. The process may be paused or starting. */
        SILENT,
        /** The listener needs another protocol or other credentials, or the client rejects its certificate. */
        REJECTS,
        /** The port refuses connections, or a program other than Kafka has taken it. */
        CLOSED,
        /** The host neither accepts nor refuses connections, or its name is unknown. */
        NO_ROUTE;

        public boolean hasFailed() {
            return this == SILENT || this == CLOSED || this == NO_ROUTE;
        }

        public boolean acceptsConnections() {
            return this != UNKNOWN && this != CLOSED && this != NO_ROUTE;
        }
    }

    /**
     * The leader's view of the metadata quorum at one moment. All times are from that controller's clock.
     *
     * @param observers the nodes that fetch the log without a vote, which includes every other broker
     * @param endpoints the voters at their controller ports, which Kafka reports since version 3.9
     */
    public record QuorumSample(
            int leader,
            long epoch,
            long highWatermark,
            List<Replica> voters,
            List<Replica> observers,
            List<Node> endpoints) {
        public static final long NEVER = -1;

        /**
         * The leader holds a fetch for up to 500 ms, and then updates its time. So a dead node's time can still
         * advance.
         */
        public static final long HELD_FETCH_MS = 750;

        private static final long MAX_FOLLOWER_AGE_MS = 3_000;

        /** A running node fetches the metadata log twice a second. */
        private static final long MAX_RUNNING_AGE_MS = 1_500;

        /** A node's copy of the metadata log. */
        public record Replica(int id, Uuid directoryId, long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {}

        public static QuorumSample of(DescribeQuorumResponseData response) {
            List<Node> endpoints = new ArrayList<>();
            for (var node : response.nodes()) {
                node.listeners().forEach(port -> endpoints.add(new Node(node.nodeId(), port.host(), port.port())));
            }

            Function<DescribeQuorumResponseData.ReplicaState, Replica> toReplica = state -> new Replica(
                    state.replicaId(),
                    state.replicaDirectoryId(),
                    state.logEndOffset(),
                    state.lastFetchTimestamp(),
                    state.lastCaughtUpTimestamp());
            var log = response.topics().get(0).partitions().get(0);
            var voters = log.currentVoters().stream().map(toReplica).toList();
            var observers = log.observers().stream().map(toReplica).toList();
            return new QuorumSample(
                    log.leaderId(), log.leaderEpoch(), log.highWatermark(), voters, observers, endpoints);
        }

        /** The last surviving node remains the leader for several seconds, so a leader's ID alone proves nothing. */
        public boolean isFollowed() {
            return leader >= 0 && followers().size() * 2 > voters.size();
        }

        public List<Integer> voterIds() {
            return voters.stream().map(Replica::id).sorted().toList();
        }

        /** Returns the leader and the voters that have recently fetched from it. */
        public Set<Integer> followers() {
            return idsOf(voters.stream().filter(voter -> isRecent(voter.lastFetchMs)));
        }

        public Set<Integer> absentVoters() {
            return idsOf(voters.stream().filter(voter -> !isRecent(voter.lastFetchMs)));
        }

        /** Returns the voters and the brokers that were running a moment ago, whether or not clients can reach them. */
        public Set<Integer> runningNodes() {
            return fetchedSince(timeMs() - MAX_RUNNING_AGE_MS);
        }

        public Set<Integer> fetchedSince(long timeMs) {
            return idsOf(Stream.concat(voters.stream(), observers.stream()).filter(node -> node.lastFetchMs >= timeMs));
        }

        public boolean isRecent(long eventMs) {
            return timeMs() - eventMs <= MAX_FOLLOWER_AGE_MS;
        }

        /** The leader reports its current time as its own last fetch, so this machine's clock doesn't matter. */
        public long timeMs() {
            return voters.stream().mapToLong(Replica::lastFetchMs).reduce(NEVER, Math::max);
        }

        private static Set<Integer> idsOf(Stream<Replica> replicas) {
            return replicas.map(Replica::id).collect(toCollection(TreeSet::new));
        }
    }

    /** The state of the metadata quorum. {@link ClusterJudge} describes the evidence for each. */
    public enum QuorumStatus {
        ACTIVE,
        NOT_SHOWN,
        NO_LEADER,
        LOST,
        DENIED,
        FAILED,
        UNSUPPORTED,
        UNKNOWN;

        public boolean isLeaderless() {
            return this == NO_LEADER || this == LOST;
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

        /** Returns the partition with the replicas that are being added or removed. */
        public PartitionReplicas applyTo(PartitionReplicas partition) {
            PartitionReassignment reassignment = byPartition.get(partition.partition());
            return reassignment == null
                    ? partition
                    : partition.withReassignment(reassignment.addingReplicas(), reassignment.removingReplicas());
        }
    }

    // ---- Shared code, from the rest of scripts/lib/core ----

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 10;
    public static final int REFUSED = 12;
    public static final int INCOMPLETE = 14;
    public static final int MISSED = 15;
    public static final int INTERRUPTED = 130;

    /** An expected failure. Its message states the problem and the fix. */
    public static class Exit extends RuntimeException {
        public final int code;

        public Exit(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    /** Replaces each @FILE with the arguments in it. Picocli's own syntax differs from a shell's. */
    public static class ArgumentExpander {
        List<String> expand(List<String> arguments) {
            List<String> words = new ArrayList<>();
            for (String argument : arguments) {
                // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
                boolean isEscapedFile = argument.startsWith("@@") && new File(argument.substring(2)).canRead();
                add(isEscapedFile ? argument.substring(1) : argument, words, new HashSet<>());
            }
            return words;
        }

        void add(String argument, List<String> words, Set<String> filesRead) {
            if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
                words.add(argument.replaceFirst("^@@", "@"));
            } else if (filesRead.add(argument)) {
                read(argument).forEach(stored -> add(stored, words, filesRead));
            }
        }

        protected List<String> read(String argument) {
            return readFile(Path.of(argument.substring(1)), UnaryOperator.identity());
        }

        /** @param converter changes the text before it is split */
        public static List<String> readFile(Path file, UnaryOperator<String> converter) {
            try {
                String text = converter.apply(TextDecoder.decode(TextDecoder.readSmallFile(file)));
                return ShellWords.splitFile(text, File.separatorChar == '\\');
            } catch (IOException e) {
                throw new Exit(USAGE, "Cannot read " + file + ": " + Failures.reason(e) + ".");
            } catch (IllegalArgumentException e) {
                throw new Exit(USAGE, file + ", " + e.getMessage() + ".");
            }
        }
    }

    /** Waits for conditions, and notices when a task has died on which they depend. */
    public static final class Await {
        public static int millisSince(long startNanos) {
            return (int) Math.min(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), Integer.MAX_VALUE);
        }
    }

    /** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
    public static final class AwakeClock {
        private static final long TICK_NANOS = 100_000_000;
        private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

        /** A busy machine or a garbage collection can delay a tick, but hardly for this long. */
        private static final long MIN_SUSPENSION_NANOS = 2_000_000_000L;

        private static long resumedNanos = Long.MIN_VALUE;
        private static long readNanos = System.nanoTime();
        private static long awakeNanos;

        static {
            Executors.newSingleThreadScheduledExecutor(Daemons.named("awake-clock"))
                    .scheduleWithFixedDelay(AwakeClock::nanoTime, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
        }

        public static synchronized long nanoTime() {
            long nowNanos = System.nanoTime();
            awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
            if (nowNanos - readNanos > MIN_SUSPENSION_NANOS) {
                resumedNanos = nowNanos;
            }

            readNanos = nowNanos;
            return awakeNanos;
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
     * Finds the reason why a client would ignore a file's settings. Java reads any text as properties, and Kafka skips
     * the
     * names that it doesn't know, so a command would act on the local cluster instead.
     */
    public static final class ClientFile {
        /** This property lists the names that aren't mistakes, however much they resemble Kafka's. */
        public static final String UNCHECKED = "kraft-lab.unchecked";

        /** @param line matches the start of a line that reveals the format */
        private record Format(String name, String line) {}

        /** These formats are refused even if some line happens to be a property. */
        private static final List<Format> OTHER_SYNTAXES = List.of(
                new Format("JSON", "(\\[\\s*)?\\{|\"[^\"]+\"\\h*:"),
                new Format("YAML", "[\\w.-]+:\\h*(#.*)?\\R(\\h*(#.*)?\\R)*+(\\h+\\S|- )"),
                new Format("INI or TOML", "\\[.+]"),
                new Format("XML", "<"),
                new Format("a script that sets environment variables", "(export|set)\\h+\\w+=|\\$env:"),
                new Format("JAAS or HOCON", "[\\w.-]+\\s*\\{"),
                new Format("a certificate or a key", "\\A-----BEGIN"));

        private static final List<Format> OTHER_NAMES = List.of(
                new Format("Spring's configuration", "spring\\."),
                new Format("a list of environment variables", "[A-Z][A-Z\\d_]+="));

        /**
         * @param javaNames the Java client's names for this setting, separated by spaces
         * @param foreign matches the last letters of its names in librdkafka and in frameworks
         * @param lines shows the setting for Java, with the file's value in place of %s
         */
        private record Setting(String javaNames, String foreign, String lines) {}

        private static final List<Setting> CONNECTION_SETTINGS = List.of(
                new Setting(
                        "bootstrap.servers",
                        "(^|kafka)bootstrap|bootstrapservers?|(^|kafka)brokers|brokerlist",
                        "'bootstrap.servers=%s'"),
                new Setting("security.protocol", "securityprotocol", "'security.protocol=%s'"),
                new Setting("sasl.mechanism", "saslmechanisms?", "'sasl.mechanism=%s'"),
                new Setting(
                        "sasl.jaas.config",
                        "sasl(jaasconfig|(plain)?username)",
                        "'sasl.jaas.config=org.apache.kafka.common.security.%2$sLoginModule required"
                                + " username=\"USER\" password=\"PASSWORD\";'"),
                new Setting(
                        "ssl.truststore.location ssl.truststore.certificates",
                        "^sslca(location|file)",
                        "'ssl.truststore.type=PEM', 'ssl.truststore.location=%s'"),
                new Setting(
                        "ssl.keystore.location ssl.keystore.key",
                        "^ssl(certificatelocation|certfile)",
                        "'ssl.keystore.type=PEM', 'ssl.keystore.location=FILE_WITH_KEY_AND_CERTIFICATE'"));

        /** @param given the names of the connection's settings that the command line supplies */
        static Optional<String> findProblem(String text, Properties file, Set<String> given) {
            String lines = text.replaceAll("\\\\\\R", "");
            Optional<String> otherSyntax = findFormat(OTHER_SYNTAXES, lines);
            if (otherSyntax.isPresent() || file.isEmpty()) {
                return otherSyntax;
            }

            boolean hasKnownName = file.stringPropertyNames().stream().anyMatch(ClientFile::isKnown);
            Optional<String> problem = findFormat(OTHER_NAMES, lines)
                    .filter(format -> !hasKnownName)
                    .or(() -> findIgnoredSettings(file, given));

            // A file may have only a plug-in's properties, but then it can't be meant to choose the cluster.
            if (problem.isEmpty() && !hasKnownName && !given.contains("bootstrap.servers")) {
                return Optional.of(
                        "it doesn't contain a Kafka property. If it is for a plug-in, add --bootstrap-server");
            }
            return problem;
        }

        private static Optional<String> findFormat(List<Format> formats, String text) {
            return formats.stream()
                    .filter(format -> Pattern.compile("(?m)^\\h*(" + format.line + ")")
                            .matcher(text)
                            .find())
                    .map(format -> "it looks like " + format.name + ". Write one Kafka property per line, such as"
                            + " bootstrap.servers=HOST:PORT")
                    .findFirst();
        }

        private static Optional<String> findIgnoredSettings(Properties file, Set<String> given) {
            Set<String> names = new TreeSet<>(file.stringPropertyNames());
            names.addAll(given);
            List<String> unchecked = uncheckedNames(file);
            boolean isScram =
                    file.values().stream().anyMatch(value -> value.toString().startsWith("SCRAM-"));

            Map<String, String> linesByName = new LinkedHashMap<>();
            for (Setting setting : CONNECTION_SETTINGS) {
                if (Collections.disjoint(names, List.of(setting.javaNames.split(" ")))) {
                    names.stream()
                            .filter(name ->
                                    !unchecked.contains(name) && letters(name).matches(".*(" + setting.foreign + ")"))
                            .findFirst()
                            .ifPresent(name -> linesByName.put(
                                    name,
                                    String.format(
                                            Locale.ROOT,
                                            setting.lines,
                                            file.get(name),
                                            isScram ? "scram.Scram" : "plain.Plain")));
                }
            }
            return Optional.of("the Java client would ignore " + String.join(", ", linesByName.keySet()) + ". It needs "
                            + String.join(", ", linesByName.values()))
                    .filter(problem -> !linesByName.isEmpty());
        }

        /** Each client's names take time to load, so the most likely ones come first. */
        private static boolean isKnown(String name) {
            return AdminClientConfig.configNames().contains(name)
                    || ProducerConfig.configNames().contains(name)
                    || ConsumerConfig.configNames().contains(name);
        }

        public static List<String> uncheckedNames(Properties properties) {
            return List.of(properties.getProperty(UNCHECKED, "").split("[,\\s]+"));
        }

        static String letters(String name) {
            return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        }
    }

    /**
     * The settings of the Kafka clients for one cluster.
     *
     * @param clusterName how an error message refers to the cluster
     * @param isHomeDefault true if the user has named no cluster, and so means the one in their own home
     */
    public record Clients(Properties properties, Duration timeout, String clusterName, boolean isHomeDefault) {
        public String addresses() {
            return properties.getProperty("bootstrap.servers");
        }

        public String protocol() {
            return properties.getProperty("security.protocol", "PLAINTEXT");
        }

        public int timeoutMs() {
            return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
        }

        /** Returns a copy of the client properties with the overrides applied. */
        public Properties propertiesWith(Map<String, ?> overrides) {
            Properties copy = (Properties) properties.clone();
            overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
            return copy;
        }

        public Clients with(Map<String, ?> overrides) {
            return new Clients(propertiesWith(overrides), timeout, clusterName, isHomeDefault);
        }

        /** Calls a client's constructor, and reports rejected properties as a usage error. */
        public static <T> T create(Function<Properties, T> constructor, Properties config) {
            try {
                return constructor.apply(config);
            } catch (KafkaException | IllegalArgumentException | SecurityException e) {
                boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
                if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                    throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
                }
                throw Failures.invalidProperties(e);
            }
        }
    }

    /** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
    public static final class ClusterChoice {
        private static final int QUORUM_TIMEOUT_MS = 3_000;

        /** The view at each address that has responded. Late responses are added too. */
        public final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

        /** Whether the addresses lead to several quorums that share a cluster ID. */
        public volatile boolean hasSeparateQuorums;

        /** The addresses lead to several clusters, of which Kafka's clients would use a random one. */
        public static final class Ambiguous extends Exit {
            public final transient ClusterChoice choice;

            Ambiguous(ClusterChoice choice, String clusters) {
                super(REFUSED, "The addresses lead to different clusters: " + clusters + ". List only one in -b.");
                this.choice = choice;
            }
        }

        public void requireOnly(NodeView view) {
            if (views.values().stream().anyMatch(view::isOtherCluster)) {
                var ids = views.keySet().stream()
                        .map(at -> at + " has the ID " + views.get(at).clusterId());
                throw new Ambiguous(this, ids.collect(joining(", ")));
            }
        }

        /** Two listeners of one cluster can list different brokers too, so this also compares the quorums. */
        void requireOneQuorum(Clients clients, NodeClient client, NodeView view) throws InterruptedException {
            List<Node> brokers =
                    view.nodes().stream().filter(node -> !node.isFenced()).toList();
            for (var other : views.entrySet()) {
                boolean isSuspect = !view.isController()
                        && !brokers.isEmpty()
                        && Collections.disjoint(brokers, other.getValue().nodes());
                if (isSuspect && hasOtherQuorum(clients, client, other.getKey())) {
                    hasSeparateQuorums = true;
                    throw new Ambiguous(this, "they share an ID, but each has its own quorum");
                }
            }
        }

        /** In one quorum, the high watermark that is read second lies between the first and the third. */
        private static boolean hasOtherQuorum(Clients clients, NodeClient own, String address)
                throws InterruptedException {
            List<DescribeQuorumResponseData.PartitionData> logs = new ArrayList<>();
            Set<Object> voters = new HashSet<>();
            Set<Object> endpoints = new HashSet<>();
            try (NodeClient other =
                    new NodeClient(clients, Endpoint.parse(address).get(0))) {
                for (NodeClient client : List.of(own, other, own)) {
                    var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), QUORUM_TIMEOUT_MS);
                    if (!Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
                        return false;
                    }
                    var log = response.data().topics().get(0).partitions().get(0);
                    logs.add(log);
                    voters.add(log.currentVoters().stream()
                            .map(voter -> voter.replicaId())
                            .sorted()
                            .toList());
                    endpoints.add(response.data().nodes());
                }
            } catch (NodeClient.Failure | UnsupportedVersionException e) {
                return false;
            }

            // A broker before version 3.9 reports no endpoints.
            endpoints.remove(new DescribeQuorumResponseData.NodeCollection());
            long second = logs.get(1).highWatermark();
            return voters.size() > 1
                    || endpoints.size() > 1
                    || second < logs.get(0).highWatermark()
                    || second > logs.get(2).highWatermark();
        }

        /** A cluster is meant if it alone advertises all of the addresses, and serves at least half of them. */
        public boolean isMeant(NodeView view) {
            List<NodeView> others =
                    views.values().stream().filter(view::isOtherCluster).toList();
            return !hasSeparateQuorums
                    && advertisesAll(view)
                    && others.size() * 2 <= views.size()
                    && others.stream().noneMatch(this::advertisesAll);
        }

        private boolean advertisesAll(NodeView view) {
            return views.keySet().stream().allMatch(address -> advertises(view, address));
        }

        static boolean advertises(NodeView view, String address) {
            return LabCluster.leadsTo(
                    view.nodes().stream().map(Endpoint::address).collect(joining(",")), address);
        }
    }

    /**
     * An admin client that is connected to a broker which responds. It prefers that connection, whereas a new client
     * chooses a random broker, and waits if that one is paused.
     */
    public record ConnectedAdmin(Admin admin, Contact contact) implements AutoCloseable {
        private static final int FIRST_ATTEMPT_MS = 5_000;

        public static ConnectedAdmin open(Clients clients) {
            return open(clients, contact -> create(clients, contact.node()));
        }

        /** The broker may fail just after it has responded, so this starts over until the timeout. */
        private static ConnectedAdmin open(Clients clients, Function<Contact, Admin> factory) {
            long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
            for (int attempt = 1; ; attempt++) {
                try (Contact contact = Contact.withBroker(clients)) {
                    Admin admin = factory.apply(contact);
                    try {
                        turnTo(admin, contact.node(), attempt * contact.extend(FIRST_ATTEMPT_MS));
                        return new ConnectedAdmin(admin, contact);
                    } catch (InterruptedException e) {
                        admin.close(Duration.ZERO);
                        throw new InterruptException(e);
                    } catch (ExecutionException e) {
                        admin.close(Duration.ZERO);
                        if (!(e.getCause() instanceof RetriableException) || System.nanoTime() - deadlineNanos > 0) {
                            throw Failures.toExit(e, clients.clusterName());
                        }
                    }
                }
            }
        }

        public static Admin create(Clients clients, Node broker) {
            return create(clients.with(
                    Map.of("bootstrap.servers", Endpoint.address(broker), "metadata.recovery.strategy", "none")));
        }

        /** Each request gets the whole timeout. A producer's setting for the retries must not apply here. */
        private static Admin create(Clients clients) {
            Properties config = clients.propertiesWith(
                    Map.of("default.api.timeout.ms", clients.timeoutMs(), "retries", Integer.MAX_VALUE));

            // The client rejects a request timeout that exceeds the timeout of the whole call.
            config.merge(
                    "request.timeout.ms",
                    clients.timeoutMs(),
                    (own, whole) -> Math.min(Integer.parseInt(own.toString().strip()), clients.timeoutMs()));
            return Clients.create(Admin::create, config);
        }

        /** Makes the client connect to this broker. If all brokers are fenced, the client knows no ID to connect to. */
        public static void turnTo(Admin admin, Node broker, int timeoutMs)
                throws ExecutionException, InterruptedException {
            try {
                if (broker.id() >= 0) {
                    admin.describeFeatures(new DescribeFeaturesOptions()
                                    .nodeId(broker.id())
                                    .timeoutMs(timeoutMs))
                            .featureMetadata()
                            .get();
                }
            } catch (ExecutionException e) {
                // The client has connected even if the server doesn't know the request.
                if (!(e.getCause() instanceof UnsupportedVersionException)) {
                    throw e;
                }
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

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                converter = Addresses.class,
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP, or else the lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LabCluster.DEFAULT_ADDRESSES + "}")
        public String bootstrapServer = LabCluster.DEFAULT_ADDRESSES;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "A file of client properties, such as TLS and SASL (default: $$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        // A command that starts its own cluster removes the options above, together with their group.
        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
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

        /** The addresses that the user's home has supplied, or null if the user has named a cluster. */
        String homeAddresses;

        /** Whether a property on the command line has replaced the address. */
        private boolean isAddressOverridden;

        /** The client properties on the command line that say how to reach the cluster. */
        private final Map<String, String> commandProperties = new HashMap<>();

        /** PowerShell takes a list with commas for an array, and passes it on with spaces instead. */
        static final class Addresses implements CommandLine.ITypeConverter<String> {
            @Override
            public String convert(String addresses) {
                return addresses.replaceAll("(?<=:\\d{1,5})\\h+(?=[^,\\h])", ",");
            }
        }

        /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
        public Clients resolve() {
            // A shell disables a variable for one command by setting it to an empty string.
            if (Path.of("").equals(commandConfig)) {
                commandConfig = null;
            }

            if (commandProperties.containsKey("bootstrap.servers")) {
                bootstrapServer = commandProperties.get("bootstrap.servers");
                isAddressOverridden = true;
            }

            boolean usesHome = !hasDefaults && hasDefaultAddress();
            boolean hasOwnFile = commandConfig != null && !commandConfig.equals(LabCluster.CLIENT_FILE);
            if (!hasDefaults) {
                applyDefaults(LabCluster.addresses(), LabCluster.CLIENT_FILE);
            }

            Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
            if (usesHome && !(hasOwnFile && properties.containsKey("bootstrap.servers"))) {
                homeAddresses = bootstrapServer;
            }
            if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
                properties.put("bootstrap.servers", bootstrapServer);
            }
            properties.putAll(commandProperties);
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
            return options;
        }

        /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
        private Clients adopt(Properties properties) {
            bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
            properties.put("bootstrap.servers", bootstrapServer);
            // Kafka ignores the case of the protocol, and the spaces around it.
            UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
            properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
            return new Clients(
                    properties,
                    timeout,
                    clusterName(),
                    !hasDefaults && !hasExplicitAddress() && bootstrapServer.equals(homeAddresses));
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
            boolean isOnCommandLine = hasExplicitAddress() || commandProperties.containsKey("bootstrap.servers");
            return isUnchanged && !isOnCommandLine && (variable == null || variable.isEmpty());
        }

        /** If the user has chosen the addresses, their cluster probably exists, and only those brokers are down. */
        String adviceForClosedPorts() {
            boolean isGiven = hasExplicitAddress() || bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"));
            return !isGiven && (hasDefaults || LabCluster.isAt(bootstrapServer))
                    ? " Start a cluster with './jbang cluster up', or specify your own with --bootstrap-server."
                    : " Check the address, or list the other brokers too, separated by commas.";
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
                byte[] bytes = TextDecoder.readSmallFile(commandConfig);
                Properties properties = TextDecoder.parseProperties(bytes);
                properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
                properties.forEach((name, value) -> new KafkaSecrets(secrets).addSetting(name + "=" + value));

                Set<String> given = new HashSet<>(commandProperties.keySet());
                if (hasExplicitAddress()) {
                    given.add("bootstrap.servers");
                }
                String text = TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1));
                ClientFile.findProblem(text, properties, given).ifPresent(problem -> {
                    throw new Exit(USAGE, "Cannot use " + commandConfig + ": " + problem + ".");
                });
                return properties;
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
            }
        }
    }

    /**
     * A node that has responded to Kafka's client. Every command connects this way. A paused broker looks just like a
     * slow handshake, so a late attempt keeps its whole timeout while the other addresses are tried in parallel.
     *
     * @param handshakeMs how long the node took to connect, authenticate and respond
     * @param choice the responses of the bootstrap servers
     */
    public record Contact(Node node, NodeClient client, NodeView view, int handshakeMs, ClusterChoice choice)
            implements AutoCloseable {
        private static final int NEXT_BROKER_AFTER_MS = 800;

        /** After the first response, the other bootstrap servers get at least this long, and more on a slow network. */
        private static final int COMPARISON_MS = 400;

        /** An address that the cluster doesn't advertise gets longer, because it may lead to another cluster. */
        private static final int UNKNOWN_ADDRESS_MS = 3_000;

        private static final int RETRY_INTERVAL_MS = 500;

        /** A load balancer may have chosen a paused broker, so a single address gets further attempts too. */
        private static final int MIN_ATTEMPTS = 3;

        private static final int SAME_ADDRESS_AFTER_MS = 4_000;

        /** No address has led to a response. */
        public static final class Unreachable extends Exit {
            public final transient Set<Endpoint.Problem> problems;

            Unreachable(Clients clients, Set<Endpoint.Problem> problems) {
                super(
                        UNREACHABLE,
                        Failures.unreachable(clients.clusterName(), describe(problems))
                                .getMessage());
                this.problems = problems;
            }

            private static String describe(Set<Endpoint.Problem> problems) {
                return problems.stream()
                        .map(Endpoint.Problem::text)
                        .distinct()
                        .sorted()
                        .collect(joining(". At another address, "));
            }
        }

        /**
         * A client continues with the addresses that the bootstrap server advertises, so one of those must work too.
         */
        public static Contact withBroker(Clients clients) {
            List<Node> addresses = new ArrayList<>(bootstrapNodes(clients));
            Contact bootstrap = first(clients, addresses, EndpointType.BROKER);
            try {
                return withAdvertisedBroker(clients, bootstrap);
            } catch (Unreachable e) {
                // A server without a cluster ID may have taken a dead node's port, so other addresses may still work.
                addresses.removeIf(node -> bootstrap.choice.views.containsKey(Endpoint.address(node))
                        && bootstrap
                                .choice
                                .views
                                .get(Endpoint.address(node))
                                .nodes()
                                .equals(bootstrap.view.nodes()));
                try {
                    if (!addresses.isEmpty()) {
                        return withAdvertisedBroker(clients, first(clients, addresses, EndpointType.BROKER));
                    }
                } catch (Unreachable other) {
                    e.addSuppressed(other);
                }
                throw e;
            }
        }

        private static Contact withAdvertisedBroker(Clients clients, Contact bootstrap) {
            List<Node> brokers = bootstrap.view.nodes().stream()
                    .filter(broker -> !broker.isFenced())
                    .sorted(Comparator.comparing(broker -> broker.port() != bootstrap.node.port()))
                    .toList();
            Optional<Node> same = brokers.stream()
                    .filter(broker -> Endpoint.address(broker).equals(Endpoint.address(bootstrap.node)))
                    .findFirst();
            if (same.isPresent() || brokers.isEmpty()) {
                Node node = same.orElse(bootstrap.node);
                return new Contact(node, bootstrap.client, bootstrap.view, bootstrap.handshakeMs, bootstrap.choice);
            }

            try (bootstrap) {
                return new Search(clients, EndpointType.BROKER, Optional.of(bootstrap)).run(brokers);
            } catch (Unreachable e) {
                String text = "the cluster advertises the address " + Endpoint.address(brokers.get(0))
                        + ", which is unreachable. Check advertised.listeners on the brokers";
                boolean isRejected = e.problems.stream().anyMatch(problem -> problem.state() == PortState.REJECTS);
                throw isRejected ? e : new Unreachable(clients, Set.of(new Endpoint.Problem(PortState.NO_ROUTE, text)));
            }
        }

        /** Kerberos behind a DNS alias needs the canonical names, if the user has asked for them. */
        public static List<Node> bootstrapNodes(Clients clients) {
            List<Node> typed = Endpoint.parse(clients.addresses());
            String lookup =
                    clients.properties().getProperty("client.dns.lookup", "").strip();
            if (!lookup.startsWith("resolve_canonical")) {
                return typed;
            }

            var resolved = ClientUtils.parseAndValidateAddresses(
                    typed.stream().map(Endpoint::address).toList(), lookup);
            return resolved.stream()
                    .map(address -> new Node(-1, address.getHostString(), address.getPort()))
                    .toList();
        }

        /** Returns the first of the bootstrap servers that responds. This fails at once if every port is closed. */
        public static Contact first(Clients clients, List<Node> nodes, EndpointType type) {
            return new Search(clients, type, Optional.empty()).run(nodes);
        }

        /** Bootstrap servers are asked at once, to compare their clusters. The many brokers of a cluster take turns. */
        private static final class Search {
            private final Clients clients;
            private final EndpointType type;
            private final Optional<Contact> bootstrap;
            private final ClusterChoice choice;
            private final Map<Node, Contact> responders = new ConcurrentHashMap<>();
            private final Set<Endpoint.Problem> problems = ConcurrentHashMap.newKeySet();
            private final CompletableFuture<Contact> fastest = new CompletableFuture<>();
            private final CompletableFuture<NodeClient> kept = new CompletableFuture<>();

            /** @param bootstrap the server that has advertised the nodes, or nothing if they are bootstrap servers */
            Search(Clients clients, EndpointType type, Optional<Contact> bootstrap) {
                this.clients = clients;
                this.type = type;
                this.bootstrap = bootstrap;
                choice = bootstrap.map(Contact::choice).orElseGet(ClusterChoice::new);
            }

            Contact run(List<Node> nodes) {
                try {
                    awaitResponses(nodes);
                    Contact chosen = nodes.stream()
                            .map(responders::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseThrow();
                    choice.requireOnly(chosen.view);
                    choice.requireOneQuorum(clients, chosen.client, chosen.view);
                    if (clients.isHomeDefault() && LabCluster.belongsToAnotherHome(chosen.view.clusterId())) {
                        throw new Exit(
                                REFUSED,
                                "The cluster at " + Endpoint.address(chosen.node)
                                        + " belongs to another KRAFT_LAB_HOME."
                                        + " Start your own with './jbang cluster up', or name that one with -b.");
                    }
                    kept.complete(chosen.client);
                    return chosen;
                } catch (InterruptedException e) {
                    giveUp();
                    throw new InterruptException(e);
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof RuntimeException cause
                            ? cause
                            : new CompletionException(e.getCause());
                } finally {
                    kept.complete(null);
                }
            }

            private void awaitResponses(List<Node> nodes) throws ExecutionException, InterruptedException {
                List<CompletableFuture<?>> attempts = new ArrayList<>();
                CompletableFuture<Void> all = new CompletableFuture<>();
                for (int i = 0; i < Math.max(nodes.size(), MIN_ATTEMPTS); i++) {
                    Node node = nodes.get(i % nodes.size());
                    attempts.add(CompletableFuture.runAsync(() -> attempt(node), Daemons.NEW_THREAD));
                    if (attempts.size() == nodes.size()) {
                        all = CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new));
                        all.thenRun(this::giveUp);
                    }

                    boolean hasNext = attempts.size() < nodes.size();
                    if (!hasNext || bootstrap.isPresent()) {
                        var next = hasNext ? CompletableFuture.anyOf(fastest, attempts.get(i)) : fastest.copy();
                        int waitMs = hasNext ? NEXT_BROKER_AFTER_MS : SAME_ADDRESS_AFTER_MS;
                        next.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS)
                                .get();
                        if (fastest.isDone()) {
                            break;
                        }
                    }
                }

                Contact first = fastest.get();
                if (bootstrap.isEmpty()) {
                    for (int i = 0; i < nodes.size(); i++) {
                        boolean isKnown = responders.containsKey(nodes.get(i))
                                || ClusterChoice.advertises(first.view, Endpoint.address(nodes.get(i)));
                        int waitMs = Math.max(isKnown ? COMPARISON_MS : UNKNOWN_ADDRESS_MS, first.handshakeMs / 2);
                        attempts.get(i).completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
                    }
                    all.get();
                }
            }

            /** A late attempt isn't aborted, because a broker may log a broken handshake as a failed login. */
            private void attempt(Node node) {
                try {
                    NodeClient client = new NodeClient(clients, node);
                    reach(client).ifPresent(this::add);
                    kept.thenAccept(chosen -> {
                        if (chosen != client) {
                            client.close();
                        }
                    });
                } catch (InterruptedException | RuntimeException | Error e) {
                    fastest.completeExceptionally(e);
                }
            }

            private void add(Contact contact) {
                if (bootstrap.isEmpty()) {
                    choice.views.put(Endpoint.address(contact.node), contact.view);
                } else if (bootstrap.get().view.isOtherCluster(contact.view)) {
                    return;
                }
                responders.put(contact.node, contact);
                fastest.complete(contact);
            }

            /** A proxy closes each connection while its broker is starting, so that is retried until the timeout. */
            private Optional<Contact> reach(NodeClient client) throws InterruptedException {
                long firstNanos = AwakeClock.nanoTime();
                Endpoint.Problem problem;
                for (int attempt = 1; ; attempt++) {
                    long startNanos = AwakeClock.nanoTime();
                    try {
                        NodeView view = client.describe(clients.timeoutMs() - millisSince(firstNanos));
                        if (!view.isController() || type == EndpointType.CONTROLLER) {
                            return Optional.of(new Contact(client.node, client, view, millisSince(startNanos), choice));
                        }
                        problem = Endpoint.CONTROLLER;
                    } catch (NodeClient.Failure e) {
                        // A listener without TLS disconnects at once. A paused one would log the probe as a failed
                        // login.
                        problem = attempt == MIN_ATTEMPTS && e.problem.equals(Endpoint.SILENT)
                                ? explainDisconnects(client.node)
                                : e.problem;
                    }

                    if (!problem.equals(Endpoint.SILENT)
                            || fastest.isDone()
                            || millisSince(firstNanos) > clients.timeoutMs()) {
                        problems.add(problem);
                        return Optional.empty();
                    }
                    Thread.sleep(RETRY_INTERVAL_MS);
                }
            }

            private Endpoint.Problem explainDisconnects(Node node) {
                boolean lacksTls =
                        clients.protocol().endsWith("SSL") && !fastest.isDone() && Endpoint.respondsInPlaintext(node);
                String text = "security.protocol requires TLS, but the listener doesn't use it";
                return lacksTls ? new Endpoint.Problem(PortState.REJECTS, text) : Endpoint.SILENT;
            }

            private void giveUp() {
                fastest.completeExceptionally(new Unreachable(clients, Set.copyOf(problems)));
            }
        }

        /** Extends a timeout that suits a local cluster by the time that a new connection to this one may take. */
        public int extend(int localTimeoutMs) {
            return localTimeoutMs + 2 * handshakeMs;
        }

        private static int millisSince(long startNanos) {
            return (int) TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
        }

        @Override
        public void close() {
            client.close();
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
        /** The common pool has one thread on a small machine, so a task that may block gets its own. */
        public static final Executor NEW_THREAD = task -> start("task", task);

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

    /** Parses addresses, and explains why Kafka's client has failed at one. The client only reports a disconnect. */
    public static final class Endpoint {
        public record Problem(PortState state, String text) {}

        public static final Problem CONTROLLER =
                new Problem(PortState.REJECTS, "the port belongs to a controller. Specify a broker's port instead");
        public static final Problem SILENT = new Problem(
                PortState.SILENT, "there is no response. Run './jbang find-controller' to see which nodes are down");
        public static final Problem CLOSED = new Problem(PortState.CLOSED, "nothing is listening there");
        public static final Problem NO_ROUTE =
                new Problem(PortState.NO_ROUTE, "the host doesn't respond. Check the address and any firewall");

        private static final int PROBE_TIMEOUT_MS = 2_000;
        private static final int TLS_ALERT = 0x15;

        /** This is an ApiVersions request in version 0, which every Kafka server accepts. */
        private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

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

        /** Only opens a connection, which no broker counts as a failed authentication. */
        public static PortState knock(Node node) {
            try {
                connect(node).close();
                return PortState.OPEN;
            } catch (IOException | IllegalArgumentException e) {
                return e instanceof ConnectException ? PortState.CLOSED : PortState.NO_ROUTE;
            }
        }

        /**
         * Explains a disconnect. If the client uses TLS, this sends nothing, because its settings may well be right.
         */
        static Problem explain(Node node, String protocol) {
            PortState port = knock(node);
            if (port != PortState.OPEN) {
                return port == PortState.CLOSED ? CLOSED : NO_ROUTE;
            }

            int firstByte = protocol.endsWith("SSL") ? -1 : firstResponseByte(node);
            if (firstByte == TLS_ALERT) {
                return needsProtocol("the listener requires TLS", protocol.replace("PLAINTEXT", "SSL"));
            }
            return firstByte > 0
                    ? new Problem(PortState.CLOSED, "the server on that port isn't Kafka, or requires TLS")
                    : SILENT;
        }

        static Problem needsProtocol(String problem, String protocol) {
            return new Problem(
                    PortState.REJECTS,
                    problem + ". Set security.protocol=" + protocol + " in the --command-config file");
        }

        /** Kafka's response begins with its size, whose first byte is 0. */
        public static boolean respondsInPlaintext(Node node) {
            return firstResponseByte(node) == 0;
        }

        private static int firstResponseByte(Node node) {
            try (Socket socket = connect(node)) {
                socket.getOutputStream().write(VERSIONS_REQUEST);
                return socket.getInputStream().read();
            } catch (IOException e) {
                return -1;
            }
        }

        /** Connects as Kafka's clients do, to the first address of a node's name that accepts it, and without SOCKS. */
        private static Socket connect(Node node) throws IOException {
            IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket(Proxy.NO_PROXY);
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), PROBE_TIMEOUT_MS);
                    socket.setSoTimeout(PROBE_TIMEOUT_MS);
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

    /**
     * Appends events to a file that several commands may share. Each line takes one write, so lines never mix. The
     * lines of
     * one command are numbered, so that a reader can tell if some are missing.
     */
    public static final class EventFile {
        /** Opening the file again from time to time lets the user rotate it. */
        private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

        private final String process = HexFormat.of().toHexDigits(new SplittableRandom().nextLong(), 12);
        private OutputStream stream;
        private long openedNanos;
        private long lines;

        synchronized void append(File file, String event) throws IOException {
            String line =
                    event.substring(0, event.length() - 1) + ",\"process\":\"" + process + "\",\"line\":" + ++lines;
            boolean needsBreak = false;
            if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
                // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
                try (OutputStream previous = stream) {
                    stream = null;
                    stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                    openedNanos = System.nanoTime();
                }
                needsBreak = endsInsideLine(file);
            }

            stream.write(((needsBreak ? "\n" : "") + line + "}\n").getBytes(UTF_8));
        }

        /** A command that is killed, or finds the disk full, can leave half a line. */
        private static boolean endsInsideLine(File file) throws IOException {
            if (!file.isFile() || !file.canRead() || file.length() == 0) {
                return false;
            }

            try (RandomAccessFile content = new RandomAccessFile(file, "r")) {
                content.seek(Math.max(0, content.length() - 1));
                return content.read() != '\n';
            }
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
            if (e instanceof Exit exit) {
                return exit;
            } else if (e instanceof InterruptedException) {
                return new Exit(INTERRUPTED, "Interrupted.");
            } else if (e instanceof SslAuthenticationException) {
                return unreachable(cluster, reason(e) + ". Run './jbang health' to see which brokers are affected");
            } else if (e instanceof AuthenticationException) {
                return unreachable(cluster, reason(e));
            } else if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            } else if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
                return unreachable(cluster, Endpoint.SILENT.text());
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

            // Kafka allows OAuth addresses, key files and some login modules only through a system property.
            String problem = describe(e).replaceFirst("\\.?$", ".");
            if (problem.toLowerCase(Locale.ROOT).contains("system property")) {
                problem += " KAFKA_OPTS has no effect here, so set the property as in JAVA_TOOL_OPTIONS=-DNAME=VALUE.";
            }
            return new Exit(USAGE, REJECTED + problem);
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

        public static Throwable rootCause(Throwable e) {
            return e.getCause() == null ? e : rootCause(e.getCause());
        }
    }

    /**
     * Arranges picocli's help: the examples from the command's {@code header}, the usage, and the options in groups.
     */
    public record HelpLayout(UnaryOperator<String> adaptAdvice) implements CommandLine.IHelpSectionRenderer {
        /**
         * Starts a group of options. It continues until the next group in the same class. Equal titles are merged. An
         * {@code @ArgGroup} would also print a heading, but it forgets the group's earlier options if the user repeats
         * one.
         */
        @Retention(RetentionPolicy.RUNTIME)
        public @interface Group {
            String value();
        }

        static final String COMMON_GROUP = "Common options";

        private static final int PAGE_COLUMNS = 80;
        private static final int DESCRIPTION_COLUMNS = 50;

        void install(CommandLine line) {
            line.getCommandSpec().usageMessage().sortOptions(false);
            line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", this));
        }

        @Override
        public String render(CommandLine.Help help) {
            var texts = help.commandSpec().usageMessage();
            StringJoiner page = new StringJoiner(System.lineSeparator());
            page.add(lines("Examples:\n  " + adaptAdvice.apply(String.join("\n  ", texts.header()))));
            page.add(lines(wrap(texts.description(), PAGE_COLUMNS)));

            var parameters = help.commandSpec().positionalParameters().stream()
                    .map(each -> each.toBuilder()
                            .description(wrap(each.description(), DESCRIPTION_COLUMNS))
                            .build());
            page.add(help.fullSynopsis() + help.parameterList(parameters.toList()));

            optionsByGroup(help.commandSpec().options())
                    .forEach(
                            (title, options) -> page.add(lines(title + ":") + help.optionListExcludingGroups(options)));
            return page + (texts.footer().length == 0 ? "" : lines("\n" + wrap(texts.footer(), PAGE_COLUMNS)));
        }

        private Map<String, List<OptionSpec>> optionsByGroup(List<OptionSpec> options) {
            Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
            Map<Class<?>, String> titleByClass = new HashMap<>();
            for (OptionSpec option : options) {
                String title = option.usageHelp() || option.versionHelp() ? COMMON_GROUP : "Options";
                if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    Optional.ofNullable(element.getAnnotation(Group.class))
                            .ifPresent(group -> titleByClass.put(member.getDeclaringClass(), group.value()));
                    title = titleByClass.getOrDefault(member.getDeclaringClass(), title);
                }
                if (!option.hidden()) {
                    String text = wrap(option.description(), DESCRIPTION_COLUMNS);
                    groups.computeIfAbsent(title, any -> new ArrayList<>())
                            .add(option.toBuilder()
                                    .names(option.names())
                                    .description(text)
                                    .build());
                }
            }

            // The common options come last, wherever the command declares them.
            groups.put(COMMON_GROUP, groups.remove(COMMON_GROUP));
            return groups;
        }

        /** Picocli would break a line inside a name such as min.insync.replicas, so it gets lines that already fit. */
        private String wrap(String[] paragraphs, int columns) {
            String text = adaptAdvice.apply(
                    String.join("\n", paragraphs).replace("%n", "\n").replace("%%", "%"));
            return text.lines()
                    .map(line -> TerminalWidth.wrap(line, columns, 0))
                    .collect(joining("\n"));
        }

        private static String lines(String text) {
            return (text + "\n").replace("\n", System.lineSeparator());
        }
    }

    /** Parses durations and arguments. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        private static final String PROTECTED_PREFIX = "kraft-lab-argument:";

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

        /** Removes the prefix with which the launcher has kept an installed JBang from changing an argument. */
        public static List<String> unprotect(String... arguments) {
            return Stream.of(arguments)
                    .map(word -> word.startsWith(PROTECTED_PREFIX) ? word.substring(PROTECTED_PREFIX.length()) : word)
                    .toList();
        }

        /** Removes the value from an argument such as --name=value or -nvalue. */
        public static String optionName(String argument) {
            return argument.replaceFirst("(?s)^(-\\p{L}|\\p{Pd}+[\\p{L}\\w.-]*).*", "$1");
        }
    }

    /** Rewrites a suggested command, such as {@code ./jbang cluster up}, for the way that the user started this one. */
    public static final class Invocation {
        /** If the user started the release JAR, this system property holds the path that they typed. */
        public static final String JAR_PROPERTY = "kraft-lab.jar";

        private static final String LAUNCHER = "./jbang";

        /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
        private static final Pattern LAUNCHER_COMMAND =
                Pattern.compile("(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)");

        private static final Pattern CHOICE_OF_CLUSTER = Pattern.compile(
                "( -b| --bootstrap-server|bootstrap\\.servers| --command-config| --data-dir| --runtime)[ =]\\S");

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

        static String adaptCommands(String message) {
            return adaptCommands(message, name -> List.of());
        }

        /** Each suggested command also gets the given options, unless it chooses its own cluster. */
        static String adaptCommands(String message, Function<String, List<String>> optionsOfCommand) {
            if (isTyped(LAUNCHER)) {
                return message;
            }

            return LAUNCHER_COMMAND.matcher(message).replaceAll(suggestion -> {
                String name = suggestion.group(1);
                StringJoiner command = new StringJoiner(" ").add(howToStart(name));
                if (!CHOICE_OF_CLUSTER.matcher(message).find(suggestion.end())) {
                    optionsOfCommand.apply(name).forEach(option -> command.add(quote(option)));
                }
                return Matcher.quoteReplacement(command.toString());
            });
        }

        /** A message may quote the user's own arguments, and those must stay as they are. */
        private static boolean isTyped(String text) {
            return System.getProperty("sun.java.command", "").contains(text);
        }

        /** JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER. */
        private static String howToStart(String name) {
            String launcher = System.getenv("KRAFT_LAB_LAUNCHER");
            if (System.getProperty(JAR_PROPERTY) != null) {
                return "java -jar " + quote(System.getProperty(JAR_PROPERTY)) + " " + name;
            } else if (launcher != null || System.getenv("JBANG_RUNTIME_SHELL") == null) {
                return (launcher == null || isInClone() ? LAUNCHER : quote(launcher)) + " " + name;
            } else if (isCatalogRegistered() && !isCopy(name)) {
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

        /**
         * Each alias of the six scripts sets the property, so a script without it was started by the name of its file.
         */
        private static boolean isCopy(String name) {
            String file = STANDALONE_FILES.getOrDefault(name, "?.java").split("\\.")[0];
            return System.getProperty("kraft-lab-name") == null && isTyped("scripts." + file);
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

        /** Searches the arguments, and keeps the names among the parsed values visible. */
        void addTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> parsed) {
            parsed.stream()
                    .flatMap(argument -> argument.stringValues().stream())
                    .filter(Secrets.NAME.asMatchPredicate())
                    .forEach(secrets.typedNames::add);
            addArguments(arguments);
        }

        /** No command has an option such as --password, but an option with several values can swallow one. */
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
        public static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
        private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
        public static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");

        private static final String HOME_PATH =
                Path.of(HOME).toAbsolutePath().normalize().toString();
        private static final String ID_PREFIX = "kraft";

        /** The ID of a local cluster starts with this text, which tells in which home 'cluster up' has created it. */
        public static final String HOME_MARK = ID_PREFIX
                + UUID.nameUUIDFromBytes(HOME_PATH.getBytes(UTF_8)).toString().substring(0, 8);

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

        /**
         * Other clusters, such as those from Compose, have no home. A home that was moved still has its nodes' files.
         */
        static boolean belongsToAnotherHome(String clusterId) {
            if (!clusterId.matches(ID_PREFIX + "\\p{XDigit}{8}.{9}") || clusterId.startsWith(HOME_MARK)) {
                return false;
            }

            File[] nodes = CLIENT_FILE.getParent().toFile().listFiles();
            return nodes == null || Arrays.stream(nodes).noneMatch(node -> hasDataOf(clusterId, node));
        }

        private static boolean hasDataOf(String clusterId, File node) {
            try {
                return Files.readString(node.toPath().resolve("data/meta.properties"))
                        .contains(clusterId);
            } catch (IOException notAFormattedNode) {
                return false;
            }
        }

        public static String addresses() {
            try {
                Properties client = TextDecoder.parseProperties(Files.readAllBytes(CLIENT_FILE));
                return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return DEFAULT_ADDRESSES;
            }
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        public static boolean isRunning() {
            File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
            return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                    || CHOSEN_HOME.isEmpty()
                            && Endpoint.parse(DEFAULT_ADDRESSES).stream()
                                    .anyMatch(node -> Endpoint.knock(node) == PortState.OPEN);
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
     * A lasting connection to one node, through Kafka's own network client with the user's settings. An admin client
     * can't do this job, because it chooses the node itself. Use it from one thread at a time.
     */
    public static final class NodeClient implements AutoCloseable {
        private static final String CLIENT_ID = "kraft-lab";
        private static final int POLL_MS = 100;
        private static final int NO_IDLE_TIMEOUT = -1;
        private static final short LISTS_FENCED_BROKERS = 2;

        /** Without a limit, the client would take the first bytes of TLS or HTTP for a size, and run out of memory. */
        private static final int MAX_RESPONSE_BYTES = 1 << 24;

        /** A proxy without a node behind it closes a connection sooner than this. */
        private static final long HELD_CONNECTION_NANOS = 900_000_000;

        private static final Set<Map<Object, Object>> KEPT_LOGINS = ConcurrentHashMap.newKeySet();

        public final Node node;

        /** Whether the other side has closed a connection that it had kept. Even the quickest restart does that. */
        public volatile boolean wasDisconnected;

        private final Clients clients;
        private final NetworkClient network;

        /** Whether the node has ever accepted these settings. */
        public boolean wasServed;

        private boolean hasFailedToConnect;

        /** A request has got no response. */
        public static final class Failure extends IOException {
            public final transient Endpoint.Problem problem;

            Failure(Endpoint.Problem problem) {
                super(problem.text());
                this.problem = problem;
            }
        }

        public NodeClient(Clients clients, Node node) {
            this(clients, node, MAX_RESPONSE_BYTES);
        }

        public NodeClient(Clients clients, Node node, int maxResponseBytes) {
            this.clients = clients;
            this.node = node;
            network = Clients.create(properties -> newNetwork(properties, maxResponseBytes), clients.properties());
        }

        /** It has one request in flight, no backoff, and no timeout for requests, because each call brings its own. */
        private static NetworkClient newNetwork(Properties properties, int maxResponseBytes) {
            var config = new AdminClientConfig(properties);
            var log = new LogContext();
            var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            if (config.getString("security.protocol").startsWith("SASL") && KEPT_LOGINS.add(Map.copyOf(properties))) {
                // Kafka discards a login and its OAuth token with the last client, so one user of it is never closed.
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            }

            var selector = new org.apache.kafka.common.network.Selector(
                    maxResponseBytes,
                    NO_IDLE_TIMEOUT,
                    new Metrics(),
                    Time.SYSTEM,
                    CLIENT_ID,
                    Map.of(),
                    false,
                    channels,
                    log);
            return new NetworkClient(
                    selector,
                    new ManualMetadataUpdater(),
                    properties.getProperty("client.id", CLIENT_ID),
                    1,
                    0,
                    0,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Integer.MAX_VALUE,
                    config.getLong("socket.connection.setup.timeout.ms"),
                    config.getLong("socket.connection.setup.timeout.max.ms"),
                    Time.SYSTEM,
                    true,
                    new ApiVersions(),
                    log,
                    MetadataRecoveryStrategy.NONE,
                    BootstrapConfiguration.DISABLED,
                    false);
        }

        /** In KRaft, the epoch of the finalized features is the node's offset in the metadata log. */
        public NodeView describe(int timeoutMs) throws Failure, InterruptedException {
            ApiVersionsResponse apis;
            try {
                apis = (ApiVersionsResponse) send(new ApiVersionsRequest.Builder(), timeoutMs);
            } catch (UnsupportedVersionException e) {
                // A server may accept this request only in the handshake.
                return readMetadata(-1, false, timeoutMs);
            }

            long offset = apis.data().finalizedFeaturesEpoch();
            boolean isController = apis.apiVersion(ApiKeys.METADATA.id) == null;
            boolean isApacheKafka = apis.apiVersion(ApiKeys.DESCRIBE_QUORUM.id) != null
                    || apis.apiVersion(ApiKeys.LEADER_AND_ISR.id) != null;
            var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);

            if (describeCluster != null && (isController || describeCluster.maxVersion() >= LISTS_FENCED_BROKERS)) {
                EndpointType type = isController ? EndpointType.CONTROLLER : EndpointType.BROKER;
                var request = new DescribeClusterRequestData()
                        .setEndpointType(type.id())
                        .setIncludeFencedBrokers(!isController);
                var cluster = (DescribeClusterResponse) send(new DescribeClusterRequest.Builder(request), timeoutMs);
                if (cluster.data().errorCode() == 0) {
                    return new NodeView(
                            cluster.data().clusterId(),
                            offset,
                            sorted(cluster.nodes()),
                            isController,
                            isApacheKafka,
                            !isController);
                }
            }
            return isController
                    ? new NodeView("", offset, List.of(), true, isApacheKafka, false)
                    : readMetadata(offset, isApacheKafka, timeoutMs);
        }

        private NodeView readMetadata(long offset, boolean isApacheKafka, int timeoutMs)
                throws Failure, InterruptedException {
            MetadataResponse metadata = metadata(timeoutMs);
            return new NodeView(
                    Objects.toString(metadata.clusterId(), ""),
                    offset,
                    sorted(metadata.brokersById()),
                    false,
                    isApacheKafka,
                    false);
        }

        /** Returns the metadata without any topics. */
        public MetadataResponse metadata(int timeoutMs) throws Failure, InterruptedException {
            return (MetadataResponse) send(new MetadataRequest.Builder(List.of(), true), timeoutMs);
        }

        /** Reads some settings of this client's broker. */
        public List<DescribeConfigsResponseData.DescribeConfigsResult> describeSettings(
                List<String> names, int timeoutMs) throws Failure, InterruptedException {
            var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.BROKER.id())
                    .setResourceName(node.idString())
                    .setConfigurationKeys(names);
            var request = new DescribeConfigsRequestData().setResources(List.of(resource));
            return ((DescribeConfigsResponse) send(new DescribeConfigsRequest.Builder(request), timeoutMs))
                    .data()
                    .results();
        }

        private static List<Node> sorted(Map<Integer, Node> nodesById) {
            return List.copyOf(new TreeMap<>(nodesById).values());
        }

        /** Connects if necessary. Throws UnsupportedVersionException if the server doesn't know the request. */
        public AbstractResponse send(AbstractRequest.Builder<?> request, int timeoutMs)
                throws Failure, InterruptedException {
            long deadlineNanos = AwakeClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

            // An open connection may have been closed since its last use, so a second one gets a chance.
            for (int attempt = 1; attempt <= 2; attempt++) {
                connect(deadlineNanos);
                long nowMs = Time.SYSTEM.milliseconds();
                network.send(network.newClientRequest(node.idString(), request, nowMs, true), nowMs);

                List<ClientResponse> responses = List.of();
                while (responses.isEmpty()) {
                    responses = poll(deadlineNanos);
                }
                if (responses.get(0).versionMismatch() != null) {
                    throw responses.get(0).versionMismatch();
                } else if (responses.get(0).hasResponse()) {
                    wasServed |= request.apiKey() != ApiKeys.API_VERSIONS;
                    return responses.get(0).responseBody();
                }
                wasDisconnected |= wasServed;
            }

            // A SASL listener reports its versions to any client, and disconnects at the next request.
            String protocol = clients.protocol();
            throw new Failure(
                    protocol.startsWith("SASL")
                            ? Endpoint.SILENT
                            : Endpoint.needsProtocol("the broker requires authentication", "SASL_" + protocol));
        }

        /** With each attempt, the client moves on to the next IP address of the host. */
        private void connect(long deadlineNanos) throws Failure, InterruptedException {
            long startNanos = AwakeClock.nanoTime();
            int failures = 0;
            while (!network.ready(node, Time.SYSTEM.milliseconds())) {
                poll(deadlineNanos);
                if (network.authenticationException(node) != null) {
                    // The client would keep this error until a later connection is ready.
                    String reason = Failures.reason(network.authenticationException(node));
                    network.close(node.idString());
                    throw new Failure(new Endpoint.Problem(PortState.REJECTS, reason));
                } else if (network.connectionFailed(node) && ++failures >= countAddresses()) {
                    long failedNanos = AwakeClock.nanoTime();
                    Endpoint.Problem problem = Endpoint.explain(node, clients.protocol());

                    // A slow refusal, or a proxy that drops every connection, isn't a held connection.
                    long refusalNanos = problem.state().acceptsConnections() ? 0 : AwakeClock.nanoTime() - failedNanos;
                    wasDisconnected |= !hasFailedToConnect
                            && problem.state() != PortState.NO_ROUTE
                            && failedNanos - startNanos - refusalNanos > HELD_CONNECTION_NANOS;
                    hasFailedToConnect = true;
                    throw new Failure(problem);
                }
            }
        }

        private long countAddresses() throws Failure {
            try {
                InetAddress[] all = InetAddress.getAllByName(node.host());
                return Arrays.stream(all)
                        .filter(address -> address.getClass() == all[0].getClass())
                        .count();
            } catch (UnknownHostException e) {
                throw new Failure(new Endpoint.Problem(PortState.NO_ROUTE, "the host name is unknown"));
            }
        }

        private List<ClientResponse> poll(long deadlineNanos) throws Failure, InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            } else if (AwakeClock.nanoTime() - deadlineNanos > 0) {
                network.close(node.idString());
                throw new Failure(Endpoint.SILENT);
            }

            try {
                return network.poll(POLL_MS, Time.SYSTEM.milliseconds());
            } catch (RuntimeException invalidResponse) {
                network.close(node.idString());
                throw new Failure(Endpoint.explain(node, clients.protocol()));
            }
        }

        @Override
        public void close() {
            network.close();
        }
    }

    /** Writes results to stdout, messages to stderr, and events to the places that the options name. */
    @Command(mixinStandardHelpOptions = true, version = "kraft-lab " + Output.VERSION, abbreviateSynopsis = true)
    public static class Output {
        public static final String VERSION = "0.10.0";

        static final int PIPE = 0010000;
        static final int SOCKET = 0140000;
        private static final int FILE_TYPE_MASK = 0170000;
        private static final DateTimeFormatter TIMESTAMP =
                new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

        /**
         * No terminal is too narrow for a line of this length, so such a line doesn't have to wait for a measurement.
         */
        private static final int ALWAYS_FITTING_COLUMNS = 39;

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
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

        /** Makes the commands that a message suggests work for this user, and reach the same cluster. */
        public UnaryOperator<String> adaptAdvice = Invocation::adaptCommands;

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
            String text = printable(secrets.hideInOwnText(adaptAdvice.apply(message)));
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
                eventFile.append(events, masked);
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

        /** Returns the fields of an event or a JSON line, in the given order. */
        public static Map<String, Object> ordered(Object... namesAndValues) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < namesAndValues.length; i += 2) {
                fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
            }
            return fields;
        }
    }

    /** Builds the lists and counts that appear in messages. */
    public static final class Phrases {
        /** Returns a phrase such as "a, b, c and 7 more", which stays short however large the cluster is. */
        public static String firstOf(Collection<?> items, int limit) {
            String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
            return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
        }

        /** Returns a phrase such as "1 record" or "2 records". */
        public static String countOf(long count, String noun) {
            return count + " " + noun + (count == 1 ? "" : "s");
        }
    }

    /**
     * Sends DescribeQuorum. A leader that has lost its majority still responds for some seconds, so a response alone
     * doesn't prove that there is an active controller. {@code QuorumSample} decides that.
     */
    public static final class QuorumRequests {
        /** Returns the request for one particular node. A broker forwards it to the active controller. */
        public static DescribeQuorumRequest.Builder request() {
            return new DescribeQuorumRequest.Builder(
                    DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION));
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
        private List<String> expanded = List.of();

        public ArgumentExpander expander = new ArgumentExpander();

        /** Finds the secrets in the arguments. A command that runs the user's programs needs a more thorough finder. */
        public BiConsumer<List<String>, List<CommandLine.Model.ArgSpec>> secretFinder;

        public Runner(Object command, Output output, ConnectionOptions connection) {
            this.output = output;
            this.connection = connection;

            // No option needs picocli's converters for these types, which it would load by reflection.
            System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
            commandLine = new CommandLine(command)
                    .registerConverter(Duration.class, InputParser::parseDuration)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                    .setExecutionStrategy(this::execute)
                    .setParameterExceptionHandler(this::explainUsage)
                    .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
            new HelpLayout(Invocation::adaptCommands).install(commandLine);

            // Picocli's warning about an unbalanced quote repeats the argument, and bypasses the masking.
            CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
            connection.secrets = output.secrets;
            secretFinder = new KafkaSecrets(output.secrets)::addTyped;
            output.adaptAdvice = message -> Invocation.adaptCommands(
                    message, name -> connection.optionsFor(name, commandLine.getParseResult()));
        }

        /** Kafka's clients register with JMX, which is slow to start. This starts it while the arguments are parsed. */
        public static void startJmxEarly() {
            Daemons.start("jmx", ManagementFactory::getPlatformMBeanServer);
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

            // A command may run others, but only the outermost one has loaded all classes.
            String cache = System.clearProperty("kraft-lab.cache");
            boolean isTypical = false;
            Runtime.getRuntime().addShutdownHook(onCtrlC);
            try {
                List<String> typed = InputParser.unprotect(args);
                expanded = commandLine.isExpandAtFiles() ? expander.expand(typed) : typed;
                int code = commandLine.setExpandAtFiles(false).execute(expanded.toArray(String[]::new));
                output.closeEvents();
                boolean isHelp = commandLine.isUsageHelpRequested() || commandLine.isVersionHelpRequested();
                isTypical = !isHelp && code != USAGE && code != UNREACHABLE;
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
                if (cache != null) {
                    StartCache.update(cache, isTypical);
                }
                if (onCtrlC.getState() == Thread.State.NEW) {
                    Runtime.getRuntime().removeShutdownHook(onCtrlC);
                }
                finished.complete(null);
            }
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

        void collectSecrets(CommandLine.ParseResult parsed) {
            new KafkaSecrets(output.secrets).addSetting(connection.bootstrapServer);
            secretFinder.accept(
                    parsed.originalArgs(),
                    parsed.matchedArgs().stream().distinct().toList());
        }

        /** A failed write to a pipe or a socket only means that its reader has finished. */
        private static boolean isLost(PrintWriter out) {
            out.flush();
            return out.checkError()
                    && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
        }

        /** Any of picocli's errors could quote the value of an unknown option, which may contain a password. */
        private int explainUsage(CommandLine.ParameterException e, String[] arguments) {
            secretFinder.accept(List.of(arguments), List.of());
            List<String> unknown = new ArrayList<>(commandLine.getUnmatchedArguments());
            unknown.removeIf(word -> !word.matches("(?s)\\p{Pd}+\\p{L}.*"));

            // A value can look like another option.
            for (int i = arguments.length - 1; i > 0; i--) {
                if (unknown.contains(arguments[i - 1]) && !arguments[i - 1].contains("=")) {
                    unknown.subList(1, unknown.size()).remove(arguments[i]);
                }
            }

            List<String> similar = similarOptions(new CommandLine.UnmatchedArgumentException(commandLine, unknown));
            unknown.replaceAll(InputParser::optionName);
            Exception safe = unknown.isEmpty() ? e : new CommandLine.UnmatchedArgumentException(commandLine, unknown);
            String message = output.secrets.hide(withTypedChoices(safe.getMessage())) + " (see --help)";
            message += similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
            return explain(new Exit(USAGE, message));
        }

        /** Picocli suggests every option with the same first two letters. This keeps those that match for longest. */
        private List<String> similarOptions(CommandLine.UnmatchedArgumentException e) {
            List<String> names = new ArrayList<>(e.getSuggestions());
            names.removeIf(name -> commandLine.getCommandSpec().findOption(name).hidden());
            ToIntFunction<String> sharedLength = name -> {
                String typed = e.getUnmatched().get(0).replaceFirst("^-+", "--");
                return typed.equals(name)
                        ? Integer.MAX_VALUE
                        : Arrays.mismatch(typed.toCharArray(), name.toCharArray());
            };

            int longest = names.stream().mapToInt(sharedLength).max().orElse(0);
            names.removeIf(name -> sharedLength.applyAsInt(name) < longest);
            return names.stream().limit(MAX_SUGGESTIONS).toList();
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
            boolean isClosed = exit.code == UNREACHABLE && exit.getMessage().contains(Endpoint.CLOSED.text());
            String message = exit.code == USAGE ? withoutOptionValues(exit.getMessage()) : exit.getMessage();
            output.say("%s", message + (isClosed ? connection.adviceForClosedPorts() : ""));
            if (exit.code == UNREACHABLE
                    && exit.getMessage().contains(connection.bootstrapServer)
                    && connection.bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"))
                    && !LabCluster.isAt(connection.bootstrapServer)
                    && LabCluster.isRunning()) {
                output.say("That address comes from KAFKA_BOOTSTRAP. To use the local cluster, unset the variable.");
            }
            if (exit.code == UNREACHABLE && connection.bootstrapServer.matches("(kafka0\\d:\\d+[, ]*)+")) {
                suggestLabAddresses(connection.bootstrapServer);
            }
            return exit.code;
        }

        /** An option that lacks its value takes the next argument instead, even if that is an unknown option. */
        private String withoutOptionValues(String message) {
            for (String argument : expanded) {
                if (argument.matches("(?s)--\\p{L}[\\w.-]*=.+")) {
                    message = message.replace("'" + argument + "'", "'" + InputParser.optionName(argument) + "'");
                }
            }
            return message;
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
            return !values.isEmpty() && values.values().stream().anyMatch(value -> value.mayBeIn(text));
        }
    }

    /** Splits text into arguments as a shell does, but expands nothing. */
    public static final class ShellWords {
        private static final String QUOTED = "'(?<single>[^']*+)'"
                + "|\\$'(?<escapes>(?:[^'\\\\]++|\\\\[\\\\'\"nrt])*+)'"
                + "|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
        private static final String PLAIN = "(?!\\$')(?<plain>[^\\s'\"])";

        private static final Pattern POSIX_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>.)|" + PLAIN, Pattern.DOTALL);

        /** On Windows, a backslash separates directories, and escapes only a double quote. */
        private static final Pattern WINDOWS_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>\")|" + PLAIN, Pattern.DOTALL);

        private static final String COMMENT_OR_CONTINUATION = "#[^\n]*+|\\\\\\h*+(?:\n|\\z)";

        /** @param active the characters that no quote protects from the shell */
        private record Word(String value, String active) {}

        /** @throws IllegalArgumentException if a shell would reject the text, or would silently change a word */
        public static List<String> splitFile(String text, boolean isWindows) {
            String lines = text.replaceAll("\r\n?", "\n");
            Pattern part = isWindows ? WINDOWS_PART : POSIX_PART;
            Matcher token = Pattern.compile(
                            "(?s)" + COMMENT_OR_CONTINUATION + "|(?<word>(?:" + part + ")++)|(?<open>\\S)")
                    .matcher(lines);

            List<String> arguments = new ArrayList<>();
            while (token.find()) {
                refuse(
                        token.group("open") != null,
                        lines,
                        token,
                        "A quote isn't closed, or $'...' has an escape other than \\n, \\r or \\t");
                if (token.group("word") != null) {
                    Word word = unquote(token.group(), isWindows);
                    boolean isExpanded = word.active.matches("(?s).*(\\$[\\w{($]|`).*");
                    refuse(
                            isExpanded,
                            lines,
                            token,
                            "A file can't expand $ or `. Write the value, or use single quotes");

                    boolean losesBackslash = !isWindows && word.active.matches("(?s).*\\\\[\\p{L}\\d].*");
                    refuse(
                            losesBackslash,
                            lines,
                            token,
                            "A shell would drop the backslash. Put the argument in quotes");
                    arguments.add(word.value);
                }
            }
            return arguments;
        }

        /** The message quotes no word, because any of them could be a password. */
        private static void refuse(boolean isWrong, String text, Matcher token, String problem) {
            if (isWrong) {
                long line = text.substring(0, token.start() + 1).lines().count();
                throw new IllegalArgumentException("line " + line + ": " + problem);
            }
        }

        private static Word unquote(String word, boolean isWindows) {
            StringBuilder value = new StringBuilder();
            StringBuilder active = new StringBuilder();
            Matcher part = (isWindows ? WINDOWS_PART : POSIX_PART).matcher(word);
            while (part.find()) {
                if (part.group("double") != null) {
                    String escape = isWindows ? "\\\\(\")" : "\\\\(?:\n|([$`\"\\\\]))";
                    value.append(part.group("double").replaceAll(escape, "$1"));
                    active.append(part.group("double").replaceAll("\\\\.", " ")).append(' ');
                } else if (part.group("plain") != null) {
                    value.append(part.group());
                    active.append(part.group());
                } else if (part.group("escaped") != null) {
                    value.append(part.group("escaped").replace("\n", ""));
                    active.append(part.group().replaceAll("\\\\[$`\\\\]", " "));
                } else {
                    String single = part.group("single");
                    value.append(single != null ? single : part.group("escapes").translateEscapes());
                    active.append(' ');
                }
            }
            return new Word(value.toString(), active.toString());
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
            boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
            return !isNotebookCell() && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
        }

        /** Returns true if Jupyter runs this process, so that a person reads its output although it is a pipe. */
        public static boolean isNotebookCell() {
            return System.getenv("JPY_PARENT_PID") != null;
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
     * Turns the classes that a run has listed into a start cache. Only a background JVM writes it, so no run can fail.
     * The
     * cache is created without AOTClassLinking, with which a damaged file or a small heap would stop the JVM.
     */
    public static final class StartCache {
        /** These entries would link picocli's classes, whose old format the JVM can store only unlinked. */
        private static final String LINKS_PICOCLI = "@cp (picocli|scripts).*|@lambda-proxy .*picocli.*";

        /** @param isTypical whether this run has loaded the classes that the command usually needs */
        static void update(String path, boolean isTypical) {
            File cache = new File(path), list = new File(path + ".list");
            if (cache.isFile() && System.getProperty("java.vm.info", "").contains("sharing")) {
                // A directory in its place keeps the JVM from writing the list.
                if (list.isFile() && list.delete()) {
                    list.mkdir();
                }
            } else if (!(isTypical && list.isFile() && createInBackground(path)) && cache.isAbsolute()) {
                // This lets the next run list its classes. A cache that has appeared during this run may be usable.
                list.delete();
                if (cache.lastModified() < ManagementFactory.getRuntimeMXBean().getStartTime()) {
                    cache.delete();
                }
                cache.getParentFile().mkdirs();
            }
        }

        private static boolean createInBackground(String cache) {
            List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
            if (options.stream()
                    .anyMatch(option -> option.matches("-(\\w*agent|Xrun|Xshare|XX:StartFl|Dcom.sun.man).*"))) {
                return false;
            }

            ProcessBuilder creator = java(StartCache.class.getName(), cache);
            options.stream()
                    .filter(option -> option.matches("-(X(?!X:Dump|log)|-).*"))
                    .forEach(creator.command()::add);
            try {
                creator.start();
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        public static void main(String... args) throws Exception {
            // The list is complete when the command's exit closes this pipe.
            System.in.read();
            try (var lock = new FileOutputStream(args[0] + ".lock")) {
                if (lock.getChannel().tryLock() != null) {
                    create(args[0], Arrays.copyOfRange(args, 1, args.length));
                }
            } finally {
                new File(args[0] + ".list").delete();
            }

            // Version 0.9.0 named its caches without a suffix. They can stop a JVM, and nothing reads them any more.
            File directory = new File(args[0]).getParentFile();
            if (directory.getName().equals("kraft-lab-aot")) {
                Arrays.stream(directory.listFiles((_, name) -> !name.contains(".aot")))
                        .forEach(File::delete);
            }
        }

        private static void create(String cache, String... options) throws IOException, InterruptedException {
            Path list = Path.of(cache + ".training"), draft = Path.of(cache + ".new");
            try {
                Files.move(Path.of(cache + ".list"), list, StandardCopyOption.ATOMIC_MOVE);
                Files.write(
                        list,
                        Files.readAllLines(list).stream()
                                .filter(line -> !line.matches(LINKS_PICOCLI))
                                .toList());

                ProcessBuilder dump = java(options);
                dump.command()
                        .addAll(List.of("-Xshare:dump", "-XX:-AOTClassLinking", "-XX:SharedClassListFile=" + list));
                dump.command().add("-XX:SharedArchiveFile=" + draft);
                if (dump.start().waitFor() == 0) {
                    Files.move(draft, Path.of(cache), StandardCopyOption.ATOMIC_MOVE);
                }
            } finally {
                Files.deleteIfExists(list);
                Files.deleteIfExists(draft);
            }
        }

        private static ProcessBuilder java(String... arguments) {
            List<String> command = new ArrayList<>(File.separatorChar == '/' ? List.of("nice", "-n", "19") : List.of());
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            command.addAll(List.of(java, "-cp", System.getProperty("java.class.path")));
            command.addAll(List.of(arguments));
            return new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectErrorStream(true);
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
            int rowsUp = drawnLines.isEmpty() ? 0 : previousRows - rowsOccupiedBy(drawnLines.getLast());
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
        public synchronized void clear() {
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
        public synchronized void closeKeepingContent() {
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
            return wrap(line, width, HANGING_INDENT_COLUMNS);
        }

        static String wrap(String line, int width, int hangingColumns) {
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
            return wrapFrom(line, textStart, textStart + hangingColumns, width);
        }

        /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
        private static String wrapFrom(String line, int start, int indentColumns, int width) {
            String text = line.substring(start);
            String continuation = text.startsWith("$ ") ? " \\" : "";

            StringJoiner wrapped = new StringJoiner(continuation + "\n");
            Matcher word = WORD.matcher(text);
            String current = line.substring(0, start) + (word.find() ? word.group() : "");
            while (word.find()) {
                if (length(current + " " + word.group()) + continuation.length() > width) {
                    wrapped.add(current);
                    current = " ".repeat(indentColumns) + word.group();
                } else {
                    current += " " + word.group();
                }
            }
            return wrapped.add(current).toString();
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

    /** Turns bytes into text for the six scripts, which would gain nothing from a library for so little. */
    public static final class TextDecoder {
        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        private static final String UNSUPPORTED = "the file's encoding isn't supported. Save the file as UTF-8";

        private static final String MALFORMED_ESCAPE =
                "(?s)(?!\\s*[#!]).*(?<!\\\\)(\\\\\\\\)*\\\\u(?!\\p{XDigit}{4}).*";

        private static final int MAX_FILE_BYTES = 4 << 20;

        /** Reads a file of settings or arguments. A far larger file is a mistake, which must not exhaust the heap. */
        public static byte[] readSmallFile(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                return readSmall(in);
            }
        }

        public static byte[] readSmall(InputStream in) throws IOException {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IOException("the file is larger than 4 MB. Check that you specified the right file");
            }
            return bytes;
        }

        /** Parses client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark. */
        public static Properties parseProperties(byte[] bytes) throws IOException {
            Optional<String> unicode = decodeUnicode(bytes);
            String text = unicode.orElse(new String(bytes, ISO_8859_1));
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
            } catch (IllegalArgumentException e) {
                long line = 1
                        + text.lines()
                                .takeWhile(each -> !each.matches(MALFORMED_ESCAPE))
                                .count();
                throw new IOException(
                        "in line " + line + ", a backslash before a 'u' begins a Unicode escape. In a path,"
                                + " double each backslash, or use slashes");
            }

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            boolean isGarbled = unicode.isEmpty() && properties.toString().matches(IMPLAUSIBLE_LATIN_1);
            if (isGarbled || text.contains("\0")) {
                throw new IOException(UNSUPPORTED);
            }
            return properties;
        }

        public static String decode(byte[] bytes) throws IOException {
            return decodeUnicode(bytes)
                    .filter(text -> !text.contains("\0"))
                    .orElseThrow(() -> new IOException(UNSUPPORTED));
        }

        /** Decodes UTF-8, or UTF-16 with a byte order mark. Both bytes of that mark are invalid in UTF-8. */
        public static Optional<String> decodeUnicode(byte[] bytes) {
            String utf8 = new String(bytes, UTF_8).replaceAll("(?m)^\ufeff", "");
            String text = utf8.startsWith(REPLACEMENT_CHARACTER.repeat(2)) ? new String(bytes, UTF_16) : utf8;
            return text.contains(REPLACEMENT_CHARACTER) ? Optional.empty() : Optional.of(text);
        }
    }
}
