package scripts.lib.clients.group;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Exactly once: reads, processes and writes in transactions that have the offsets in them. What was read in a
 * transaction that did not commit is read again; the group's generation fences a member that has lost its partitions.
 */
final class TransactionalCopy implements GroupMember.Processing {
    private static final int COMMIT_ATTEMPTS = 3;

    private final GroupMember member;
    private Producer<byte[], byte[]> producer;
    /** Counts on from the time of the start, so that a member that is started again repeats no number. */
    private long batch;

    TransactionalCopy(GroupMember member) {
        this.member = member;
        batch = member.ledger.now();
        producer = begun();
    }

    /** Returns a producer that has ended what an earlier one of this member left open. */
    private Producer<byte[], byte[]> begun() {
        Map<String, Object> properties = new HashMap<>(member.settings.clients().producer());
        properties.put("transactional.id", member.settings.group() + "-" + member.id);

        // The user has chosen transactions, which need both of these settings.
        properties.putAll(Map.of("acks", "all", "enable.idempotence", true));
        var begun = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
        member.retry(begun::initTransactions);
        return begun;
    }

    @Override
    public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
        member.ledger.beginBatch(++batch);
        long from = member.ledger.now();
        try {
            producer.beginTransaction();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                member.process(record);
                producer.send(MemberModes.output(member, record, batch));
            }
            member.ledger.flush();
            long committing = member.ledger.now();
            producer.sendOffsetsToTransaction(
                    records.nextOffsets(), member.consumer().groupMetadata());
            commit();
            member.committedAfter(committing, GroupMember.Commit.CONFIRMED);
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            member.ledger.outcome(batch, isAborted() ? "aborted" : "unknown");
            rewind(records);
            return;
        }
        member.ledger.outcome(batch, "committed");
        Map<TopicPartition, Long> offsets = new HashMap<>();
        records.nextOffsets().forEach((p, offset) -> offsets.put(p, offset.offset()));
        member.ledger.offsets("committed", offsets, from);
    }

    /** Commits; what timed out may be asked for again. */
    private void commit() {
        for (int attempt = 1; ; attempt++) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                if (attempt == COMMIT_ATTEMPTS) throw e;
            }
        }
    }

    /** Aborts the transaction, or leaves that to the next producer of this id. @return whether it is confirmed */
    private boolean isAborted() {
        try {
            producer.abortTransaction();
            return true;
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException | IllegalStateException fenced) { // the latter while a commit has no answer yet
            producer.close(Duration.ZERO);
            producer = begun();
            return false;
        }
    }

    /** Goes back to what the group has committed, which includes a commit that was confirmed to nobody. */
    private void rewind(ConsumerRecords<byte[], byte[]> records) throws Exception {
        Map<TopicPartition, Long> offsets = MemberModes.firstOffsets(records);
        member.retry(() -> member.consumer().committed(records.partitions()).forEach((p, committed) -> {
            if (committed != null) offsets.put(p, committed.offset());
        }));
        member.seek(offsets);
    }

    @Override
    public void close() {
        producer.close();
    }
}
