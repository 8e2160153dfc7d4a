package scripts.lib.clients.witness;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.checks.delivery.ModelledVerdicts;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.clients.witness.SimulatedLog.Record;
import scripts.lib.clients.witness.SimulatedProducer.Config;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;

/**
 * A deterministic simulation of a cluster, its network and its clients, observed by a real {@link WitnessLedger}. A
 * step that isn't possible in the current state does nothing, so any subset of a scenario is also a valid scenario.
 */
final class SimulatedCluster {
    /** The order matters, because {@link WitnessSimulation} treats DISCONNECT and all later actions as faults. */
    enum Action {
        SEND,
        FETCH,
        COMMIT,
        COMMIT_IN_TRANSACTION,
        END_TRANSACTION,
        /** A node handles the client's next request. */
        HANDLE_REQUEST,
        /** A response passes through the proxy, and reaches the client if it is still connected. */
        DELIVER_RESPONSE,
        RETRY,
        /** The client closes a connection, or the proxy notices that the client closed it earlier. */
        DISCONNECT,
        GIVE_UP,
        FAIL_OVER,
        REPLICATE,
        INIT_TRANSACTIONS,
        ASSIGN,
        SKIP,
        /** An operator resets the group's offsets. */
        RESET_OFFSETS,
        /** A program deletes records that it no longer needs. */
        DELETE_RECORDS,
        ADD_PARTITION,
        RECREATE_TOPIC
    }

    /**
     * One step of a scenario.
     *
     * @param client an index into the clients, where 0 to 7 are the producers and 8 to 10 are the consumers
     * @param target selects topic "a" if even and "b" if odd, and half of its value selects the partition
     * @param roll a number that decides the details, such as the batch size or whether an error occurs
     */
    record Step(Action action, int client, int target, int roll) {}

    /**
     * The settings that stay fixed during a scenario.
     *
     * @param hasIdenticalRecords whether different records may have the same value
     * @param resetsToLatest whether the groups use auto.offset.reset=latest
     * @param bumpsEpochs whether each transaction gets a new producer epoch, as specified in KIP-890
     * @param usesOldProtocol whether clients identify topics by name instead of by ID
     */
    record Setup(boolean hasIdenticalRecords, boolean resetsToLatest, boolean bumpsEpochs, boolean usesOldProtocol) {}

    /**
     * One incarnation of a topic.
     *
     * @param isRecreated whether an earlier topic had the same name
     * @param logs the current leader's log for each partition
     */
    record Topic(String name, Uuid id, boolean isRecreated, List<SimulatedLog> logs) {}

    /**
     * The result of sending one record.
     *
     * @param offset the acknowledged offset, {@link #UNACKNOWLEDGED} or {@link #ABORTED}
     * @param reachedClient false if the client disconnected before the response passed through the proxy
     */
    record SendResult(Record record, TopicIdPartition partition, long offset, boolean reachedClient) {
        static final long UNACKNOWLEDGED = -1;
        static final long ABORTED = -2;

        boolean isAcknowledged() {
            return offset >= 0;
        }

        SimulatedLog logIn(Topic topic) {
            return topic.logs.get(partition.partition());
        }
    }

    /** A simulated client, which ignores the actions that don't apply to it. */
    interface Actor {
        void run(Action action, SimulatedLog log, int roll);
    }

    static final String COORDINATOR = "the coordinator";
    static final BiConsumer<Object, Object> NO_TRACE = (source, detail) -> {};

    static final List<Config> PRODUCER_CONFIGS = List.of(
            new Config("fast", 0, false, false, false),
            new Config("one", 1, false, false, false),
            new Config("all", -1, false, false, false),
            new Config("wandering", -1, true, false, false),
            new Config("idempotent", -1, false, true, false),
            new Config("idempotent", -1, false, true, false),
            new Config("t1", -1, false, true, true),
            new Config("t2", -1, false, true, true));

    private static final int REPARTITIONING_PRODUCER = 3;
    private static final int MAX_PARTITIONS = 4;
    private static final int PREEXISTING_RECORDS = 3;
    private static final long START_TIME_US = 1_800_000_000_000_000L;

