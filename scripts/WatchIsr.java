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
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.ProcessBuilder.Redirect;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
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
import java.util.stream.*;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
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
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Watches the in-sync replicas and what they depend on: brokers, active controller, ports.
 *
 * <p>Without a quorum, metadata is frozen: the ISR of two dead nodes still reads 48 of 48. So metadata, quorum and
 * ports are polled side by side. Where the metadata stands still and the quorum does not answer, the quorum is lost.
 *
 * <p>The code below "Common to the six steps" is copied from scripts/lib/core/cli, so that this file runs alone.
 *
 * <pre>watch-isr --until in-sync --timeout 2m</pre>
 */
@Command(
        name = "watch-isr",
        header = {"./jbang watch-isr", "./jbang watch-isr --until in-sync --timeout 2m"},
        description = "Watches the in-sync replicas (ISR) of the cluster. It also shows the active "
                + "controller, the brokers, and how many partitions are online or under-replicated. The"
                + " command prints a line for every change until you press Ctrl-C.")
public class WatchIsr implements Callable<Integer> {
    /** No request waits longer. Metadata that stands still for two of them is frozen if most voters are down. */
    private static final int REQUEST_MS = 1_500;
    /** Records of the metadata log that a broker may lack which hears from the controller. */
    private static final int MOST_BEHIND = 10;

    /** No election takes longer: metadata that stands still for so long is frozen even if all ports answer. */
    private static final int ELECTION_MS = 10_000;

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
    public Set<String> topics = new TreeSet<>();

