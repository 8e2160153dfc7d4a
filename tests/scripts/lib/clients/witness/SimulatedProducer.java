package scripts.lib.clients.witness;

import static scripts.lib.clients.witness.SimulatedCluster.COORDINATOR;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import scripts.lib.clients.witness.SimulatedCluster.Action;
import scripts.lib.clients.witness.SimulatedCluster.SendResult;
import scripts.lib.clients.witness.SimulatedLog.AppendResult;
import scripts.lib.clients.witness.SimulatedLog.Record;
import scripts.lib.clients.witness.SimulatedNetwork.Exchange;

/** Simulates a producer together with the application that uses it. */
final class SimulatedProducer implements SimulatedCluster.Actor {
    /**
     * The producer's settings.
     *
     * @param repartitions whether each attempt gets a new partition and timestamp, as with kafkajs
     */
    record Config(String name, int acks, boolean repartitions, boolean isIdempotent, boolean isTransactional) {}

    private record Batch(List<Record> records, TopicPartition partition, ProducerSequence sequence) {}

    private static final int MAX_UNACKNOWLEDGED_BATCHES = 4;
    private static final int MAX_FLUSH_ATTEMPTS = 9;

    private final Config config;
    private final int clientIndex;
    private final SimulatedCluster cluster;
    private final Map<TopicPartition, Integer> nextSequences = new HashMap<>();

    /** Maps each unacknowledged batch to its latest attempt, in send order. */
    private final Map<Batch, Exchange<AppendResult>> unacknowledged = new LinkedHashMap<>();

    /** The records that the producer has given up on. The application may resend them. */
    private final Deque<Record> failed = new ArrayDeque<>();

    private final List<SendResult> acknowledgedInTransaction = new ArrayList<>();
    private short epoch;

    /** True while a commit is in progress, false while an abort is in progress, and null otherwise. */
    private Boolean isCommitting;

    /** Whether the producer has to initialize its transactional ID before it can send. */
    private boolean needsInit;

    SimulatedProducer(Config config, int clientIndex, SimulatedCluster cluster) {
        this.config = config;
        this.clientIndex = clientIndex;
        this.cluster = cluster;
        needsInit = config.isTransactional;
    }

    @Override
    public String toString() {
        return config.name;
    }

    @Override
    public void run(Action action, SimulatedLog log, int roll) {
        switch (action) {
            case SEND -> send(log, roll);
            case RETRY -> retry();
            case GIVE_UP -> giveUp();
            default -> {}
        }
        if (!config.isTransactional) {
            return;
        }

        if (action == Action.INIT_TRANSACTIONS || (action == Action.SEND && needsInit)) {
            initTransactions();
        } else if (action == Action.END_TRANSACTION) {
            endTransaction(roll % 4 != 0);
        } else if (action == Action.COMMIT_IN_TRANSACTION) {
            sendOffsetToTransaction(cluster.consumers.get(roll % cluster.consumers.size()), log);
        }
    }

    private void send(SimulatedLog log, int roll) {
        if (needsInit || isCommitting != null || unacknowledged.size() >= MAX_UNACKNOWLEDGED_BATCHES) {
            return;
        }
        // An idempotent producer retries failed batches before it sends new ones.
        if (config.isIdempotent && !unacknowledged.values().stream().allMatch(Exchange::isAwaited)) {
            return;
        }

        List<Record> records = nextRecords(roll);
        TopicPartition partition = log.partition.topicPartition();
        int baseSequence = nextSequences.merge(partition, records.size(), Integer::sum) - records.size();
        long producerId = config.isTransactional ? SimulatedRequest.TRANSACTIONAL_PRODUCER_ID : clientIndex;
        ProducerSequence sequence =
                config.isIdempotent ? new ProducerSequence(producerId, epoch, baseSequence) : ProducerSequence.NONE;

        for (Record record : records) {
            cluster.sendResults.add(new SendResult(record, log.partition, SendResult.UNACKNOWLEDGED, true));
        }
        transmit(new Batch(records, partition, sequence));
    }