    final Setup setup;
    final SimulatedNetwork network;
    final SimulatedTransactionCoordinator coordinator;
    final Map<String, Topic> topics = new TreeMap<>();
    final List<SimulatedConsumerGroup> groups =
            List.of(new SimulatedConsumerGroup("g"), new SimulatedConsumerGroup("h"));
    final List<SimulatedConsumer> consumers;
    final List<SendResult> sendResults = new ArrayList<>();

    /** Whether applications resend the records that their producers have given up on. */
    boolean resendsFailedRecords = true;

    /** The roll of the current step. */
    int roll;

    private final Path ledgerFile;
    private final WitnessLedger ledger;
    private final List<Actor> clients = new ArrayList<>();
    private final SimulatedConsumer operator = new SimulatedConsumer("operator", groups.get(0), this);
    private final BiConsumer<Object, Object> trace;

    private int lastRecordId;
    private int lastSessionId;
    private int createdTopicCount;

    /** @param trace receives the source and the details of each event, for failure messages */
    SimulatedCluster(Path ledgerFile, Setup setup, BiConsumer<Object, Object> trace) throws Exception {
        this.ledgerFile = ledgerFile;
        this.setup = setup;
        this.trace = trace;

        AtomicLong clockUs = new AtomicLong(START_TIME_US);
        Cli.Common common = Connection.of("witness", new PrintWriter(Writer.nullWriter()), event -> {}, List.of());
        StubMetadataLookup lookup = new StubMetadataLookup(this::topicId, false);
        lookup.offsets = this::committedOffset;
        ledger = new WitnessLedger(ledgerFile, common, lookup, clockUs::get);
        network = new SimulatedNetwork(ledger, clockUs, setup.usesOldProtocol, trace);
        coordinator = new SimulatedTransactionCoordinator(setup.bumpsEpochs);

        Record preexisting = new Record(0, Record.EXTERNAL_PRODUCER, "old", 0);
        for (String name : List.of("a", "b")) {
            createTopic(name);
            for (SimulatedLog log : topics.get(name).logs) {
                log.append(Collections.nCopies(PREEXISTING_RECORDS, preexisting), ProducerSequence.NONE, null);
                log.replicate();
            }
        }

        for (Config config : PRODUCER_CONFIGS) {
            clients.add(new SimulatedProducer(config, clients.size(), this));
        }
        consumers = List.of(
                new SimulatedConsumer("g1", groups.get(0), this),
                new SimulatedConsumer("g2", groups.get(0), this),
                new SimulatedConsumer("h1", groups.get(1), this));
        clients.addAll(consumers);
    }

    void run(Step step) {
        trace.accept("step", step);
        roll = step.roll;
        Actor client = clients.get(step.client);
        Topic topic = topics.get(step.target % 2 == 0 ? "a" : "b");
        SimulatedLog log = topic.logs.get(step.target / 2 % topic.logs.size());

        switch (step.action) {
            case HANDLE_REQUEST -> network.handleRequest(client, roll);
            case DELIVER_RESPONSE -> network.deliverResponse(client, roll);
            case DISCONNECT -> {
                // The repartitioning producer changes both partition and timestamp when it retries. The proxy can't
                // match such a retry to a pending request, so it always notices this producer's disconnects at once.
                boolean isNoticedAtOnce = roll % 2 == 0 || step.client == REPARTITIONING_PRODUCER;
                network.disconnect(client, roll, isNoticedAtOnce);
            }
            case REPLICATE -> log.replicate();
            case FAIL_OVER -> failOver(log);
            case ADD_PARTITION -> addPartition(topic);
            case RECREATE_TOPIC -> createTopic(topic.name);
            case RESET_OFFSETS -> {
                // The coordinator rejects a reset while the group has active members.
                consumers.forEach(network::closeConnections);
                runAsOperator(step.action, log);
            }
            case DELETE_RECORDS -> runAsOperator(step.action, log);
            default -> client.run(step.action, log, roll);
        }
    }

    private void runAsOperator(Action action, SimulatedLog log) {
        operator.run(action, log, roll);
        network.handleRequest(operator, 0);
        network.deliverResponse(operator, 0);
    }

