package scripts.lib.clients.witness;

import java.io.*;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.*;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.checks.delivery.ModelledVerdicts;
import scripts.lib.checks.delivery.ModelledVerdicts.Said;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.clients.witness.ModelledLog.Record;
import scripts.lib.clients.witness.ModelledProducer.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;

/**
 * A cluster, its network and its clients, of which all is known. Steps drive it; one that is not possible does nothing,
 * so that any selection of steps is a conversation, too.
 */
final class ModelledCluster {
    enum Act {
        SEND,
        FETCH,
        COMMIT,
        COMMIT_IN_TRANSACTION,
        END,
        HANDLE, // a node takes the next request of a client
        ANSWER, // an answer passes the witness, and the client hears it
        RETRY,
        LEAVE, // a client leaves a connection, or the witness hears of it
        GIVE_UP,
        FAIL_OVER,
        REPLICATE,
        BEGIN, // a producer begins with its transactional id
        ASSIGN,
        SKIP,
        RESET, // an operator sets a group's offsets
        DELETE, // a program deletes records that it does not need any more
        GROW,
        MAKE_AGAIN
    }

    /** @param client its number; @param place a partition's; @param n draws what comes of it */
    record Step(Act act, int client, int place, int n) {}

    /**
     * What stays as it is in a conversation.
     *
     * @param hasEqual whether records may be equal
     * @param isLatest the groups' auto.offset.reset
     * @param bumpsEpochs whether each transaction has an epoch of its own, as since KIP-890
     * @param isOld whether clients name topics, and know no ids
     */
    record Setup(boolean hasEqual, boolean isLatest, boolean bumpsEpochs, boolean isOld) {}

    /** @param isSuccessor whether another had its name before. @param logs by partition, that of its leader */
    record Topic(String name, Uuid id, boolean isSuccessor, List<ModelledLog> logs) {}

    /**
     * What a client is told of a record.
     *
     * @param offset negative: it is not acknowledged
     * @param isHeard whether it has not left before the answer passed
     */
    record Told(Record record, TopicIdPartition place, long offset, boolean isHeard) {
        static final long NOTHING = -1;
        static final long ABORTED = -2;

        ModelledLog in(Topic topic) {
            return topic.logs.get(place.partition());
        }
    }

    interface Actor {
        /** Does something about a partition. @param n draws what comes of it */
        void run(Act act, ModelledLog log, int n);
    }

    static final String COORDINATOR = "the coordinator";
    static final List<Kind> KINDS = List.of(
            new Kind("fast", 0, false, false, false),
            new Kind("one", 1, false, false, false),
            new Kind("all", -1, false, false, false),
            new Kind("wandering", -1, true, false, false),
            new Kind("idempotent", -1, false, true, false),
            new Kind("idempotent", -1, false, true, false),
            new Kind("t1", -1, false, true, true),
            new Kind("t2", -1, false, true, true));

    private static final int WANDERING = 3;
    private static final int MOST_PARTITIONS = 4;

    private final Path file;
    private final WitnessLedger ledger;
    final Setup setup;
    final ModelledNetwork network;
    final ModelledCoordinator coordinator;
    final Map<String, Topic> topics = new TreeMap<>();
    final List<ModelledGroup> groups = List.of(new ModelledGroup("g"), new ModelledGroup("h"));
    final List<ModelledConsumer> consumers;
    private final List<Actor> clients = new ArrayList<>();
    private final ModelledConsumer operator = new ModelledConsumer("operator", groups.get(0), this);
    private final BiConsumer<Object, Object> story;

    final List<Told> told = new ArrayList<>();
    /** Whether applications send again what their clients have given up. */
    boolean sendsAgain = true;
    /** What happens next is drawn with this. */
    int dice;

    private int records;
    private int sessions;
    private int made;

    /** @param file takes the witness's ledger. @param story takes who does what */
    ModelledCluster(Path file, Setup setup, BiConsumer<Object, Object> story) throws Exception {
        this.file = file;
        AtomicLong clock = new AtomicLong(1_800_000_000_000_000L);
        Cli.Common common = Connection.of("witness", new PrintWriter(Writer.nullWriter()), event -> {}, List.of());
        ledger = new WitnessLedger(file, common, new KnownCluster(this::topicId, false), clock::get);
        network = new ModelledNetwork(ledger, clock, setup.isOld, story);
        this.setup = setup;
        this.story = story;
        coordinator = new ModelledCoordinator(setup.bumpsEpochs);
        for (String name : List.of("a", "b")) {
            make(name);
            for (ModelledLog log : topics.get(name).logs) { // somebody wrote before
                log.append(Collections.nCopies(3, new Record(0, -1, "old", 0)), ModelledProducer.NO_NUMBER, null);
                log.replicate();
            }
        }
        for (Kind kind : KINDS) {
            clients.add(new ModelledProducer(kind, clients.size(), this));
        }
        consumers = List.of(
                new ModelledConsumer("g1", groups.get(0), this),
                new ModelledConsumer("g2", groups.get(0), this),
                new ModelledConsumer("h1", groups.get(1), this));
        clients.addAll(consumers);
    }

