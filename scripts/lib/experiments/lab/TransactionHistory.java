package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import scripts.lib.core.cli.Session;
import scripts.lib.core.util.Await;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.workload.TransactionalProducer;

/** Records what the transactional producer did and what it was told, and compares that with what consumers see. */
final class TransactionHistory {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final int NO_TRANSACTION = 0;

    /** @param key the key of the record that the operation wrote, or null */
    private record Operation(int transaction, String action, String response, String key, int partition) {}

    private final LabJournal journal;
    private final List<Operation> operations = new ArrayList<>();

    /** Maps the number of each finished transaction to true if Kafka confirmed its commit. */
    private final Map<Integer, Boolean> isCommitted = new HashMap<>();

    TransactionHistory(LabJournal journal) {
        this.journal = journal;
    }

    private int current() {
        return isCommitted.size() + 1;
    }

    void addWrite(int partition, String key, String response) {
        String action = journal.text("evidence.write", partition, TransactionalProducer.TOPIC);
        operations.add(new Operation(current(), action, response, key, partition));
    }

    void addProxyStep(String action) {
        operations.add(new Operation(NO_TRANSACTION, action, "", null, -1));
    }

    /** Adds an attempt to commit or abort. */
    void addEnd(String action, String response) {
        operations.add(new Operation(current(), action, response, null, -1));
    }

    void endTransaction(boolean hasCommitted) {
        isCommitted.put(current(), hasCommitted);
    }

    /** Reads the topic as an application would. */
    Evidence compareWithLog(Session common) throws InterruptedException {
        List<TopicPartition> partitions = operations.stream()
                .filter(operation -> operation.key != null)
                .map(operation -> new TopicPartition(TransactionalProducer.TOPIC, operation.partition))
                .distinct()
                .toList();
        if (partitions.isEmpty()) {
            return toTable(Set.of(), Set.of());
        }

        Map<TopicPartition, Long> stableOffsets;
        Set<String> visible;
        try (var consumer = newConsumer(common, "read_committed")) {
            consumer.assign(partitions);
            stableOffsets = consumer.endOffsets(partitions);
            visible = readKeys(consumer, stableOffsets, common.timeout());
        }

        // An open transaction blocks every record beyond the last stable offset.
        try (var consumer = newConsumer(common, "read_uncommitted")) {
            consumer.assign(partitions);
            stableOffsets.forEach(consumer::seek);
            return toTable(visible, readKeys(consumer, consumer.endOffsets(partitions), common.timeout()));
        }
    }

    /** Throws if the end isn't reached in time, because an unread record would look like a missing one. */
    private static Set<String> readKeys(
            KafkaConsumer<String, String> consumer, Map<TopicPartition, Long> ends, Duration timeout)
            throws InterruptedException {
        Set<String> keys = new HashSet<>();
        boolean isRead = Await.within(timeout, () -> {
            consumer.poll(POLL_TIMEOUT).forEach(record -> keys.add(record.key()));
            return ends.keySet().stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
        });
        if (!isRead) {
            throw new KafkaException("The topic couldn't be read to its end.");
        }
        return keys;
    }

    private static KafkaConsumer<String, String> newConsumer(Session common, String isolation) {
        Properties settings =
                common.client("isolation.level", isolation, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    Evidence toTable(Set<String> visibleKeys, Set<String> blockedKeys) {
        Evidence table =
                new Evidence(Stream.of("evidence.transaction", "evidence.action", "evidence.told", "evidence.seen")
                        .map(journal::text)
                        .toList());
        for (Operation operation : operations) {
            boolean isVisible = operation.key != null && visibleKeys.contains(operation.key);
            boolean isBlocked = operation.key != null && blockedKeys.contains(operation.key);
            Boolean mustBeVisible = operation.key == null ? null : isCommitted.get(operation.transaction);
            boolean isAnomaly = mustBeVisible != null && (isBlocked || mustBeVisible != isVisible);

            String seenKey = isBlocked ? "evidence.blocked" : "evidence.hidden";
            String seen = operation.key == null ? "" : journal.text(isVisible ? "evidence.visible" : seenKey);
            String number = operation.transaction == NO_TRANSACTION ? "" : "" + operation.transaction;
            table.addRow(List.of(number, operation.action, operation.response, seen), isAnomaly);
        }
        return table;
    }
}
