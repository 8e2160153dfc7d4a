package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/**
 * The lab's transactional producer. It connects through a witness proxy, which injects faults and writes its ledger.
 */
public final class TransactionalProducer {
    public static final String TOPIC = "transactions";

    /** A scenario's delay must exceed this time, so that the producer gives up on the delayed request. */
    private static final int REQUEST_TIMEOUT_MS = 3000;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterWitness witness;
    private final KafkaProducer<String, String> producer;
    private final String transactionalId;
    private boolean isTransactionOpen;
    private int records;

    /** Starts the proxy and the producer. Call {@link #initialize()} next. The topic must exist. */
    public TransactionalProducer(ExperimentCluster cluster, String runId, Path ledger) throws Exception {
        transactionalId = "lab-" + runId;
        witness = ClusterWitness.reportingOnlyFaults(cluster, ledger);

        Properties settings = cluster.session.client();
        settings.putAll(Map.of(
                "bootstrap.servers",
                witness.bootstrap(),
                "security.protocol",
                ClusterWitness.clientProtocol(cluster),
                "client.id",
                TOPIC,
                "transactional.id",
                transactionalId,
                "acks",
                "all",
                "enable.idempotence",
                true,
                "linger.ms",
                0,
                "request.timeout.ms",
                REQUEST_TIMEOUT_MS,
                "delivery.timeout.ms",
                REQUEST_TIMEOUT_MS));
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    public void initialize() {
        producer.initTransactions();
        producer.partitionsFor(TOPIC);
    }

    public ActiveWireFault inject(WireFault fault) {
        return witness.apply(fault);
    }

    /** Begins a transaction if none is open, writes one record, and returns its offset. */
    public long write(int partition) throws ExecutionException, InterruptedException {
        records++;
        if (!isTransactionOpen) {
            producer.beginTransaction();
            isTransactionOpen = true;
        }

        return producer.send(new ProducerRecord<>(TOPIC, partition, latestKey(), "record " + records))
                .get()
                .offset();
    }

    public String latestKey() {
        return transactionalId + "/" + records;
    }

    public void commit() {
        producer.commitTransaction();
        isTransactionOpen = false;
    }

    public void abort() {
        producer.abortTransaction();
        isTransactionOpen = false;
    }

    /** Stops the producer, and completes the ledger. */
    public void close() throws Exception {
        try {
            producer.close(CLOSE_TIMEOUT);
        } finally {
            witness.close();
        }
    }
}