    /** Returns one or two new records, or sometimes a failed record that the application resends. */
    private List<Record> nextRecords(int roll) {
        if (cluster.resendsFailedRecords && roll % 4 == 3 && !failed.isEmpty()) {
            return List.of(failed.remove());
        }

        List<Record> records = new ArrayList<>();
        for (int i = 0; i <= roll % 2; i++) {
            records.add(cluster.newRecord(clientIndex, roll >> i));
        }
        return records;
    }

    private void transmit(Batch batch) {
        List<SimulatedLog> logs = cluster.topics.get(batch.partition.topic()).logs();
        int partition = config.repartitions ? cluster.roll % logs.size() : batch.partition.partition();
        if (partition >= logs.size()) {
            // The topic was recreated with fewer partitions.
            return;
        }

        SimulatedLog log = logs.get(partition);
        Exchange<AppendResult> exchange = cluster.network.send(
                this,
                log,
                SimulatedRequest.produce(log, config.acks, serialize(batch)),
                () -> handleProduce(log, batch),
                (result, reachedClient) -> onProduceResponse(batch, log, result, reachedClient));
        if (config.acks != 0) {
            unacknowledged.put(batch, exchange);
        }
    }

    private MemoryRecords serialize(Batch batch) {
        SimpleRecord[] records = new SimpleRecord[batch.records.size()];
        Arrays.setAll(records, i -> {
            Record record = batch.records.get(i);
            long timestampMs = config.repartitions ? cluster.network.nowMs() : record.timestampMs();
            return new SimpleRecord(timestampMs, record.value().getBytes(StandardCharsets.UTF_8));
        });

        ProducerSequence sequence = batch.sequence;
        if (config.isTransactional) {
            return MemoryRecords.withTransactionalRecords(
                    Compression.gzip().build(), sequence.producerId(), sequence.epoch(), sequence.sequence(), records);
        }
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, sequence.producerId(), sequence.epoch(), sequence.sequence(), records);
    }

    /** Plays the leader's part of a Produce request. The roll decides about errors and replication. */
    private AppendResult handleProduce(SimulatedLog log, Batch batch) {
        int roll = cluster.roll;
        boolean isAcksAll = config.acks < 0;
        var transaction = config.isTransactional ? cluster.coordinator.getOrStart(batch.sequence.epoch()) : null;
        if (log.hasSteppedDown) {
            return new AppendResult(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (isAcksAll && roll % 8 == 6) {
            return new AppendResult(Errors.NOT_ENOUGH_REPLICAS);
        }
        if (config.isTransactional && transaction == null) {
            return new AppendResult(Errors.INVALID_PRODUCER_EPOCH);
        }

        AppendResult result = log.append(batch.records, batch.sequence, transaction);
        if (roll % 4 != 0 && !log.isFormerLeader()) {
            log.replicate();
        }

        boolean failsAfterAppend = isAcksAll && roll % 8 == 7 && result.error() == Errors.NONE;
        return failsAfterAppend ? new AppendResult(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND) : result;
    }

    private void onProduceResponse(Batch batch, SimulatedLog log, AppendResult result, boolean reachedClient) {
        // A transactional producer ignores responses that belong to an earlier transaction.
        if (config.isTransactional && !(reachedClient && unacknowledged.containsKey(batch))) {
            return;
        }
        needsInit |= result.error() == Errors.INVALID_PRODUCER_EPOCH;
        if (result.error() != Errors.NONE) {
            return;
        }

        List<SendResult> results = config.isTransactional ? acknowledgedInTransaction : cluster.sendResults;
        for (int i = 0; i < batch.records.size(); i++) {
            results.add(new SendResult(batch.records.get(i), log.partition, result.baseOffset() + i, reachedClient));
        }
        if (reachedClient) {
            unacknowledged.remove(batch);
        }
    }

    /** Retries one batch that got an error or no response. An idempotent producer retries only its oldest batch. */
    private void retry() {
        unacknowledged.keySet().stream()
                .limit(config.isIdempotent ? 1 : unacknowledged.size())
                .filter(batch -> !unacknowledged.get(batch).isAwaited())
                .findFirst()
                .ifPresent(this::transmit);
    }

    /** Reports the oldest batch to the application as failed. An idempotent producer then starts a new epoch. */
    private void giveUp() {
        if (unacknowledged.isEmpty() || (config.isIdempotent && unacknowledged.size() > 1)) {
            return;
        }
        Batch batch = unacknowledged.keySet().iterator().next();
        if (unacknowledged.get(batch).isAwaited()) {
            return;
        }

        unacknowledged.remove(batch);
        // An application takes longer to resend its records than the proxy takes to notice a disconnect.
        cluster.network.noticeDisconnects(this);

        needsInit = config.isTransactional;
        if (!config.isTransactional) {
            failed.addAll(batch.records);
            if (config.isIdempotent) {
                bumpEpoch();
            }
        }
    }

    private void bumpEpoch() {
        epoch++;
        nextSequences.clear();
    }

    private void initTransactions() {
        boolean isSending = !unacknowledged.isEmpty() && !needsInit;
        if (isSending || isCommitting != null || !cluster.network.isIdle(this, COORDINATOR)) {
            return;
        }

        var request = SimulatedRequest.initProducerId();
        cluster.network.send(this, COORDINATOR, request, cluster.coordinator::initProducerId, this::onInitResponse);
    }

    private void onInitResponse(short newEpoch, boolean reachedClient) {
        if (!reachedClient) {
            return;
        }

        epoch = newEpoch;
        nextSequences.clear();
        unacknowledged.clear();
        acknowledgedInTransaction.clear();
        needsInit = false;
    }

    /** Ends the transaction once all batches are acknowledged. A retry repeats the first choice of commit or abort. */
    private void endTransaction(boolean wantsCommit) {
        flush();
        if (!unacknowledged.isEmpty() || !canContactCoordinator()) {
            return;
        }
        if (isCommitting == null) {
            isCommitting = wantsCommit;
        }

        boolean isCommit = isCommitting;
        short requestEpoch = epoch;
        List<SendResult> acknowledged = List.copyOf(acknowledgedInTransaction);
        var request = SimulatedRequest.endTxn(requestEpoch, isCommit);
        Supplier<Errors> handleEndTxn =
                () -> cluster.maybeIndeterminate(cluster.coordinator.endTransaction(requestEpoch, isCommit));

        cluster.network.send(this, COORDINATOR, request, handleEndTxn, (error, reachedClient) -> {
            if (error == Errors.NONE) {
                for (SendResult result : acknowledged) {
                    long offset = isCommit ? result.offset() : SendResult.ABORTED;
                    cluster.sendResults.add(new SendResult(result.record(), result.partition(), offset, reachedClient));
                }
            }
            if (reachedClient && error != Errors.COORDINATOR_NOT_AVAILABLE) {
                onTransactionEnd(error);
            }
        });
    }

    private void flush() {
        for (int i = 0; i < MAX_FLUSH_ATTEMPTS && !needsInit && !unacknowledged.isEmpty(); i++) {
            retry();
            cluster.network.handleRequest(this, 0);
            cluster.network.deliverResponse(this, 0);
        }
    }

    private void onTransactionEnd(Errors error) {
        isCommitting = null;
        needsInit |= error != Errors.NONE;
        acknowledgedInTransaction.clear();
        if (cluster.setup.bumpsEpochs()) {
            bumpEpoch();
        }
    }

    /** Commits a group member's current position as part of the open transaction. */
    private void sendOffsetToTransaction(SimulatedConsumer member, SimulatedLog log) {
        SimulatedConsumer.Position position = member.positions.get(log.partition);
        if (position == null || isCommitting != null || !canContactCoordinator()) {
            return;
        }

        short requestEpoch = epoch;
        SimulatedConsumerGroup.Progress progress = member.group.progress(log.partition);
        Supplier<Errors> handleCommit = () -> {
            boolean isAccepted = position.generation() == progress.generation
                    && cluster.coordinator.addOffsetCommit(requestEpoch, () -> progress.commit(position.offset()));
            return isAccepted ? Errors.NONE : Errors.ILLEGAL_GENERATION;
        };

        var request = SimulatedRequest.txnOffsetCommit(log.partition, member.group.name, position, requestEpoch);
        cluster.network.send(this, COORDINATOR, request, handleCommit, (error, reachedClient) -> {
            needsInit |= reachedClient && error != Errors.NONE;
        });
    }

    private boolean canContactCoordinator() {
        return !needsInit && !acknowledgedInTransaction.isEmpty() && cluster.network.isIdle(this, COORDINATOR);
    }
}
