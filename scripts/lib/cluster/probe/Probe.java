package scripts.lib.cluster.probe;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.*;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.util.Reporter;

/**
 * Checks everything that clients ask of a cluster, in parallel and each with a timeout.
 *
 * <p>It leaves nothing behind. A request that times out without a quorum still waits in the broker, which carries it
 * out once the quorum is back. Therefore:
 * <ul>
 * <li>With an active controller it creates a topic of its own, with a leader on each broker, and deletes it. Without a
 * controller it creates none, and produces only to a topic that {@code --topic} names. The records stay there: written
 * now, they are committed later. Consumers recognize them by the header {@code kraft-lab-probe}.
 * <li>Create topic (without a controller) and alter config are sent with validateOnly: they take the same path to the
 * controller, and change nothing when they arrive late.
 * <li>It joins a group and deletes it. Without a controller the group would stay: its first record is in the
 * coordinator's log, is committed when the quorum returns, and cannot be deleted before. Then it only checks that the
 * coordinators answer.
 * <li>A transaction leaves its transactional id for seven days, and the first group or transaction of a cluster creates
 * an internal topic. {@code --all} accepts these side effects; without it, only the transaction coordinators are
 * checked.
 * </ul>
 * Topics and groups of a probe that was killed, or that were created late, are deleted by a later one. Only names that
 * a probe made up are ever created or deleted, never a topic that {@code --topic} names: whether there is one may have
 * been asked while a broker hung.
 */
public class Probe {
    /** The header of the probe's records, and its transactional id. */
    public static final String MARK = "kraft-lab-probe";
    /** The prefix of the probe's topics and groups; see {@link #name}. */
    public static final String OWN = MARK + "-";
    /** What follows it. The names of releases from before 2027 had no random part. */
    private static final Pattern OWN_ENDS = Pattern.compile("[0-9a-z]{6}-[\\w-]{22}|t[pq][0-9a-z]{4}");

    /** Others may be under min ISR, or have no leader. */
    private static final String OF_ITS_OWN =
            "The test records go to a temporary topic. To test writes to an existing topic, pass --topic TOPIC.";

    /** No probe takes so long, and no two clocks differ by as much. */
    private static final Duration OLD = Duration.ofHours(1);

    private static final Duration DELETE_WITHIN = Duration.ofSeconds(12);
    private static final long RETRY_PAUSE_MS = 200;

    private final ClusterConnection connection;
    private final Reporter reporter;
    private final String topic;
    private final Duration checkTimeout;
    private final boolean all;
    public String own = name(Instant.now());
    private final long began = System.nanoTime();
    private ProbeClients clients;
    private ProbeMetadata metadata;
    private volatile boolean created;
    private volatile boolean joining;
    private boolean interrupted;

    /**
     * @param topic to produce to; null for a temporary one
     * @param all whether checks with side effects are included
     */
    public Probe(ClusterConnection connection, Reporter reporter, String topic, Duration checkTimeout, boolean all) {
        this.connection = connection;
        this.reporter = reporter;
        this.topic = topic;
        this.checkTimeout = checkTimeout;
        this.all = all;
    }

    /**
     * Runs all checks.
     *
     * @return the answers in the order of the table
     * @throws Cli.Exit of code 10 when the cluster does not even describe itself
     */
    public List<ProbeAnswer> run() throws Exception {
        String addresses;
        try (Contact contact = Contact.withBroker(connection.clients())) {
            addresses = Endpoint.address(contact.node());
        }
        RoundTrip roundTrip = RoundTrip.measure(connection.clients().with(Map.of("bootstrap.servers", addresses)));

        // Each check has new clients, and some also connect to a coordinator or wait for another check.
        Duration timeout = checkTimeout.plusMillis(2L * roundTrip.forHandshakeMs(0));
        clients = new ProbeClients(connection, addresses, timeout, this::admin);
        metadata = new ProbeMetadata(timeout, connection.clients(), roundTrip);
        Future<List<ProbeAnswer>> cluster = clients.ask("describe cluster", metadata::describeCluster);
        Future<List<ProbeAnswer>> topics =
                clients.ask("describe topics", admin -> metadata.describeTopics(admin, topic));
        Future<List<ProbeAnswer>> quorum = clients.ask("metadata quorum", _ -> metadata.describeQuorum());
        List<ProbeAnswer> answers = new ArrayList<>(cluster.get());
        requireDescribed(answers.get(0));
        ProbeAnswer ofQuorum = quorum.get().get(0);
        answers.add(metadata.withReplicas(topics.get().get(0)));
        answers.add(ofQuorum);
        try {
            answers.addAll(checkInParallel());
        } finally {
            cleanUp();
        }
        answers.forEach(answer -> reporter.emit("probe", answer.fields()));
        return answers;
    }

