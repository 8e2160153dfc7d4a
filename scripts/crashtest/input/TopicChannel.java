package scripts.crashtest.input;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;

/** Writes the input to Kafka. It chooses the partitions as Kafka's default partitioner does for a key. */
public final class TopicChannel implements InputChannel {
    /** With these, a client of crash-test follows a failover without a delay that would count as the application's. */
    public static final Map<String, String> PROMPT_RETRIES =
            Map.of("retry.backoff.max.ms", "100", "reconnect.backoff.max.ms", "100");

    private static final long NO_OFFSET = -1;
    private static final String TRANSACTIONAL_ID = "crash-test-input-transactions";

    private final InputPlan plan;
    private final InputTable inputs;
    private final Consumer<Entry> history;
    private final Properties properties;
    private final Producer<byte[], byte[]> producer;
    private final Map<String, UnaryOperator<byte[]>> encoders = new ConcurrentHashMap<>();

    private volatile Optional<Producer<byte[], byte[]>> transaction = Optional.empty();
    private volatile int partitionCount;
    private volatile Exception failure;

    public TopicChannel(
            InputPlan plan, int partitionCount, Session connection, InputTable inputs, Consumer<Entry> history) {
        this.plan = plan;
        this.partitionCount = partitionCount;
        this.inputs = inputs;
        this.history = history;

        // The producer must outlast any outage in a scenario.
        long patienceMs = ExperimentCluster.PATIENCE.toMillis();
        properties = connection.client(
                "client.id",
                "crash-test-input",
                "request.timeout.ms",
                5_000,
                "delivery.timeout.ms",
                patienceMs,
                "max.block.ms",
                patienceMs);

        // A broker that is still opening a partition may reject the first batch and accept the second. It then
        // rejects every retry of the first batch (KAFKA-15591).
        properties.put("max.in.flight.requests.per.connection", "1");
        properties.putAll(PROMPT_RETRIES);
        producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Finds the IDs of the schemas, and fills the preloaded topics. Call this before the application starts. */
    public void prepare(RecordCodec codec) throws InterruptedException {
        for (InputPlan.Topic topic : plan.topics()) {
            topic.schema().ifPresent(schema -> encoders.put(topic.name(), codec.encoderFor(topic.name(), schema)));
        }

        for (InputPlan.Preload preload : plan.preloads()) {
            preload.schema()
                    .ifPresent(schema -> encoders.put(preload.name(), codec.encoderFor(preload.name(), schema)));
            List<Future<RecordMetadata>> writes = new ArrayList<>();
            for (AppRecord record : preload.records()) {
                writes.add(producer.send(toMessage(preload.name(), writes.size(), record, System.currentTimeMillis())));
            }
            try {
                for (Future<RecordMetadata> write : writes) {
                    write.get();
                }
            } catch (ExecutionException e) {
                throw new Cli.Exit(Cli.INCOMPLETE, "Cannot preload " + preload.name() + ": " + Cli.reason(e));
            }
        }
    }

    private ProducerRecord<byte[], byte[]> toMessage(String topic, int index, AppRecord template, long timestampMs) {
        AppRecord record = Template.withTime(template, timestampMs);
        return new ProducerRecord<>(
                topic,
                choosePartition(index, record),
                timestampMs,
                record.key(),
                encode(topic, record.value()),
                record.headers());
    }

    /** The valid records have been checked against their schema, so only a bad one can fail, and is sent as it is. */
    private byte[] encode(String topic, byte[] value) {
        try {
            return value == null || !encoders.containsKey(topic)
                    ? value
                    : encoders.get(topic).apply(value);
        } catch (IllegalArgumentException bad) {
            return value;
        }
    }

    private int choosePartition(int index, AppRecord record) {
        int hash = record.key() == null ? index : Utils.toPositive(Utils.murmur2(record.key()));
        return hash % partitionCount;
    }

    /** A record counts as acknowledged once Kafka has it in every input topic. */
    @Override
    public void send(int index, long timestampMs) {
        List<ProducerRecord<byte[], byte[]>> messages = plan.topics().stream()
                .map(topic -> toMessage(topic.name(), index, topic.records().apply(index), timestampMs))
                .toList();
        ProducerRecord<byte[], byte[]> first = messages.get(0);
        inputs.put(describe(index, first, NO_OFFSET, Entry.Outcome.INDETERMINATE));

        CompletableFuture<RecordMetadata> stored = write(first);
        for (var joined : messages.subList(1, messages.size())) {
            stored = stored.thenCombine(write(joined), (main, other) -> {
                Entry.Joined entry = new Entry.Joined(index, other.topic(), other.partition(), other.offset());
                history.accept(entry);
                inputs.put(entry);
                return main;
            });
        }

        var unused = stored.whenComplete((main, error) -> {
            Entry.Input input = error == null
                    ? describe(index, first, main.offset(), Entry.Outcome.ACKNOWLEDGED)
                    : describe(index, first, NO_OFFSET, outcomeOf(error));
            history.accept(input);
            inputs.put(input);
        });
    }

    @Override
    public void inTransaction(Runnable sends) {
        Properties settings = (Properties) properties.clone();
        settings.putAll(Map.of("client.id", TRANSACTIONAL_ID, "transactional.id", TRANSACTIONAL_ID));

        // The offsets must keep the order of the input.
        producer.flush();
        var writer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            transaction = Optional.of(writer);
            writer.initTransactions();
            writer.beginTransaction();
            sends.run();
            writer.commitTransaction();
        } catch (KafkaException e) {
            throw new Cli.Exit(Cli.INCOMPLETE, "Kafka didn't commit a transaction of the input: " + Cli.reason(e));
        } finally {
            transaction = Optional.empty();
            writer.close(Duration.ZERO);
        }
    }

