///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Creates a topic and waits until every partition has a leader and a full ISR

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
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
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Creates topics and waits until they can be relied on.
 *
 * <p>The essential call is {@code admin.createTopics(List.of(new NewTopic(name, partitions, replicas))).all().get()}.
 *
 * <p>The controller answers createTopics as soon as the topic is in its log; brokers learn of it later, and replicas
 * join the ISR later still. This returns when every partition has a leader and a full ISR, and each leader itself
 * answers for its partitions, so that a producer started next gets no UnknownTopicOrPartitionException.
 *
 * <p>The code below "Common to the six steps" is copied from scripts/lib/core/cli, so that this file runs alone.
 *
 * <pre>create-topic test_topic critical_data --if-not-exists --config min.insync.replicas=2</pre>
 */
@Command(
        name = "create-topic",
        header = {
            "./jbang create-topic test_topic critical_data",
            "./jbang create-topic --create --topic orders --partitions 12 \\",
            "    --replication-factor 3 --config min.insync.replicas=2"
        },
        description = {
            "Creates topics and waits until every partition has a leader and all of its replicas are in sync. It then"
                    + " prints the leader and the replicas of each partition.",
            "",
            "The options are the same as for kafka-topics --create."
        })
public class CreateTopic implements Callable<Integer> {
    /** A call may hang on a paused broker; when it is repeated after this time, the client takes another broker. */
    private static final int ATTEMPT_MS = 4_000;

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topics to create (default: test_topic).")
    public List<String> topics = new ArrayList<>();

    @Option(
            names = "--topic",
            split = ",",
            paramLabel = "TOPIC,...",
            description = "The topics to create. This option is an alternative to the TOPIC argument.")
    Set<String> byOption = new LinkedHashSet<>();