    /** Returns the client for one question. */
    protected Admin admin(Properties properties) {
        return Clients.create(Admin::create, properties);
    }

    /** Throws an Exit if no controller was active. */
    public void requireController() {
        if (metadata.hasController) return;

        String message = "No active controller was found";
        if (!metadata.silent.isEmpty()) {
            String brokers = metadata.silent.size() == 1 ? "broker " : "brokers ";
            message += ", and " + brokers + ProbeDetail.commas(metadata.silent) + " didn't respond";
        }

        throw new Cli.Exit(
                Cli.NO_CONTROLLER, message + ". Run './jbang find-controller' to see which voters are missing.");
    }

    /** Throws an Exit if partitions of the topic that was named have no leader. */
    public void requireLeaders() {
        if (topic == null || !metadata.has(topic)) return;
        List<Integer> leaderless = metadata.leaderless(topic);
        if (leaderless.isEmpty()) return;
        String partitions = leaderless.size() == 1 ? "partition " : "partitions ";
        throw new Cli.Exit(
                Cli.MISSED,
                "Topic " + topic + " has no leader for " + partitions + ProbeDetail.commas(leaderless)
                        + ", so producers" + " can't write there. Run './jbang health' for suggested fixes.");
    }

    /** Throws an Exit unless the topic that was named has accepted every test record. */
    public void requireWrites(List<ProbeAnswer> answers) {
        if (topic == null) {
            return;
        }
        if (!metadata.has(topic)) {
            int code = metadata.topicsDescribed ? Cli.MISSED : Cli.INCOMPLETE;
            throw new Cli.Exit(code, "Writes to " + topic + " weren't tested, because " + absence() + ".");
        }

        List<String> failed = answers.stream()
                .filter(answer -> answer.question().startsWith("produce ") && !answer.isOk())
                .map(ProbeAnswer::question)
                .distinct()
                .toList();
        if (!failed.isEmpty()) {
            throw new Cli.Exit(Cli.MISSED, "Writes to " + topic + " don't work: " + String.join(", ", failed) + ".");
        }
    }

    private void requireDescribed(ProbeAnswer answer) throws IOException {
        if (answer.isOk()) return;
        connection.requireReachable();
        throw connection.unreachable(
                answer.failedWith("AuthenticationException")
                        ? answer.detail()
                        : "the request to describe the cluster failed with " + answer.error() + " (" + answer.detail()
                                + ")");
    }

    // ---- Checks that need the leaders ----

    /** Runs the checks at the same time, since one that hangs would delay the others. */
    private List<ProbeAnswer> checkInParallel() throws Exception {
        boolean exists = topic != null && metadata.has(topic);
        String target = exists ? topic : own;
        boolean create = metadata.hasController && !exists;
        if (create && topic != null) reporter.say("Using a temporary topic, because %s.", absence());
        Future<List<ProbeAnswer>> creation =
                clients.ask("create topic", admin -> create ? create(admin) : validateCreation(admin));
        boolean isCreated = create && creation.get().get(0).isOk();
        if (isCreated && topic == null) reporter.say("%s", OF_ITS_OWN);
        boolean writable = exists || isCreated;
        String subject = writable ? target : metadata.anyTopic();
        ProbeRecords records = new ProbeRecords(clients, MARK, writable ? metadata.led(target) : List.of());

        Future<List<ProbeAnswer>> group = askForGroup(subject);
        List<Future<List<ProbeAnswer>>> later = new ArrayList<>(List.of(creation, askToAlter(subject), group));
        later.add(askForTransaction(records, target));
        Future<?> cleaning = clients.submit(this::deleteOld);
        List<Future<List<ProbeAnswer>>> asked = new ArrayList<>(writable ? records.ask() : notWritable());
        if (exists && !metadata.leaderless(topic).isEmpty()) {
            long deadline = clients.deadline();
            asked.add(clients.ask("find leaders", admin -> metadata.awaitLeaders(admin, topic, deadline)));
        }
        asked.addAll(later);
        List<ProbeAnswer> answers = new ArrayList<>();
        ProbeClients.all(asked).forEach(answers::addAll);
        // A join that was denied hasn't created a group.
        joining &= group.get().stream().noneMatch(answer -> answer.failedWith("GroupAuthorization"));
        cleaning.get();
        return answers;
    }

