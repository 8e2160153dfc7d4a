package scripts.lib.clients.group;

import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The ways in which applications process and commit; {@link TransactionalCopy} is one more. */
final class MemberModes {
    private MemberModes() {}

    /** At least once: a record is committed when it is processed. Whoever dies in between leaves it to be repeated. */
    static class ProcessThenCommit implements GroupMember.Processing {
        final GroupMember member;
        private final Map<TopicPartition, OffsetAndMetadata> pending = new HashMap<>();

        ProcessThenCommit(GroupMember member) {
            this.member = member;
        }

        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
            for (ConsumerRecord<byte[], byte[]> record : records) member.process(record);
            pending.putAll(records.nextOffsets());
            commit();
        }

        /** Tries again what had no answer: there may be no further record. */
        @Override
        public void idle() throws Exception {
            commit();
        }

        void commit() throws Exception {
            if (!pending.isEmpty() && member.commit(pending) != GroupMember.Commit.UNKNOWN) pending.clear();
        }

        @Override
        public void revoked(Collection<TopicPartition> partitions) throws Exception {
            commit();
            pending.keySet().removeAll(partitions);
        }

        @Override
        public void lost(Collection<TopicPartition> partitions) {
            pending.keySet().removeAll(partitions);
        }

        @Override
        public void close() throws Exception {
            commit();
        }
    }

    /** This is the usual loop with auto-commit. It leaves the commits to the client's later polls. */
    record ProcessBeforeNextPoll(GroupMember member) implements GroupMember.Processing {
        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
            member.processAndFlush(records);
        }
    }

    static GroupMember.Processing atLeastOnce(GroupMember member) {
        return member.commitsAutomatically() ? new ProcessBeforeNextPoll(member) : new ProcessThenCommit(member);
    }

    /** At most once: a record is processed when its commit is confirmed. Whoever dies in between skips it. */
    static final class CommitThenProcess implements GroupMember.Processing {
        private final GroupMember member;

        CommitThenProcess(GroupMember member) {
            this.member = member;
        }

        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
            switch (member.commit(records.nextOffsets())) {
                case CONFIRMED -> member.processAndFlush(records);
                default -> member.seek(firstOffsets(records)); // of those that are still this member's
            }
        }
    }

    static Map<TopicPartition, Long> firstOffsets(ConsumerRecords<byte[], byte[]> records) {
        Map<TopicPartition, Long> first = new HashMap<>();
        for (TopicPartition p : records.partitions())
            first.put(p, records.records(p).get(0).offset());
        return first;
    }

    /** The client commits what it has returned, every five seconds; another thread processes it, some time. */
    static final class HandOver implements GroupMember.Processing {
        private final GroupMember member;
        private final ThreadPoolExecutor worker = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(100), new ThreadPoolExecutor.CallerRunsPolicy());

        HandOver(GroupMember member) {
            this.member = member;
        }

        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) {
            worker.execute(() -> {
                try {
                    member.processAndFlush(records);
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }

        @Override
        public void close() throws InterruptedException {
            worker.shutdown();
            worker.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    /** At least once, with a copy of each record in another topic, which may get it twice. */
    static final class Copy extends ProcessThenCommit {
        private final Producer<byte[], byte[]> producer;
        private long batch;

        Copy(GroupMember member) {
            super(member);
            batch = member.ledger.now(); // so that a member that is started again repeats no number
            producer = new KafkaProducer<>(
                    member.settings.clients().producer(), new ByteArraySerializer(), new ByteArraySerializer());
        }

        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
            member.ledger.beginBatch(++batch);
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                sent.add(producer.send(output(member, record, batch)));
            }
            try {
                for (Future<RecordMetadata> one : sent) one.get();
            } catch (ExecutionException notWritten) {
                member.seek(firstOffsets(records));
                return;
            }
            super.accept(records);
        }

        @Override
        public void close() throws Exception {
            super.close();
            producer.close();
        }
    }

    /** Returns the copy of a record for the output topic; its headers say whose it is, and of what. */
    static ProducerRecord<byte[], byte[]> output(
            GroupMember member, ConsumerRecord<byte[], byte[]> record, long batch) {
        var copy = new ProducerRecord<>(member.settings.outputTopic(), record.key(), record.value());
        copy.headers().add("input", bytes(record.partition() + ":" + record.offset()));
        copy.headers().add("by", bytes(member.settings.group() + "/" + member.id + ":" + batch));
        return copy;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
