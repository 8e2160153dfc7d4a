package scripts.lib.clients.group;

import java.io.*;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import scripts.lib.core.cli.EventRecords;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.events.MemberEvent;

/**
 * A member of a consumer group, written as applications are: it polls, and its {@link Processing} processes and commits
 * in the order of the mode. Rebalances, lost coordinators and refused commits are part of its day, and end nothing.
 */
class GroupMember implements Runnable {
    private static final Duration POLL = Duration.ofMillis(100);
    /** How long the client retries a commit; then processing goes on, and the next commit covers both. */
    private static final Duration COMMIT = Duration.ofSeconds(10);
    /** A commit that takes so long is an event: the coordinator may be gone. */
    private static final long LATE_MICROS = 200_000;

    /**
     * What the members of a group have in common.
     *
     * @param outputTopic null: none
     * @param work how long it takes to process a record
     */
    record Settings(String topic, String group, String outputTopic, Duration work, Clients clients) {}

    /** The properties of the clients. */
    record Clients(Map<String, Object> consumer, Map<String, Object> producer) {}

    /** What became of a commit. It is refused if the partitions have another owner. */
    enum Commit {
        CONFIRMED,
        REFUSED,
        UNKNOWN
    }

    /** What a member does with what it polled. */
    interface Processing extends AutoCloseable {
        void accept(ConsumerRecords<byte[], byte[]> records) throws Exception;

        /** Is called when a poll returned nothing. */
        default void idle() throws Exception {}

        /** Is called before partitions are given away: the last chance to commit. */
        default void revoked(Collection<TopicPartition> partitions) throws Exception {}

        /** Is called when partitions were given away already: a commit would be refused. */
        default void lost(Collection<TopicPartition> partitions) {}

        @Override
        default void close() throws Exception {}
    }

    final Settings settings;
    final String id;
    final MemberLedger ledger;
    private final BiConsumer<String, EventFields> events;
    private final Function<GroupMember, Processing> mode;
    private final Set<TopicPartition> owned = new HashSet<>();
    private Consumer<byte[], byte[]> consumer;
    /** When the commit that is under way began; 0: none is, or the client commits by itself. */
    private long committingSince;

    private long assignedAt;
    /** Whether the last commit was late and had no answer. */
    private boolean unanswered;

    private volatile boolean leaving;
    private volatile boolean isAskedToRejoin;
    private int assignmentChanges;

    /**
     * @param ledger null: none
     * @param events gets the type of an event and its fields
     */
    record Notes(File ledger, BiConsumer<String, EventFields> events) {}

    /** @param mode makes what the member does with what it polled */
    GroupMember(Settings settings, String id, Notes notes, Function<GroupMember, Processing> mode) throws IOException {
        this.settings = settings;
        this.id = id;
        this.mode = mode;
        events = notes.events;
        ledger = new MemberLedger(id, notes.ledger, this::emitProcessed);
    }

    Consumer<byte[], byte[]> consumer() {
        return consumer;
    }

    boolean commitsAutomatically() {
        return enablesAutoCommit(settings.clients.consumer);
    }

    static boolean enablesAutoCommit(Map<String, Object> consumer) {
        return Boolean.parseBoolean(
                String.valueOf(consumer.get("enable.auto.commit")).strip());
    }

    /** Has it leave the group, from another thread: first it commits what it has processed. */
    void leave() {
        leaving = true;
    }

    /**
     * Makes the member join a rebalance at once, instead of after its next heartbeat. The request is ignored unless the
     * member still has its first assignment, so that a late request can't cause another rebalance.
     */
    void rejoinAfterFirstAssignment() {
        isAskedToRejoin = true;
    }

    boolean isLeaving() {
        return leaving;
    }

    @Override
    public void run() {
        emitState("start");
        try (ledger) {
            consume();
        } catch (InterruptException | InterruptedException e) {
            Thread.interrupted();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            emitState("end");
        }
    }

    /** Returns the group's properties with this member's own additions. */
    Map<String, Object> consumerProperties() {
        Map<String, Object> properties = new HashMap<>(settings.clients.consumer);
        properties.merge(
                "interceptor.classes",
                CommitWitness.class.getName(),
                (given, own) -> given.toString().isBlank() ? own : given + "," + own);
        properties.put(CommitWitness.MEMBER, this);

        // Static members with the same ID would fence each other.
        properties.computeIfPresent(
                "group.instance.id", (name, given) -> given.toString().strip() + "-" + id);
        properties.putIfAbsent("client.id", id);
        properties.putIfAbsent("allow.auto.create.topics", false); // it may be deleted meanwhile
        return properties;
    }

    void consume() throws Exception {
        Map<String, Object> properties = consumerProperties();
        try (var created = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                Processing processing = mode.apply(this)) {
            consumer = created;
            consumer.subscribe(List.of(settings.topic), new Partitions(processing));
            while (!isLeaving()) poll(processing);
        }
    }

    private void poll(Processing processing) throws Exception {
        if (isAskedToRejoin && assignmentChanges == 1) {
            consumer.enforceRebalance("other members are waiting to join");
        }
        isAskedToRejoin = false;

        ConsumerRecords<byte[], byte[]> records;
        try {
            records = consumer.poll(POLL);
        } catch (RetriableException | RebalanceInProgressException again) {
            return;
        }
        for (TopicPartition p : records.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> polled = records.records(p);
            ledger.polled(
                    p.partition(),
                    polled.get(0).offset(),
                    polled.get(polled.size() - 1).offset());
        }
        // Offsets move on without records too: over the marker of a transaction.
        if (records.nextOffsets().isEmpty()) {
            processing.idle();
        } else {
            processing.accept(records);
        }
    }