    /** Elects a new leader. Depending on the roll, the old leader crashes, keeps accepting writes, or steps down. */
    private void failOver(SimulatedLog log) {
        boolean crashes = roll % 3 == 0;
        boolean keepsAcceptingWrites = roll % 3 == 1;

        SimulatedLog newLeader = log.failOver(!keepsAcceptingWrites);
        topics.get(log.partition.topic()).logs.set(log.partition.partition(), newLeader);
        if (crashes) {
            network.closeConnections(log);
        }
    }

    /** Creates a topic, and deletes any topic with the same name. Topic "a" has two partitions, and "b" has one. */
    private void createTopic(String name) {
        coordinator.abortOpenTransaction();
        Topic previous = topics.get(name);
        if (previous != null) {
            previous.logs.forEach(log -> log.failOver(true));
            previous.logs.forEach(network::closeConnections);
        }

        Uuid id = new Uuid(name.charAt(0), ++createdTopicCount);
        Topic topic = new Topic(name, id, previous != null, new ArrayList<>());
        topics.put(name, topic);
        addPartition(topic);
        if (name.equals("a")) {
            addPartition(topic);
        }
    }

    private void addPartition(Topic topic) {
        if (topic.logs.size() == MAX_PARTITIONS) {
            return;
        }
        topic.logs.add(new SimulatedLog(new TopicIdPartition(topic.id, topic.logs.size(), topic.name), List.of()));

        // Clients fetch metadata before they use a partition, so the proxy learns about the partition first.
        var topicMetadata = new MetadataResponseTopic()
                .setName(topic.name)
                .setTopicId(setup.usesOldProtocol ? Uuid.ZERO_UUID : topic.id)
                .setPartitions(Collections.nCopies(topic.logs.size(), new MetadataResponsePartition()));
        MetadataResponseData metadata = new MetadataResponseData();
        metadata.topics().add(topicMetadata);
        network.dispatcher.topics().onMetadata(metadata, false);
    }

    private String topicId(String name) {
        return topics.get(name).id.toString();
    }

    private long committedOffset(String groupName, TopicPartition partition) {
        SimulatedConsumerGroup group = groups.stream()
                .filter(candidate -> candidate.name.equals(groupName))
                .findFirst()
                .orElseThrow();
        return group.progress(new TopicIdPartition(topics.get(partition.topic()).id, partition)).committedOffset;
    }

    /** Stops the clients and checks the witness ledger. Returns no verdicts if the ledger is empty. */
    List<VerdictSummary> finishAndCheck() throws Exception {
        clients.forEach(network::closeConnections);
        coordinator.abortOpenTransaction(); // An open transaction eventually times out.
        topics.values().forEach(topic -> topic.logs.forEach(SimulatedLog::replicate));
        ledger.close();

        return ledger.isEmpty() ? List.of() : check(ledgerFile, record -> null);
    }

    /**
     * Checks a ledger against the simulated logs. Call this only after the clients have stopped.
     *
     * @param keyOf returns the key that a record has in the log
     */
    List<VerdictSummary> check(Path file, Function<Record, String> keyOf) throws Exception {
        Map<String, ModelledTopic> contents = new HashMap<>();
        topics.forEach((name, topic) -> {
            var logs = topic.logs.stream().map(log -> log.contents(keyOf)).toList();
            contents.put(name, new ModelledTopic(name, topicId(name), logs));
        });
        return ModelledVerdicts.check(file.toFile(), contents);
    }

    /** Returns false if the partition belongs to a topic that has been deleted. */
    boolean exists(TopicIdPartition partition) {
        return topics.get(partition.topic()).id.equals(partition.topicId());
    }

    int newSessionId() {
        return ++lastSessionId;
    }

    Record newRecord(int producer, int valueRoll) {
        int id = ++lastRecordId;
        String value = setup.hasIdenticalRecords && valueRoll % 2 == 0 ? "same" : "v" + id;
        return new Record(id, producer, value, network.nowMs() + id);
    }

    /** Sometimes replaces a success with an error, as if the coordinator couldn't confirm its own write. */
    Errors maybeIndeterminate(Errors result) {
        return result == Errors.NONE && roll % 8 == 7 ? Errors.COORDINATOR_NOT_AVAILABLE : result;
    }
}