    private List<Future<List<ProbeAnswer>>> notWritable() {
        String key = metadata.topicsDescribed ? "table.cannot-create" : "table.not-described";
        ProbeDetail why = topic == null ? ProbeDetail.Simple.NO_OWN_TOPIC : ProbeDetail.of(key, topic);
        return Stream.of("produce acks=0", "produce acks=1", "produce acks=all", "read committed")
                .map(question -> ProbeClients.notAsked(question, why))
                .toList();
    }

    /** Returns why the topic that was named cannot be used. */
    private String absence() {
        return metadata.topicsDescribed ? "there is no topic " + topic : "the cluster did not describe its topics";
    }

    private ProbeDetail create(Admin admin) throws Exception {
        created = true; // also if there is no answer: it may still happen
        try {
            admin.createTopics(List.of(new NewTopic(own, metadata.assignment())))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            created = !(e.getCause() instanceof AuthorizationException);
            throw e;
        }
        long deadline = clients.deadline();
        while (!metadata.isLedByAll(admin, own)) {
            if (System.nanoTime() > deadline) throw new TimeoutException("created, but without leaders");
            Thread.sleep(20);
        }
        return ProbeDetail.Simple.CREATED;
    }

    private ProbeDetail validateCreation(Admin admin) throws Exception {
        NewTopic wanted = new NewTopic(own, 1, (short) 1);
        CreateTopicsOptions options = new CreateTopicsOptions().validateOnly(true);
        return validated(admin.createTopics(List.of(wanted), options).all());
    }