    @Option(names = "--internal", description = "Include Kafka's internal topics, such as __consumer_offsets.")
    boolean internal;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "How often to poll the cluster (default: 500ms).")
    public volatile Duration interval = Duration.ofMillis(500);

    @Mixin
    public Common common = new Common();

    private StatusArea screen = StatusArea.none();
    private BooleanSupplier isUnread = () -> common.out.checkError();

    public static void main(String... args) {
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        WatchIsr script = new WatchIsr();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        if (once) {
            return printOnce();
        }

        openScreen();
        try {
            boolean ended = until == null ? watch(s -> false, null) : watch(until, common.timeout);
            return ended ? OK : INTERRUPTED;
        } finally {
            screen.closeKeepingContent();
        }
    }

    // ---- Poll the cluster ----

    /** Polls metadata, quorum and ports at the same time, and makes one snapshot of the newest answers. */
    private final class ClusterPoller implements AutoCloseable {
        private final ExecutorService pool = Executors.newCachedThreadPool();
        private final Poll<Metadata> metadata = new Poll<>(this::askMetadata);
        private final Poll<QuorumInfo> quorum = new Poll<>(this::askQuorum);
        private final Map<Integer, Poll<Boolean>> ports = new TreeMap<>();
        private final Map<Integer, String> states = new TreeMap<>();
        private volatile String brokers = usable(), controllers = ""; // those that answer
        private final String protocol = common.protocol();
        private volatile long offset = -1;
        private int clientsTried;
        private long advancedAt = System.nanoTime();
        private long movedAt = advancedAt; // the advance before the last: a single one may be a broker that knows more

        private Metadata askMetadata() throws Exception {
            if (metadata.answers == 0 && metadata.failed > 0) brokers = usable();
            // Until the quorum has answered, only another broker shows whether this one is cut off.
            if (quorum.answer == null && needs(quorum.problem) == null && clientsTried < quorum.failed) {
                clientsTried = quorum.failed;
                metadata.close();
            }
            Admin admin = client(metadata, "bootstrap.servers", brokers);
            long known = quorum.answer == null ? this.offset : quorum.answer.highWatermark();
            var features = admin.describeFeatures().featureMetadata().get();
            long offset = features.finalizedFeaturesEpoch().orElse(-1L);
            // A broker that is cut off goes on answering with what it knew; the next client may find another.
            boolean isBehind = metadata.answers > 0 && offset >= 0 && known - offset > MOST_BEHIND;
            if (isBehind) throw new IllegalStateException("The broker isn't receiving metadata from the controller.");
            return new Metadata(ClusterNodes.brokers(admin, REQUEST_MS), describeTopics(admin), offset);
        }

        private Map<String, List<TopicPartitionInfo>> describeTopics(Admin admin) throws Exception {
            ListTopicsOptions all = new ListTopicsOptions().listInternal(internal);
            Set<String> names = topics.isEmpty() ? admin.listTopics(all).names().get() : topics;
            Map<String, List<TopicPartitionInfo>> described = new TreeMap<>();
            for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
                String name = topic.getKey();
                try {
                    described.put(name, topic.getValue().get().partitions());
                } catch (ExecutionException e) {
                    Errors why = Errors.forException(e.getCause());
                    if (why == Errors.TOPIC_AUTHORIZATION_FAILED) {
                        String denied = "The principal isn't authorized to see topic " + name + ".";
                        throw new Exit(1, denied + " Grant it DESCRIBE on the topic.");
                    }
                    if (why != Errors.UNKNOWN_TOPIC_OR_PARTITION && why != Errors.INVALID_TOPIC_EXCEPTION) throw e;
                    if (!topics.isEmpty()) described.put(name, List.of());
                }
            }
            return described;
        }

        /** Asks the brokers and, every other time, the controllers: a broker asks a paused one for 30 s. */
        private QuorumInfo askQuorum() throws Exception {
            boolean isDirect = quorum.failed % 2 == 1 && !controllers.isEmpty();
            String bootstrap = isDirect ? "bootstrap.controllers" : "bootstrap.servers";
            Admin admin = client(quorum, bootstrap, isDirect ? controllers : brokers);
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            if (!Voters.isFollowed(quorum)) {
                throw new LeaderNotAvailableException("The quorum's leader has lost its majority.");
            }
            return quorum;
        }

        /** Returns another client after a failure: one that has begun to connect to a paused node waits for it. */
        private synchronized Admin client(Poll<?> poll, String bootstrap, String addresses) {
            if (pool.isShutdown()) throw new CancellationException();
            if (poll.client != null && poll.failed == 0) return poll.client;
            poll.close();
            Properties config = common.client("request.timeout.ms", REQUEST_MS, "default.api.timeout.ms", REQUEST_MS);
            config.remove("bootstrap.servers");
            config.put(bootstrap, addresses);
            poll.client = Common.create(Admin::create, config);
            return poll.client;
        }

        /**
         * Throws ConnectException if nothing listens on the node's port, or if the listener isn't Kafka. Any other
         * exception means that the node is silent, which includes a response from a different Kafka node.
         */
        private boolean isAnswering(Node node) throws IOException {
            try {
                if (Endpoint.isAnotherNode(node, 1_000, protocol)) {
                    throw new IOException("A different Kafka node responded on this port.");
                }
            } catch (ProtocolException e) {
                throw new ConnectException(e.getMessage());
            } catch (SSLException e) {
                return true; // it wants TLS
            }
            return true;
        }

        /** Returns the addresses to begin with. --until also waits for a cluster of which no broker listens yet. */
        private String usable() {
            String[] passing = {Endpoint.MUTE, Endpoint.NOBODY};
            return common.usable(common.client(), until == null || once ? new String[0] : passing);
        }

        /** Asks everything that has no open request, and waits for answers until then. */
        void poll(long then) throws InterruptedException {
            List<Poll<?>> polls = new ArrayList<>(List.of(metadata, quorum));
            polls.addAll(ports.values());
            for (Poll<?> poll : polls) poll.start(pool);
            for (Poll<?> poll : polls) poll.take(then);
            for (Poll<?> poll : List.of(metadata, quorum)) {
                if (poll.answers == 0 && isFinal(poll.problem)) throw (RuntimeException) poll.problem;
            }
            if (metadata.answer == null) return;
            if (metadata.answer.offset > offset) {
                offset = metadata.answer.offset;
                movedAt = advancedAt;
                advancedAt = System.nanoTime();
            }
            updateNodes();
        }

        private static boolean isFinal(Throwable problem) {
            if (!(problem instanceof ApiException)) return problem instanceof Exit || problem instanceof KafkaException;
            return !(problem instanceof RetriableException || needs(problem) != null);
        }

        private void updateNodes() {
            Map<Integer, Node> nodes = voters();
            metadata.answer.brokers.forEach(broker -> nodes.put(broker.id(), broker));
            ports.keySet().retainAll(nodes.keySet());
            nodes.forEach((id, node) -> ports.computeIfAbsent(id, i -> new Poll<>(() -> isAnswering(node))));
            states.clear();
            ports.forEach((id, port) -> states.put(id, state(port)));
            String answering = answering(metadata.answer.brokers);
            if (!answering.isEmpty()) brokers = answering;
            controllers = answering(voters().values());
        }

        private String answering(Collection<Node> nodes) {
            return nodes.stream()
                    .filter(node -> states.get(node.id()).equals("answers"))
                    .map(node -> Utils.formatAddress(node.host(), node.port()))
                    .collect(joining(","));
        }

        /** Returns the voters as the quorum last described them: none to who has never seen it. */
        private Map<Integer, Node> voters() {
            Map<Integer, Node> voters = new TreeMap<>();
            if (quorum.answer == null) return voters;
            quorum.answer.nodes().forEach((id, node) -> {
                for (var at : node.endpoints()) voters.put(id, new Node(id, at.host(), at.port()));
            });
            return voters;
        }

        /** Returns whether all has been asked, and it is known whether there is a controller. */
        boolean isComplete() {
            boolean askedPorts = ports.values().stream().allMatch(port -> port.answers + port.failed > 0);
            return !ports.isEmpty() && askedPorts && (quorum.answers > 0 || isActive() || isFrozen());
        }

        Snapshot snapshot() {
            if (metadata.answer == null) {
                throw common.unreachable("no metadata was received from " + common.usable(common.client()));
            }
            Set<Integer> others = voters().keySet(), unfenced = new TreeSet<>();
            for (Node broker : metadata.answer.brokers) {
                others.remove(broker.id());
                if (!broker.isFenced()) unfenced.add(broker.id());
            }
            Quorum seen = quorum();
            Map<Integer, String> nodes = new TreeMap<>(states);
            // Clients often cannot reach the controllers: a silent port says nothing of one that follows the leader.
            IntPredicate follows = n -> Voters.followers(quorum.answer).contains(n);
            if (seen.leaderless == null)
                nodes.keySet().removeIf(n -> others.contains(n) && ports.get(n).answers == 0 && follows.test(n));
            // Not listed are brokers without the listener that was asked and, before Kafka 4.0, those that are fenced.
            metadata.answer.topics.values().stream().flatMap(List::stream).forEach(partition -> {
                for (Node replica : partition.replicas()) others.remove(replica.id());
                if (partition.isr().size() > 1) for (Node alive : partition.isr()) unfenced.add(alive.id());
            });
            return new Snapshot(timestamp(), seen, List.copyOf(unfenced), nodes, others, metadata.answer.topics);
        }

        /** Returns a port's state. One slow answer does not count. */
        private static String state(Poll<?> port) {
            if (port.problem instanceof ConnectException) return "refuses";
            return port.failed > 1 || port.answers == 0 ? "silent" : "answers";
        }

        private Quorum quorum() {
            QuorumInfo known = quorum.answer;
            boolean isAnswered = quorum.failed == 0 && quorum.pending == null;
            Poll<?> port = known == null ? null : ports.get(known.leaderId());
            boolean isDown = port != null && port.answers > 0 && !state(port).equals("answers");
            if (isAnswered || known != null && quorum.failed < 2 && !isDown)
                return new Quorum(known.leaderId(), known.leaderEpoch(), null, null, null);
            String leaderless = quorum.since + (known == null ? " or before" : "");
            String needs = needs(quorum.problem);
            if (isFrozen() && !"KRaft".equals(needs)) return new Quorum(-1, -1, leaderless, quorum.since, null);
            return new Quorum(-1, -1, isActive() ? null : leaderless, null, needs);
        }

        private static String needs(Throwable problem) {
            if (problem instanceof UnsupportedVersionException) return "KRaft"; // the cluster uses ZooKeeper
            return problem instanceof ClusterAuthorizationException ? "DESCRIBE on the cluster" : null;
        }

        /** Returns whether there is a controller that is not shown: the metadata has advanced without an answer. */
        private boolean isActive() {
            return needs(quorum.problem) != null || movedAt - quorum.sinceNanos > 1_000_000_000;
        }

        private boolean isFrozen() {
            Set<Integer> voters = voters().isEmpty() ? ports.keySet() : voters().keySet();
            long answering =
                    voters.stream().map(states::get).filter("answers"::equals).count();
            long limitMs = answering * 2 <= voters.size() ? 2 * REQUEST_MS : ELECTION_MS;
            long now = System.nanoTime();
            return Math.min(now - movedAt, now - quorum.sinceNanos) / 1_000_000 > limitMs;
        }

        @Override
        public synchronized void close() {
            pool.shutdownNow();
            metadata.close();
            quorum.close();
        }
    }

    /** A repeated request: its last answer, how many attempts failed since, and when the first of these began. */
    private static final class Poll<T> {
        private final Callable<T> request;
        private Future<T> pending;
        private T answer;
        private Throwable problem;
        private Admin client; // one for each: a paused controller blocks what follows on a connection
        private int answers, failed;
        private String since;
        private long sinceNanos;

        Poll(Callable<T> request) {
            this.request = request;
        }

        void start(ExecutorService pool) {
            if (pending != null) return;
            if (failed == 0) {
                since = timestamp();
                sinceNanos = System.nanoTime();
            }
            pending = pool.submit(request);
        }

        /** Takes the answer if it is there by then; else the request stays pending. */
        void take(long then) throws InterruptedException {
            try {
                answer = pending.get(Math.max(0, then - System.nanoTime()), TimeUnit.NANOSECONDS);
                problem = null;
                answers++;
                failed = 0;
            } catch (ExecutionException e) {
                problem = e.getCause() instanceof ExecutionException inner ? inner.getCause() : e.getCause();
                failed++;
            } catch (java.util.concurrent.TimeoutException open) {
                return;
            }
            pending = null;
        }

        void close() {
            if (client != null) client.close(Duration.ZERO);
            client = null;
        }
    }

    /** What one broker knows, which may be less than another; the offset is that of the metadata log. */
    private record Metadata(Collection<Node> brokers, Map<String, List<TopicPartitionInfo>> topics, long offset) {}

    private Snapshot poll(Predicate<Snapshot> condition, int times, Duration timeout, Consumer<Snapshot> each)
            throws Exception {
        long start = System.nanoTime();
        Duration limit = timeout == null ? common.timeout : timeout;
        String name = condition instanceof Until ? "the state " + condition : "the expected state";
        int held = 0, answers = 0;
        try (ClusterPoller poller = new ClusterPoller()) {
            while (true) {
                long next = System.nanoTime() + interval.toNanos();
                poller.poll(next);
                boolean isLate = System.nanoTime() - start > limit.toNanos();
                if (isLate || poller.isComplete()) {
                    Snapshot now = poller.snapshot();
                    each.accept(now);
                    if (!condition.test(now)) held = 0;
                    else if (poller.metadata.answers > answers) held++;
                    answers = poller.metadata.answers;
                    if (held == times && condition == until && until == Until.IN_SYNC) sayWhatWasChecked(now);
                    if (held == times || timeout == null && isUnread.getAsBoolean()) return now;
                    if (isLate && timeout != null) {
                        throw missed("The cluster didn't reach " + name + " within " + limit.toMillis() + " ms", now);
                    }
                }
                TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            }
        }
    }

    /** Waits silently until the condition holds twice in a row (a broker may lag); exit 15 if it does not in time. */
    public Snapshot await(Predicate<Snapshot> condition, Duration timeout) throws Exception {
        return poll(condition, 2, timeout, s -> {});
    }

    /** Prints and emits every change. @return true when the condition holds or stdout closes, false if interrupted */
    public boolean watch(Predicate<Snapshot> condition, Duration timeout) throws Exception {
        ChangePrinter changes = new ChangePrinter();
        try {
            poll(condition, 2, timeout, changes);
            return true;
        } catch (InterruptedException | InterruptException e) {
            screen.closeKeepingContent();
            String seen = countOf(Math.max(0, changes.printed - 1), "change");
            common.say("Watched for %.1f s and saw %s.", changes.seconds(), seen);
            return false;
        }
    }

    private int printOnce() throws Exception {
        interval = Duration.ofMillis(20); // there is something to print after a few looks
        Snapshot now = poll(s -> true, 1, null, s -> {});
        common.emit("isr", now.fields());
        if (!common.json) common.out.println(String.join(System.lineSeparator(), now.state()));
        if (until != null && !until.test(now)) throw missed("The cluster isn't in the state " + until, now);
        if (until == Until.IN_SYNC) sayWhatWasChecked(now);
        return 0;
    }

    /** Says how much is in sync. ACLs may hide all topics: then nothing is known, and the next node would go down. */
    private void sayWhatWasChecked(Snapshot now) throws Exception {
        screen.closeKeepingContent();
        int partitions = now.total().partitions;
        if (partitions > 0) {
            String checked = "Checked %s with %s. Only topics that the principal is authorized to see are included.";
            common.say(checked, countOf(now.topics.size(), "topic"), countOf(partitions, "partition"));
            return;
        }
        try (Admin admin = common.admin()) {
            var brokers = admin.describeLogDirs(now.brokers).allDescriptions().get();
            var folders = brokers.values().stream().flatMap(broker -> broker.values().stream());
            var stored = folders.flatMap(folder -> folder.replicaInfos().keySet().stream());
            if (stored.allMatch(replica -> !internal && Topic.isInternal(replica.topic()))) return;
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof AuthorizationException)) throw e;
        }
        throw new Exit(
                FAILED,
                "Cannot tell whether the replicas are in sync, because the principal can't see any topics. Grant it"
                        + " DESCRIBE on the topics.");
    }

    // ---- The state of the cluster ----

    /** The conditions of --until. Only no-quorum can hold while the metadata is frozen. */
    public enum Until implements Predicate<Snapshot> {
        IN_SYNC,
        UNDER_REPLICATED,
        OFFLINE,
        NO_QUORUM;

        @Override
        public boolean test(Snapshot s) {
            return switch (this) {
                case IN_SYNC -> s.behind().isEmpty();
                case UNDER_REPLICATED -> s.alive() && s.total().underReplicated > 0;
                case OFFLINE -> s.alive() && !s.offline().isEmpty();
                case NO_QUORUM -> !s.alive();
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What one poll shows. {@code brokers} are those registered and unfenced; {@code nodes} has for each port whether
     * it answers, refuses or is silent (paused); {@code controllers} are the voters that are not brokers.
     */
    public record Snapshot(
            String ts,
            Quorum quorum,
            List<Integer> brokers,
            Map<Integer, String> nodes,
            Set<Integer> controllers,
            Map<String, List<TopicPartitionInfo>> topics) {
        public int controller() {
            return quorum.controller;
        }

        /** Returns whether the metadata is of now, as far as is known. */
        public boolean alive() {
            return quorum.frozenSince == null;
        }

        public ReplicaCounts total() {
            return ReplicaCounts.of(partitions().toList());
        }

        List<Integer> nodes(String state) {
            var ids = nodes.keySet().stream();
            return ids.filter(id -> nodes.get(id).equals(state)).toList();
        }

        public Stream<TopicPartitionInfo> partitions() {
            return topics.values().stream().flatMap(List::stream);
        }

        Set<TopicPartition> offline() {
            Set<TopicPartition> offline = new LinkedHashSet<>();
            topics.forEach((topic, partitions) -> partitions.stream()
                    .filter(p -> !ReplicaCounts.isOnline(p))
                    .forEach(p -> offline.add(new TopicPartition(topic, p.partition()))));
            return offline;
        }

        public Map<Integer, Integer> isrs() {
            return partitions()
                    .flatMap(p -> p.isr().stream())
                    .collect(toMap(Node::id, n -> 1, Integer::sum, TreeMap::new));
        }

        /** Returns what is not in sync. A dead broker is in the ISR until it is fenced, so its port must answer too. */
        List<String> behind() {
            List<String> behind = new ArrayList<>();
            ReplicaCounts total = total();
            if (quorum.leaderless != null) behind.add(quorumState());
            for (var topic : topics.entrySet())
                if (topic.getValue().isEmpty()) behind.add("topic " + topic.getKey() + " doesn't exist");
            if (total.inSync < total.replicas) behind.add("in-sync replicas " + total.inSyncOfAll());
            if (total.online < total.partitions) {
                behind.add("online partitions " + total.online + " of " + total.partitions);
            }
            for (int id : isrs().isEmpty() ? nodes.keySet() : isrs().keySet()) {
                String state = nodes.getOrDefault(id, "answers"); // its port is unknown, if it lacks the listener
                if (state.equals("refuses")) {
                    behind.add("node " + id + " refuses connections");
                } else if (!state.equals("answers")) {
                    behind.add("node " + id + " doesn't respond");
                } else if (role(id).equals("fenced")) {
                    behind.add("node " + id + " is fenced");
                }
            }
            return behind;
        }

        private String role(int id) {
            if (controllers.contains(id)) return "-";
            if (!brokers.contains(id)) return "fenced";
            return alive() ? "up" : "up (frozen)";
        }

        private String quorumState() {
            if (controller() >= 0) return "controller " + controller() + " epoch " + quorum.epoch;
            if (quorum.frozenSince != null) return "quorum lost, metadata frozen since " + quorum.leaderless;
            if (quorum.leaderless != null) return "no active controller since " + quorum.leaderless;
            if ("KRaft".equals(quorum.needs)) return "no KRaft quorum (the cluster uses ZooKeeper)";
            return "controller not shown" + (quorum.needs == null ? "" : " (the principal needs " + quorum.needs + ")");
        }

        /** Returns the state of the quorum, in which times have no date. */
        public String brief() {
            return withoutDates(quorumState());
        }

        public static String withoutDates(String text) {
            return text.replaceAll("\\d{4}-\\d\\d-\\d\\dT([\\d:]{8})\\S*Z", "$1");
        }

        /** Returns everything, except what changes all the time: two equal states are no change. */
        List<String> state() {
            List<String> parts = new ArrayList<>(List.of(quorumState()));
            if (nodes("answers").size() < nodes.size()) parts.add("ports: " + ports());
            if (!controllers.isEmpty()) parts.add("dedicated controllers " + commas(controllers));
            String old = alive() ? "" : "last known: ";
            parts.add(old + "brokers " + commas(brokers));
            ReplicaCounts total = total();
            parts.add(old + "online " + total.online + " of " + total.partitions);
            parts.add("URP " + total.underReplicated);
            String each = topics.entrySet().stream()
                    .map(topic -> ReplicaCounts.of(topic.getValue()).inSyncOf(printable(topic.getKey())))
                    .collect(joining(", "));
            parts.add("in-sync replicas " + total.inSyncOfAll() + " (" + (each.isEmpty() ? "no topics" : each) + ")");
            return parts;
        }

        private String ports() {
            return Stream.of("answers", "refuses", "silent")
                    .filter(state -> !nodes(state).isEmpty())
                    .map(state -> state + " " + commas(nodes(state)))
                    .collect(joining(", "));
        }

        Object[] fields() {
            Map<String, Object> counts = new LinkedHashMap<>();
            topics.forEach((topic, partitions) ->
                    counts.put(topic, ReplicaCounts.of(partitions).fields()));
            ReplicaCounts total = total();
            List<Object> fields = new ArrayList<>();
            Collections.addAll(fields, "online", total.online, "partitions", total.partitions);
            Collections.addAll(fields, "underReplicated", total.underReplicated, "inSync", total.inSync);
            Collections.addAll(fields, "replicas", total.replicas, "brokers", brokers, "topics", counts);
            Collections.addAll(fields, "controller", controller(), "epoch", quorum.epoch);
            Collections.addAll(fields, "answering", nodes("answers"), "frozenSince", quorum.frozenSince);
            Collections.addAll(fields, "controllers", controllers, "needs", quorum.needs);
            return fields.toArray();
        }
    }

    /** The active controller; -1 if none is known. {@code needs}: what is missing to see it, a permission or KRaft. */
    public record Quorum(int controller, long epoch, String leaderless, String frozenSince, String needs) {}

    /** The partitions and replicas of one topic, or of all. */
    public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
        static ReplicaCounts of(Collection<TopicPartitionInfo> partitions) {
            int online = 0, underReplicated = 0, inSync = 0, replicas = 0;
            for (TopicPartitionInfo partition : partitions) {
                if (isOnline(partition)) online++;
                if (partition.isr().size() < partition.replicas().size()) underReplicated++;
                inSync += partition.isr().size();
                replicas += partition.replicas().size();
            }
            return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
        }

        /** Of several replicas in sync one leads, also where none is named: it lacks the listener that was asked. */
        static boolean isOnline(TopicPartitionInfo partition) {
            return partition.isr().size() > 1
                    || partition.leader() != null && !partition.leader().isEmpty();
        }

        private Map<String, Integer> fields() {
            return new TreeMap<>(
                    Map.of("inSync", inSync, "online", online, "partitions", partitions, "replicas", replicas));
        }

        private String inSyncOfAll() {
            return partitions == 0 ? "none" : inSync + " of " + replicas;
        }

        private String inSyncOf(String topic) {
            return partitions == 0 ? "no topic " + topic : topic + " " + inSyncOfAll();
        }
    }

    // ---- Output ----

    // These events use a subset of the fields of the records of the same names in scripts/lib/core/events.
    record NodeEvent(int node, String state) {}

    record ControllerEvent(int controller, long epoch) {}

    private void openScreen() {
        screen = common.json ? StatusArea.none() : StatusArea.on(common.out);
        if (until == null) {
            isUnread = BrokenPipeDetector.monitor(common.out, common.json)::isBroken;
        }
        if (StatusArea.COLOR_ENABLED) screen.colorizer = WatchIsr::paint;
        common.out = screen.writerAbove(common.out, line -> StatusArea.truncate(line, screen.width()));
    }

    private static Exit missed(String problem, Snapshot now) {
        List<String> why = now.behind().isEmpty() ? now.state() : now.behind();
        return new Exit(MISSED, problem + ". Current state: " + String.join("; ", why) + ".");
    }

    /** Returns a count with its noun, such as "1 topic" or "3 topics". */
    private static String countOf(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Prints each change in a line, emits it as events, and on a terminal draws the state below. */
    private final class ChangePrinter implements Consumer<Snapshot> {
        private final long start = System.nanoTime();
        private Snapshot last =
                new Snapshot("", new Quorum(0, -1, "", "", ""), List.of(), Map.of(), Set.of(), Map.of());
        private List<String> state = List.of(), before = state;
        private boolean doubt;
        private int printed;

        @Override
        public void accept(Snapshot now) {
            List<String> state = now.state();
            // The state before the last one is back, perhaps from a broker that lags: wait for one more poll.
            doubt = state.equals(before) && !doubt && printed > 1;
            if (!doubt && !state.equals(this.state)) {
                emit(now);
                print(now, state);
                before = this.state;
                this.state = state;
                last = now;
                printed++;
            }
            if (screen.isOn()) screen.draw(view(now, (long) seconds()));
        }

        double seconds() {
            return (System.nanoTime() - start) / 1e9;
        }

        /** Prints the whole state, or on a terminal, where it stands below, only what is new. */
        private void print(Snapshot now, List<String> state) {
            List<String> line = new ArrayList<>(moves(now));
            if (screen.isOn())
                state.stream().filter(part -> !this.state.contains(part)).forEach(line::add);
            else line.addAll(0, state);
            String parts = String.join(" | ", line);
            if (screen.isOn()) common.out.println(now.ts.substring(11, 23) + " " + Snapshot.withoutDates(parts));
            else if (!common.json) common.out.println(now.ts + " " + parts);
        }

        private void emit(Snapshot now) {
            now.nodes.forEach((id, port) -> {
                if (!port.equals(last.nodes.get(id))) {
                    common.emit(new NodeEvent(id, port));
                }
            });
            boolean isShown = now.controller() >= 0 || now.quorum.leaderless != null;
            if (isShown && (now.controller() != last.controller() || now.quorum.epoch != last.quorum.epoch)) {
                common.emit(new ControllerEvent(now.controller(), now.quorum.epoch));
            }
            common.emit("isr", now.fields());
            now.offline().forEach(p -> {
                if (!last.offline().contains(p)) common.emit("offline", "topic", p.topic(), "partition", p.partition());
            });
        }

        /** Returns which brokers left or joined how many ISRs, such as "broker 2 left 16 ISRs". */
        private List<String> moves(Snapshot now) {
            Map<Integer, Integer> moves = now.isrs();
            last.isrs().forEach((id, n) -> moves.merge(id, -n, Integer::sum));
            return moves.entrySet().stream()
                    .filter(e -> printed > 0 && e.getValue() != 0)
                    .map(e -> "broker " + e.getKey() + (e.getValue() < 0 ? " left " : " joined ")
                            + countOf(Math.abs(e.getValue()), "ISR"))
                    .toList();
        }
    }

    private static List<String> view(Snapshot now, long seconds) {
        ReplicaCounts total = now.total();
        List<String> lines = new ArrayList<>();
        lines.add(now.brief() + " | " + seconds + " s");
        lines.add((now.alive() ? "" : "last known: ") + "in-sync replicas " + total.inSyncOfAll() + " | URP "
                + total.underReplicated + " | offline " + (total.partitions - total.online) + " of "
                + total.partitions);
        String node = "%-5s %-8s %-11s %7s%s";
        lines.add(String.format(Locale.ROOT, node, "NODE", "PORT", "BROKER", "IN ISRS", ""));
        Map<Integer, Integer> isrs = now.isrs();
        now.nodes.forEach((id, port) -> {
            String active = id == now.controller() ? "  active controller" : "";
            lines.add(String.format(Locale.ROOT, node, id, port, now.role(id), isrs.getOrDefault(id, 0), active));
        });
        String topic = "%-32s %11s %4s %7s";
        lines.add(String.format(Locale.ROOT, topic, "TOPIC", "IN SYNC", "URP", "OFFLINE"));
        now.topics.entrySet().stream()
                .map(t -> Map.entry(StatusArea.truncate(printable(t.getKey()), 32), ReplicaCounts.of(t.getValue())))
                .sorted(Comparator.comparing(t -> t.getValue().inSync - t.getValue().replicas))
                .forEach(t -> {
                    ReplicaCounts c = t.getValue();
                    Object[] cells = {t.getKey(), c.inSyncOfAll(), c.underReplicated, c.partitions - c.online};
                    lines.add(String.format(Locale.ROOT, topic, cells));
                });
        return lines;
    }

    public static String paint(String line) {
        return line.replaceAll(
                        "\\b(refuses|silent|fenced|quorum lost|[Nn]o active controller|offline [1-9]\\d*)\\b",
                        "\033[31m$1\033[m")
                .replaceAll("\\b(answers|up(?! .frozen)|(?<![Nn]o )active controller)\\b", "\033[32m$1\033[m")
                .replaceAll("\\b(frozen|URP [1-9]\\d*)\\b", "\033[33m$1\033[m");
    }

    private static String commas(Collection<?> values) {
        return values.isEmpty() ? "none" : values.stream().map(String::valueOf).collect(joining(","));
    }

    // ---- Common to the six steps: exit codes, options, output, the cluster. Edit in scripts/lib/core/cli. ----
    public static final int OK = 0, FAILED = 1, USAGE = 2, UNREACHABLE = 10, NO_CONTROLLER = 11, REFUSED = 12;
    public static final int INCOMPLETE = 14, MISSED = 15, ALL_FAILED = 16, INTERRUPTED = 130;

    public static final String VERSION = "0.2.0";

    /** Ends a script with an exit code and one sentence: what was wrong, and what to do. */
    public static class Exit extends RuntimeException implements CommandLine.IExitCodeGenerator {
        public final int code;

        public Exit(int code, String sentence) {
            super(sentence);
            this.code = code;
        }

        @Override
        public int getExitCode() {
            return code;
        }
    }

    /** The options of every script, what it prints, and how it reaches the cluster. */
    @Command(mixinStandardHelpOptions = true, sortOptions = false, version = "kraft-lab " + VERSION)
    public static class Common {
        public static final String LAB_NODES = "localhost:29192,localhost:29292,localhost:29392";
        /** What cluster up writes for clients. */
        static final Path LAB_CLIENT = Path.of(
                System.getenv().getOrDefault("KRAFT_LAB_HOME", System.getProperty("user.home") + "/.kraft-lab"),
                "cluster/client.properties");

        /** Matches the error for the host names of compose.yaml. Group 1 is the list of addresses. */
        private static final String UNKNOWN_DOCKER_HOSTS =
                "Cannot connect to Kafka at ((?:kafka0\\d:\\d+[, ]*)+?)(?: with .*)?: the host name is unknown\\.";

        private static final int LAB_PROBE_TIMEOUT_MS = 1_000;

        /** Matches a client property with a secret, which must not be copied into a log. Group 1 is its name. */
        private static final String SECRET_PROPERTY = "(?s)((?:password|secret|jaas\\.config|\\.key))=.*";

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(
                names = "--events",
                paramLabel = "FILE",
                description = "Append the command's events to this file in JSON Lines format.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP if it is set, otherwise the "
                        + "lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LAB_NODES + "}")
        public String bootstrapServer;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "Read client properties, such as TLS and SASL settings, from this file (default: "
                        + "$$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up (default: 30s). Specify a duration such as 500ms"
                        + " or 2m.")
        public Duration timeout = Duration.ofSeconds(30);

        @Spec(Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        public PrintWriter out, err;
        public Consumer<Map<String, Object>> listener = event -> {};
        public Executor writer = Runnable::run; // of events: a thread of its own where a disk may be slow
        public Duration patience = Duration.ofSeconds(10); // of Ctrl-C with a script that cleans up
        // A script may replace out and err with writers that draw a progress bar.
        private PrintWriter originalOut, originalErr;
        private volatile int errorColumns;
        private boolean isClusterFixed;
        private boolean isAddressFromCaller;
        private final Set<String> said = ConcurrentHashMap.newKeySet();

        /** Runs a script. Ctrl-C interrupts it, so that it can clean up before the JVM exits with 130. */
        public int run(Callable<Integer> script, PrintWriter out, PrintWriter err, String... args) {
            Thread worker = Thread.currentThread();
            CompletableFuture<Void> end = new CompletableFuture<>();
            Thread hook = new Thread(() -> {
                worker.interrupt();
                end.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                int code = commandLine(script, out, err).execute(args);
                // ./jbang replaces the CDS archive of a run that ended before it used most classes.
                String archive = System.getProperty("kl_archive");
                if (archive != null && (code == USAGE || code == UNREACHABLE)) new File(archive + ".few").mkdir();
                out.flush(); // of a Printer, checkError() does not
                boolean isLost = out.checkError() && StandardStream.isStdoutOnDisk();
                String lost = "The output couldn't be written. Check whether the disk is full.";
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                if (code != OK && hook.getState() != Thread.State.NEW) {
                    return INTERRUPTED;
                }
                return isLost && code == OK ? explain(new Exit(FAILED, lost)) : code;
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (hook.getState() == Thread.State.NEW) Runtime.getRuntime().removeShutdownHook(hook);
                end.complete(null);
            }
        }

        /**
         * Prepares a script to be called from Java, with the default value of each option. Set its fields afterwards.
         * Events go to the listener, stdout is discarded, and $KAFKA_COMMAND_CONFIG is ignored.
         */
        public void embed(Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            CommandLine line = embeddedCommandLine(script, err, listener);
            // The caller sets the required options later, so their absence isn't an error.
            line.getCommandSpec().parser().collectErrors(true);
            line.parseArgs();
        }

        /** Like {@link #embed}, but takes the options from a command line. */
        public <T> T configure(T script, PrintWriter err, Consumer<Map<String, Object>> listener, List<String> args) {
            embeddedCommandLine(script, err, listener).parseArgs(args.toArray(String[]::new));
            return script;
        }

        private CommandLine embeddedCommandLine(
                Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            this.listener = listener;
            return commandLine(script, new PrintWriter(Writer.nullWriter()), err)
                    .setDefaultValueProvider(o -> o == spec.findOption("--command-config") ? Option.NULL_VALUE : null);
        }

        /** Has the same effect as --bootstrap-server and --command-config. Pass null to leave one of them out. */
        public void connectTo(String bootstrapServer, Path commandConfig) {
            this.commandConfig = commandConfig;
            if (bootstrapServer != null) {
                this.bootstrapServer = bootstrapServer;
                isAddressFromCaller = true;
            }
        }

        /** Returns true if the user or the caller chose the brokers. That choice overrides files and variables. */
        public boolean hasExplicitAddress() {
            return isAddressFromCaller || spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        protected CommandLine commandLine(Object script, PrintWriter out, PrintWriter err) {
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
            this.out = out;
            this.err = err;
            originalOut = out;
            originalErr = err;
            CommandLine line = new CommandLine(script).registerConverter(Duration.class, InputParser::parseDuration);
            HelpLayout.install(line);
            return line.setOut(out)
                    .setErr(err)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setParameterExceptionHandler((e, a) -> explain(usageError(e.getMessage())))
                    .setExecutionExceptionHandler((e, cli, parsed) -> explain(e));
        }

        /** picocli lists an enum constant twice if its Java name differs from the name that users type. */
        private static Exit usageError(String message) {
            return new Exit(
                    USAGE, message.replaceAll("\\b[A-Z_]+, (?=[a-z-]+[,\\]].*insensitive)", "") + " (see --help)");
        }

        private int explain(Exception problem) {
            if (verbose) Utils.stackTrace(problem).lines().forEach(line -> err.println(printable(line)));
            Exit exit = exit(problem);
            say("%s", exit.getMessage());

            var dockerHosts = Pattern.compile(UNKNOWN_DOCKER_HOSTS).matcher("" + exit.getMessage());
            if (dockerHosts.matches() && isLabRunning()) {
                suggestLabAddresses(dockerHosts.group(1));
            }
            return exit.code;
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        private static boolean isLabRunning() {
            if (hasRunningNode()) {
                return true;
            }
            return System.getenv("KRAFT_LAB_HOME") == null
                    && Endpoint.obstacles(nodes(LAB_NODES), LAB_PROBE_TIMEOUT_MS, Endpoint.ANY)
                            .containsKey("");
        }

        /** Prints the user's command again, with the addresses at which this machine reaches the lab's cluster. */
        private void suggestLabAddresses(String dockerAddresses) {
            String labAddresses = labAddresses();
            List<String> typed = spec.commandLine().getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, labAddresses));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", labAddresses));
            }
            corrected.replaceAll(argument -> argument.replaceFirst(SECRET_PROPERTY, "$1=..."));

            say("These host names work only inside Docker. The lab's cluster is running on this");
            say("machine. To connect to it, run:");
            say("  %s", Invocation.command(spec.name(), corrected));
        }

        private static String labAddresses() {
            try {
                return InputParser.readProperties(LAB_CLIENT).getProperty("bootstrap.servers", LAB_NODES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return LAB_NODES;
            }
        }

        /** Returns how a script ends that an exception has ended. */
        public Exit exit(Throwable e) {
            if (e instanceof CommandLine.IExitCodeGenerator exit) return new Exit(exit.getExitCode(), e.getMessage());
            if (e instanceof InterruptedException) return new Exit(INTERRUPTED, "Interrupted.");
            if (e instanceof AuthenticationException) {
                return unreachable(reason(e));
            }
            if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            }
            if (e instanceof org.apache.kafka.common.errors.TimeoutException) return unreachable(Endpoint.MUTE);
            if (e instanceof ConfigException) return refused(e);
            if (e.getCause() != null) return exit(e.getCause());
            String problem = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(FAILED, problem + " (use -v to see the stack trace)");
        }

        /** Returns in words what went wrong. The first cause knows most, but of some only the class says it. */
        public static String reason(Throwable e) {
            if (e.getCause() != null) return reason(e.getCause());
            String why = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
            if (why != null) return why;
            String kind = e.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            return kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Prints a sentence to stdout, unless --json is set. On a terminal, it is wrapped between words. */
        public void print(String sentence) {
            if (!json) {
                out.println(TerminalWidth.wrap(sentence, TerminalWidth.of(originalOut)));
            }
        }

        /** Prints a line of progress or a warning to stderr. */
        public void say(String format, Object... args) {
            String message = args.length == 0 ? format : String.format(Locale.ROOT, format, args);
            err.println(TerminalWidth.wrap(Invocation.adapt(printable(message)), errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        void sayOnce(String warning) {
            if (said.add(warning)) say("%s", warning);
        }

        public void emit(String type, Object... pairs) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < pairs.length; i += 2) fields.put((String) pairs[i], pairs[i + 1]);
            emit(type, fields);
        }

        /** Emits an event that is defined by a record. See {@link EventRecords}. */
        public void emit(Record event) {
            emit(EventRecords.type(event), EventRecords.fields(event));
        }

        /** Writes an event to --events, to the listener, and with --json to stdout. */
        public synchronized void emit(String type, Map<String, ?> fields) {
            Map<String, Object> event = newEvent(spec.name(), type, fields);
            writer.execute(() -> write(event));
        }

        private void write(Map<String, Object> event) {
            listener.accept(event);
            try {
                if (json || events != null) {
                    publish(jsonLine(event));
                }
            } catch (IOException e) {
                throw new Exit(FAILED, notWritten("--events " + events, e));
            }
        }

        /** Prints the JSON line of an event if --json is set, and appends it to the --events file if there is one. */
        public void publish(String line) throws IOException {
            if (json) {
                out.println(line);
            }
            if (events != null) {
                Files.writeString(events.toPath(), line + "\n", CREATE, APPEND);
            }
        }

        /** Returns an Admin of the addresses that answer, else of those that may: it stays with a paused broker. */
        public Admin admin(Object... pairs) {
            Properties properties = client(pairs);
            properties.put("bootstrap.servers", usable(properties, Endpoint.MUTE));
            int ms = new AdminClientConfig(properties).getInt("request.timeout.ms"); // may be above --timeout
            properties.put("request.timeout.ms", "" + Math.min(ms, timeout.toMillis()));
            properties.putIfAbsent("default.api.timeout.ms", "" + timeout.toMillis());
            return create(Admin::create, properties);
        }

        /**
         * Makes all clients connect to this cluster. Otherwise, the default ports would lead to the cluster in
         * the user's home, which may have other ports.
         *
         * @param settings the file with the client properties, or null
         */
        public void useOnly(String addresses, Path settings) {
            bootstrapServer = addresses;
            commandConfig = settings;
            isClusterFixed = true;
        }

        /** Returns client properties: --command-config (else what cluster up wrote), --bootstrap-server, the pairs. */
        public Properties client(Object... pairs) {
            if (verbose) System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
            boolean isTyped = hasExplicitAddress();
            if (bootstrapServer.isEmpty() && !isTyped) bootstrapServer = LAB_NODES; // KAFKA_BOOTSTRAP= ./jbang ...
            if (("" + commandConfig).isEmpty()) commandConfig = null;
            boolean isLab = bootstrapServer.equals(LAB_NODES);
            if (commandConfig == null && isLab && !isClusterFixed && Files.exists(LAB_CLIENT)) {
                commandConfig = LAB_CLIENT;
            }
            if (isLab && !isTyped && !isClusterFixed && isHomeDown()) {
                sayOnce("The cluster in KRAFT_LAB_HOME isn't running, so the default ports may belong to another"
                        + " cluster. Run './jbang cluster status' to find out.");
            }
            Properties properties = new Properties();
            try { // AbstractConfig replaces ${env:NAME} and the like
                properties.putAll(new AbstractConfig(new ConfigDef(), InputParser.readProperties(commandConfig), false)
                        .originals());
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + reason(e) + ".");
            }
            if (!isTyped) bootstrapServer = properties.getProperty("bootstrap.servers", bootstrapServer);
            bootstrapServer = bootstrapServer.replaceAll("\\h", " "); // a web page has other blanks as well
            properties.put("bootstrap.servers", bootstrapServer);
            for (int i = 0; i < pairs.length; i += 2) properties.put("" + pairs[i], "" + pairs[i + 1]);
            return properties;
        }

        /** Returns the clients' security.protocol. */
        public String protocol() {
            return client().getProperty("security.protocol", "PLAINTEXT");
        }

        /** Returns whether somebody has chosen a home of which no node runs: another one may have its ports. */
        private static boolean isHomeDown() {
            return System.getenv("KRAFT_LAB_HOME") != null && !hasRunningNode();
        }

        private static boolean hasRunningNode() {
            File[] nodes = LAB_CLIENT.getParent().toFile().listFiles();
            return nodes != null && Arrays.stream(nodes).anyMatch(Common::runs);
        }

        private static boolean runs(File node) {
            try {
                Object pid = JSON.std.mapFrom(new File(node, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException e) {
                return false; // it is no node, or has never run
            }
        }

        /** Returns the bootstrap addresses without an obstacle, else those with a tolerated one, or ends with 10. */
        public String usable(Properties properties, String... tolerated) {
            String protocol = properties.getProperty("security.protocol", "PLAINTEXT");
            Map<String, String> found = Endpoint.obstacles(nodes(bootstrapServer), 1_500, protocol);
            if (found.containsKey("")) return found.get("");
            for (String obstacle : tolerated) if (found.containsKey(obstacle)) return found.get(obstacle);
            throw unreachable(String.join(". At another address, ", found.keySet()));
        }

        public Exit unreachable(String why) {
            String settings = commandConfig == null ? "" : " with the settings in " + commandConfig;
            String problem = why.replace("NotAfter:", "the certificate expired on");
            String target = bootstrapServer + settings;
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + target + ": " + problem + ".");
        }

        /** Parses HOST:PORT,... into nodes with the ids -1, -2, ... */
        public static List<Node> nodes(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                String wrong = "'" + address + "' is not a broker address. Use HOST:PORT, as in localhost:9092.";
                if (port == null || port > 65_535) throw new Exit(USAGE, wrong);
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        /** Makes a client, or ends with 2 and what it has against its properties. */
        public static <T> T create(Function<Properties, T> constructor, Properties properties) {
            try {
                return constructor.apply(properties);
            } catch (KafkaException e) {
                boolean isSasl = properties.getProperty("security.protocol", "").startsWith("SASL");
                if (!isSasl || properties.containsKey("sasl.jaas.config")) throw refused(e);
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
        }

        private static Exit refused(Throwable e) {
            if (e.getCause() != null) return refused(e.getCause());
            String why = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(USAGE, "The Kafka client rejected its properties: " + why + ".");
        }

        /** Names the cluster that is about to be changed, unless it was typed: a variable may be forgotten. */
        public void nameCluster(Properties client) {
            String at = client.getProperty("bootstrap.servers");
            if (!hasExplicitAddress() && !isLab(at)) {
                sayOnce("Using the cluster at " + at + ".");
            }
        }

        /** Whether addresses are those of the lab's own nodes. */
        static boolean isLab(String addresses) {
            String node = "(localhost|127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):29\\d92";
            return addresses.matches(node + "(\\s*,\\s*" + node + ")*");
        }
    }

    /** Returns a text from a cluster, record or file with everything escaped that could forge a line or a colour. */
    public static String printable(Object value) {
        var control = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]").matcher("" + value);
        IntFunction<String> escape = half -> String.format(Locale.ROOT, "\\\\u%04x", half);
        return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
    }

    /** Returns an event with the current time. The source is the name of the command that observed it. */
    public static Map<String, Object> newEvent(String source, String type, Map<String, ?> fields) {
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("ts", timestamp());
        event.put("source", source);
        event.put("type", type);
        event.putAll(fields);
        return event;
    }

    public static String jsonLine(Map<String, Object> event) throws IOException {
        return printable(JSON.std.asString(event));
    }

    public static String timestamp() {
        return new DateTimeFormatterBuilder().appendInstant(6).toFormatter().format(Instant.now());
    }

    /** Parses durations and client property files. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        private static final String BYTE_ORDER_MARK = "\ufeff";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        /** A pipe, such as one from a shell's process substitution, can be read only once, so its content is cached. */
        private static final Map<Path, byte[]> PIPE_CONTENTS = new ConcurrentHashMap<>();

        /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
        public static Duration parseDuration(String text) {
            String normalized = text.strip().toLowerCase(Locale.ROOT);
            if (normalized.matches("[\\d.]+")) {
                normalized += "s";
            }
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

        /**
         * Reads client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark.
         *
         * @param file the file to read, or null for empty properties
         */
        public static Properties readProperties(Path file) throws IOException {
            Properties properties = new Properties();
            if (file == null) {
                return properties;
            }

            byte[] bytes = readBytes(file);
            String text = new String(bytes, UTF_8);
            // Both bytes of a UTF-16 byte order mark are invalid in UTF-8.
            if (text.startsWith(REPLACEMENT_CHARACTER + REPLACEMENT_CHARACTER)) {
                text = new String(bytes, UTF_16);
            }
            boolean isLatin1 = text.contains(REPLACEMENT_CHARACTER);
            if (isLatin1) {
                text = new String(bytes, ISO_8859_1);
            }
            properties.load(new StringReader(text.replaceFirst("^" + BYTE_ORDER_MARK, "")));

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            if (text.contains("\0") || (isLatin1 && properties.toString().matches(IMPLAUSIBLE_LATIN_1))) {
                throw new IOException("the file's encoding isn't supported. Save the file as UTF-8");
            }
            return properties;
        }

        private static byte[] readBytes(Path file) throws IOException {
            byte[] bytes = PIPE_CONTENTS.containsKey(file) ? PIPE_CONTENTS.get(file) : Files.readAllBytes(file);
            if (!Files.isRegularFile(file)) {
                PIPE_CONTENTS.put(file, bytes);
            }
            return bytes;
        }
    }

    /** Finds out why a client cannot use a node: clients do not say that, they only time out. */
    public static final class Endpoint {
        static final String CONTROLLER = "the port belongs to a controller. Specify a broker's port instead";
        public static final String MUTE =
                "there is no response. Run './jbang find-controller' to see which nodes are down";
        static final String NOBODY = "nothing is listening there. Start a cluster with './jbang cluster up', or"
                + " specify your own with --bootstrap-server";
        static final String ANY = "any"; // security.protocol: the question is only whether Kafka answers

        /** The first version of the DescribeCluster request that can include fenced brokers. */
        private static final short LISTS_FENCED_BROKERS = 2;

        private static final int TLS_ALERT = 0x15;
        private static final int TLS_HANDSHAKE = 0x16;

        /** A broker may take this many times as long to respond as the bootstrap server did. */
        private static final int SLOWDOWN_TOLERATED = 4;

        /** Whether the Kafka process behind a port is alive: a stopped one still accepts connections. */
        public static boolean answers(String host, int port, int timeoutMs) {
            return obstacle(new Node(-1, host, port), timeoutMs, ANY).isEmpty();
        }

        /** Like the other overload, but also recognizes a TLS proxy if the client's security.protocol uses TLS. */
        public static boolean answers(String host, int port, int timeoutMs, String protocol) {
            return answersAs(new Node(-1, host, port), timeoutMs, protocol);
        }

        /** Returns true if Kafka responds on the node's port and, as far as can be determined, is that node. */
        public static boolean answersAs(Node node, int timeoutMs, String protocol) {
            try {
                return !isAnotherNode(node, timeoutMs, protocol);
            } catch (IOException | RuntimeException e) {
                return e instanceof SSLException;
            }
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
                Map<Integer, Node> brokers;
                if (describeCluster != null && describeCluster.maxVersion() >= LISTS_FENCED_BROKERS) {
                    var withFenced = new DescribeClusterRequestData().setIncludeFencedBrokers(true);
                    var request = new DescribeClusterRequest.Builder(withFenced).build(LISTS_FENCED_BROKERS);
                    brokers = ((DescribeClusterResponse) ask(node, request, timeoutMs)).nodes();
                } else {
                    var request = new MetadataRequest.Builder(List.of(), true).build((short) 1);
                    brokers = ((MetadataResponse) ask(node, request, timeoutMs)).brokersById();
                }
                return !brokers.isEmpty() && !brokers.containsKey(node.id());
            } catch (IOException | RuntimeException e) {
                // Kafka has responded once, and nothing proves that it is another node.
                return false;
            }
        }

        /** Returns addresses by obstacle. Each has a thread: one that waits for a dead host delays no other. */
        static Map<String, String> obstacles(Collection<Node> nodes, int timeoutMs, String protocol) {
            Map<String, CompletableFuture<String>> why = new LinkedHashMap<>();
            for (Node node : nodes)
                why.computeIfAbsent(
                        Utils.formatAddress(node.host(), node.port()),
                        at -> supplyAsync(() -> obstacle(node, timeoutMs, protocol), task -> new Thread(task).start()));
            return why.keySet().stream().collect(groupingBy(at -> why.get(at).join(), TreeMap::new, joining(",")));
        }

        /** Returns why a client of this security.protocol cannot use a node, or "". */
        private static String obstacle(Node node, int timeoutMs, String protocol) {
            boolean isPlain = protocol.equals("PLAINTEXT");
            String hangUp = MUTE;
            try {
                long startNanos = System.nanoTime();
                ApiVersionsResponse api = askVersions(node, timeoutMs, protocol);
                long responseMs = (System.nanoTime() - startNanos) / 1_000_000;
                if (protocol.endsWith("SSL")) return "security.protocol requires TLS, but the listener doesn't use it";
                if (!isPlain) return "";
                if (api.apiVersion(ApiKeys.METADATA.id) == null) return CONTROLLER;
                hangUp = "the broker requires authentication. Set security.protocol=SASL_PLAINTEXT in the"
                        + " --command-config file";
                var all = new MetadataRequest.Builder(List.of(), true).build((short) 1);
                Collection<Node> brokers = ((MetadataResponse) ask(node, all, timeoutMs)).brokers();
                // Clients go on to the addresses that it names.
                int brokerTimeoutMs = (int) Math.max(timeoutMs, SLOWDOWN_TOLERATED * responseMs);
                if (brokers.isEmpty()
                        || obstacles(brokers, brokerTimeoutMs, ANY).containsKey("")) return "";
                Node broker = brokers.iterator().next();
                return "the cluster advertises the address " + broker.host() + ":" + broker.port()
                        + ", which is unreachable. Check advertised.listeners on the brokers";
            } catch (SSLException e) {
                String advice = "Set security.protocol=SSL in the --command-config file";
                return isPlain ? "the listener requires TLS. " + advice : "";
            } catch (UnknownHostException e) {
                return "the host name is unknown";
            } catch (ConnectException | NoRouteToHostException e) {
                return NOBODY;
            } catch (ProtocolException e) {
                return "the server on that port isn't Kafka";
            } catch (IOException | RuntimeException e) {
                return e instanceof SocketTimeoutException ? MUTE : hangUp;
            }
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

        /** Returns a node's answer, without a client. Throws SSLException if it speaks TLS. */
        static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
            RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 1);
            ByteBuffer question = request.serializeWithHeader(header);
            try (Socket socket = connect(node, timeoutMs)) {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(question.remaining());
                out.write(question.array(), 0, question.remaining());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                int size = in.readInt();
                if (size >>> 24 == TLS_ALERT) throw new SSLException("the listener uses TLS");
                if (size >>> 24 != 0) throw new ProtocolException("the server on that port isn't Kafka");
                return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), header);
            }
        }

        /** Connects to the first address of a node's name that accepts it, as clients do. */
        public static Socket connect(Node node, int timeoutMs) throws IOException {
            IOException refusal = null;
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket();
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), timeoutMs);
                    socket.setSoTimeout(timeoutMs);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    refusal = e instanceof ConnectException ? e : new NoRouteToHostException(e.getMessage());
                }
            }
            throw refusal;
        }
    }

    /** Converts a record into an event. Its name gives the type, and its components are the fields, in order. */
    public static final class EventRecords {
        private record Layout(String type, List<RecordComponent> components) {}

        /** Reflection looks at each class only once, because a run can have millions of events. */
        private static final Map<Class<?>, Layout> LAYOUTS = new ConcurrentHashMap<>();

        private EventRecords() {}

        /** Returns the type of the event. For a {@code SendErrorEvent}, that is {@code send-error}. */
        public static String type(Record event) {
            return layout(event).type();
        }

        /** Returns the components that aren't null. An instant becomes ISO-8601 text. */
        public static Map<String, Object> fields(Record event) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (RecordComponent component : layout(event).components()) {
                try {
                    Object value = component.getAccessor().invoke(event);
                    if (value != null) {
                        fields.put(component.getName(), value instanceof Instant ? value.toString() : value);
                    }
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("Cannot read " + component, e);
                }
            }
            return fields;
        }

        private static Layout layout(Record event) {
            return LAYOUTS.computeIfAbsent(event.getClass(), type -> {
                String name = type.getSimpleName().replaceFirst("Event$", "").replaceAll("(?<=.)(?=[A-Z])", "-");
                return new Layout(name.toLowerCase(Locale.ROOT), List.of(type.getRecordComponents()));
            });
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
            line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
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
                if (option.usageHelp() || option.versionHelp()) {
                    title = COMMON_GROUP;
                } else if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    groupTitle(element).ifPresent(group -> titles.put(member.getDeclaringClass(), group));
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

        /** Each standalone script has its own copy of {@link Group}, and commands share their options. */
        private static Optional<String> groupTitle(AnnotatedElement option) {
            for (Annotation annotation : option.getAnnotations()) {
                Class<?> type = annotation.annotationType();
                if (type.getName().endsWith("HelpLayout$Group")) {
                    try {
                        return Optional.of((String) type.getMethod("value").invoke(annotation));
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException("Cannot read " + annotation, e);
                    }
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

    /**
     * Words advice so that it works from the user's directory. Messages are written for the root of a clone, as in
     * {@code ./jbang cluster up}. Elsewhere, the user types the launcher's path. With JBang's catalog, they type
     * {@code jbang cluster@kraft-lab up}, and with the release JAR {@code java -jar kraft-lab.jar cluster up}.
     */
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

        private static final String NEEDS_NO_QUOTES = "[A-Za-z0-9_./:,@=+-]+";

        private Invocation() {}

        /** Adapts the commands and paths in a message for the screen. Don't use it for JSON or for stored text. */
        public static String adapt(String message) {
            // Messages must quote the user's own arguments unchanged.
            String javaCommand = System.getProperty("sun.java.command", "");
            String adapted = javaCommand.contains(LAUNCHER) ? message : adaptCommands(message);
            return OWN_FILE.matcher(adapted)
                    .replaceAll(file ->
                            javaCommand.contains(file.group()) ? "$0" : Matcher.quoteReplacement(locate(file.group())));
        }

        /** Adapts the result of {@link #command}, but none of its arguments. */
        public static String adaptCommand(String command) {
            int end = (command + " ").indexOf(' ', LAUNCHER.length() + 1);
            return end < 0 ? command : adaptCommands(command.substring(0, end)) + command.substring(end);
        }

        private static String adaptCommands(String message) {
            String jar = System.getProperty(JAR_PROPERTY);
            if (jar != null) {
                return startWith("java -jar " + quote(jar), message);
            }
            if (isFromCatalog(System.getenv(), System.getProperty("sun.java.command", ""))) {
                return forCatalog(message);
            }
            return findLauncher()
                    .filter(launcher -> !isInClone())
                    .map(launcher -> startWith(quote(launcher.toString()), message))
                    .orElse(message);
        }

        private static String locate(String file) {
            if (isInClone()) {
                return file;
            }

            Optional<Path> launcher = findLauncher();
            if (launcher.isPresent()) {
                return quote(launcher.get().resolveSibling(file).toString());
            }
            return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
        }

        private static Optional<Path> findLauncher() {
            return Optional.ofNullable(System.getenv("KRAFT_LAB_LAUNCHER"))
                    .map(Path::of)
                    .filter(Path::isAbsolute);
        }

        private static boolean isInClone() {
            return Files.exists(Path.of("scripts/launcher/commands.sh"));
        }

        /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
        public static String command(String name, List<String> arguments) {
            StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
            for (String argument : arguments) {
                command.add(quote(argument));
            }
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

        /**
         * JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER.
         *
         * @param javaCommand the main class of this JVM, followed by its arguments
         */
        static boolean isFromCatalog(Map<String, String> environment, String javaCommand) {
            boolean isPlainJBang =
                    environment.containsKey("JBANG_RUNTIME_SHELL") && !environment.containsKey("KRAFT_LAB_LAUNCHER");
            return isPlainJBang && javaCommand.startsWith("scripts.");
        }

        static String forCatalog(String message) {
            return message.replaceAll(LAUNCHER_COMMAND, "jbang $1@kraft-lab");
        }

        static String startWith(String start, String message) {
            return message.replaceAll(LAUNCHER_COMMAND, Matcher.quoteReplacement(start) + " $1");
        }
    }

    /**
     * The stdout or stderr of this process. Only these writers can be recognized as terminals, because the destination
     * of a writer that another script supplies is unknown.
     *
     * <p>Each standalone script has its own copy of this class. The copies recognize each other by a JDK interface.
     */
    public static final class StandardStream extends PrintWriter implements BooleanSupplier {
        public static final PrintWriter OUT = new StandardStream(System.out, UTF_8);
        public static final PrintWriter ERR = new StandardStream(System.err, UTF_8);

        private static final int FILE_TYPE_MASK = 0170000;
        private static final int PIPE_FILE_TYPE = 0010000;
        private static final int SOCKET_FILE_TYPE = 0140000;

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

        /** Returns true if a failed write to stdout may indicate a full disk instead of a closed pipe. */
        static boolean isStdoutOnDisk() {
            File stdout = new File("/dev/stdout");
            try {
                // The size alone doesn't tell, because a pipe can report the size of the file system that names it.
                int type = (Integer) Files.getAttribute(stdout.toPath(), "unix:mode") & FILE_TYPE_MASK;
                return type != PIPE_FILE_TYPE && type != SOCKET_FILE_TYPE && stdout.getTotalSpace() > 0;
            } catch (IOException | UnsupportedOperationException unknown) {
                return false;
            }
        }

        /** Returns true if this stream is connected to a terminal. */
        @Override
        public synchronized boolean getAsBoolean() {
            if (isTty == null) {
                isTty = isTty(fileDescriptor);
            }
            return isTty;
        }

        /** Returns false on Windows, where "test" would start any test.exe in the current directory. */
        static boolean hasUnixTools() {
            return File.separatorChar == '/';
        }

        /**
         * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
         * terminals or, in newer Java versions, neither of them.
         */
        static boolean isTty(String fileDescriptor) {
            if (!hasUnixTools()) {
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

        private TerminalWidth() {}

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
    // ---- End of what is common. ----

    // ---- Common to the steps that ask for nodes. Edit in scripts/lib/core/cli. ----

    /** Lists the brokers of a cluster. */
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

        private static List<Node> describe(Admin admin, DescribeClusterOptions options)
                throws ExecutionException, InterruptedException {
            Collection<Node> nodes = admin.describeCluster(options).nodes().get();
            return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
        }
    }
    // ---- End of ClusterNodes. ----

    // ---- Common to the steps that ask for the quorum. Edit in scripts/lib/core/cli. ----

    /** Identifies the voters of a metadata quorum, and checks which of them follow its leader. */
    public static final class Voters {
        private static final long MAX_FETCH_AGE_MS = 3_000;
        private static final long NEVER_FETCHED = -1;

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

        /** Returns the leader and the voters that have recently fetched from it. */
        public static Set<Integer> followers(QuorumInfo quorum) {
            Map<Integer, Long> lastFetchMs = new TreeMap<>();
            for (var voter : quorum.voters()) {
                lastFetchMs.put(voter.replicaId(), voter.lastFetchTimestamp().orElse(NEVER_FETCHED));
            }
            return followers(lastFetchMs);
        }

        /** Returns the leader and the voters that recently had its whole log. Only these can help to commit at once. */
        public static Set<Integer> caughtUp(QuorumInfo quorum) {
            Map<Integer, Long> lastCaughtUpMs = new TreeMap<>();
            for (var voter : quorum.voters()) {
                lastCaughtUpMs.put(
                        voter.replicaId(), voter.lastCaughtUpTimestamp().orElse(NEVER_FETCHED));
            }
            return followers(lastCaughtUpMs);
        }

        /** Returns the voters whose last fetch is recent. The newest timestamp is the leader's current time. */
        private static Set<Integer> followers(Map<Integer, Long> lastFetchMs) {
            long leaderTimeMs = Collections.max(lastFetchMs.values());
            Set<Integer> followers = new TreeSet<>(lastFetchMs.keySet());
            followers.removeIf(voter -> leaderTimeMs - lastFetchMs.get(voter) > MAX_FETCH_AGE_MS);
            return followers;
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
    // ---- End of Voters. ----

    // ---- Common to the steps that watch. Edit in scripts/lib/core/cli. ----

    /**
     * Detects that the reader of stdout has closed the pipe, even while the script prints nothing. Java notices that
     * only when it writes, so a helper process watches the pipe. If no helper is installed, JSON output gets spaces.
     */
    public static final class BrokenPipeDetector {
        private static final int SIGPIPE_EXIT_CODE = 128 + 13;
        private static final long SPACE_INTERVAL_NANOS = 200_000_000;

        /** The write end of a pipe becomes readable when its reader is gone. The script also exits if the JVM dies. */
        private static final String PERL_WATCHER = "exit 0 unless -p STDOUT; $jvm = getppid; vec($stdout, 1, 1) = 1;"
                + " while (getppid == $jvm) { exit " + SIGPIPE_EXIT_CODE
                + " if select($ready = $stdout, undef, undef, 0.5) > 0 }";

        private final PrintWriter out;
        private volatile boolean helperSawBrokenPipe;
        private volatile boolean writesSpaces;
        private long lastSpaceNanos = System.nanoTime();
        private Process helper;
        private boolean isShuttingDown;

        private BrokenPipeDetector(PrintWriter out) {
            this.out = out;
        }

        /** Starts watching stdout. Spaces are harmless between JSON objects, but they would corrupt lines of text. */
        public static BrokenPipeDetector monitor(PrintWriter out, boolean isJson) {
            BrokenPipeDetector detector = new BrokenPipeDetector(out);
            try {
                Runtime.getRuntime().addShutdownHook(new Thread(detector::stopHelper));
            } catch (IllegalStateException alreadyShuttingDown) {
                return detector;
            }

            Thread watcher = new Thread(() -> detector.runHelpers(isJson), "broken-pipe-detector");
            watcher.setDaemon(true);
            watcher.start();
            return detector;
        }

        /** Call this regularly from the thread that prints, and only between lines. */
        public boolean isBroken() {
            if (writesSpaces && System.nanoTime() - lastSpaceNanos > SPACE_INTERVAL_NANOS) {
                out.print(' ');
                lastSpaceNanos = System.nanoTime();
            }
            return out.checkError() || helperSawBrokenPipe;
        }

        /** Perl comes with macOS and most Linux systems. Only GNU's version of tail watches its output. */
        private void runHelpers(boolean isJson) {
            String pidOption = "--pid=" + ProcessHandle.current().pid();
            for (String[] command :
                    new String[][] {{"perl", "-e", PERL_WATCHER}, {"tail", pidOption, "-f", "/dev/null"}}) {
                int exitCode = run(command).orElse(1);
                if (exitCode == 0 || exitCode == SIGPIPE_EXIT_CODE) {
                    helperSawBrokenPipe = exitCode == SIGPIPE_EXIT_CODE;
                    return;
                }
            }

            // Windows has no test command. Extra spaces do no harm there if stdout is a file.
            OptionalInt pipeTest = run("test", "-p", "/dev/stdout");
            writesSpaces = isJson && (pipeTest.isPresent() ? pipeTest.getAsInt() == 0 : System.console() == null);
        }

        /** Runs a command with the JVM's stdout. Returns its exit code, or nothing if it can't be started. */
        private OptionalInt run(String... command) {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectOutput(Redirect.INHERIT).redirectError(Redirect.DISCARD);
            Process process;
            synchronized (this) {
                if (isShuttingDown || !StandardStream.hasUnixTools()) {
                    return OptionalInt.empty();
                }
                try {
                    process = builder.start();
                } catch (IOException notInstalled) {
                    return OptionalInt.empty();
                }
                helper = process;
            }
            return OptionalInt.of(process.onExit().join().exitValue());
        }

        /** A helper that outlives the JVM keeps stdout open, so a parent that reads stdout to the end would hang. */
        private synchronized void stopHelper() {
            isShuttingDown = true;
            if (helper != null) {
                helper.destroy();
            }
        }
    }
    // ---- End of BrokenPipeDetector. ----

    // ---- Common to the steps that draw. Edit in scripts/lib/core/cli. ----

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

        public static final boolean COLOR_ENABLED = getenvOrEmpty("NO_COLOR").isEmpty();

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

        @SuppressWarnings("unused")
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
                    .map(line -> truncate(printable(line), width))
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

        /**
         * Wraps a stream so that its lines appear above the area.
         *
         * @param format transforms each line if the stream is a terminal
         */
        public PrintWriter writerAbove(PrintWriter stream, UnaryOperator<String> format) {
            if (terminal == null) {
                return stream;
            }

            boolean isStreamTerminal = StandardStream.isTerminal(stream);
            StringWriter lineBuffer = new StringWriter() {
                @Override
                public void flush() {
                    synchronized (StatusArea.this) {
                        int completeLinesEnd = getBuffer().lastIndexOf("\n") + 1;
                        if (completeLinesEnd == 0) {
                            return;
                        }

                        List<String> status = drawnLines;
                        clear();

                        String completeLines = getBuffer().substring(0, completeLinesEnd);
                        if (isStreamTerminal) {
                            completeLines.lines().map(format).forEach(stream::println);
                        } else {
                            stream.print(completeLines);
                        }
                        stream.flush();
                        getBuffer().delete(0, completeLinesEnd);

                        // Piped output may reach the terminal later, so the area then stays erased until the next draw.
                        if (isStreamTerminal && !status.isEmpty()) {
                            draw(status);
                        }
                    }
                }
            };

            return new PrintWriter(lineBuffer, true) {
                @Override
                public boolean checkError() {
                    return super.checkError() || stream.checkError();
                }
            };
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
            // Compare the canonical name, because newer Java versions report ASCII under an alias.
            boolean isAscii = charset.name().equals("US-ASCII");
            return new StandardStream(stream, isAscii ? UTF_8 : charset);
        }

        private static String stdoutEncoding() {
            return System.getProperty(
                    "stdout.encoding", Charset.defaultCharset().name());
        }

        private static String getenvOrEmpty(String name) {
            return Objects.requireNonNullElse(System.getenv(name), "");
        }
    }
    // ---- End of StatusArea. ----
}