    @Option(names = "--partitions", paramLabel = "N", description = "The number of partitions per topic (default: 8).")
    public int partitions = 8;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "The number of replicas per partition (default: 3).")
    public short replicationFactor = 3;

    @Option(
            names = "--replica-assignment",
            paramLabel = "ID:ID,...",
            description = "Assign the replicas of each partition to specific brokers, instead of using --partitions and"
                    + " --replication-factor. For example, 1:2,2:3 puts partition 0 on brokers 1 and 2, and partition 1"
                    + " on brokers 2 and 3.")
    String replicaAssignment;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "Set a topic configuration, such as min.insync.replicas=2. You can repeat this " + "option.")
    public Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--if-not-exists",
            description = "Don't fail if the topic already exists with the requested partitions, replicas and "
                    + "configuration.")
    public boolean ifNotExists;

    @Option(
            names = "--create",
            description = "This option has no effect. It is accepted so that you can reuse the arguments of a"
                    + " kafka-topics command.")
    boolean create;

    // The other actions of kafka-topics are parsed only to tell the user which tool to use.
    @Option(
            names = {"--describe", "--list"},
            hidden = true,
            description = "Not supported. Use watch-isr.")
    boolean inspects;

    @Option(
            names = {"--delete", "--alter"},
            hidden = true,
            description = "Not supported. Use kafka-topics.sh.")
    boolean modifies;

    @Mixin
    public Common common = new Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CreateTopic script = new CreateTopic();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        rejectOtherActions();
        wantedTopics(); // Report invalid options before connecting.
        common.nameCluster(common.client());

        try (Admin admin = common.admin()) {
            create(admin, this::report);
        }
        return OK;
    }

    // ---- Create the topics, and wait until they are in sync ----

    private static Map<String, KafkaFuture<Void>> createTopics(Admin admin, List<Wanted> all, int timeoutMs) {
        List<NewTopic> topics = all.stream().map(Wanted::toNewTopic).toList();
        return admin.createTopics(topics, new CreateTopicsOptions().timeoutMs(timeoutMs))
                .values();
    }

    /**
     * Creates the topics that the options name, by one request; passes on each layout once it is in sync. One that is
     * refused is reported when the others are done.
     */
    public void create(Admin admin, Consumer<Layout> each) throws InterruptedException {
        List<Wanted> all = wantedTopics();
        int ms = (int) common.timeout.toMillis(); // many may take long
        var asked = createTopics(admin, all, all.size() == 1 ? Math.min(ms, ATTEMPT_MS) : ms);
        List<Exit> refused = new ArrayList<>();
        for (Wanted wanted : all) {
            try {
                Creation creation = new Creation(admin, wanted, common.timeout, common.protocol());
                each.accept(creation.complete(asked.get(wanted.topic), ifNotExists));
            } catch (Exit e) {
                if (e.code != FAILED && e.code != USAGE) throw e; // the others would fail as well
                refused.add(e);
            }
        }
        if (refused.isEmpty()) return;
        refused.subList(1, refused.size()).forEach(other -> common.say("%s", other.getMessage()));
        throw refused.get(0);
    }

    /**
     * Creates a topic, or finds it as wanted, and waits until it has leaders and is in sync. Throws {@link Exit}: 1 it
     * exists with another layout, or there are too few brokers; 2 the cluster refuses the layout; 11 no active
     * controller; 15 not in sync in time.
     */
    public static Layout create(Admin admin, Wanted wanted, boolean ifNotExists, Duration timeout)
            throws InterruptedException {
        Creation creation = new Creation(admin, wanted, timeout, Endpoint.ANY);
        return creation.complete(creation.request(), ifNotExists);
    }

    /** One topic on its way from the first request to leaders that answer. */
    private static final class Creation {
        private final Admin admin;
        private final Wanted wanted;
        private final String securityProtocol;
        private final long start = System.nanoTime(), timeoutMs;

        Creation(Admin admin, Wanted wanted, Duration timeout, String securityProtocol) {
            this.admin = admin;
            this.securityProtocol = securityProtocol;
            this.wanted = wanted;
            timeoutMs = timeout.toMillis();
        }

        KafkaFuture<Void> request() {
            return createTopics(admin, List.of(wanted), attemptMs()).get(wanted.topic);
        }

        Layout complete(KafkaFuture<Void> asked, boolean ifNotExists) throws InterruptedException {
            Made made = createOrFind(asked);
            if (made != Made.CREATED) requireSameLayout();
            String existed = "Topic " + wanted.topic + " already exists with the requested layout."
                    + " Pass --if-not-exists to accept an existing topic.";
            if (made == Made.EXISTED && !ifNotExists) throw new Exit(FAILED, existed);
            List<Partition> partitions = awaitInSync();
            return new Layout(wanted.topic, made, partitions, wanted.configs, passedMs());
        }

        /**
         * Waits until the brokers agree: a full ISR, each leader answers for its partitions, and after that the layout
         * is still the same.
         */
        private List<Partition> awaitInSync() throws InterruptedException {
            List<Partition> seen = List.of();
            List<Partition> answered = null;
            String why = "Its layout keeps changing.";
            do {
                try {
                    seen = describe();
                    if (seen.equals(answered)) return seen;
                    answered = null;
                    if (seen.stream().allMatch(Partition::inSync)) {
                        askLeaders(seen);
                        answered = seen;
                        continue;
                    }
                } catch (RetriableException e) {
                    if (seen.isEmpty() && e instanceof org.apache.kafka.common.errors.TimeoutException) throw e;
                    why = seen.isEmpty()
                            ? e.getMessage()
                            : "The metadata shows a full ISR, but not every leader is responding.";
                }
                Thread.sleep(50);
            } while (!isOver());
            String behind =
                    seen.stream().filter(p -> !p.inSync()).map(Partition::state).collect(joining(", "));
            String late = "Topic " + wanted.topic + " still isn't in sync after " + timeoutMs + " ms. ";
            throw new Exit(MISSED, late + (behind.isEmpty() ? why : "It is waiting for " + behind + "."));
        }

        /** Returns the topic as one broker knows it, in the order of its partitions. */
        private List<Partition> describe() throws InterruptedException {
            List<String> topic = List.of(wanted.topic);
            TopicDescription found = ask(ms -> admin.describeTopics(topic, new DescribeTopicsOptions().timeoutMs(ms))
                    .topicNameValues()
                    .get(wanted.topic));
            return found.partitions().stream().map(Partition::of).toList(); // which Admin has sorted
        }

        private void askLeaders(List<Partition> partitions) throws InterruptedException {
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            for (Partition p : partitions) ends.put(new TopicPartition(wanted.topic, p.partition), OffsetSpec.latest());
            get(admin.listOffsets(ends, new ListOffsetsOptions().timeoutMs(attemptMs()))
                    .all());
        }

        private Map<String, String> configs() throws InterruptedException {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, wanted.topic);
            var configs = ask(ms -> admin.describeConfigs(List.of(topic), new DescribeConfigsOptions().timeoutMs(ms))
                    .all());
            Map<String, String> found = new HashMap<>();
            configs.get(topic).entries().forEach(entry -> found.put(entry.name(), entry.value()));
            return found;
        }

        /** Asks until the time is over: a broker may not know the topic yet, or not answer at all. */
        private <T> T ask(IntFunction<KafkaFuture<T>> question) throws InterruptedException {
            while (true) {
                try {
                    return get(question.apply(attemptMs()));
                } catch (RetriableException e) {
                    if (isOver()) throw e;
                    Thread.sleep(50);
                }
            }
        }

        /** Returns the answer, or throws the cluster's error; each call has its own time limit. */
        private static <T> T get(KafkaFuture<T> answer) throws InterruptedException {
            try {
                return answer.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof ApiException problem ? problem : new CompletionException(e.getCause());
            }
        }

        private Made createOrFind(KafkaFuture<Void> asked) throws InterruptedException {
            String failed = "Cannot create topic " + wanted.topic;
            for (boolean tried = false; ; tried = true) {
                try {
                    get(asked);
                    return Made.CREATED;
                } catch (TopicExistsException e) {
                    return tried ? Made.MAYBE : Made.EXISTED;
                } catch (InvalidReplicationFactorException e) {
                    String factor = " with replication factor " + wanted.replicationFactor;
                    throw new Exit(FAILED, failed + factor + ": " + brokers(e) + ".");
                } catch (AuthorizationException e) {
                    String needs = "Grant it CREATE on the topic or on the cluster, and DESCRIBE on the topic.";
                    throw new Exit(
                            FAILED, "The principal isn't authorized to create topic " + wanted.topic + ". " + needs);
                } catch (AuthenticationException e) {
                    throw e; // an InvalidConfigurationException for Kafka, but not of the topic
                } catch (InvalidConfigurationException
                        | InvalidPartitionsException
                        | InvalidReplicaAssignmentException e) {
                    throw new Exit(USAGE, failed + ": " + e.getMessage());
                } catch (RetriableException e) {
                    requireController(e, tried);
                    asked = request();
                }
            }
        }

        private void requireSameLayout() throws InterruptedException {
            String difference = wanted.difference(describe(), configs());
            if (!difference.isEmpty()) {
                String problem = "Topic " + wanted.topic + " already exists with a different layout: ";
                throw new Exit(FAILED, problem + difference + ".");
            }
        }

        /** Throws {@link Exit} 11 if the time is over, or if most nodes do not answer when they are asked again. */
        private void requireController(RetriableException e, boolean tried) throws InterruptedException {
            List<Node> nodes = nodes(e);
            List<Node> answering = nodes.stream()
                    .filter(n -> Endpoint.answers(n.host(), n.port(), 1000, securityProtocol))
                    .toList();
            boolean isMinority = tried && answering.size() * 2 <= nodes.size();
            if (answering.isEmpty() && isOver()) throw e;
            if (answering.isEmpty() || !isOver() && !isMinority) return;
            String within = isOver() ? " within " + timeoutMs + " ms" : "";
            String total = nodes.size() == 1 ? "1 node" : nodes.size() + " nodes";
            String which = (answering.size() == 1 ? "node " : "nodes ") + commas(ids(answering));
            String seen = "The command can reach " + answering.size() + " of " + total + " (" + which + ").";
            throw new Exit(
                    NO_CONTROLLER,
                    "No active controller responded" + within + " to the request to create topic " + wanted.topic + ". "
                            + seen + " The topic hasn't been created, but the request may still take effect later.");
        }

        private String brokers(ApiException why) throws InterruptedException {
            List<Node> nodes = nodes(why);
            String count = nodes.size() == 1 ? "1 broker is" : nodes.size() + " brokers are";
            return nodes.stream()
                    .map(node -> node.id() + (node.isFenced() ? " fenced" : ""))
                    .collect(joining(", ", count + " registered (", ")"));
        }

        /** Returns the registered brokers; if not even they are known, what led here is the answer. */
        private List<Node> nodes(ApiException why) throws InterruptedException {
            try {
                return ClusterNodes.brokers(admin, 2_000);
            } catch (ExecutionException unknown) {
                throw why;
            }
        }

        private long passedMs() {
            return (System.nanoTime() - start) / 1_000_000;
        }

        private boolean isOver() {
            return passedMs() >= timeoutMs;
        }

        private int attemptMs() {
            return (int) Math.max(200, Math.min(timeoutMs - passedMs(), ATTEMPT_MS));
        }
    }

    // ---- Requested and actual layouts ----

    /**
     * The layout that a topic should have. Configurations that are not named here are not compared.
     *
     * @param assignment the broker IDs of each partition, or an empty list to let the controller choose them
     */
    public record Wanted(
            String topic,
            int partitions,
            short replicationFactor,
            Map<String, String> configs,
            List<List<Integer>> assignment) {
        public Wanted(String topic, int partitions, short replicationFactor, Map<String, String> configs) {
            this(topic, partitions, replicationFactor, configs, List.of());
        }

        NewTopic toNewTopic() {
            if (assignment.isEmpty()) {
                return new NewTopic(topic, partitions, replicationFactor).configs(configs);
            }

            Map<Integer, List<Integer>> byPartition = new TreeMap<>();
            assignment.forEach(brokers -> byPartition.put(byPartition.size(), brokers));
            return new NewTopic(topic, byPartition).configs(configs);
        }

        /** Describes how an existing topic differs; empty when it does not. */
        String difference(List<Partition> found, Map<String, String> foundConfigs) {
            List<String> differences = new ArrayList<>();
            if (found.size() != partitions) {
                differences.add("the partition count is " + found.size() + " instead of " + partitions);
            }
            Set<Integer> factors = new TreeSet<>();
            found.forEach(partition -> factors.add(partition.replicas.size()));
            if (!factors.equals(Set.of((int) replicationFactor))) {
                differences.add("the replication factor is " + commas(factors) + " instead of " + replicationFactor);
            }
            List<List<Integer>> replicas =
                    found.stream().map(Partition::replicas).toList();
            if (!assignment.isEmpty() && !assignment.equals(replicas)) {
                differences.add("the replica assignment is " + replicas + " instead of " + assignment);
            }
            configs.forEach((key, value) -> {
                String existing = Objects.requireNonNullElse(foundConfigs.get(key), "undefined");
                if (!value.equals(existing)) differences.add(key + " is " + existing + " instead of " + value);
            });
            return String.join("; ", differences);
        }
    }

    public record Partition(int partition, int leader, List<Integer> replicas, List<Integer> isr) {
        static Partition of(TopicPartitionInfo info) {
            int leader = info.leader() == null ? -1 : info.leader().id();
            return new Partition(info.partition(), leader, ids(info.replicas()), ids(info.isr()));
        }

        boolean inSync() {
            return leader >= 0 && isr.size() == replicas.size();
        }

        Map<String, Object> fields() {
            return new TreeMap<>(Map.of("partition", partition, "leader", leader, "replicas", replicas, "isr", isr));
        }

        String state() {
            String led = leader < 0 ? "no leader" : "leader " + leader;
            return "partition " + partition + " (" + led + ", ISR " + commas(isr) + " of " + commas(replicas) + ")";
        }
    }

    /** How a topic came to be; MAYBE: it exists after an attempt without an answer, which may have created it. */
    enum Made {
        CREATED,
        EXISTED,
        MAYBE
    }

    /** A topic that is in sync, and how long that took. */
    public record Layout(String topic, Made made, List<Partition> partitions, Map<String, String> configs, long ms) {
        /** Returns whether the cluster said so to this command. */
        boolean created() {
            return made == Made.CREATED;
        }

        String sentence() {
            String beginning = created() ? "Created topic " + topic : "Found topic " + topic;
            if (made == Made.MAYBE) beginning = "Topic " + topic + " is ready";
            return beginning + ". All replicas were in sync after " + ms + " ms.";
        }

        Object[] fields() {
            var each = partitions.stream().map(Partition::fields).toList();
            return new Object[] {"topic", topic, "created", created(), "configs", configs, "partitions", each, "ms", ms
            };
        }
    }

    // ---- Options ----

    private void rejectOtherActions() {
        String scope = "create-topic only creates topics. ";
        if (modifies) {
            throw new Exit(USAGE, scope + "For --delete and --alter, use Apache Kafka's kafka-topics.sh.");
        }
        if (inspects) {
            throw new Exit(
                    USAGE,
                    scope + "For --describe and --list, use Apache Kafka's kafka-topics.sh. You can also run './jbang"
                            + " watch-isr --once' to list the topics and count their in-sync replicas.");
        }
    }

    List<Wanted> wantedTopics() {
        List<List<Integer>> assignment = replicaAssignment == null ? List.of() : parseAssignment();
        int partitionCount = assignment.isEmpty() ? partitions : assignment.size();
        short replicaCount = assignment.isEmpty()
                ? replicationFactor
                : (short) assignment.get(0).size();
        return topics().stream()
                .distinct()
                .map(topic -> new Wanted(topic, partitionCount, replicaCount, configs, assignment))
                .toList();
    }

    /** Returns the topics, given as arguments or options. Throws {@link Exit} 2 if both were used and differ. */
    private List<String> topics() {
        if (topics.isEmpty()) {
            return byOption.isEmpty() ? List.of("test_topic") : List.copyOf(byOption);
        }
        if (!byOption.isEmpty() && !byOption.equals(new LinkedHashSet<>(topics))) {
            String both = "The arguments (" + String.join(", ", topics) + ") and --topic ("
                    + String.join(", ", byOption) + ")";
            throw new Exit(USAGE, both + " specify different topics. Use either arguments or --topic.");
        }
        return topics;
    }

    /** Returns the broker IDs of each partition. */
    private List<List<Integer>> parseAssignment() {
        var parsed = common.spec.commandLine().getParseResult();
        if (parsed.hasMatchedOption("--partitions") || parsed.hasMatchedOption("--replication-factor")) {
            throw new Exit(USAGE, "--replica-assignment can't be combined with --partitions or --replication-factor.");
        }

        List<List<Integer>> assignment = new ArrayList<>();
        for (String partition : replicaAssignment.replace(" ", "").split(",", -1)) {
            if (!partition.matches("\\d{1,9}(:\\d{1,9})*")) {
                throw new Exit(USAGE, "'" + replicaAssignment + "' is not a replica assignment such as 1:2,2:3.");
            }
            assignment.add(
                    Arrays.stream(partition.split(":")).map(Integer::valueOf).toList());
        }
        return assignment;
    }

    // ---- Output ----

    private void report(Layout layout) {
        common.say("%s", layout.sentence());
        common.emit("topic", layout.fields());
        if (!common.json) {
            print(layout);
        }

        boolean isDefaultTopic = topics.isEmpty() && byOption.isEmpty();
        if (isDefaultTopic && layout.created() && !Common.isLab(common.bootstrapServer)) {
            sayHowToRemove(layout.topic);
        }
    }

    private void sayHowToRemove(String topic) {
        String config = common.commandConfig == null ? "" : " --command-config " + common.commandConfig;
        String at = common.bootstrapServer + config + " --delete --topic " + topic;
        common.say(
                "You didn't specify a topic, so the default topic was created. To delete it, use the tool from an"
                        + " Apache Kafka installation: kafka-topics.sh --bootstrap-server %s",
                at);
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static String commas(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(joining(","));
    }

    private boolean hasHeading; // above the first topic, which need not be the first that was named

    private void print(Layout layout) {
        if (!hasHeading) print("TOPIC", "PARTITION", "LEADER", "REPLICAS", "ISR");
        hasHeading = true;
        for (Partition p : layout.partitions)
            print(layout.topic, p.partition, p.leader, commas(p.replicas), commas(p.isr));
    }

    /** Prints a row; the topic has a column only if there are several. */
    private void print(Object topic, Object... cells) {
        if (topics().size() > 1) {
            int width = topics().stream().mapToInt(String::length).max().orElse(0);
            common.out.printf(Locale.ROOT, "%-" + (Math.max(5, width) + 2) + "s", topic);
        }
        common.out.printf(Locale.ROOT, "%-10s %-7s %-12s %s%n", cells);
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
            Numbers.registerConverters(line);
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

    // ---- Common to the steps that take numbers. Edit in scripts/lib/core/cli. ----

    /** Parses numbers in common notations, such as 1,000,000, 1_000_000, 1e6 or 100k, and rejects ambiguous ones. */
    public static final class Numbers {
        /** Makes all numeric options of the command line accept these notations. */
        public static void registerConverters(CommandLine commandLine) {
            for (var type : List.of(long.class, Long.class)) {
                commandLine.registerConverter(type, Numbers::parseLong);
            }
            for (var type : List.of(int.class, Integer.class)) {
                commandLine.registerConverter(type, Numbers::parseInt);
            }
            for (var type : List.of(double.class, Double.class)) {
                commandLine.registerConverter(type, Numbers::parseDouble);
            }
        }

        public static long parseLong(String text) {
            // Depending on the user's locale, 100.000 means either one hundred or one hundred thousand.
            if (text.matches("\\d{1,3}(\\.\\d{3})+")) {
                throw new TypeConversionException("'" + text + "' is ambiguous. Write the number without a period");
            }

            try {
                return new BigDecimal(normalize(text)).longValueExact();
            } catch (ArithmeticException | NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a whole number");
            }
        }

        private static int parseInt(String text) {
            long value = parseLong(text);
            if (value != (int) value) {
                throw new TypeConversionException("'" + text + "' is too large");
            }
            return (int) value;
        }

        private static double parseDouble(String text) {
            try {
                return Double.parseDouble(normalize(text));
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a number");
            }
        }

        /** Removes thousands separators, and replaces the suffixes k and M with exponents. */
        private static String normalize(String text) {
            boolean hasSeparators = text.matches("[1-9]\\d{0,2}([,_' ]\\d{3})+");
            String number = hasSeparators ? text.replaceAll("\\D", "") : text.strip();
            return number.replaceFirst("(?i)(?<=\\d) ?k$", "e3").replaceFirst("(?i)(?<=\\d) ?m$", "e6");
        }
    }
    // ---- End of Numbers. ----
}
