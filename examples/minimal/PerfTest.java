///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS org.hdrhistogram:HdrHistogram:2.2.2

import org.HdrHistogram.ConcurrentHistogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Step 2 loads a topic. Run it as: jbang PerfTest.java TOPIC [HOST:PORT] [--records N] */
void main(String[] args) {
    System.exit(new CommandLine(new Load()).execute(args));
}

@Command(name = "PerfTest.java", mixinStandardHelpOptions = true)
static class Load implements Callable<Integer> {
    @Parameters(index = "0")
    String topic;

    @Parameters(index = "1", defaultValue = "localhost:29192,localhost:29292,localhost:29392")
    String servers;

    @Option(names = "--records", defaultValue = "100000")
    int records;

    @Override
    public Integer call() {
        var latencyMicros = new ConcurrentHistogram(3);
        var errors = new ConcurrentLinkedQueue<Exception>();
        byte[] value = new byte[1_000];
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "acks", "all", "max.block.ms", 15_000);

        long startNanos = System.nanoTime();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int sent = 0; sent < records && errors.isEmpty(); sent++) {
                long sentNanos = System.nanoTime();
                // send() only fills a buffer. The callback runs once Kafka has answered, or the record has expired.
                producer.send(new ProducerRecord<>(topic, value), (_, error) -> {
                    if (error == null) {
                        latencyMicros.recordValue((System.nanoTime() - sentNanos) / 1_000);
                    } else {
                        errors.add(error);
                    }
                });
            }
        } // close() waits for every callback.

        long stored = latencyMicros.getTotalCount();
        IO.println("%d records stored, %d failed, %.0f a second, median %.1f ms, 99th percentile %.1f ms"
                .formatted(
                        stored,
                        errors.size(),
                        stored * 1e9 / (System.nanoTime() - startNanos),
                        latencyMicros.getValueAtPercentile(50) / 1e3,
                        latencyMicros.getValueAtPercentile(99) / 1e3));
        errors.stream().findFirst().ifPresent(error -> System.err.println("First error: " + error.getMessage()));
        return errors.isEmpty() ? 0 : 1;
    }
}

// What goes wrong in a failure: While the buffer is full, send() blocks, so few records are measured during a stall,
// and the percentiles hide it. Most of this latency is also the wait in that buffer. scripts/PerfTest.java can send at
// a fixed rate, measures from the time at which each record was due, and reports every stall.
