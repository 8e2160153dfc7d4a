package scripts.lib.clients.witness;

import static scripts.lib.clients.witness.ModelledCluster.COORDINATOR;

import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.*;
import scripts.lib.clients.witness.ModelledCluster.*;
import scripts.lib.clients.witness.ModelledLog.Record;
import scripts.lib.clients.witness.ModelledLog.Written;
import scripts.lib.clients.witness.ModelledNetwork.Request;

/** A producer of a modelled cluster, and the application that uses it. */
final class ModelledProducer implements ModelledCluster.Actor {
    /**
     * How it is set up.
     *
     * @param isWandering whether it chooses the partition anew when it sends a record again, as kafkajs does
     */
    record Kind(String name, int acks, boolean isWandering, boolean isIdempotent, boolean isTransactional) {}

    private record Batch(List<Record> records, TopicPartition to, ProducerSequence number) {}

    static final ProducerSequence NO_NUMBER = new ProducerSequence(-1, (short) -1, -1);

    private final Kind kind;
    private final int number;
    private final ModelledCluster cluster;
    private short epoch;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    /** What is not acknowledged, in the order in which it was sent, with the last request for it. */
    private final Map<Batch, Request<Written>> queue = new LinkedHashMap<>();
    /** Records that the client has given up, and that the application may send again by itself. */
    private final Deque<Record> failed = new ArrayDeque<>();

    /** What was acknowledged in the transaction that is open. */
    private final List<Told> inTransaction = new ArrayList<>();
    /** Whether it has asked for it to be committed, or aborted; null: for neither. */
    private Boolean isCommitting;

    private boolean isBroken;

    ModelledProducer(Kind kind, int number, ModelledCluster cluster) {
        this.kind = kind;
        this.number = number;
        this.cluster = cluster;
        isBroken = kind.isTransactional; // until it has begun
    }

    @Override
    public String toString() {
        return kind.name;
    }

    @Override
    public void run(Act act, ModelledLog log, int n) {
        if (act == Act.SEND) {
            send(log, n);
        }
        if (act == Act.RETRY) {
            retry();
        }
        if (act == Act.GIVE_UP) {
            giveUp();
        }
        if (!kind.isTransactional) {
            return;
        }
        if (act == Act.BEGIN || act == Act.SEND && isBroken) {
            begin();
        }
        if (act == Act.END) {
            end(n % 4 != 0);
        }
        if (act == Act.COMMIT_IN_TRANSACTION) {
            commitFor(cluster.consumers.get(n % cluster.consumers.size()), log);
        }
    }

    // ---- Records ----

    /** Sends new records, or such as the client has given up. */
    private void send(ModelledLog log, int n) {
        if (isBroken || isCommitting != null || queue.size() >= 4) {
            return;
        }
        if (kind.isIdempotent && !queue.values().stream().allMatch(Request::isAwaited)) {
            return; // that comes first
        }
        List<Record> records = new ArrayList<>();
        boolean isAgain = cluster.sendsAgain && n % 4 == 3 && !failed.isEmpty();
        if (isAgain) {
            records.add(failed.remove());
        } else {
            for (int i = 0; i <= n % 2; i++) {
                records.add(cluster.newRecord(number, n >> i));
            }
        }
        TopicPartition to = log.place.topicPartition();
        int next = sequences.merge(to, records.size(), Integer::sum);
        long id = kind.isTransactional ? ModelledQuestion.TRANSACTIONAL_PRODUCER : number;
        ProducerSequence batch = kind.isIdempotent ? new ProducerSequence(id, epoch, next - records.size()) : NO_NUMBER;
        records.forEach(record -> cluster.told.add(new Told(record, log.place, Told.NOTHING, true)));
        transmit(new Batch(records, to, batch));
    }

    private void transmit(Batch batch) {
        List<ModelledLog> logs = cluster.topics.get(batch.to.topic()).logs();
        int partition = kind.isWandering ? cluster.dice % logs.size() : batch.to.partition();
        if (partition >= logs.size()) {
            return; // the topic was made again
        }
        ModelledLog log = logs.get(partition);
        var question = ModelledQuestion.produce(log, kind.acks, inBytes(batch));
        Request<Written> request = cluster.network.ask(
                this, log, question, () -> write(log, batch), (written, isHeard) -> told(batch, log, written, isHeard));
        if (kind.acks != 0) {
            queue.put(batch, request);
        }
    }

    private MemoryRecords inBytes(Batch batch) {
        ProducerSequence number = batch.number;
        SimpleRecord[] records = new SimpleRecord[batch.records.size()];
        Arrays.setAll(records, i -> {
            Record record = batch.records.get(i);
            long time = kind.isWandering ? cluster.network.now() : record.time();
            return new SimpleRecord(time, record.value().getBytes(StandardCharsets.UTF_8));
        });
        return kind.isTransactional
                ? MemoryRecords.withTransactionalRecords(
                        Compression.gzip().build(), number.producerId(), number.epoch(), number.sequence(), records)
                : MemoryRecords.withIdempotentRecords(
                        Compression.NONE, number.producerId(), number.epoch(), number.sequence(), records);
    }

