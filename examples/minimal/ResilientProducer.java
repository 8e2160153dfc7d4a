///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Step 3 writes ten numbered records a second. Run it as: jbang ResilientProducer.java TOPIC SECONDS [HOST:PORT] */
void main(String[] args) throws InterruptedException {
    if (args.length < 2 || !args[1].matches("\\d{1,6}")) {
        fail("Name the topic and the number of seconds.");
    }
    String servers = args.length > 2 ? args[2] : "localhost:29192,localhost:29292,localhost:29392";

    Map<String, Object> settings = Map.ofEntries(
            Map.entry("bootstrap.servers", servers),
            // A record counts only once every in-sync replica has it.
            Map.entry("acks", "all"),
            // The client retries by itself, and the broker drops a copy that it already has.
            Map.entry("enable.idempotence", true),
            // The retries end after this time, which must outlast a failover.
            Map.entry("delivery.timeout.ms", 60_000),
            Map.entry("max.block.ms", 15_000));

    var acknowledged = new AtomicInteger();
    var failed = new AtomicInteger();
    Instant end = Instant.now().plusSeconds(Long.parseLong(args[1]));
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        for (int number = 1; Instant.now().isBefore(end); number++) {
            String key = String.valueOf(number);
            Instant sent = Instant.now();
            producer.send(new ProducerRecord<>(args[0], key, "Record " + key), (stored, error) -> {
                long ms = Duration.between(sent, Instant.now()).toMillis();
                if (error == null) {
                    acknowledged.incrementAndGet();
                    IO.println("Record %s is in partition %d after %d ms.".formatted(key, stored.partition(), ms));
                } else {
                    failed.incrementAndGet();
                    System.err.println("Record " + key + " failed: " + error.getMessage());
                }
            });
            Thread.sleep(100);
        }
    } // close() waits until every record has been acknowledged or has failed.

    IO.println(acknowledged + " records were acknowledged, and " + failed + " failed.");
    if (failed.get() > 0) {
        fail("Some records may be missing.");
    }
}

void fail(String message) {
    System.err.println(message);
    System.exit(1);
}

// What goes wrong in a failure: A record that has timed out may still have been stored, and an acknowledged one is
// only Kafka's promise. scripts/ResilientProducer.java writes each outcome to a ledger, so that check-delivery can
// look for every record afterwards.
