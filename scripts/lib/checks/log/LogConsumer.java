package scripts.lib.checks.log;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.connection.Clients;

/** Reads one view of a log with a consumer that has no group, and leaves nothing behind on the cluster. */
final class LogConsumer {
    private static final Map<String, String> DEFAULTS = Map.of(
            "max.poll.records", "5000",
            "receive.buffer.bytes", "2097152",
            // close() waits for the fetch that is under way at the end.
            "fetch.max.wait.ms", "50");
    private static final long REPORT_NANOS = 10_000_000_000L;
    private static final long TRUNCATION_CHECK_INTERVAL_NANOS = 5_000_000_000L;

    private final CheckContext context;
    private final LogCheck log;
    private final LogEnds logEnds;
    /** Up to where each partition has yet to be read. */
    private final Map<TopicPartition, Long> targets = new HashMap<>();

    /** The partitions whose target was beyond the readable end at the start. */
    private final Set<TopicPartition> possiblyTruncated = new HashSet<>();

    /** The original target of each partition whose log is known to be shorter. */
    private final Map<TopicPartition, Long> unreachableTargets = new HashMap<>();

    private long nextTruncationCheckNanos = System.nanoTime();
    private long began;
    private long moved;
    private long reported;
    private long total;
    private long records;

    /** Values are not copied, and read only where a check compares them. */
    private final class Values implements Deserializer<Long> {
        @Override
        public Long deserialize(String topic, byte[] data) {
            return deserialize(topic, null, data == null ? null : ByteBuffer.wrap(data));
        }

        @Override
        public Long deserialize(String topic, Headers headers, ByteBuffer data) {
            return log.valueOf(data);
        }
    }

    LogConsumer(CheckContext context, LogCheck log, LogEnds logEnds) {
        this.context = context;
        this.log = log;
        this.logEnds = logEnds;
    }

    void read(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception {
        try (var consumer =
                Clients.create(p -> new KafkaConsumer<>(p, new ByteArrayDeserializer(), new Values()), properties())) {
            consumer.assign(ends.keySet());
            ends.forEach((p, end) -> {
                long start = Math.max(starts.get(p), Math.min(end, log.startOf(p.partition())));
                log.expired(p.partition(), 0, starts.get(p));
                goTo(consumer, p, start);
                targets.put(p, Math.max(log.endOf(p.partition(), end), log.highestOf(p.partition()) + 1));
                if (targets.get(p) > end) {
                    possiblyTruncated.add(p);
                }
            });

            poll(consumer);

            unreachableTargets.forEach((partition, target) -> {
                if (!targets.containsKey(partition) && log.position(partition.partition()) < target) {
                    log.ended(partition.partition());
                }
            });
            logEnds.judge(log, targets);
        }
    }

    /**
     * Keeps the check from waiting for offsets that no replica has. A running producer would reach them eventually, but
     * with other records. A partition with an out-of-sync replica is examined again later.
     */
    private void lowerTargetsOfTruncatedLogs() throws Exception {
        possiblyTruncated.retainAll(targets.keySet());
        if (possiblyTruncated.isEmpty() || System.nanoTime() - nextTruncationCheckNanos < 0) {
            return;
        }

        logEnds.ofHealthyPartitions(possiblyTruncated).forEach((partition, logEnd) -> {
            possiblyTruncated.remove(partition);
            if (logEnd < targets.get(partition)) {
                unreachableTargets.put(partition, targets.put(partition, logEnd));
            }
        });
        nextTruncationCheckNanos = System.nanoTime() + TRUNCATION_CHECK_INTERVAL_NANOS;
    }

    private Properties properties() throws Exception {
        Properties properties = context.connection()
                .client("enable.auto.commit", false, "isolation.level", log.isolation(), "auto.offset.reset", "none");
        properties.put("allow.auto.create.topics", false); // it may be deleted meanwhile
        DEFAULTS.forEach(properties::putIfAbsent);
        properties.keySet().removeAll(List.of("group.id", "group.instance.id", "group.protocol"));
        return properties;
    }

    private void goTo(KafkaConsumer<byte[], Long> consumer, TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
        log.reached(partition.partition(), offset);
    }

    /** Polls until each partition has passed its target, or nothing moves for --timeout. */
    private void poll(KafkaConsumer<byte[], Long> consumer) throws Exception {
        began = System.nanoTime();
        moved = began;
        reported = began;
        total = Math.max(1, log.left(targets));
        while (true) {
            List<TopicPartition> done = targets.keySet().stream()
                    .filter(p -> log.position(p.partition()) >= targets.get(p))
                    .toList();
            consumer.pause(done);
            targets.keySet().removeAll(done);
            if (targets.isEmpty()
                    || System.nanoTime() - moved
                            > context.connection().timeout().toNanos()) return;
            logEnds.lookOnce(targets.keySet(), moved);
            try {
                accept(consumer.poll(Duration.ofMillis(200)));
                showProgress();
            } catch (OffsetOutOfRangeException e) {
                outOfRange(consumer, e.offsetOutOfRangePartitions());
            }
            lowerTargetsOfTruncatedLogs();
        }
    }

    private void accept(ConsumerRecords<byte[], Long> polled) {
        for (TopicPartition p : polled.partitions()) {
            for (ConsumerRecord<byte[], Long> r : polled.records(p)) log.record(r);
        }
        // Also past gaps, which have no record.
        polled.nextOffsets().forEach((p, next) -> log.reached(p.partition(), next.offset()));
        if (!polled.nextOffsets().isEmpty()) moved = System.nanoTime();
        records += polled.count();
    }

    private void showProgress() {
        double share = 1 - log.left(targets) / (double) total;
        double seconds = (System.nanoTime() - began) / 1e9;
        String left = Terminal.left(share, seconds);
        log.screen.bar(share, String.format(Locale.ROOT, "%.0f records/s, %s", records / seconds, left));
        if (!log.screen.isOn() && moved - reported > REPORT_NANOS) {
            context.notices()
                    .say(
                            "The check has read %s so far and is still reading %s.",
                            Quantity.of(records, "record"), Quantity.of(targets.size(), "partition"));
            reported = moved;
        }
    }

    /**
     * Goes on from the log's start, if it has moved while we read. Else the log has become shorter: nothing more can be
     * read without reading records twice.
     */
    private void outOfRange(KafkaConsumer<byte[], Long> consumer, Map<TopicPartition, Long> positions) {
        consumer.beginningOffsets(positions.keySet(), context.connection().timeout())
                .forEach((p, start) -> {
                    if (start > positions.get(p)) {
                        log.expired(p.partition(), positions.get(p), start);
                        goTo(consumer, p, start);
                    } else {
                        consumer.pause(List.of(p));
                    }
                });
    }
}
