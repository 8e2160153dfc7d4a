///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS org.apache.avro:avro:1.12.2
//DEPS org.springframework.cloud:spring-cloud-stream-schema-registry-client:4.3.0

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.springframework.cloud.stream.schema.registry.client.ConfluentSchemaRegistryClient;

/**
 * Writes an Avro invoice for each Avro order. Confluent's serializers aren't on Maven Central, so it uses Spring
 * Cloud's client for their registry. With --bug, it skips an order whose schema it can't fetch.
 */
class AvroInvoicer {
    /** A record starts with a zero byte and the ID of its schema. */
    private static final int FRAME_BYTES = 5;

    private static final Schema INVOICE = SchemaBuilder.record("shop.Invoice")
            .fields()
            .requiredString("orderId")
            .requiredInt("total")
            .endRecord();

    private final ConfluentSchemaRegistryClient registry = new ConfluentSchemaRegistryClient();
    private final Map<Integer, Schema> schemasById = new HashMap<>();
    private final Map<Schema, Integer> idsBySchema = new HashMap<>();

    public static void main(String... args) {
        try {
            new AvroInvoicer().run(List.of(args).contains("--bug"));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private void run(boolean hasBug) throws Exception {
        registry.setEndpoint(System.getenv("SCHEMA_REGISTRY_URL"));
        Map<String, Object> writing = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"), "linger.ms", 0);
        Map<String, Object> reading = new HashMap<>(Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP")));
        reading.putAll(Map.of("group.id", "invoicer", "enable.auto.commit", false, "auto.offset.reset", "earliest"));

        try (var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                var producer = new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer())) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                for (ConsumerRecord<byte[], byte[]> order : consumer.poll(Duration.ofMillis(100))) {
                    try {
                        producer.send(new ProducerRecord<>("invoices", invoiceFor(order.value()))).get();
                    } catch (RuntimeException registryFailure) {
                        if (!hasBug) {
                            throw registryFailure;
                        }
                        System.out.println("Dropped offset " + order.offset() + " of partition " + order.partition());
                    }
                }
                consumer.commitSync();
            }
        }
    }

    private byte[] invoiceFor(byte[] value) throws IOException {
        Schema schema = schemasById.computeIfAbsent(
                ByteBuffer.wrap(value).getInt(1), id -> new Schema.Parser().parse(registry.fetch(id)));
        GenericRecord order = new GenericDatumReader<GenericRecord>(schema)
                .read(null, DecoderFactory.get().binaryDecoder(value, FRAME_BYTES, value.length - FRAME_BYTES, null));
        GenericRecord invoice = new GenericRecordBuilder(INVOICE)
                .set("orderId", order.get("id"))
                .set("total", order.get("amount"))
                .build();

        int id = idsBySchema.computeIfAbsent(
                INVOICE, own -> registry.register("invoices-value", "avro", own.toString()).getId());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(ByteBuffer.allocate(FRAME_BYTES).put((byte) 0).putInt(id).array());
        new GenericDatumWriter<>(INVOICE).write(invoice, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }
}
