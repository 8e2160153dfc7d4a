///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS com.github.docker-java:docker-java-core:3.7.1
//DEPS com.github.docker-java:docker-java-transport-zerodep:3.7.1
//DEPS org.slf4j:slf4j-simple:1.7.36
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Kills, stops, pauses or disconnects a node

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.*;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.*;
import com.github.dockerjava.core.*;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import com.sun.security.auth.module.UnixSystem;
import java.io.*;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.nio.file.attribute.*;
import java.security.NoSuchAlgorithmException;
import java.time.*;
import java.time.format.DateTimeFormatterBuilder;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.regex.*;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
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
 * Breaks nodes of a lab cluster on purpose, and with {@code --restore} (alias start-node) undoes what was done to them.
 * It first prints the impact, and refuses with exit 12 to lose the quorum or a partition without {@code --force}.
 *
 * <p>A {@link NodeRuntime} reaches the nodes: as processes, as containers, or by your own commands.
 * From "Common to the six steps" on, this file has what each step carries to run alone: a copy of scripts/lib/core/cli.
 */
@Command(
        name = "kill-node",
        header = {"./jbang kill-node controller --for 30s", "./jbang start-node all"},
        description = {
            "kill-node kills, stops, pauses or disconnects nodes. Before it injects a fault, it predicts the impact"
                    + " on the cluster. If the cluster would lose its quorum or a partition would go offline, the"
                    + " command changes nothing and exits with code 12. Use --force to inject the fault anyway.",
            "",
            "start-node restores nodes after any of these faults, and waits until they respond."
        },
        customSynopsis = {"kill-node [OPTION...] NODE...", "       start-node [OPTION...] NODE..."})
public class KillNode implements Callable<Integer> {
    public enum Mode {
        KILL("killed", "KILL"),
        STOP("stopped", "TERM"),
        PAUSE("paused", "STOP"),
        DISCONNECT("disconnected", ""), // by the links or Docker's network
        ISOLATE("isolated", ""); // from the other nodes, and not from clients
        final String state, signal;

        Mode(String state, String signal) {
            this.state = state;
            this.signal = signal;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum RuntimeKind {
        AUTO,
        EMBEDDED,
        DOCKER,
        EXTERNAL
    }

    private static final long QUORUM_QUERY_TIMEOUT_MS = 4_000;
    private static final int QUORUM_QUERY_ATTEMPTS = 4;
    private static final int MAX_LISTED_TOPICS = 10;
    private static final String LINKS_UNKNOWN = "The links between the remaining nodes can't be checked.";
    private static final String LINKED_CLUSTER = "a local cluster that was started with './jbang cluster up --links'";

    /** For clients that ask while nodes are paused: they give up soon and leave that node alone for a while. */
    public static final Object[] IMPATIENT = {
        "request.timeout.ms", 1000, "reconnect.backoff.ms", 3000, "reconnect.backoff.max.ms", 3000
    };

    /** A thread for each task: they wait for commands, or for an engine that hangs. */
    private static final Executor BACKGROUND = task -> new Thread(task).start();

    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description = {
                "A node ID such as 1, a name such as kafka01, or one of the following:",
                "controller  the active controller",
                "random      a random running node",
                "all         every node",
                "leader:TOPIC-PARTITION",
                "            the leader of a partition",
                "coordinator:GROUP",
                "            the coordinator of a consumer group",
                "transaction-coordinator:ID",
                "            the coordinator of a transactional ID"
            })
    public List<String> targets = List.of();

    @HelpLayout.Group("Faults")
    @Option(
            names = "--mode",
            paramLabel = "kill|stop|pause|disconnect|isolate",
            description = {
                "The fault to inject (default: kill):",
                "kill        Kill the process with SIGKILL.",
                "stop        Shut the node down cleanly, and wait until it has exited.",
                "pause       Suspend the process.",
                "disconnect  Cut the node off from the other nodes and from clients.",
                "isolate     Cut the node off from the other nodes, but not from clients.",
                "The disconnect and isolate modes require a cluster that was started with 'cluster up --links'. The"
                        + " disconnect mode also works on a Docker cluster."
            })
    public Mode mode = Mode.KILL;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "Restore the nodes after this long, or earlier if you press Ctrl-C.")
    Duration lasting;

    @Option(
            names = "--restore",
            description = "Restore the nodes instead of injecting a fault. Using this option is the same as running"
                    + " start-node.")
    public boolean restore;

    @Option(names = "--no-wait", description = "Don't wait for the restored nodes to respond.")
    public boolean noWait;

    @Option(names = "--dry-run", description = "Show what would happen, but change nothing.")
    public boolean dryRun;

    @Option(
            names = "--force",
            description = "Inject the fault even if the cluster would lose its quorum, a partition would go "
                    + "offline, or the impact is unknown.")
    public boolean force;

    @Mixin
    public Common common = new Common();

    @Mixin
    public Runtimes runtimes = new Runtimes(common);

    public final List<Target> broken = new CopyOnWriteArrayList<>(); // or being broken when an interrupt came
    public final Set<Integer> restored = ConcurrentHashMap.newKeySet();
    public Consumer<List<Effect>> forecast; // gets what a fault will do, before it is done; else it is printed

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        KillNode script = new KillNode();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        NodeRuntime runtime = runtime();
        announce(runtime);

        if (restore) {
            restoreNodes(runtime);
        } else if (lasting == null || dryRun) {
            breakNodes(runtime);
        } else {
            breakForAWhile(runtime);
        }