    /** The leader writes a batch, or refuses it. */
    private Written write(ModelledLog log, Batch batch) {
        int n = cluster.dice;
        boolean isForAll = kind.acks < 0;
        var transaction = kind.isTransactional ? cluster.coordinator.transaction(batch.number.epoch()) : null;
        if (log.knowsIt) {
            return new Written(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (isForAll && n % 8 == 6) {
            return new Written(Errors.NOT_ENOUGH_REPLICAS);
        }
        if (kind.isTransactional && transaction == null) {
            return new Written(Errors.INVALID_PRODUCER_EPOCH);
        }
        Written written = log.append(batch.records, batch.number, transaction);
        if (n % 4 != 0 && !log.isDeposed()) {
            log.replicate();
        }
        boolean isUnsure = isForAll && n % 8 == 7 && written.error() == Errors.NONE;
        return isUnsure ? new Written(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND) : written;
    }

    private void told(Batch batch, ModelledLog log, Written written, boolean isHeard) {
        // The client of a transaction that has begun another since does not care.
        if (kind.isTransactional && !(isHeard && queue.containsKey(batch))) {
            return;
        }
        isBroken |= written.error() == Errors.INVALID_PRODUCER_EPOCH;
        if (written.error() != Errors.NONE) {
            return;
        }
        List<Told> told = kind.isTransactional ? inTransaction : cluster.told;
        for (int i = 0; i < batch.records.size(); i++) {
            told.add(new Told(batch.records.get(i), log.place, written.offset() + i, isHeard));
        }
        if (isHeard) {
            queue.remove(batch);
        }
    }

    /** Sends what had no answer, or a bad one: an idempotent client only its first batch. */
    private void retry() {
        queue.keySet().stream()
                .limit(kind.isIdempotent ? 1 : queue.size())
                .filter(batch -> !queue.get(batch).isAwaited())
                .findFirst()
                .ifPresent(this::transmit);
    }

    /** Tells the application that a batch could not be written. An idempotent client begins a new epoch then. */
    private void giveUp() {
        if (queue.isEmpty() || kind.isIdempotent && queue.size() > 1) {
            return;
        }
        Batch batch = queue.keySet().iterator().next();
        if (queue.get(batch).isAwaited()) {
            return;
        }
        queue.remove(batch);
        cluster.network.notice(this); // before the application sends them again, which takes longer
        isBroken = kind.isTransactional;
        if (!isBroken) {
            failed.addAll(batch.records);
        }
        if (!kind.isTransactional && kind.isIdempotent) {
            bumpEpoch();
        }
    }

    private void bumpEpoch() {
        epoch++;
        sequences.clear();
    }

    // ---- Transactions ----

    private void begin() {
        if (!queue.isEmpty() && !isBroken || isCommitting != null || !cluster.network.isIdle(this, COORDINATOR)) {
            return;
        }
        cluster.network.ask(
                this, COORDINATOR, ModelledQuestion.begin(), cluster.coordinator::begin, (given, isHeard) -> {
                    if (!isHeard) {
                        return;
                    }
                    epoch = given;
                    sequences.clear();
                    queue.clear();
                    inTransaction.clear();
                    isBroken = false;
                });
    }

    /** Ends the transaction, when all that was sent is acknowledged. */
    private void end(boolean wantsCommit) {
        for (int i = 0; i < 9 && !isBroken && !queue.isEmpty(); i++) {
            retry();
            cluster.network.handle(this, 0);
            cluster.network.answer(this, 0);
        }
        if (!queue.isEmpty() || !canAsk()) {
            return;
        }
        if (isCommitting == null) {
            isCommitting = wantsCommit;
        }
        boolean isCommit = isCommitting;
        short by = epoch;
        List<Told> records = List.copyOf(inTransaction);
        Supplier<Errors> work = () -> cluster.orUnsure(cluster.coordinator.end(by, isCommit));
        cluster.network.ask(this, COORDINATOR, ModelledQuestion.end(by, isCommit), work, (error, isHeard) -> {
            for (Told one : error == Errors.NONE ? records : List.<Told>of()) {
                cluster.told.add(new Told(one.record(), one.place(), isCommit ? one.offset() : Told.ABORTED, isHeard));
            }
            if (isHeard && error != Errors.COORDINATOR_NOT_AVAILABLE) {
                ended(error);
            }
        });
    }

    private void ended(Errors error) {
        isCommitting = null;
        isBroken |= error != Errors.NONE;
        inTransaction.clear();
        if (cluster.setup.bumpsEpochs()) {
            bumpEpoch();
        }
    }

    /** Commits where a member of a group is, in the transaction. */
    private void commitFor(ModelledConsumer member, ModelledLog log) {
        ModelledConsumer.Position at = member.positions.get(log.place);
        if (at == null || isCommitting != null || !canAsk()) {
            return;
        }
        short by = epoch;
        ModelledGroup.Progress there = member.group.in(log.place);
        Supplier<Errors> work = () -> {
            boolean isTaken =
                    at.generation() == there.generation && cluster.coordinator.add(by, () -> there.goTo(at.offset()));
            return isTaken ? Errors.NONE : Errors.ILLEGAL_GENERATION;
        };
        var question = ModelledQuestion.commit(log.place, member.group.name, at, by);
        cluster.network.ask(
                this, COORDINATOR, question, work, (error, isHeard) -> isBroken |= isHeard && error != Errors.NONE);
    }

    private boolean canAsk() {
        return !isBroken && !inTransaction.isEmpty() && cluster.network.isIdle(this, COORDINATOR);
    }
}
