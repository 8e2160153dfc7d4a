package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.util.Await;
import scripts.lib.core.writes.Stall;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.steps.resilientproducer.SendEvents;
import scripts.lib.steps.resilientproducer.SendSettings;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.steps.resilientproducer.Sender;

/** Runs the lab's built-in producer, which is resilient-producer, inside this JVM. */
public final class BuiltInProducer implements ProducingClient {
    /**
     * The producer's configuration.
     *
     * @param rate records per second
     * @param ledger the file that records the outcome of every send
     * @param isWitnessed true if the producer must connect through the witness proxy, which wire faults require
     */
    public record Load(
            String topic, double rate, Path ledger, String acks, boolean isIdempotent, boolean isWitnessed) {}

    private static final Duration SEND_TIMEOUT = Duration.ofHours(1);
    private static final Duration ACK_POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final int LIST_OFFSETS_TIMEOUT_MS = 2_000;
    private static final long ABORT_TIMEOUT_SECONDS = 4;

    /** The prefix of every record key. If it is null, resilient-producer generates one. */
    public String runId;

    /** These properties replace those of the cluster's connection. */
    public Map<String, String> properties = Map.of();

    private final ExperimentCluster cluster;
    private final Load load;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Sender producer;
    private Future<SendSummary> produceTask;

    /** Is null if the producer connects to the brokers directly. */
    private ClusterWitness witness;

    public BuiltInProducer(ExperimentCluster cluster, Load load) {
        this.cluster = cluster;
        this.load = load;
    }

    @Override
    public void start(ExecutorService background) throws Exception {
        Session connection = cluster.connection("resilient-producer", cluster.err(), cluster.session.listener());
        Map<String, String> overrides = new HashMap<>(properties);
        overrides.putAll(Map.of("acks", load.acks, "enable.idempotence", String.valueOf(load.isIdempotent)));
        if (load.isWitnessed) {
            witness = ClusterWitness.reportingOnlyFaults(cluster, load.ledger.resolveSibling("ledger-witness.jsonl"));
            overrides.put("security.protocol", ClusterWitness.clientProtocol(cluster));
            connection.connectTo(witness.bootstrap());
        }

        SendSettings settings = settings(overrides);
        var events = new SendEvents(settings, connection::emit);
        connection.writeEventsWith(events::writeLater);
        Clients clients = connection.clients();
        clients.properties().putAll(overrides);
        ClientHints.checkSpelling(clients.properties(), connection::say);
        producer = new Sender(clients, settings, events);

        long startNanos = System.nanoTime();
        produceTask = background.submit(this::produce);
        awaitWritesAfter(startNanos);
    }

    private SendSettings settings(Map<String, String> overrides) {
        return new SendSettings(
                load.topic,
                new SendSettings.Pace(load.rate, Long.MAX_VALUE, SendSettings.Pace.FOREVER, 1),
                new SendSettings.Delivery(SendSettings.Mode.RESILIENT, SEND_TIMEOUT, overrides),
                new SendSettings.Identity(
                        runId == null ? SendSettings.Identity.newRunId() : runId,
                        SendSettings.Identity.newProducerId()),
                Optional.of(load.ledger));
    }

    private SendSummary produce() throws Exception {
        try {
            return producer.produce();
        } finally {
            stopped.countDown();
        }
    }

    @Override
    public int awaitWritesAfter(long nanoTime) throws Exception {
        long deadlineNanos = System.nanoTime() + cluster.patience().toNanos();
        awaitPartition(0, deadlineNanos, () -> producer.partitions() > 0);

        for (int partition = 0; partition < producer.partitions(); partition++) {
            awaitPartition(partition, deadlineNanos, writeCondition(partition, nanoTime));
        }
        return partitions();
    }

    private void awaitPartition(int partition, long deadlineNanos, Callable<Boolean> condition) throws Exception {
        Duration remaining = Duration.ofNanos(deadlineNanos - System.nanoTime());
        long timeoutSeconds = cluster.patience().toSeconds();
        Await.until(
                condition,
                remaining,
                produceTask,
                () -> cluster.words.text("producer.partition", partition, load.topic, timeoutSeconds));
    }

    /** With acks=0, a growing end offset is the only evidence of a successful write. */
    private Callable<Boolean> writeCondition(int partition, long nanoTime) {
        if (load.acks.equals("0")) {
            return endOffsetGrowthCondition(new TopicPartition(load.topic, partition));
        }
        return () -> producer.awaitAckAfter(partition, nanoTime, ACK_POLL_TIMEOUT);
    }

    /** Returns a condition that becomes true when the end offset exceeds the first value that the condition fetched. */
    private Callable<Boolean> endOffsetGrowthCondition(TopicPartition partition) {
        List<Long> endOffsets = new ArrayList<>();
        return () -> {
            try (Admin admin = cluster.session.admin()) {
                ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(LIST_OFFSETS_TIMEOUT_MS);
                long endOffset = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), options)
                        .partitionResult(partition)
                        .get()
                        .offset();
                endOffsets.add(endOffset);
                return endOffset > endOffsets.get(0);
            } catch (ExecutionException | Contact.Unreachable e) {
                // The partition may have no leader yet.
                return false;
            }
        };
    }

    @Override
    public ActiveWireFault hurt(WireFault fault) {
        return witness.apply(fault);
    }

    @Override
    public long acknowledged() {
        return producer == null ? 0 : producer.acknowledged();
    }

    @Override
    public Duration longestGap() {
        return Optional.ofNullable(producer)
                .flatMap(Sender::longestGap)
                .map(Stall::length)
                .orElse(Duration.ZERO);
    }

    @Override
    public Sender.Backlog backlog() {
        return producer == null ? Sender.Backlog.NONE : producer.backlog();
    }

    @Override
    public int partitions() {
        return producer == null ? 0 : producer.partitions();
    }

    @Override
    public SendSummary stop() throws Exception {
        producer.stop();
        SendSummary summary = produceTask.get();

        if (witness != null) {
            witness.close();
        }
        return summary;
    }

    @Override
    public List<DeliveryVerdict> check(Session common, PowerLoss powerLoss) throws Exception {
        return List.of(
                DeliveryCheck.check(ResultWriter.recordingIn(common), List.of(load.ledger.toFile()), null, powerLoss));
    }

    @Override
    public void abort() throws Exception {
        if (produceTask != null && !produceTask.isDone()) {
            produceTask.cancel(true);
            stopped.await(ABORT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        if (witness != null) {
            witness.close();
        }
    }
}