        if (dryRun) {
            common.say("Nothing was done.");
        }
        return OK;
    }

    /** Applies the fault to each target. @throws Exit 12 if it would lose the quorum or a partition without --force */
    public List<Done> breakNodes(NodeRuntime runtime) throws Exception {
        List<Target> known = runtime.nodes();
        List<Target> nodes = resolve(known);
        nodes.forEach(this::refuseIfAlreadyBroken);

        Impact impact = impact(known, ids(nodes), runtime.linkFaults());
        if (forecast != null) {
            forecast.accept(impact.effects);
        } else if (dryRun) {
            describeDryRun(nodes, impact);
        }
        if (dryRun) {
            return List.of();
        }

        runtime.require(mode);
        return inject(runtime, nodes, impact);
    }

    // ---- Ask Kafka which node has a role ----

    /** Returns the id of the node that has a role now. What is no role is an id or a name already. */
    private String idOf(String word) throws Exception {
        if (word.equals("controller")) return "" + controller();
        int colon = word.indexOf(':');
        if (colon < 0) return word;
        String of = word.substring(colon + 1);
        try (Admin admin = common.admin(IMPATIENT)) {
            return switch (word.substring(0, colon)) {
                case "leader" -> leader(admin, of);
                case "coordinator" -> coordinator(admin, of).idString();
                case "transaction-coordinator" -> {
                    var transactions = admin.describeTransactions(List.of(of));
                    yield "" + transactions.description(of).get().coordinatorId();
                }
                default -> throw new Exit(USAGE, "'" + word + "' isn't a known role. See --help for the list.");
            };
        } catch (ExecutionException e) {
            if (e.getCause() instanceof org.apache.kafka.common.errors.TimeoutException) throw e;
            boolean isUnknownTopic = e.getCause() instanceof UnknownTopicOrPartitionException;
            String reason = isUnknownTopic ? "The topic doesn't exist." : Common.reason(e);
            throw new Exit(USAGE, "Couldn't find '" + word + "'. " + reason);
        }
    }

    /** Returns the active controller. With ZooKeeper, describeCluster() names it; with KRaft, that is any broker. */
    private int controller() throws Exception {
        int leader = Quorum.ask(common, common.timeout.toMillis(), List.of()).leader;
        if (leader == ImpactModel.NONE)
            throw new Exit(NO_CONTROLLER, "No active controller was found. Run './jbang find-controller' for details.");
        if (leader != ImpactModel.ZOOKEEPER) return leader;
        try (Admin admin = common.admin(IMPATIENT)) {
            return admin.describeCluster().controller().get().id();
        }
    }

    private static String leader(Admin admin, String name) throws Exception {
        String topic = name.replaceFirst("-\\d+$", "");
        var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
        for (TopicPartitionInfo partition : topics.get(topic).partitions()) {
            boolean isMeant = name.equals(topic + "-" + partition.partition());
            if (isMeant && partition.leader() != null) return partition.leader().idString();
        }
        throw new Exit(USAGE, "'" + name + "' has no leader, or isn't a partition in the form TOPIC-NUMBER.");
    }

    /** The admin client describes each type of group with a different request. */
    public static Node coordinator(Admin admin, String group) throws ExecutionException, InterruptedException {
        List<String> ids = List.of(group);
        try {
            return admin.describeConsumerGroups(ids).all().get().get(group).coordinator();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                throw e;
            }

            var streams = admin.describeStreamsGroups(ids)
                    .all()
                    .thenApply(found -> found.get(group).coordinator());
            var share = admin.describeShareGroups(ids)
                    .all()
                    .thenApply(found -> found.get(group).coordinator());
            return Stream.of(streams, share)
                    .map(future -> future.toCompletionStage()
                            .exceptionally(other -> null)
                            .toCompletableFuture()
                            .join())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElseThrow(() -> e);
        }
    }

    public List<Target> resolve(List<Target> known) throws Exception {
        Set<Target> chosen = new LinkedHashSet<>();
        var all = targets.stream().flatMap(w -> w.equals("-") ? new Scanner(System.in, UTF_8).tokens() : Stream.of(w));
        for (String word : all.toList()) {
            switch (word) {
                case "all" -> chosen.addAll(known);
                case "random" -> {
                    List<Target> free = new ArrayList<>(known);
                    free.removeIf(node -> chosen.contains(node) || isGoneOrReplaced(node));
                    Collections.shuffle(free);
                    free.stream().findFirst().ifPresent(chosen::add);
                }
                default -> chosen.add(named(idOf(word), known));
            }
        }
        if (chosen.isEmpty())
            throw new Exit(USAGE, "Specify a node by its ID, name or role, such as 1 or controller. See --help.");
        return List.copyOf(chosen);
    }

    private Target named(String idOrName, List<Target> known) throws Exception {
        // A host may have a name like the lab's: kafka-1 need not be node 1.
        var there =
                known.stream().filter(n -> n.host.equalsIgnoreCase(idOrName)).toList();
        if (there.size() == 1) return there.get(0);
        for (Target node : known) if (NodeName.toId(idOrName).equals("" + node.id)) return node;
        // Nobody lists a dedicated controller without a quorum, or a dead broker before Kafka 4.0.
        if (restore && idOrName.matches("\\d{1,9}") && known.stream().allMatch(n -> n.state.equals("unknown")))
            return External.target(Integer.parseInt(idOrName), "", -1, "controller");
        if (known.stream().allMatch(n -> n.state.equals("unknown")) && hasReplicas(NodeName.toId(idOrName)))
            throw new Exit(
                    FAILED,
                    "The cluster doesn't list node " + idOrName
                            + ", although replicas are assigned to it. The node is down or lacks the listener that you"
                            + " connected to.");
        String nodes = known.stream().map(n -> n.id + " (" + n.name + ")").collect(joining(", "));
        throw new Exit(USAGE, "There is no node '" + idOrName + "'. The nodes are " + nodes + ".");
    }

    private boolean hasReplicas(String id) throws Exception {
        try (Admin admin = common.admin(IMPATIENT)) {
            var topics = admin.describeTopics(admin.listTopics().names().get()).allTopicNames();
            var partitions = topics.get().values().stream().flatMap(topic -> topic.partitions().stream());
            return partitions.anyMatch(p -> p.replicas().stream().anyMatch(node -> id.equals(node.idString())));
        }
    }

    // ---- Ask Kafka what the fault would do ----

    /** Asks the same of the cluster without those who are dead already, and without these nodes as well. */
    private Impact impact(List<Target> known, List<Integer> nodes, Optional<ImpactModel.LinkFaults> links)
            throws Exception {
        List<Integer> before = ids(known.stream().filter(this::isGoneOrReplaced).toList());
        Quorum quorum = queryQuorum(known, before);
        ImpactModel now =
                quorum.model(links.orElse(ImpactModel.LinkFaults.NONE)).without(before);
        ImpactModel after = now.without(nodes);

        List<Effect> effects = new ArrayList<>(List.of(quorumEffect(after)));
        if (links.isEmpty() && after.hasQuorum() && after.controller() != ImpactModel.ZOOKEEPER) {
            effects.add(new Effect(LINKS_UNKNOWN, false, "links-unknown", List.of()));
        }

        try (Admin admin = common.admin(IMPATIENT)) {
            List<Integer> brokers = ids(known.stream()
                    .filter(node -> node.isBroker() && !before.contains(node.id))
                    .toList());
            Topics topics = Topics.query(admin, brokers, nodes);
            effects.addAll(topics.effects(now, after));
        } catch (ExecutionException e) {
            effects.add(Effect.unknown("" + e.getCause().getMessage()));
        }
        return new Impact(effects, quorum.leader);
    }

    /**
     * A client can spend a whole attempt on a paused node that isn't fenced yet. So the query is repeated if a node is
     * gone although a majority of the voters is left.
     */
    private Quorum queryQuorum(List<Target> known, List<Integer> gone) throws Exception {
        List<Integer> voters = ids(known.stream().filter(Target::isVoter).toList());
        long votersLeft = voters.stream().filter(id -> !gone.contains(id)).count();
        int attempts = !gone.isEmpty() && votersLeft * 2 > voters.size() ? QUORUM_QUERY_ATTEMPTS : 1;

        long timeoutMs = Math.min(QUORUM_QUERY_TIMEOUT_MS, common.timeout.toMillis());
        long deadline = System.nanoTime() + common.timeout.toNanos();
        Quorum quorum;
        do {
            quorum = Quorum.ask(common, timeoutMs, known);
        } while (quorum.leader == ImpactModel.NONE && --attempts > 0 && System.nanoTime() < deadline);
        return quorum;
    }

    /** The metadata quorum. The leader is an ID, or one of the constants of {@link ImpactModel}. */
    record Quorum(Collection<Target> voters, Collection<Integer> caughtUp, int leader) {
        /** Asks with a client of its own: it leaves a broker alone for a while that did not answer this. */
        static Quorum ask(Common common, long timeoutMs, List<Target> known) throws Exception {
            try (Admin admin = common.admin(IMPATIENT)) {
                var options = new DescribeMetadataQuorumOptions().timeoutMs((int) timeoutMs);
                return of(admin.describeMetadataQuorum(options).quorumInfo().get());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnsupportedVersionException)
                    return new Quorum(List.of(), List.of(), ImpactModel.ZOOKEEPER);
                // The login or a right is missing, not the quorum.
                if (e.getCause() instanceof ApiException answer && !(answer instanceof RetriableException)) throw e;
                List<Target> voters = known.stream().filter(Target::isVoter).toList();
                return new Quorum(voters, ids(voters), ImpactModel.NONE);
            }
        }

        private static Quorum of(QuorumInfo quorum) {
            Map<Integer, Target> voters = new TreeMap<>();
            for (var voter : quorum.voters())
                voters.put(voter.replicaId(), External.target(voter.replicaId(), "", -1, "controller"));
            quorum.nodes().forEach((id, node) -> { // none before Kafka 3.9
                for (var at : node.endpoints())
                    voters.replace(id, External.target(id, at.host(), at.port(), "controller"));
            });
            return new Quorum(voters.values(), Voters.caughtUp(quorum), quorum.leaderId());
        }

        ImpactModel model(ImpactModel.LinkFaults links) {
            List<Integer> voterIds = voters.stream().map(Target::id).toList();
            return new ImpactModel(voterIds, caughtUp, leader, Set.of(), Set.of(), links);
        }
    }

    /**
     * The topics that the principal can describe.
     *
     * @param minIsrs the min ISR of each topic
     * @param gaps the effects that describe missing evidence
     */
    record Topics(Collection<TopicDescription> topics, Map<String, Integer> minIsrs, MinIsrCap cap, List<Effect> gaps) {
        /** Queries the topics, and checks that none is hidden on the nodes that are about to fail. */
        static Topics query(Admin admin, List<Integer> liveBrokers, List<Integer> failing)
                throws ExecutionException, InterruptedException {
            // Kafka silently omits the topics that the principal can't describe, but it lists their log directories.
            Set<String> hidden = topicsOnDisk(
                    admin, liveBrokers.stream().filter(failing::contains).toList());
            Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            hidden.removeAll(names);

            List<Effect> gaps = new ArrayList<>();
            if (!hidden.isEmpty()) {
                String topics = hidden.size() + (hidden.size() == 1 ? " topic" : " topics");
                String sentence = "The impact on " + topics + " is unknown, because the principal lacks DESCRIBE.";
                gaps.add(new Effect(sentence, true, "hidden", List.of(hidden.size())));
            }

            Map<String, Integer> minIsrs = minIsrs(admin, names, liveBrokers, gaps);
            var topics = admin.describeTopics(names).allTopicNames().get().values();
            return new Topics(topics, minIsrs, minIsrCap(admin, topics, minIsrs), gaps);
        }

        private static Set<String> topicsOnDisk(Admin admin, List<Integer> brokers)
                throws ExecutionException, InterruptedException {
            return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                    .flatMap(logDirs -> logDirs.values().stream())
                    .flatMap(logDir -> logDir.replicaInfos().keySet().stream())
                    .map(partition -> partition.topic())
                    .collect(toCollection(TreeSet::new));
        }

        /** Any live broker may become a leader, so a topic without its own value gets the highest default. */
        private static Map<String, Integer> minIsrs(
                Admin admin, Set<String> names, List<Integer> liveBrokers, List<Effect> gaps)
                throws ExecutionException, InterruptedException {
            var resources = names.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name));
            var configs = admin.describeConfigs(resources.toList()).all().get();

            int highestDefault = 0;
            try {
                if (!configs.values().stream().allMatch(MinIsrSetting::isSetOnTopic)) {
                    highestDefault = MinIsrSetting.highestDefault(admin, liveBrokers);
                }
            } catch (ExecutionException e) {
                String sentence = "A broker may have a higher min ISR, because the brokers' settings couldn't be read.";
                gaps.add(new Effect(sentence, false, "defaults-unknown", List.of()));
            }

            Map<String, Integer> minIsrs = new HashMap<>();
            for (var topic : configs.entrySet()) {
                int floor = MinIsrSetting.isSetOnTopic(topic.getValue()) ? 0 : highestDefault;
                MinIsrSetting.of(topic.getValue())
                        .ifPresent(value -> minIsrs.put(topic.getKey().name(), Math.max(value, floor)));
            }
            return minIsrs;
        }

        /** Queries the brokers' version only if a topic's min ISR exceeds its number of replicas. */
        private static MinIsrCap minIsrCap(
                Admin admin, Collection<TopicDescription> topics, Map<String, Integer> minIsrs)
                throws InterruptedException {
            for (TopicDescription topic : topics) {
                int minIsr = minIsrs.getOrDefault(topic.name(), 0);
                for (TopicPartitionInfo partition : topic.partitions()) {
                    if (minIsr > partition.replicas().size() && partition.leader() != null) {
                        return MinIsrCap.query(admin, partition.leader().id(), (int) QUORUM_QUERY_TIMEOUT_MS);
                    }
                }
            }
            return MinIsrCap.UNKNOWN;
        }

        /** Returns the effect on the partitions, followed by anything that makes it uncertain. */
        List<Effect> effects(ImpactModel before, ImpactModel after) {
            Effect expected = effect(before, after);
            Effect worstCase = effect(before, after.withSlowLinksCut());

            List<Effect> effects = new ArrayList<>(List.of(expected));
            if (!worstCase.equals(expected)) {
                String sentence = "Slow links may stop writes to more partitions.";
                effects.add(new Effect(sentence, worstCase.isHarmful, "slow-links", List.of()));
            }
            effects.addAll(gaps);
            return effects;
        }

        private Effect effect(ImpactModel before, ImpactModel after) {
            int total = 0, under = 0, offline = 0;
            List<String> stopping = new ArrayList<>();
            for (TopicDescription topic : topics) {
                if (!minIsrs.containsKey(topic.name())) {
                    return Effect.unknown("the broker doesn't report min.insync.replicas");
                }

                int stopped = under + offline;
                for (TopicPartitionInfo partition : topic.partitions()) {
                    total++;
                    int wanted = cap.effectiveMinIsr(
                            minIsrs.get(topic.name()), partition.replicas().size());
                    int inSyncBefore = inSync(partition, before);
                    int inSyncAfter = inSync(partition, after);
                    if (inSyncBefore > 0 && inSyncAfter == 0) {
                        offline++;
                    } else if (inSyncBefore >= wanted && inSyncAfter < wanted) {
                        under++;
                    }
                }
                if (under + offline > stopped) stopping.add(topic.name());
            }
            boolean isOld = after.controller() == ImpactModel.NONE;
            String counts = describeCounts(total, under, offline)
                    + (isOld ? ", according to the last known metadata." : ".")
                    + describeStoppedWrites(stopping);
            String key = isOld ? "frozen" : "partitions";
            return new Effect(counts, offline > 0, key, List.of(total, under, offline), !stopping.isEmpty());
        }

        private static String describeCounts(int total, int underMinIsr, int offline) {
            return "Of " + total + (total == 1 ? " partition, " : " partitions, ")
                    + underMinIsr + (underMinIsr == 1 ? " falls" : " fall") + " under min ISR and "
                    + offline + (offline == 1 ? " goes" : " go") + " offline";
        }

        private static String describeStoppedWrites(List<String> topicNames) {
            if (topicNames.isEmpty()) {
                return "";
            }

            String listed =
                    topicNames.stream().sorted().limit(MAX_LISTED_TOPICS).collect(joining(", "));
            String noun = topicNames.size() == 1 ? " topic: " : " topics: ";
            return " Writes with acks=all stop in " + topicNames.size() + noun + listed + ".";
        }

        private static int inSync(TopicPartitionInfo partition, ImpactModel cluster) {
            return cluster.inSyncReplicas(
                    partition.leader() == null
                            ? ImpactModel.NONE
                            : partition.leader().id(),
                    partition.isr().stream().map(Node::id).toList(),
                    partition.replicas().stream().map(Node::id).toList());
        }
    }

    static Effect quorumEffect(ImpactModel after) {
        long leftCount = after.connectedVoters();
        List<Object> numbers = List.of(leftCount, after.voters().size());
        if (after.controller() == ImpactModel.ZOOKEEPER) {
            return new Effect("The cluster uses ZooKeeper, so it has no KRaft quorum.", false, "zookeeper", numbers);
        }
        if (after.voters().isEmpty()) {
            return new Effect("The active controller and the voters are unknown.", true, "no-voters", numbers);
        }

        String remaining =
                "With this fault, " + leftCount + " of " + after.voters().size() + " voters "
                        + (leftCount == 1 ? "remains" : "remain")
                        + (leftCount < after.remainingVoters().size() ? " connected despite the cut links" : "");
        if (after.controller() == ImpactModel.NONE) {
            return new Effect("No active controller was found. " + remaining + ".", true, "no-controller", numbers);
        }

        boolean holds = after.hasQuorum();
        if (holds && !after.withSlowLinksCut().hasQuorum()) {
            return new Effect(remaining + ", but slow links may cost the quorum.", true, "slow", numbers);
        }
        String sentence = remaining + ", so the quorum " + (holds ? "holds." : "is lost.");
        return new Effect(sentence, !holds, holds ? "holds" : "lost", numbers);
    }

    /** What a fault does, and whether that needs --force. For other languages: a key, and what its text is about. */
    public record Effect(String sentence, boolean isHarmful, String key, List<?> arguments, boolean stopsWrites) {
        Effect(String sentence, boolean isHarmful, String key, List<?> arguments) {
            this(sentence, isHarmful, key, arguments, false);
        }

        static Effect unknown(String reason) {
            String sentence = "The impact on partitions is unknown (" + reason + ").";
            return new Effect(sentence, true, "unknown", List.of(reason));
        }
    }

    /** The predicted effects of a fault, and the ID of the active controller before it. */
    private record Impact(List<Effect> effects, int activeController) {
        /** Returns a phrase such as "node 1 (kafka01), the active controller, and node 2 (kafka02)". */
        String describe(List<Target> nodes) {
            return nodes.stream()
                    .map(node -> node.label() + (node.id == activeController ? ", the active controller" : ""))
                    .collect(joining(", and "));
        }

        boolean isHarmful() {
            return effects.stream().anyMatch(Effect::isHarmful);
        }

        String sentences() {
            return effects.stream().map(Effect::sentence).collect(joining(" "));
        }
    }

    /** If no runtime knows the node's process, another Kafka node on its port means that the node is gone. */
    boolean isGoneOrReplaced(Target node) {
        return isGone(node, common.protocol()) || node.state.equals("unknown") && isAnother(node);
    }

    /** Returns whether the Kafka at a node's port does not list it. Behind a login or TLS, any Kafka counts as it. */
    boolean isAnother(Target node) {
        try {
            return node.isBroker()
                    && Endpoint.isAnotherNode(new Node(node.id, node.host, node.port), 1000, common.protocol());
        } catch (IOException | RuntimeException unknown) {
            return false;
        }
    }

    /** Returns whether a node is dead or does not respond, which the metadata learns only after seconds. */
    public static boolean isGone(Target node, String protocol) {
        return node.state.equals("unknown") ? isSilent(node, protocol) : !node.isRunning();
    }

    /** A dedicated controller's port may be closed to this machine: then its silence proves nothing. */
    private static boolean isSilent(Target node, String protocol) {
        try (Socket socket = new Socket()) {
            if (!node.isBroker()) socket.connect(new InetSocketAddress(node.host, node.port), 1000);
        } catch (ConnectException refused) {
            return true;
        } catch (IOException | IllegalArgumentException unknown) {
            return false;
        }
        return !Endpoint.answers(node.host, node.port, 1000, protocol);
    }

    private static List<Integer> ids(List<Target> nodes) {
        return nodes.stream().map(Target::id).toList();
    }

    // ---- Inject and undo the fault ----

    private List<Done> inject(NodeRuntime runtime, List<Target> nodes, Impact impact) throws Exception {
        String subject = impact.describe(nodes);
        if (!force && impact.isHarmful()) {
            String refusal = "Refused to " + mode + " " + subject + ". " + impact.sentences();
            throw new Exit(REFUSED, refusal + " Use --force to proceed anyway.");
        }

        // On someone else's cluster, the user must see the impact while there is still time to press Ctrl-C.
        boolean isOthers = runtime instanceof External && forecast == null;
        boolean explainsAfterwards = forecast == null && !isOthers && isReadByPerson();
        if (forecast == null && !explainsAfterwards) {
            common.say("About to %s %s. %s", mode, subject, impact.sentences());
        }

        if (common.events != null) new FileOutputStream(common.events, true).close(); // fails now, or nothing is broken
        if (isOthers && impact.effects.stream().anyMatch(Effect::stopsWrites)) leaveTimeForCtrlC();
        if (lasting != null) common.say("To undo the fault manually, run: %s", undoCommand(ids(nodes)));

        List<Done> done = new ArrayList<>();
        for (Target node : nodes) {
            done.add(breakNode(runtime, node, impact));
        }
        if (explainsAfterwards) {
            common.print(printable(impact.sentences()));
        }
        return done;
    }

    private Done breakNode(NodeRuntime runtime, Target node, Impact impact) throws Exception {
        broken.add(node);
        Instant at = runtime.fault(node, mode);
        printResult(node, mode.state, impact.describe(List.of(node)));
        common.emit(new FaultEvent(node.id, node.name, mode.toString(), runtime.name(), at));
        return new Done(node, at);
    }

    /** Breaks nodes until --for is over or Ctrl-C comes, and waits until that is undone. */
    private void breakForAWhile(NodeRuntime runtime) throws Exception {
        if (runtime instanceof External && runtimes.startCommand == null)
            throw new Exit(USAGE, "--for needs --start-command to restart the node.");
        common.patience = undoPatience(common.timeout);
        try {
            breakNodes(runtime);
            common.say("The fault will be undone in %.1f s. Press Ctrl-C to undo it now.", lasting.toMillis() / 1e3);
            Thread.sleep(lasting.toMillis());
        } finally {
            undoEach(runtime, broken);
            for (Target node : broken) common.say("Restored %s.", node.label());
        }
        if (!noWait) awaitBack(runtime, broken);
    }

    /** Undoes what was done to every target, and waits until each is back. */
    public void restoreNodes(NodeRuntime runtime) throws Exception {
        List<Target> known = runtime.nodes();
        List<Target> nodes = resolve(known);
        List<Target> notRunning = nodes.stream().filter(n -> !n.isRunning()).toList();
        if (notRunning.isEmpty()) {
            common.say("There is nothing to restore, because the selected nodes are already running.");
            known.stream()
                    .filter(node -> !node.isRunning())
                    .forEach(node -> common.say("However, %s is %s.", node.label(), node.state));
        }
        for (Target node : notRunning)
            if (dryRun) common.say("Would restore %s, which is %s.", node.label(), node.state);
        if (dryRun) return;
        undoEach(runtime, notRunning);
        if (!noWait) awaitBack(runtime, nodes);
        for (Target node : notRunning) {
            printResult(node, "restored", node.label());
        }
    }

    /** Tries each, side by side: a node may come back only when others do. An interrupt does not end a join(). */
    private void undoEach(NodeRuntime runtime, List<Target> nodes) {
        var undoing = nodes.stream().map(node -> CompletableFuture.supplyAsync(() -> undo(runtime, node), BACKGROUND));
        List<Exit> failures = new ArrayList<>();
        for (var each : undoing.toList()) each.join().ifPresent(failures::add);
        String why = failures.stream().map(Exit::getMessage).collect(joining(" "));
        if (!failures.isEmpty()) throw new Exit(failures.get(0).code, why);
    }

    /** Returns why a node could not be restored, if so. */
    private Optional<Exit> undo(NodeRuntime runtime, Target node) {
        try {
            Instant at = runtime.restore(node);
            restored.add(node.id);
            common.emit(new RestoredEvent(node.id, node.name, runtime.name(), at));
            return Optional.empty();
        } catch (Exception e) {
            Exit exit = common.exit(e);
            String state =
                    restored.contains(node.id) ? " was restored, but an error followed. " : " couldn't be restored. ";
            return Optional.of(new Exit(exit.code, node.name + state + exit.getMessage()));
        }
    }

    /** Waits until they answer: a broker that starts does so when it is registered and unfenced. */
    private void awaitBack(NodeRuntime runtime, List<Target> nodes) throws Exception {
        long deadline = System.nanoTime() + common.timeout.toNanos();
        for (Target node : nodes) {
            while (isSilent(node, common.protocol()) || runtime instanceof External && isAnother(node)) {
                NodeFile file = runtime instanceof Embedded here ? here.file(node) : null;
                if (file != null && file.process().isEmpty())
                    throw new Exit(FAILED, node.name + " exited unexpectedly. See its log: " + file.json.get("log"));
                waitBriefly(deadline, node.name + " to respond. A broker can't finish starting without a quorum");
            }
        }
    }

    /** Returns how long Ctrl-C waits for faults to be undone: a command may take its timeout, a container its grace. */
    public static Duration undoPatience(Duration timeout) {
        return timeout.multipliedBy(2).plusSeconds(90);
    }

    private void refuseIfAlreadyBroken(Target node) {
        if (List.of("down", mode.state).contains(node.state)) {
            String problem = node.name + " is already " + node.state + ".";
            throw new Exit(FAILED, problem + " To restore it, run './jbang start-node " + node.id + "'.");
        }
    }

    private void leaveTimeForCtrlC() throws Exception {
        if (!OperatingSystem.hasTerminal()) {
            return;
        }

        common.say("Press Ctrl-C within 5 s to cancel.");
        Thread.sleep(5_000);
    }

    // ---- Runtimes ----

    /** What runs the nodes, by the options or by looking. */
    public NodeRuntime runtime() throws Exception {
        return runtimes.choose();
    }

    /**
     * A node as its runtime knows it. @param port the one for clients, or a dedicated controller's; -1 when unknown
     * @param roles as in process.roles or empty  @param state running, stopping, down, unknown, or of a {@link Mode}
     */
    public record Target(int id, String name, String host, int port, String roles, String state) {
        boolean isBroker() {
            return !roles.equals("controller");
        }

        boolean isVoter() {
            return roles.contains("controller");
        }

        String label() {
            return "node " + id + " (" + name + ")";
        }

        public boolean isRunning() {
            return state.equals("running");
        }
    }

    /** @param at when the signal was sent or the command began; of a killed container, when the engine saw its end */
    public record Done(Target node, Instant at) {}

    /** Reaches nodes from outside Kafka. A fault and its undoing return when they happened, as the runtime knows it. */
    public interface NodeRuntime {
        default String name() {
            return getClass().getSimpleName().toLowerCase(Locale.ROOT);
        }

        default RuntimeKind kind() {
            return RuntimeKind.valueOf(getClass().getSimpleName().toUpperCase(Locale.ROOT));
        }

        List<Target> nodes() throws Exception;

        /** Returns the faults of the links between nodes, or nothing if the runtime can't see the links. */
        default Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
            return Optional.of(ImpactModel.LinkFaults.NONE);
        }

        /** Refuses a mode that it does not have, before anything is done. */
        default void require(Mode mode) {}

        Instant fault(Target node, Mode mode) throws Exception;

        Instant restore(Target node) throws Exception;
    }

    /** What runs the nodes: the options that name it, and the runtime they lead to. */
    public static class Runtimes {
        @HelpLayout.Group("Access to the nodes")
        @Option(
                names = "--runtime",
                paramLabel = "auto|embedded|docker|external",
                description = "How the nodes run (default: auto). 'embedded' means local processes, 'docker' means"
                        + " Docker containers, and 'external' means a cluster that you control with your own commands."
                        + " 'auto' detects which kind of cluster is running.")
        public RuntimeKind where = RuntimeKind.AUTO;

        @Option(
                names = "--kill-command",
                paramLabel = "COMMAND",
                description = "The shell command that kraft-lab runs to inject a fault into a node of an external"
                        + " cluster. It can contain the placeholders {id}, {name}, {host} and {mode}.")
        public String killCommand;

        @Option(
                names = "--start-command",
                paramLabel = "COMMAND",
                description = "The shell command that kraft-lab runs to restore a node of an external cluster. It can"
                        + " contain the placeholders {id}, {name} and {host}.")
        public String startCommand;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "The data directory of the local cluster (default: $$KRAFT_LAB_HOME/cluster, or "
                        + "~/.kraft-lab/cluster if the variable isn't set).",
                defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
        public Path dataDir;

        private final Common common;

        Runtimes(Common common) {
            this.common = common;
        }

        /** Returns your own commands if any is given, else the runtime that has nodes here. */
        public NodeRuntime choose() throws Exception {
            if (where == RuntimeKind.EXTERNAL || killCommand != null || startCommand != null)
                return new External(common, killCommand, startCommand);
            boolean isDocker = where == RuntimeKind.DOCKER;
            NodeRuntime chosen = isDocker ? new Docker(common.timeout) : new Embedded(common.timeout, dataDir);
            if (where == RuntimeKind.AUTO && !isAlive(chosen.nodes())) chosen = dockerOr(chosen);
            List<Target> nodes = chosen.nodes();
            String none = "No local cluster was found. Start one with './jbang cluster up', or use --runtime docker or"
                    + " --kill-command.";
            if (isDocker)
                none = "The lab's containers don't exist. Start them with 'docker compose -f compose/compose.yaml up'.";
            if (nodes.isEmpty()) throw new Exit(UNREACHABLE, none);
            connectTo(nodes);
            return chosen;
        }

        /** Returns the containers if they live. Of two dead clusters the embedded one is meant, until cluster down. */
        private NodeRuntime dockerOr(NodeRuntime embedded) throws Exception {
            try {
                Docker docker = new Docker(common.timeout);
                return isAlive(docker.nodes()) || embedded.nodes().isEmpty() ? docker : embedded;
            } catch (Exit noEngine) {
                return embedded;
            }
        }

        private static boolean isAlive(List<Target> nodes) {
            return nodes.stream().anyMatch(node -> !node.state.equals("down"));
        }

        /** Connects to these nodes, and refuses another cluster: its controller may have the id of a node here. */
        private void connectTo(List<Target> nodes) throws IOException {
            boolean isOther = common.commandConfig != null || !common.bootstrapServer.equals(Common.LAB_NODES);
            Path own = dataDir.resolve("client.properties");
            if (!isOther && Files.exists(own)) common.commandConfig = own;
            common.client(); // takes the address of --command-config, if there is one
            var brokers = nodes.stream().filter(Target::isBroker);
            List<String> here = brokers.map(n -> n.host + ":" + n.port).toList();
            String given = common.bootstrapServer.replace("127.0.0.1", "localhost");
            if (!given.equals(Common.LAB_NODES) && Collections.disjoint(here, List.of(given.split("\\s*,\\s*"))))
                throw new Exit(
                        REFUSED,
                        given + " isn't the local cluster. To inject a fault into its nodes, specify --kill-command.");
            common.useOnly(String.join(",", here), common.commandConfig);
        }
    }

    /** The containers of the lab, running or not, for composite scripts. @throws Exit 10 when no engine answers */
    public static List<Target> containers() {
        return new Docker(Duration.ofSeconds(30)).nodes();
    }

    /** Waits a moment. @throws Exit 15 when the time is over */
    private static void waitBriefly(long deadline, String awaited) throws InterruptedException {
        if (System.nanoTime() > deadline)
            throw new Exit(MISSED, "Timed out (--timeout) while waiting for " + awaited + ".");
        Thread.sleep(20);
    }

    /** Starts a process with its output in a file, so that it never waits for a reader. */
    private static Process launch(List<String> command, File output) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).redirectInput(OperatingSystem.NULL_DEVICE);
        return process.redirectOutput(ProcessBuilder.Redirect.appendTo(output)).start();
    }

    /** Nodes started by cluster up: signals to the process of node.json. */
    private record Embedded(Duration timeout, Path dataDir) implements NodeRuntime {
        public List<Target> nodes() throws IOException {
            List<Target> nodes = new ArrayList<>();
            FileFilter isNode = file -> Files.exists(file.toPath().resolve("node.json"), LinkOption.NOFOLLOW_LINKS);
            File[] folders = Objects.requireNonNullElse(dataDir.toFile().listFiles(isNode), new File[0]);
            Arrays.sort(folders);
            for (File folder : folders) nodes.add(new NodeFile(folder.toPath()).target());
            return nodes;
        }

        @Override
        public Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
            Path rules = dataDir.resolve("links/rules");
            return Optional.of(
                    Files.exists(rules)
                            ? ImpactModel.LinkFaults.parse(Files.readAllLines(rules))
                            : ImpactModel.LinkFaults.NONE);
        }

        private NodeFile file(Target node) throws IOException {
            return new NodeFile(dataDir.resolve(node.name));
        }

        public void require(Mode mode) {
            if (mode == Mode.STOP || mode == Mode.PAUSE) {
                OperatingSystem.requireSignals("--mode " + mode, true);
            }
            if (mode.signal.isEmpty() && !Files.exists(dataDir.resolve("links/rules"))) {
                String orDocker = mode == Mode.ISOLATE ? "" : "Docker, or ";
                throw new Exit(USAGE, "--mode " + mode + " needs " + orDocker + LINKED_CLUSTER + ".");
            }
        }

        public Instant fault(Target node, Mode mode) throws Exception {
            Instant at = locked(() -> file(node).apply(mode));
            switch (mode) {
                case KILL, STOP -> awaitEnd(node);
                case PAUSE -> {}
                case DISCONNECT, ISOLATE -> locked(() -> connect(node, mode));
            }
            return at;
        }

        /** Cuts a node off or connects it (null), by a file that the process of the links follows and copies. */
        private Path connect(Target node, Mode cut) throws Exception {
            Path rules = dataDir.resolve("links/rules"), applied = dataDir.resolve("links/applied");
            List<String> lines = Files.exists(rules) ? Files.readAllLines(rules) : List.of();
            List<String> changed = new ArrayList<>(lines);
            changed.removeAll(List.of("off " + node.id, "alone " + node.id));
            if (cut != null) changed.add((cut == Mode.ISOLATE ? "alone " : "off ") + node.id);
            if (changed.equals(lines)) return rules;
            OperatingSystem.rename(Files.write(dataDir.resolve("links/rules.new"), changed), rules);
            long deadline = System.nanoTime() + timeout.toNanos();
            while (!OperatingSystem.read(applied).lines().toList().equals(changed))
                waitBriefly(deadline, "the proxy between the nodes. Restart it with './jbang cluster up'");
            return rules;
        }

        private void awaitEnd(Target node) throws Exception {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (file(node).process().isPresent()) waitBriefly(deadline, node.name + " to exit");
        }

        public Instant restore(Target node) throws Exception {
            return locked(() -> {
                Instant at = Instant.now();
                NodeFile file = file(node);
                connect(node, null);
                if (List.of("running", "paused", "disconnected", "isolated").contains(file.state())) {
                    file.signal("CONT");
                } else {
                    file.signal("KILL"); // one that is stopping would end after it was "restored"
                    awaitEnd(node);
                    file.write("fault", file.json.get("fault")); // fails on a full disk, before a node runs unnoted
                    file.start();
                }
                file.write("fault", null);
                return at;
            });
        }

        /** Does it while no other script starts or signals nodes of this folder: cluster holds the same lock. */
        private <T> T locked(Callable<T> action) throws Exception {
            long deadline = System.nanoTime() + timeout.toNanos();
            Path lock = dataDir.resolve("lock");
            synchronized (KillNode.class) {
                try (FileChannel channel = FileChannel.open(lock, WRITE, CREATE, LinkOption.NOFOLLOW_LINKS)) {
                    while (isHeld(channel)) waitBriefly(deadline, "another command to finish in " + dataDir);
                    return action.call();
                }
            }
        }
    }

    /** Returns whether another process, or another part of this one, holds the lock; else takes it. */
    private static boolean isHeld(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() == null;
        } catch (OverlappingFileLockException heldHere) {
            return true;
        }
    }

    /** What cluster up noted of a node: a command to run and a pid to signal, so nobody else may have written it. */
    private static class NodeFile {
        private final Path folder;
        private final Map<String, Object> json;

        NodeFile(Path folder) throws IOException {
            this.folder = folder;
            Path file = folder.resolve("node.json");
            for (Path path : List.of(folder.getParent().toRealPath(), folder, file)) requireOurs(path);
            json = JSON.std.mapFrom(OperatingSystem.read(file));
        }

        /** Refuses a file that others can write. What the umask left open to the group is closed to it. */
        private void requireOurs(Path path) throws IOException {
            if (WindowsAcl.governs(path)) {
                WindowsAcl.requirePrivate(path);
                return;
            }

            var file = Files.readAttributes(path, "unix:uid,mode,isSymbolicLink", LinkOption.NOFOLLOW_LINKS);
            Path self = Path.of("/proc/self"); // of a user without a name, UnixSystem says 0, which is root
            Object user = Files.exists(self) ? Files.getAttribute(self, "unix:uid") : (int) new UnixSystem().getUid();
            boolean isMarked = folder.toFile().list((in, name) -> name.startsWith(".kraft-lab")).length > 0;
            int permissions = (Integer) file.get("mode"), forbidden = isMarked ? 0002 : 0022;
            boolean isLink = file.get("isSymbolicLink").equals(true);
            if (isLink || !file.get("uid").equals(user) || (permissions & forbidden) != 0)
                throw new Exit(
                        REFUSED,
                        path
                                + " must be owned by you, must not be writable by other users, and must not be a"
                                + " symbolic link.");
            if ((permissions & 0020) != 0) Files.setAttribute(path, "unix:mode", permissions & ~0020);
        }

        Target target() {
            String roles = "" + json.getOrDefault("roles", "broker,controller");
            int port = (Integer) json.get("port");
            return new Target((Integer) json.get("id"), (String) json.get("name"), "localhost", port, roles, state());
        }

        String state() {
            if (process().isEmpty()) return "down";
            if (!(json.get("fault") instanceof Map<?, ?> fault)) return "running";
            var states = Map.of("pause", "paused", "disconnect", "disconnected", "isolate", "isolated");
            return states.getOrDefault(fault.get("mode"), "stopping");
        }

        /** Returns the process, if it is alive and the one that was started: the pid may have been reused since. */
        Optional<ProcessHandle> process() {
            Optional<ProcessHandle> process = ProcessHandle.of(((Number) json.get("pid")).longValue());
            return process.filter(p -> hasRecordedIdentity(p) || isOfEarlierRelease(p));
        }

        private boolean hasRecordedIdentity(ProcessHandle process) {
            Map<String, Object> identity = identity(process);
            return !identity.isEmpty() && json.entrySet().containsAll(identity.entrySet());
        }

        /** An earlier release noted no ticks: then the command tells, which names the node's folder. */
        private boolean isOfEarlierRelease(ProcessHandle process) {
            String arguments = String.join(", ", process.info().arguments().orElse(new String[0]));
            return json.get("startTicks") == null && ("" + json.get("command")).endsWith(", " + arguments + "]");
        }

        /**
         * Returns the boot ID and the start time in ticks, which a clock change doesn't affect. Without /proc, it
         * returns the start time that the kernel recorded. The map is empty if the process has exited or can't be
         * inspected.
         */
        private static Map<String, Object> identity(ProcessHandle process) {
            try {
                String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
                String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" "); // a name may have spaces
                // A killed node that nobody reaps is a zombie; until its last thread has ended, it holds its ports.
                if (fields[0].equals("Z") && fields[17].equals("1")) return Map.of();
                String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
                return Map.of("startTicks", JSON.std.anyFrom(fields[19]), "bootId", boot.strip());
            } catch (IOException notLinux) {
                Optional<Instant> started = process.info().startInstant();
                return started.isPresent() ? Map.of("started", started.get().toString()) : Map.of();
            }
        }

        /** Notes a fault and sends its signal; in this order, since restoring forgives a note of no fault. */
        Instant apply(Mode mode) throws Exception {
            write("fault", Map.of("mode", mode.toString(), "since", timestamp()));
            Instant at = Instant.now();
            if (mode == Mode.STOP) signal("CONT"); // a paused one would not end
            if (!mode.signal.isEmpty()) signal(mode.signal);
            return at;
        }

        void signal(String signal) throws Exception {
            Optional<ProcessHandle> process = process();
            if (process.isPresent()) {
                OperatingSystem.signal(process.get(), signal);
            }
        }

        /** Starts the node; what is noted of it is not written yet. */
        void start() throws IOException {
            File cut = folder.resolve("power-cut").toFile(); // of power-off
            if (new File(cut, "half-made.properties").exists())
                throw new Exit(
                        REFUSED,
                        "A power cut of this node was interrupted. To complete it, run power-off again. To revert it,"
                                + " run power-off with --undo.");
            // The last guard: a living broker holds a lock on its data, whatever node.json says of its process.
            Path lock = folder.resolve("data/.lock");
            try (FileChannel channel = Files.exists(lock) ? FileChannel.open(lock, WRITE) : null) {
                String down = Invocation.command("cluster", List.of("down", "--data-dir", "" + folder.getParent()));
                String used = "Another process is using " + folder + ". Stop that process with `" + down + "`.";
                if (channel != null && isHeld(channel)) throw new Exit(REFUSED, used);
            }
            boolean hasLinks = Files.exists(folder.resolveSibling("links/rules")); // then another process has the ports
            for (Object port : new LinkedHashSet<>(Arrays.asList(json.get("port"), json.get("controllerPort"))))
                if (port instanceof Integer number && !hasLinks) requireFree(number);
            // Without setsid, as on macOS, the node stays in this process group, so it has to ignore Ctrl-C.
            List<String> command = ((List<?>) json.get("command"))
                    .stream().map(Object::toString).toList();
            Process started = launch(OperatingSystem.ignoringCtrlC(command), new File((String) json.get("log")));
            json.put("pid", started.pid());
            json.put("started", Instant.now().toString());
            json.putAll(identity(started.toHandle()));
            Utils.delete(cut);
        }

        /** The node would end, and what answers there be taken for it. */
        private static void requireFree(int port) throws IOException {
            try (Socket other = new Socket()) {
                other.connect(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 1000);
                throw new Exit(
                        FAILED,
                        "Another program is using port " + port + ". Find it with '"
                                + OperatingSystem.portLookupCommand(port) + "' and stop it.");
            } catch (ConnectException free) {
                // as it should be
            }
        }

        void write(String key, Object value) {
            json.put(key, value);
            Path fresh = folder.resolve("node.json.new");
            try {
                JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).write(json, fresh.toFile());
                if (!WindowsAcl.governs(fresh)) {
                    Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
                }
                OperatingSystem.rename(fresh, folder.resolve("node.json"));
            } catch (IOException e) {
                throw new Exit(FAILED, "Cannot write " + fresh + ": " + e.getMessage() + ". Fix that first.");
            }
        }
    }

    /** The Docker engine that the docker command uses too. */
    public static class DockerEngine {
        public final URI uri;
        public final DockerClient engine;

        public DockerEngine(Duration timeout) {
            var settings = DefaultDockerClientConfig.createDefaultConfigBuilder();
            var config = settings.build();
            uri = config.getDockerHost();
            String current = "" + config.getDockerConfig().getCurrentContext();
            String context = System.getenv().getOrDefault("DOCKER_CONTEXT", current);
            // In place of a context that does not exist, docker-java silently takes the default engine.
            if (!settings.isDockerHostSetExplicitly() && !context.matches("|null|default"))
                throw new Exit(USAGE, "The Docker context '" + context + "' doesn't exist. See 'docker context ls'.");
            engine = ask(timeout, () -> {
                var http = new ZerodepDockerHttpClient.Builder().dockerHost(uri).sslConfig(config.getSSLConfig());
                return DockerClientImpl.getInstance(config, http.build());
            });
        }

        /** Asks in the background: docker-java has no time limit on a socket file. Ctrl-C waits for the answer. */
        public final <T> T ask(Duration limit, Supplier<T> question) {
            try {
                var answer = CompletableFuture.supplyAsync(question, BACKGROUND);
                return answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
            } catch (CompletionException e) {
                Throwable cause = e;
                while (cause.getCause() != null) cause = cause.getCause();
                String reason = Objects.requireNonNullElse(cause.getMessage(), "timed out");
                if (cause instanceof DockerException) throw new Exit(FAILED, "Docker rejected the request: " + reason);
                String none = "Cannot reach a Docker engine at " + uri + " (" + reason + ")";
                throw new Exit(UNREACHABLE, none + ". Start it, or set DOCKER_HOST (ssh:// isn't supported).");
            }
        }
    }

    /** Containers that compose made of the lab's file. They go by labels, since others may use the same name. */
    private static class Docker extends DockerEngine implements NodeRuntime {
        private static final String LABEL = "kraft-lab.node";

        private final Duration timeout;

        Docker(Duration timeout) {
            super(timeout);
            this.timeout = timeout;
        }

        private void act(SyncDockerCmd<?> command) {
            ask(timeout.plusSeconds(30), command::exec); // a node may take that long to stop (compose.yaml)
        }

        public List<Target> nodes() {
            var nodes = containers(LABEL).stream().map(this::target);
            return nodes.sorted(Comparator.comparing(Target::id)).toList();
        }

        private InspectContainerResponse container(Target node) {
            var found = containers(LABEL + "=" + node.id);
            if (found.isEmpty()) throw new Exit(FAILED, node.name + " has no container. Run 'docker compose up'.");
            return found.get(0);
        }

        private List<InspectContainerResponse> containers(String label) {
            var ours = List.of("com.docker.compose.project=kraft-lab", "com.docker.compose.oneoff=False", label);
            var list = engine.listContainersCmd().withShowAll(true).withLabelFilter(ours);
            return ask(timeout, () -> {
                var inspections = list.exec().stream().map(c -> engine.inspectContainerCmd(c.getId()));
                return inspections.map(InspectContainerCmd::exec).toList();
            });
        }

        private Target target(InspectContainerResponse container) {
            Map<String, String> labels = container.getConfig().getLabels();
            String name = labels.get("com.docker.compose.service");
            String roles = "";
            for (String variable : container.getConfig().getEnv())
                if (variable.startsWith("KAFKA_PROCESS_ROLES=")) roles = variable.split("=", 2)[1];
            // Published as the same port; LAB_HOST says where, if that is not the engine's machine.
            var ports = container.getHostConfig().getPortBindings().getBindings();
            int port = ports.isEmpty() ? -1 : ports.keySet().iterator().next().getPort();
            String host = Objects.requireNonNullElse(System.getenv("LAB_HOST"), "");
            if (host.isBlank()) host = uri.getScheme().equals("tcp") ? uri.getHost() : "localhost";
            String state = container.getNetworkSettings().getNetworks().isEmpty() ? "disconnected" : "running";
            if (container.getState().getPaused()) state = "paused";
            if (!container.getState().getRunning()) state = "down";
            return new Target(Integer.parseInt(labels.get(LABEL)), name, host, port, roles, state);
        }

        public void require(Mode mode) {
            if (mode == Mode.ISOLATE) {
                throw cannotIsolate();
            }
        }

        private static Exit cannotIsolate() {
            return new Exit(USAGE, "--mode isolate needs " + LINKED_CLUSTER + ".");
        }

        public Instant fault(Target node, Mode mode) {
            InspectContainerResponse container = container(node);
            String id = container.getId();
            var cut = engine.disconnectFromNetworkCmd().withContainerId(id);
            Instant at = Instant.now();
            SyncDockerCmd<?> command = switch (mode) {
                case KILL -> engine.killContainerCmd(id);
                case STOP -> engine.stopContainerCmd(id);
                case PAUSE -> engine.pauseContainerCmd(id);
                case DISCONNECT -> cut.withNetworkId(container.getHostConfig().getNetworkMode());
                case ISOLATE -> throw cannotIsolate();
            };
            act(command);
            if (mode != Mode.KILL) return at;
            // When the engine saw it end, unless its clock (of a virtual machine, say) is another.
            Instant end = Instant.parse(container(node).getState().getFinishedAt());
            return end.isBefore(at) || end.isAfter(Instant.now()) ? at : end;
        }

        /** Whatever was done to it, in whatever order. */
        public Instant restore(Target node) {
            InspectContainerResponse container = container(node);
            String id = container.getId();
            String network = container.getHostConfig().getNetworkMode();
            Instant at = Instant.now();
            if (container.getState().getPaused()) act(engine.unpauseContainerCmd(id));
            if (container.getNetworkSettings().getNetworks().isEmpty()) {
                // Disconnecting has taken the alias, by which the other nodes find it, and the published port.
                var alias = new ContainerNetwork().withAliases(node.name);
                var connect = engine.connectToNetworkCmd().withContainerId(id).withNetworkId(network);
                act(connect.withContainerNetwork(alias));
            }
            if (!container.getState().getRunning()) act(engine.startContainerCmd(id));
            return at;
        }
    }

    /** Any cluster, by the user's commands: its nodes are the brokers it lists and the voters of its quorum. */
    record External(Common common, String killCommand, String startCommand) implements NodeRuntime {
        public String name() {
            return "hooks"; // in events, as in earlier releases
        }

        @Override
        public Optional<ImpactModel.LinkFaults> linkFaults() {
            return Optional.empty();
        }

        public List<Target> nodes() throws Exception {
            Collection<Target> voters = Quorum.ask(common, Math.min(4000, common.timeout.toMillis()), List.of()).voters;
            Map<Integer, Target> nodes = new TreeMap<>();
            try (Admin admin = common.admin(IMPATIENT)) {
                List<Node> brokers = ClusterNodes.brokers(admin, (int) common.timeout.toMillis());
                for (Target voter : voters) nodes.put(voter.id, voter);
                if (voters.stream().allMatch(voter -> voter.host.isEmpty()))
                    for (Node n : Voters.parseSetting(configuredVoters(admin, brokers)))
                        nodes.put(n.id(), target(n.id(), n.host(), n.port(), "controller"));
                String other = nodes.isEmpty() ? "" : "broker"; // without a quorum, roles are unknown
                for (Node broker : brokers) {
                    String roles = nodes.containsKey(broker.id()) ? "broker,controller" : other;
                    nodes.put(broker.id(), target(broker.id(), broker.host(), broker.port(), roles));
                }
            }
            return List.copyOf(nodes.values());
        }

        static Target target(int id, String host, int port, String roles) {
            return new Target(id, String.format(Locale.ROOT, "kafka%02d", id), host, port, roles, "unknown");
        }

        /** Returns controller.quorum.voters as a broker has it, also without a quorum. */
        private String configuredVoters(Admin admin, Collection<Node> brokers) throws InterruptedException {
            for (Node broker : brokers) {
                // A request to a silent broker would make close() wait for minutes.
                if (!Endpoint.answers(broker.host(), broker.port(), 1000, common.protocol())) {
                    continue;
                }
                var resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
                try {
                    var configs = admin.describeConfigs(List.of(resource)).all().get();
                    ConfigEntry voters = configs.get(resource).get("controller.quorum.voters");
                    if (voters != null) return voters.value(); // Kafka 2 has none, nor have some other brokers
                } catch (ExecutionException silent) {
                    // another one may answer
                }
            }
            return "";
        }

        public void require(Mode mode) {
            if (killCommand == null) throw new Exit(USAGE, "To inject a fault, specify --kill-command.");
            if (mode != Mode.KILL && !killCommand.contains("{mode}"))
                throw new Exit(USAGE, "--mode needs a --kill-command that contains {mode}.");
        }

        public Instant fault(Target node, Mode mode) throws Exception {
            return run(filled(killCommand, node, mode.toString()), common.timeout);
        }

        public Instant restore(Target node) throws Exception {
            if (startCommand == null) throw new Exit(USAGE, "To start a node, specify --start-command.");
            return run(filled(startCommand, node, "start"), common.timeout);
        }

        /** Host names (letters, digits, dots, hyphens, underscores; no dot or hyphen first) and addresses. */
        private static final String HOST =
                "[A-Za-z0-9_][A-Za-z0-9._-]{0,252}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9][A-Za-z0-9._-]*)?";

        /** Fills in a node's values, which come from the cluster and go to a shell: -oProxyCommand=... is no host. */
        static String filled(String command, Target node, String mode) {
            if (node.id < 0 || command.contains("{host}") && !node.host.matches(HOST))
                throw new Exit(REFUSED, "Node " + node.id + " has no usable address. Use a command without {host}.");
            String named = command.replace("{id}", "" + node.id).replace("{name}", node.name);
            return named.replace("{host}", node.host).replace("{mode}", mode);
        }

        /** Runs a command, which breaks or starts a node. @return when it began */
        static Instant run(String line, Duration limit) throws Exception {
            File output = File.createTempFile("kraft-lab", ".log");
            Instant at = Instant.now();
            Process process = launch(OperatingSystem.inShell(line), output);
            try {
                boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
                if (ended && process.exitValue() == 0) return at;
                String how = ended ? "exited with code " + process.exitValue() : "didn't finish within --timeout";
                String said = new String(Files.readAllBytes(output.toPath()), UTF_8).strip();
                String end = said.substring(Math.max(0, said.length() - 500)).replaceAll("\\s*\\R\\s*", " / ");
                throw new Exit(ended ? 1 : MISSED, "'" + line + "' " + how + ": " + end);
            } finally {
                // A command that was given up must not break the node later on.
                List<ProcessHandle> started = OperatingSystem.descendants(process.toHandle());
                process.destroyForcibly();
                started.forEach(ProcessHandle::destroyForcibly);
                output.delete();
            }
        }
    }

    // ---- Output ----

    // These events use a subset of the fields of the records of the same names in scripts/lib/core/events.
    record FaultEvent(int node, String name, String mode, String runtime, Instant at) {}

    record RestoredEvent(int node, String name, String runtime, Instant at) {}

    private void announce(NodeRuntime runtime) {
        if (runtime instanceof External) {
            if (!dryRun) {
                common.nameCluster(common.client());
            }
        } else if (runtime instanceof Docker || !isReadByPerson()) {
            common.say("Runtime: " + runtime.name());
        }
    }

    private void describeDryRun(List<Target> nodes, Impact impact) {
        common.say("Would %s %s.", mode, impact.describe(nodes));
        common.say("%s", impact.sentences());
        if (!force && impact.isHarmful()) {
            common.say("This fault requires --force.");
        }
    }

    private void printResult(Target node, String pastParticiple, String subject) {
        if (isReadByPerson()) {
            String verb = Character.toUpperCase(pastParticiple.charAt(0)) + pastParticiple.substring(1);
            common.print(printable(verb + " " + subject + "."));
        } else if (!common.json) {
            common.out.println(printable(node.name) + " " + pastParticiple);
        }
    }

    /** A terminal gets sentences. A pipe gets one short line per node, such as "kafka01 killed". */
    private boolean isReadByPerson() {
        return !common.json && StandardStream.isTerminal(common.out);
    }

    /** Returns the start-node command for these nodes, with the options by which this script reaches them. */
    public String undoCommand(Collection<Integer> nodes) {
        List<String> arguments = new ArrayList<>();
        nodes.forEach(id -> arguments.add("" + id));
        for (String name : accessOptions()) {
            Object value = common.spec.findOption(name).getValue();
            if (value != null) {
                arguments.addAll(List.of(name, value.toString()));
            }
        }
        return Invocation.command("start-node", arguments);
    }

    /** Returns the names of the options that the user or the calling script has chosen to reach the nodes. */
    private List<String> accessOptions() {
        var parsed = common.spec.commandLine().getParseResult();
        List<String> names = new ArrayList<>(List.of("--bootstrap-server", "--command-config"));
        if (!parsed.originalArgs().isEmpty()) {
            names.addAll(List.of("--runtime", "--data-dir", "--start-command"));
            return parsed.matchedOptions().stream()
                    .map(option -> option.longestName())
                    .filter(names::contains)
                    .toList();
        }

        names.addAll(
                switch (runtimes.where) {
                    case EMBEDDED -> List.of("--runtime", "--data-dir");
                    case DOCKER -> List.of("--runtime");
                    case AUTO, EXTERNAL -> List.of("--start-command");
                });
        return names;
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

    // ---- Common to the steps that predict writes. Edit in scripts/lib/core/cli. ----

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
                    return fromSettings(admin, brokerId, timeoutMs);
                }
                return versions.maxVersion() >= FIRST_METADATA_VERSION_OF_3_7 ? CAPPED : UNCAPPED;
            } catch (ExecutionException e) {
                return UNKNOWN;
            }
        }

        private static MinIsrCap fromSettings(Admin admin, int brokerId, int timeoutMs)
                throws ExecutionException, InterruptedException {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(brokerId));
            var options = new DescribeConfigsOptions().timeoutMs(timeoutMs);
            Config settings =
                    admin.describeConfigs(List.of(broker), options).all().get().get(broker);

            if (settings.entries().isEmpty()) {
                return UNKNOWN;
            }
            return settings.get(SETTING_SINCE_3_7) == null ? UNCAPPED : CAPPED;
        }

        /** Returns how many in-sync replicas a write with acks=all needs. An unknown version counts as recent. */
        public int effectiveMinIsr(int configuredMinIsr, int replicaCount) {
            return this == UNCAPPED ? configuredMinIsr : Math.min(configuredMinIsr, replicaCount);
        }
    }
    // ---- End of MinIsrCap. ----

    // ---- Common to the steps that read min ISR. Edit in scripts/lib/core/cli. ----

    /**
     * Reads min.insync.replicas. Unless a topic has its own value, each leader applies its own default. That
     * default can differ between brokers, and it even overrides a cluster-wide dynamic value.
     */
    public static final class MinIsrSetting {
        private static final String NAME = "min.insync.replicas";

        /** Returns the value in the settings of a topic or a broker. A broker may omit it. */
        public static OptionalInt of(Config settings) {
            ConfigEntry entry = settings.get(NAME);
            boolean isNumber =
                    entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
            return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
        }

        /** Returns true if the topic has its own value, which is the same on every broker. */
        public static boolean isSetOnTopic(Config topicSettings) {
            ConfigEntry entry = topicSettings.get(NAME);
            return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        }

        /** Returns the highest default of these brokers, or 0 if none of them reports one. */
        public static int highestDefault(Admin admin, Collection<Integer> brokerIds)
                throws ExecutionException, InterruptedException {
            List<ConfigResource> brokers = brokerIds.stream()
                    .map(id -> new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id)))
                    .toList();
            return admin.describeConfigs(brokers).all().get().values().stream()
                    .flatMapToInt(settings -> of(settings).stream())
                    .max()
                    .orElse(0);
        }
    }
    // ---- End of MinIsrSetting. ----

    // ---- Common to the steps that predict an impact. Edit in scripts/lib/core/cli. ----

    /**
     * Predicts whether the quorum and the partitions keep working once the cluster has reacted to a loss of nodes. The
     * forecasts of health and kill-node both use this model.
     *
     * @param controller the active controller's ID, {@link #NONE} or {@link #ZOOKEEPER}
     * @param caughtUpVoters the voters that have the latest metadata. A voter that lags can't help to commit anything.
     * @param downVoters a combined node can vote while its broker is down, so the two roles are listed separately
     */
    public record ImpactModel(
            Collection<Integer> voters,
            Collection<Integer> caughtUpVoters,
            int controller,
            Collection<Integer> downVoters,
            Collection<Integer> downBrokers,
            LinkFaults links) {
        public static final int NONE = -1;

        /** The cluster has no metadata quorum, so the model assumes that it can always elect partition leaders. */
        public static final int ZOOKEEPER = -2;

        /** The connections that the first node opens to the second. The opposite direction is a separate link. */
        public record Link(int from, int to) {}

        /** The links between nodes that are cut, and those that are slow enough to cause timeouts. */
        public record LinkFaults(Set<Link> cut, Set<Link> slow) {
            public static final LinkFaults NONE = new LinkFaults(Set.of(), Set.of());

            /** This is far below every timeout of a local cluster. */
            private static final int MAX_HARMLESS_DELAY_MS = 200;

            /** Parses the lines of a local cluster's links/rules file. Rules for node 0 concern only the clients. */
            public static LinkFaults parse(List<String> rules) {
                Set<Link> cut = new HashSet<>();
                Set<Link> slow = new HashSet<>();
                List<Integer> nodes = new ArrayList<>();
                List<Integer> isolated = new ArrayList<>();
                for (String rule : rules) {
                    if (!rule.matches("[a-z]+ [1-9]\\d*( \\d+)*")) {
                        continue;
                    }

                    String[] words = rule.split(" ");
                    List<Integer> numbers =
                            Stream.of(words).skip(1).map(Integer::valueOf).toList();
                    switch (words[0]) {
                        case "node" -> nodes.add(numbers.get(0));
                        case "off", "alone" -> isolated.add(numbers.get(0));
                        case "cut" -> cut.add(new Link(numbers.get(0), numbers.get(1)));
                        case "slow" -> {
                            if (numbers.get(2) > MAX_HARMLESS_DELAY_MS) {
                                slow.add(new Link(numbers.get(0), numbers.get(1)));
                            }
                        }
                        default -> throw new IllegalArgumentException("unknown link rule: " + rule);
                    }
                }

                for (int node : isolated) {
                    nodes.stream()
                            .filter(other -> other != node)
                            .forEach(other -> cut.addAll(List.of(new Link(node, other), new Link(other, node))));
                }
                return new LinkFaults(cut, slow);
            }
        }

        /** Returns the model after these nodes have gone down in all of their roles. */
        public ImpactModel without(Collection<Integer> nodes) {
            return new ImpactModel(
                    voters, caughtUpVoters, controller, union(downVoters, nodes), union(downBrokers, nodes), links);
        }

        /** Returns the worst case, in which every request on a slow link times out. */
        public ImpactModel withSlowLinksCut() {
            LinkFaults worstCase = new LinkFaults(union(links.cut, links.slow), Set.of());
            return new ImpactModel(voters, caughtUpVoters, controller, downVoters, downBrokers, worstCase);
        }

        public boolean hasQuorum() {
            return controller == ZOOKEEPER || (controller != NONE && isMajority(connectedVoters()));
        }

        /** A voter with a cut link to the active controller doesn't follow it, but it can follow a new one. */
        public List<Integer> remainingVoters() {
            return voters.stream()
                    .filter(id -> (caughtUpVoters.contains(id) || isCut(id, controller)) && !downVoters.contains(id))
                    .toList();
        }

        /** Returns the size of the largest group of voters that can follow one controller. */
        public long connectedVoters() {
            if (keepsController()) {
                return support(controller);
            }
            return remainingVoters().stream().mapToLong(this::support).max().orElse(0);
        }

        /**
         * Returns how many replicas of a partition stay in sync, or 0 if the partition goes offline. If several
         * voters can win the election, this is the worst of the outcomes.
         *
         * @param leader the partition's leader, or a negative number if the metadata doesn't name one
         * @param replicas the replicas in the order of their assignment
         */
        public int inSyncReplicas(int leader, List<Integer> isr, List<Integer> replicas) {
            // Kafka replaces a leader with the first in-sync replica of the assignment.
            List<Integer> candidates = Stream.concat(Stream.of(leader), replicas.stream())
                    .filter(id -> isr.contains(id) && !downBrokers.contains(id))
                    .distinct()
                    .toList();
            if (!hasQuorum()) {
                return candidates.contains(leader) ? countFollowing(candidates) : 0;
            }

            // An ISR with several members has a leader. The metadata omits that leader if it lacks the client's
            // listener.
            if (leader < 0 && isr.size() <= 1) {
                return 0;
            }

            // A broker is fenced if it can't reach the active controller.
            return possibleControllers().stream()
                    .map(next ->
                            candidates.stream().filter(id -> !isCut(id, next)).toList())
                    .mapToInt(this::countFollowing)
                    .min()
                    .orElse(0);
        }

        /** Counts the first replica, which is the leader, and the replicas that can fetch from it. */
        private int countFollowing(List<Integer> replicas) {
            return (int)
                    replicas.stream().filter(id -> !isCut(id, replicas.get(0))).count();
        }

        private List<Integer> possibleControllers() {
            if (controller == ZOOKEEPER || keepsController()) {
                return List.of(controller);
            }
            return remainingVoters().stream()
                    .filter(id -> isMajority(support(id)))
                    .toList();
        }

        private boolean keepsController() {
            return controller >= 0 && !downVoters.contains(controller) && isMajority(support(controller));
        }

        /** Counts a controller and its followers. To win an election, it must also be able to request their votes. */
        private long support(int candidate) {
            return remainingVoters().stream()
                    .filter(id -> !isCut(id, candidate) && (candidate == controller || !isCut(candidate, id)))
                    .count();
        }

        private boolean isMajority(long voterCount) {
            return voterCount * 2 > voters.size();
        }

        private boolean isCut(int from, int to) {
            return links.cut.contains(new Link(from, to));
        }

        private static <T> Set<T> union(Collection<T> first, Collection<T> second) {
            Set<T> union = new HashSet<>(first);
            union.addAll(second);
            return union;
        }
    }
    // ---- End of ImpactModel. ----

    // ---- Common to the steps that take nodes. Edit in scripts/lib/core/cli. ----

    /** Converts node names to node IDs. */
    public static final class NodeName {
        /** Returns the ID in a name such as 1, kafka01, KAFKA1 or node1. Any other text is returned unchanged. */
        public static String toId(String text) {
            return text.replaceFirst("(?i)^(kafka|node)?0*(?=\\d{1,9}$)", "");
        }
    }
    // ---- End of NodeName. ----

    // ---- Common to the steps that control processes. Edit in scripts/lib/core/cli. ----

    /** Hides how Windows differs from Linux and macOS in starting processes, signaling them, and changing files. */
    public static final class OperatingSystem {
        /** Outside this class and the package core.os, ask for a capability instead of reading this constant. */
        public static final boolean IS_WINDOWS = File.separatorChar == '\\';

        /** This is /dev/null, or NUL on Windows. */
        public static final File NULL_DEVICE = ProcessBuilder.Redirect.DISCARD.file();

        private static final long FILE_IN_USE_TIMEOUT_NANOS = 5_000_000_000L;
        private static final long FILE_IN_USE_RETRY_MS = 20;

        private OperatingSystem() {}

        /** Returns true if a process can be paused or asked to shut down. Windows can only kill a process. */
        public static boolean hasSignals() {
            return !IS_WINDOWS;
        }

        /**
         * Refuses a fault that pauses a process or shuts it down cleanly, if this system can't inject it.
         *
         * @param fault names the fault at the start of a sentence
         */
        public static void requireSignals(String fault, boolean worksInDocker) {
            if (!hasSignals()) {
                throw new Exit(
                        USAGE,
                        fault + " needs a signal that Windows doesn't have. Windows can kill a process, but it can't"
                                + " pause one or shut it down cleanly. "
                                + (worksInDocker ? "Run the cluster in Docker, or run" : "Run")
                                + " kraft-lab in WSL 2.");
            }
        }

        /**
         * Sends a signal such as KILL, TERM, STOP or CONT, and returns false if that failed. This method ignores
         * interrupts, because a signal that undoes this one must not overtake it.
         */
        public static boolean signal(ProcessHandle process, String signal) throws IOException {
            if (IS_WINDOWS) {
                // No process is ever paused on Windows, so CONT has nothing to do.
                return signal.equals("KILL") ? process.destroyForcibly() : signal.equals("CONT");
            }

            ProcessBuilder kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(process.pid()));
            return kill.start().onExit().join().exitValue() == 0;
        }

        /** Returns the processes that a running process has started, directly or indirectly. */
        public static List<ProcessHandle> descendants(ProcessHandle parent) {
            if (!IS_WINDOWS) {
                return parent.descendants().toList();
            }

            // Windows keeps the ID of a parent that has exited, and soon gives that ID to another process. An
            // unrelated process can therefore look like a child, but then it is older than its supposed parent.
            Optional<Instant> parentStart = parent.info().startInstant();
            if (parentStart.isEmpty() || !parent.isAlive()) {
                return List.of();
            }

            List<ProcessHandle> descendants = new ArrayList<>();
            for (ProcessHandle child : parent.children().toList()) {
                if (!child.info().startInstant().orElse(Instant.MIN).isBefore(parentStart.get())) {
                    descendants.add(child);
                    descendants.addAll(descendants(child));
                }
            }
            return descendants;
        }

        /** Returns the command that runs a user's command line in the system's shell. */
        public static List<String> inShell(String line) {
            // With /s, cmd.exe removes the outer quotes and keeps all others.
            return IS_WINDOWS ? List.of("cmd.exe", "/d", "/s", "/c", '"' + line + '"') : List.of("sh", "-c", line);
        }

        /** Returns a command that runs the given one so that Ctrl-C in this terminal doesn't stop it. */
        public static List<String> ignoringCtrlC(List<String> command) {
            // On Windows, Java gives a process its own console if the process inherits none of the standard streams.
            List<String> wrapped = new ArrayList<>();
            if (!IS_WINDOWS) {
                wrapped.addAll(List.of("sh", "-c", "trap '' INT; exec \"$@\"", "node"));
            }
            wrapped.addAll(command);
            return wrapped;
        }

        /** Returns true if a person is probably watching stderr and can press Ctrl-C. */
        public static boolean hasTerminal() {
            return IS_WINDOWS ? System.console() != null : StandardStream.isTty("2");
        }

        /** Returns a command that the user can type to find the process that listens on a port. */
        public static String portLookupCommand(int port) {
            return IS_WINDOWS ? "netstat -ano | findstr :" + port : "lsof -i :" + port;
        }

        /** Renames a file or a directory atomically. An existing file with the new name is replaced. */
        public static void rename(Path source, Path target) throws IOException {
            retryWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
        }

        /** Deletes a file or an empty directory if it exists, even if it is read-only like Kafka's snapshots. */
        public static void delete(Path path) throws IOException {
            if (IS_WINDOWS && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                Files.setAttribute(path, "dos:readonly", false);
            }
            retryWhileInUse(() -> Files.deleteIfExists(path));
        }

        /** Reads a UTF-8 file that another process may be replacing at this moment. */
        public static String read(Path file) throws IOException {
            return retryWhileInUse(() -> Files.readString(file));
        }

        private interface FileAccess<T> {
            T apply() throws IOException;
        }

        /**
         * Windows refuses to rename, replace or delete an open file. A reader or a virus scanner keeps a file open only
         * briefly, and so does a process that has just been killed.
         */
        private static <T> T retryWhileInUse(FileAccess<T> access) throws IOException {
            long deadlineNanos = System.nanoTime() + FILE_IN_USE_TIMEOUT_NANOS;
            while (true) {
                try {
                    return access.apply();
                } catch (FileSystemException e) {
                    if (!IS_WINDOWS || e instanceof NoSuchFileException || System.nanoTime() - deadlineNanos > 0) {
                        throw e;
                    }
                }

                // Unlike Thread.sleep, this also waits during the cleanup after Ctrl-C.
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, FILE_IN_USE_RETRY_MS, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }
    // ---- End of OperatingSystem. ----

    // ---- Common to the steps that trust files. Edit in scripts/lib/core/cli. ----

    /**
     * Uses access control lists (ACLs) to check who can change a file on Windows.
     *
     * <p>The names of system accounts depend on the language of Windows. This class therefore trusts the accounts that
     * can write to the user's home directory, because they can already run programs as that user.
     */
    public static final class WindowsAcl {
        private static final Set<AclEntryPermission> WRITE_PERMISSIONS = EnumSet.of(
                AclEntryPermission.WRITE_DATA,
                AclEntryPermission.APPEND_DATA,
                AclEntryPermission.DELETE_CHILD,
                AclEntryPermission.WRITE_ACL,
                AclEntryPermission.WRITE_OWNER);

        private WindowsAcl() {}

        /** Returns true if the file system has ACLs instead of POSIX permissions. */
        public static boolean governs(Path path) {
            Set<String> views = path.getFileSystem().supportedFileAttributeViews();
            return views.contains("acl") && !views.contains("posix");
        }

        /** Throws an Exit if the path is a symbolic link, or if an untrusted account can change it. */
        public static void requirePrivate(Path path) throws IOException {
            Optional<String> problem = Files.isSymbolicLink(path)
                    ? Optional.of("is a symbolic link")
                    : findUntrustedWriter(path).map(account -> "can be changed by " + printable(account.getName()));
            if (problem.isPresent()) {
                throw new Exit(
                        REFUSED,
                        path + " " + problem.get() + ". This is unsafe, because its contents determine which processes"
                                + " kraft-lab starts and stops. Use --data-dir to choose a new directory.");
            }
        }

        public static Optional<UserPrincipal> findUntrustedWriter(Path path) throws IOException {
            Set<UserPrincipal> writers = writersOf(path);
            writers.removeAll(trustedAccounts());
            return writers.stream().findFirst();
        }

        /** Restricts a new directory to the trusted accounts. Directly below a drive, it is open to every user. */
        public static void makePrivate(Path directory) throws IOException {
            if (findUntrustedWriter(directory).isEmpty()) {
                return;
            }

            AclEntry.Builder fullControl = AclEntry.newBuilder()
                    .setType(AclEntryType.ALLOW)
                    .setPermissions(AclEntryPermission.values())
                    .setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
            List<AclEntry> entries = trustedAccounts().stream()
                    .map(account -> fullControl.setPrincipal(account).build())
                    .toList();
            Files.getFileAttributeView(directory, AclFileAttributeView.class).setAcl(entries);
        }

        private static Set<UserPrincipal> trustedAccounts() throws IOException {
            return writersOf(Path.of(System.getProperty("user.home")));
        }

        /** The owner counts as a writer, because an owner can always change the ACL. */
        private static Set<UserPrincipal> writersOf(Path path) throws IOException {
            AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
            Set<UserPrincipal> writers = new LinkedHashSet<>(List.of(view.getOwner()));
            for (AclEntry entry : view.getAcl()) {
                boolean allows =
                        entry.type() == AclEntryType.ALLOW && !entry.flags().contains(AclEntryFlag.INHERIT_ONLY);
                if (allows && !Collections.disjoint(entry.permissions(), WRITE_PERMISSIONS)) {
                    writers.add(entry.principal());
                }
            }
            return writers;
        }
    }
    // ---- End of WindowsAcl. ----
}