    private Future<List<ProbeAnswer>> askToAlter(String subject) {
        if (subject == null) {
            return ProbeClients.notAsked("alter config", metadata.absence(ProbeDetail.Simple.NO_TOPIC));
        }

        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, subject);
        ConfigEntry retention = new ConfigEntry("retention.ms", "604800000");
        List<AlterConfigOp> operations = List.of(new AlterConfigOp(retention, AlterConfigOp.OpType.SET));
        AlterConfigsOptions options = new AlterConfigsOptions().validateOnly(true);
        return clients.ask(
                "alter config",
                admin -> validated(admin.incrementalAlterConfigs(Map.of(resource, operations), options)
                        .all()));
    }

    private static ProbeDetail validated(KafkaFuture<Void> answer) throws Exception {
        answer.get();
        return ProbeDetail.Simple.VALIDATED;
    }

    private Future<List<ProbeAnswer>> askForGroup(String subject) {
        ProbeCoordinators coordinators = new ProbeCoordinators(clients, metadata, own);
        if (!all && !metadata.hasController) return coordinators.askForGroups();
        if (subject == null) {
            return ProbeClients.notAsked("group join", metadata.absence(ProbeDetail.Simple.NO_TOPIC));
        }

        return askIfHarmless("group join", ProbeMetadata.GROUPS, admin -> {
            joining = true;
            return coordinators.join(subject);
        });
    }

    private Future<List<ProbeAnswer>> askForTransaction(ProbeRecords records, String target) {
        if (!all) return new ProbeCoordinators(clients, metadata, own).askForTransactions();
        TopicPartition to = metadata.has(target) ? lastAnsweringPartition(target) : null;
        return askIfHarmless("transaction", ProbeMetadata.TRANSACTIONS, admin -> records.transact(to));
    }

    private TopicPartition lastAnsweringPartition(String name) {
        return metadata.topic(name).partitions().stream()
                .filter(partition -> partition.leader() != null)
                .filter(partition ->
                        !metadata.unusable.contains(partition.leader().id()))
                .map(TopicPartitionInfo::partition)
                .reduce((earlier, later) -> later)
                .map(partition -> new TopicPartition(name, partition))
                .orElse(null);
    }

    /**
     * Runs a check, unless it would create an internal topic: only with --all, and never without a controller, since
     * the topic would be created later.
     */
    private Future<List<ProbeAnswer>> askIfHarmless(String question, String internal, ProbeClients.Question body) {
        if (metadata.has(internal) || all && metadata.hasController) return clients.ask(question, body);
        ProbeDetail why = metadata.hasController
                ? ProbeCoordinators.noTopicYet(internal)
                : ProbeDetail.of("table.would-create-later", internal);
        return ProbeClients.notAsked(question, metadata.absence(why));
    }

    // ---- Cleaning up ----

    /** Deletes what a probe left that was killed, or was created late. What fails is left to the next probe. */
    private Void deleteOld() {
        if (metadata.hasController) clients.timed("delete", ProbeAnswer.NO_NODE, this::deleteOld);
        return null;
    }

    /** Returns the names of those topics or groups that have been deleted. */
    private static List<String> awaitDeletions(Map<String, KafkaFuture<Void>> requests) throws InterruptedException {
        List<String> deleted = new ArrayList<>();
        for (var request : new TreeMap<>(requests).entrySet()) {
            try {
                request.getValue().get();
                deleted.add(request.getKey());
            } catch (ExecutionException e) {
                // The next probe tries again.
            }
        }
        return deleted;
    }

    private ProbeDetail deleteOld(Admin admin) throws Exception {
        List<String> topics = metadata.names().stream().filter(Probe::isOld).toList();
        List<String> groups = admin.listGroups().valid().get().stream()
                .map(GroupListing::groupId)
                .filter(Probe::isOld)
                .toList();

        // A group may still have a member, and the cluster may not allow deleting topics. Neither stops the others.
        Set<String> deleted = new LinkedHashSet<>();
        if (!topics.isEmpty()) {
            deleted.addAll(awaitDeletions(admin.deleteTopics(topics).topicNameValues()));
        }
        if (!groups.isEmpty()) {
            deleted.addAll(awaitDeletions(admin.deleteConsumerGroups(groups).deletedGroups()));
        }
        if (!deleted.isEmpty()) {
            reporter.say(
                    "Deleted the temporary topics and groups that an earlier probe left behind: %s.",
                    String.join(", ", deleted));
        }
        return ProbeDetail.Simple.NONE;
    }

    /** Returns a name that nobody else uses: when it was made up, in seconds in base 36, and a random part. */
    public static String name(Instant now) {
        return OWN + Long.toString(now.getEpochSecond(), 36) + "-" + Uuid.randomUuid();
    }

    public static boolean isOld(String name) {
        if (!name.startsWith(OWN)
                || !OWN_ENDS.matcher(name.substring(OWN.length())).matches()) {
            return false;
        }
        long made = Long.parseLong(name.substring(OWN.length(), OWN.length() + 6), 36);
        return Instant.ofEpochSecond(made).plus(OLD).isBefore(Instant.now());
    }

    /** Closes the clients before deleting their topic: a later metadata request would create it again. */
    private void cleanUp() throws InterruptedException {
        interrupted = Thread.interrupted();
        if (!clients.end()) {
            reporter.say("One of the probe's Kafka clients didn't close in time.");
        }

        if (joining) deleteGroup();
        if (created) deleteTopic();
        if (interrupted) throw new InterruptedException();
    }

    private void deleteTopic() {
        ProbeAnswer deleted = delete(admin -> admin.deleteTopics(List.of(own)).all());
        if (deleted.failedWith("TopicDeletionDisabled")) {
            reporter.say("The temporary topic %s remains, because this cluster doesn't allow deleting topics.", own);
        } else if (!deleted.isOk() && !deleted.failedWith("UnknownTopic")) {
            reporter.say(
                    "Couldn't delete the temporary topic %s (%s). A later probe will delete it.", own, deleted.error());
        }
    }

    /** Deletes the group. Where a dead node in the ISR made the join hang, that works once the node is fenced. */
    private void deleteGroup() {
        if (!metadata.hasController) {
            reporter.say(
                    "The temporary group %s may appear once the quorum recovers. A later probe will delete it.", own);
            return;
        }

        while (true) {
            ProbeAnswer deleted =
                    delete(admin -> admin.deleteConsumerGroups(List.of(own)).all());
            if (deleted.isOk() || deleted.failedWith("GroupIdNotFound")) {
                return;
            }
            if (deleted.failedWith("GroupNotEmptyException")) { // interrupted, it could not leave
                RemoveMembersFromConsumerGroupOptions everybody = new RemoveMembersFromConsumerGroupOptions();
                delete(admin ->
                        admin.removeMembersFromConsumerGroup(own, everybody).all());
            }
            if (deleted.failedWith("AuthorizationException") || System.nanoTime() - began >= DELETE_WITHIN.toNanos()) {
                reporter.say("Couldn't delete the temporary group %s (%s), so it may remain.", own, deleted.error());
                return;
            }
            Utils.sleep(RETRY_PAUSE_MS);
        }
    }

    /** Sends a request of the cleanup, and postpones a Ctrl-C until the cleanup has finished. */
    private ProbeAnswer delete(Function<Admin, KafkaFuture<Void>> request) {
        ProbeAnswer answer = clients.timed("delete", ProbeAnswer.NO_NODE, admin -> validated(request.apply(admin)));
        interrupted |= Thread.interrupted() || answer.failedWith("Interrupt");
        return answer;
    }
}