    // ---- What happens ----

    void run(Step step) {
        story.accept("step", step);
        dice = step.n;
        Actor client = clients.get(step.client);
        Topic topic = topics.get(step.place % 2 == 0 ? "a" : "b");
        ModelledLog log = topic.logs.get(step.place / 2 % topic.logs.size());
        switch (step.act) {
            case HANDLE -> network.handle(client, dice);
            case ANSWER -> network.answer(client, dice);
            // Who chooses partition and time anew leaves nothing by which a record is known that is still on its way.
            case LEAVE -> network.leave(client, dice, dice % 2 == 0 || step.client == WANDERING);
            case REPLICATE -> log.replicate();
            case FAIL_OVER -> failOver(log);
            case GROW -> grow(topic);
            case MAKE_AGAIN -> make(topic.name);
            case RESET, DELETE -> {
                if (step.act == Act.RESET) {
                    consumers.forEach(network::end); // else an operator is refused
                }
                operator.run(step.act, log, dice);
                network.handle(operator, 0);
                network.answer(operator, 0);
            }
            default -> client.run(step.act, log, dice);
        }
    }

    /** The old leader is dead, or it does not know yet that it is none, or it knows. */
    private void failOver(ModelledLog log) {
        topics.get(log.place.topic()).logs.set(log.place.partition(), log.failOver(dice % 3 != 1));
        if (dice % 3 == 0) {
            network.end(log);
        }
    }

    /** Makes a topic: a has two partitions, and b has one. One that was there is deleted. */
    private void make(String name) {
        coordinator.abort();
        Topic before = topics.get(name);
        if (before != null) {
            before.logs.forEach(log -> log.failOver(true));
        }
        if (before != null) {
            before.logs.forEach(network::end);
        }
        Topic topic = new Topic(name, new Uuid(name.charAt(0), ++made), before != null, new ArrayList<>());
        topics.put(name, topic);
        grow(topic);
        if (name.equals("a")) {
            grow(topic);
        }
    }

    private void grow(Topic topic) {
        if (topic.logs.size() == MOST_PARTITIONS) {
            return;
        }
        topic.logs.add(new ModelledLog(new TopicIdPartition(topic.id, topic.logs.size(), topic.name), List.of()));
        var known = new MetadataResponseTopic().setName(topic.name).setTopicId(setup.isOld ? Uuid.ZERO_UUID : topic.id);
        known.setPartitions(Collections.nCopies(topic.logs.size(), new MetadataResponsePartition()));
        MetadataResponseData metadata = new MetadataResponseData();
        metadata.topics().add(known);
        network.exchanges.topics().learn(metadata, false); // clients ask for it before all else
    }

    private String topicId(String name) {
        return topics.get(name).id.toString();
    }

    // ---- The end ----

    /** Ends the clients, and judges; nothing is said where there is nothing to judge. */
    List<Said> judge() throws Exception {
        clients.forEach(network::end);
        coordinator.abort(); // in time
        topics.values().forEach(topic -> topic.logs.forEach(ModelledLog::replicate));
        ledger.close();
        return ledger.isEmpty() ? List.of() : judge(file, record -> null);
    }

    /** Judges another ledger of the same clients, when they have ended. @param keys those that the records have */
    List<Said> judge(Path file, Function<Record, String> keys) throws Exception {
        Map<String, ModelledTopic> contents = new HashMap<>();
        topics.forEach((name, topic) -> {
            var logs = topic.logs.stream().map(log -> log.contents(keys)).toList();
            contents.put(name, new ModelledTopic(name, topicId(name), logs));
        });
        return ModelledVerdicts.of(file.toFile(), contents);
    }

    // ---- What clients use ----

    /** Returns whether a partition's topic was not deleted since. */
    boolean isThere(TopicIdPartition place) {
        return topics.get(place.topic()).id.equals(place.topicId());
    }

    int newSession() {
        return ++sessions;
    }

    Record newRecord(int by, int n) {
        int id = ++records;
        return new Record(id, by, setup.hasEqual && n % 2 == 0 ? "same" : "v" + id, network.now() + id);
    }

    /** Returns what a coordinator answers that has done something: it may not know what came of it. */
    Errors orUnsure(Errors error) {
        return error == Errors.NONE && dice % 8 == 7 ? Errors.COORDINATOR_NOT_AVAILABLE : error;
    }
}