    // ---- For the modes ----

    /** Does the application's work with a record, and notes it. */
    void process(ConsumerRecord<byte[], byte[]> record) throws Exception {
        if (!settings.work.isZero()) TimeUnit.NANOSECONDS.sleep(settings.work.toNanos());
        ledger.processed(record);
    }

    /** Processes the records of a poll, and writes them to the ledger. */
    void processAndFlush(ConsumerRecords<byte[], byte[]> records) throws Exception {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            process(record);
        }
        ledger.flush();
    }

    /** Asks again for as long as nobody answers in time; a member that is told to leave gives up. */
    void retry(Runnable request) {
        while (true) {
            try {
                request.run();
                return;
            } catch (TimeoutException e) {
                if (leaving) throw e;
            }
        }
    }

    /** Commits, and waits for the answer. What was processed is in the ledger before. */
    Commit commit(Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
        ledger.flush();
        long from = ledger.now();
        committingSince = from;
        Commit outcome = tryCommit(offsets);
        committedAfter(from, outcome);
        return outcome;
    }

    private Commit tryCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        try {
            consumer.commitSync(offsets, COMMIT);
            return Commit.CONFIRMED;
        } catch (CommitFailedException | FencedInstanceIdException refused) {
            emit(
                    "commit-refused",
                    new EventFields().with("error", refused.getClass().getSimpleName()));
            return Commit.REFUSED;
        } catch (RetriableException | RebalanceInProgressException later) {
            return Commit.UNKNOWN;
        } catch (KafkaException e) {
            // A power cut of all nodes may take the group with its log. The client has no exception for that, and joins
            // again with the next poll.
            if (!String.valueOf(e.getMessage()).endsWith(Errors.GROUP_ID_NOT_FOUND.message())) throw e;
            emit("commit-refused", new EventFields().with("error", "GroupIdNotFoundException"));
            return Commit.REFUSED;
        } finally {
            committingSince = 0;
        }
    }

    /** Reports a commit that was late, and the first one that has an answer again. */
    void committedAfter(long from, Commit outcome) {
        long micros = ledger.now() - from;
        boolean isLate = micros >= LATE_MICROS;
        if (isLate || unanswered) {
            emit(
                    "commit",
                    new EventFields()
                            .with("ms", micros / 1e3)
                            .with("outcome", outcome.name().toLowerCase(Locale.ROOT)));
        }
        unanswered = outcome == Commit.UNKNOWN && (isLate || unanswered);
    }

    private void committed(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        offsets.forEach((p, offset) -> positions.put(p, offset.offset()));

        // The client doesn't say when it sent an automatic commit, and a paused member hears the response much later.
        long earliest = commitsAutomatically() ? assignedAt : ledger.now();
        try {
            ledger.offsets("committed", positions, committingSince > 0 ? committingSince : earliest);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Goes back to these offsets, of the partitions that it still owns. */
    void seek(Map<TopicPartition, Long> offsets) throws Exception {
        Map<TopicPartition, Long> sought = new HashMap<>(offsets);
        sought.keySet().retainAll(consumer.assignment());
        sought.forEach(consumer::seek);
        ledger.offsets("sought", sought, ledger.now());
    }

    void emit(String type, EventFields fields) {
        events.accept(type, fields.with("group", settings.group).with("member", id));
    }

    private void emitState(String state) {
        MemberEvent event = new MemberEvent(state, settings.group, id);
        events.accept(EventRecords.type(event), EventFields.of(event));
    }

    private void emitProcessed(MemberLedger.Range range) {
        emit(
                "processed",
                new EventFields()
                        .with("topic", settings.topic)
                        .with("partition", range.partition())
                        .with("offset", range.last())
                        .with("epoch", range.epoch())
                        .with("records", range.records())
                        .with("from", Event.instant(range.fromMicros()).toString())
                        .with("sent", Instant.ofEpochMilli(range.sent()).toString()));
    }

    // ---- Partitions and commits ----

    /** Notes which partitions it owns, and lets the mode commit before it loses them. */
    private final class Partitions implements ConsumerRebalanceListener {
        private final Processing processing;

        Partitions(Processing processing) {
            this.processing = processing;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            assignedAt = ledger.now();
            owned.addAll(partitions);
            note("assigned", partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            try {
                processing.revoked(partitions);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            owned.removeAll(partitions);
            note("revoked", partitions);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            processing.lost(partitions);
            owned.removeAll(partitions);
            note("lost", partitions);
        }

        private void note(String change, Collection<TopicPartition> partitions) {
            assignmentChanges++;
            try {
                ledger.partitions(change, partitions);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            List<Integer> all =
                    owned.stream().map(TopicPartition::partition).sorted().toList();
            emit("assignment", new EventFields().with("change", change).with("partitions", all));
        }
    }

    /** Sees each commit that a coordinator confirmed, also those that the client makes by itself. */
    public static final class CommitWitness implements ConsumerInterceptor<byte[], byte[]> {
        private static final String MEMBER = "kraft-lab.member";
        private GroupMember member;

        @Override
        public void configure(Map<String, ?> configs) {
            member = (GroupMember) configs.get(MEMBER);
        }

        @Override
        public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
            return records;
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
            member.committed(offsets);
        }

        @Override
        public void close() {}
    }
}
