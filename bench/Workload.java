package bench;

import java.util.List;

/**
 * One row of the comparison with Apache's load tests. Both tools get the same options.
 *
 * @param properties the producer's properties, separated by spaces, which further options may follow
 */
record Workload(
        String name, Kind kind, PlainBroker.Listener listener, int records, int recordBytes, String properties) {
    enum Kind {
        PRODUCER,
        FIXED_RATE,
        CONSUMER
    }

    private static final String BATCHES = "batch.size=65536 linger.ms=10 acks=1";
    private static final String KEYS = " --key-distribution random --record-key-range 10000";
    private static final int FIXED_RECORDS_PER_SECOND = 10_000;
    private static final int WARMUP_RECORDS = 50_000;

    static final List<Workload> ALL = List.of(
            producer("lab", PlainBroker.Listener.PLAINTEXT, 1_000_000, 1_000, Loads.PRODUCER_PROPERTIES),
            producer("small", PlainBroker.Listener.PLAINTEXT, 20_000_000, 100, BATCHES),
            producer("large", PlainBroker.Listener.PLAINTEXT, 10_000, 100_000, BATCHES),
            producer("tls", PlainBroker.Listener.SSL, 1_000_000, 1_000, BATCHES),
            producer("sasl-tls", PlainBroker.Listener.SASL_SSL, 1_000_000, 1_000, BATCHES),
            producer("keyed", PlainBroker.Listener.PLAINTEXT, 1_000_000, 1_000, BATCHES + KEYS),
            compressed("lz4", 1_000_000),
            compressed("zstd", 500_000),
            compressed("gzip", 200_000),
            new Workload("consumer", Kind.CONSUMER, PlainBroker.Listener.PLAINTEXT, 1_000_000, 1_000, BATCHES),
            new Workload("tls-consumer", Kind.CONSUMER, PlainBroker.Listener.SSL, 1_000_000, 1_000, BATCHES),
            new Workload("tls-rate", Kind.FIXED_RATE, PlainBroker.Listener.SSL, 150_000, 1_000, "acks=1"));

    private static Workload producer(
            String name, PlainBroker.Listener listener, int records, int recordBytes, String properties) {
        return new Workload(name, Kind.PRODUCER, listener, records, recordBytes, properties);
    }

    private static Workload compressed(String type, int records) {
        return producer(type, PlainBroker.Listener.PLAINTEXT, records, 1_000, BATCHES + " compression.type=" + type);
    }

    /** A consumer's topic is filled with these options too. */
    String producerOptions() {
        String pace = kind == Kind.FIXED_RATE ? FIXED_RECORDS_PER_SECOND + " --warmup-records " + WARMUP_RECORDS : "-1";
        return " --num-records " + records + " --record-size " + recordBytes + " --throughput " + pace
                + " --command-property " + properties;
    }
}
