package support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An application for the tests of crash-test, which reads "in" and writes "out". The first argument is its state
 * directory, and the others select its behavior.
 */
public final class SampleApp {
    private static final TopicPartition FIRST_INPUT = new TopicPartition("in", 0);

    private final Set<String> traits;
    private final Path state;
    private final List<Socket> otherServers = new ArrayList<>();
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;
    private final Optional<SamplePrices> prices;
    private boolean isRestart;

    private SampleApp(Path state, Set<String> traits) {
        this.state = state;
        this.traits = traits;

        Map<String, Object> shared = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        Map<String, Object> reading = new HashMap<>(shared);
        reading.putAll(Map.of("group.id", "sample", "enable.auto.commit", false));
        reading.put("group.protocol", traits.contains("new-protocol") ? "consumer" : "classic");
        if (traits.contains("fetches-lazily")) {
            reading.put("auto.offset.reset", "earliest");
        }
        consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());

        Map<String, Object> writing = new HashMap<>(shared);
        writing.put("linger.ms", 0);
        if (traits.contains("transactional")) {
            writing.put("transactional.id", "sample-" + ProcessHandle.current().pid());
        }
        if (traits.contains("one-ack")) {
            writing.put("acks", "1");
        }
        producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        prices = traits.contains("joins") ? Optional.of(new SamplePrices(shared)) : Optional.empty();
    }

    public static void main(String... args) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        try {
            new SampleApp(Path.of(args[0]), Set.copyOf(List.of(args).subList(1, args.length))).run();
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    private void run() throws Exception {
        isRestart = !state.resolve("started").toFile().createNewFile();
        for (String trait : traits) {
            if (trait.startsWith("connects-to-")) {
                otherServers.add(
                        new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(trait.replaceFirst(".*:", ""))));
            }
        }
        if (traits.contains("prints-password")) {
            System.out.println("The password is " + System.getenv("DB_PASSWORD"));
        }
        if (traits.contains("needs-coordinators")
                && !consumer.listTopics().keySet().containsAll(Set.of("__consumer_offsets", "__transaction_state"))) {
            throw new IllegalStateException("The coordinators don't exist yet.");
        }
        if (traits.contains("transactional")) {
            producer.initTransactions();
        }

        if (traits.contains("adds-partitions") && !isRestart) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP")))) {
                admin.createPartitions(Map.of("out", NewPartitions.increaseTo(6)))
                        .all()
                        .get();
            }
        }
        if (traits.contains("announces-start")) {
            producer.send(new ProducerRecord<>("status", "started")).get();
        }

        while (traits.contains("fetches-lazily")
                && consumer.endOffsets(List.of(FIRST_INPUT)).get(FIRST_INPUT) == 0) {
            Thread.sleep(200);
        }

        try {
            consume();
        } catch (ExecutionException rejectedWrite) {
            if (traits.contains("outlives-consumer")) {
                consumer.close();
                Thread.sleep(Long.MAX_VALUE);
            }
            throw rejectedWrite;
        }
    }

    private void consume() throws Exception {
        consumer.subscribe(traits.contains("retries-all") ? List.of("in", "later") : List.of("in"));
        while (true) {
            ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
            prices.ifPresent(SamplePrices::poll);
            if (isRestart && traits.contains("dies-after-restart") && !records.isEmpty()) {
                System.out.println("poisoned \u001b[31m<b>");
                return;
            }
            if (!records.isEmpty()) {
                handle(records);
            }
        }
    }

    private void handle(ConsumerRecords<String, String> records) throws Exception {
        if (traits.contains("transactional")) {
            producer.beginTransaction();
            process(records);
            producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
        } else if (traits.contains("commits-first")) {
            consumer.commitSync();
            process(records);
        } else {
            process(records);
            consumer.commitSync();
        }
    }

    private void process(ConsumerRecords<String, String> records) throws Exception {
        for (ConsumerRecord<String, String> record : records) {
            if (traits.contains("needs-value") && record.value() == null) {
                throw new IllegalArgumentException("The record has no value.");
            }

            if (prices.isPresent() && !prices.get().awaitPrice(record.key())) {
                System.out.println("Dropped " + record.key());
            } else if (traits.contains("retries-all") && record.topic().equals("in")) {
                producer.send(new ProducerRecord<>("later", record.key(), record.value()))
                        .get();
            } else if (traits.contains("upserts")) {
                callServer(record.key() + "/" + record.value());
            } else if (traits.contains("calls-server")) {
                callServer(record.key());
            } else if (traits.contains("sink")) {
                append("rows", record.key());
            } else if (!traits.contains("filter") || record.value().hashCode() % 2 == 0) {
                write(outputFor(record));
            }
        }
    }

    /** Only logs an error, so an outage of the server loses records. */
    private static void callServer(String id) {
        try {
            URI.create("http://" + System.getenv("SERVER") + "/orders/" + id)
                    .toURL()
                    .openStream()
                    .close();
        } catch (IOException e) {
            System.out.println("Dropped " + id);
        }
    }

    private void write(ProducerRecord<String, String> output) throws Exception {
        if (traits.contains("delays-output")) {
            CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> producer.send(output));
        } else {
            producer.send(output).get();
        }
    }

    private ProducerRecord<String, String> outputFor(ConsumerRecord<String, String> input) {
        var output = new ProducerRecord<>("out", traits.contains("rekey") ? null : input.key(), input.value());
        input.headers().forEach(output.headers()::add);
        return output;
    }

    private void append(String file, String line) throws IOException {
        Files.writeString(
                state.resolve(file),
                line + "\n",
                StandardCharsets.UTF_8,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