    private CompletableFuture<RecordMetadata> write(ProducerRecord<byte[], byte[]> message) {
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        var unused = transaction.orElse(producer).send(message, (stored, error) -> {
            if (error == null) {
                result.complete(stored);
            } else {
                result.completeExceptionally(error);
                failure = error;
            }
        });
        return result;
    }

    private Entry.Input describe(int index, ProducerRecord<?, ?> message, long offset, Entry.Outcome outcome) {
        return new Entry.Input(
                index,
                plan.records().id(index),
                message.topic(),
                message.partition(),
                offset,
                message.timestamp(),
                outcome);
    }

    /** After a timeout or a close, the record may or may not be in the log. */
    private static Entry.Outcome outcomeOf(Throwable error) {
        boolean isRejected = error instanceof ApiException && !(error instanceof RetriableException);
        return isRejected ? Entry.Outcome.FAILED : Entry.Outcome.INDETERMINATE;
    }

    /** Returns how many records it takes to reach every partition that the first {@code end} records reach. */
    public int recordsToCoverPartitions(int end) {
        Set<Integer> reached = new HashSet<>();
        int needed = 0;
        for (int index = 0; index < end && reached.size() < partitionCount && !plan.isHttp(); index++) {
            if (reached.add(choosePartition(index, plan.records().get(index)))) {
                needed = index + 1;
            }
        }
        return needed;
    }

    public int partitionOf(int index) {
        return plan.isHttp() ? 0 : choosePartition(index, plan.records().get(index));
    }

    public int partitionCount() {
        return partitionCount;
    }

    /** Call this once the topics have more partitions. */
    public void spreadOver(int partitions) {
        partitionCount = partitions;
    }

    public List<TopicPartition> allPartitions() {
        return partitionsOf(plan.topicNames());
    }

    /** The topics must have as many partitions as the input. */
    public List<TopicPartition> partitionsOf(List<String> topics) {
        return topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, partitionCount).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public Optional<Cli.Exit> failure() {
        return Optional.ofNullable(failure)
                .map(error ->
                        new Cli.Exit(Cli.INCOMPLETE, "Kafka didn't accept an input record: " + Cli.reason(error)));
    }

    public void close() {
        // This still waits for the callbacks of the pending records. If a short timeout runs out early in the call, the
        // producer passes 0 to Thread.join, and waits until the records expire.
        producer.close(Duration.ZERO);
    }
}
