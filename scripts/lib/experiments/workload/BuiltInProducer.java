package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;
import scripts.ResilientProducer;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Await;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** The lab's own producer: resilient-producer in this JVM. */
public final class BuiltInProducer implements ProducingClient {
    /**
     * What it sends, and where it notes what became of that.
     *
     * @param isWitnessed whether something is to hurt what passes between it and the brokers
     */
    public record Load(
            String topic, double rate, Path ledger, String acks, boolean isIdempotent, boolean isWitnessed) {}

    private final ExperimentCluster cluster;
    private final Load load;
    private final ResilientProducer script = new ResilientProducer();
    private final CountDownLatch ended = new CountDownLatch(1);
    private Future<ResilientProducer.Summary> producing;
    /** The first part of each key; null: one of its own. */
    public String runId;

    /** Null: none. */
    private ClusterWitness witness;

    public BuiltInProducer(ExperimentCluster cluster, Load load) {
        this.cluster = cluster;
        this.load = load;
    }

    @Override
    public void start(ExecutorService background) throws Exception {
        List<String> args = new ArrayList<>(List.of(
                "--topic=" + load.topic,
                "--rate=" + load.rate,
                "--ledger=" + load.ledger,
                "--acks=" + load.acks,
                "--command-property=enable.idempotence=" + load.isIdempotent,
                "--send-timeout=1h"));
        args.addAll(load.isWitnessed ? reachingWitness() : cluster.clientOptions());
        if (runId != null) {
            args.add("--run-id=" + runId);
        }
        script.common.configure(script, cluster.err(), cluster.common.listener, args);
        long start = System.nanoTime();
        producing = background.submit(this::produce);
        awaitWritesAfter(start);
    }

    /** Returns how it connects through a witness: in plain text, whatever that speaks to the brokers. */
    private List<String> reachingWitness() throws Exception {
        Path ledger = load.ledger.resolveSibling("ledger-witness.jsonl");
        witness = new ClusterWitness(cluster, ledger, event -> {
            if ("wire-fault".equals(event.get("type"))) {
                cluster.common.listener.accept(event);
            }
        });
        String protocol = "" + cluster.common.client().getOrDefault("security.protocol", "PLAINTEXT");
        List<String> options = new ArrayList<>(
                ExperimentCluster.options("-b", witness.bootstrap(), "--command-config", cluster.common.commandConfig));
        options.add("--command-property=security.protocol=" + protocol.replaceFirst("(^|_)SSL$", "$1PLAINTEXT"));
        return options;
    }

    private ResilientProducer.Summary produce() throws Exception {
        try {
            return script.produce();
        } finally {
            ended.countDown();
        }
    }

    @Override
    public int awaitWritesAfter(long nanoTime) throws Exception {
        long deadline = System.nanoTime() + ExperimentCluster.PATIENCE.toNanos();
        awaitUntil(deadline, 0, () -> script.partitions() > 0);
        for (int p = 0; p < script.partitions(); p++) {
            int partition = p;
            Callable<Boolean> isAcknowledged = () -> script.awaitAckAfter(partition, nanoTime, Duration.ofSeconds(1));
            awaitUntil(deadline, partition, load.acks.equals("0") ? growthOf(partition) : isAcknowledged);
        }
        return partitions();
    }

    private void awaitUntil(long deadline, int partition, Callable<Boolean> condition) throws Exception {
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        long patience = ExperimentCluster.PATIENCE.toSeconds();
        Await.until(
                condition,
                left,
                producing,
                () -> cluster.words.text("producer.partition", partition, load.topic, patience));
    }

    /** Returns the condition that the log's end has moved: nothing else shows it without acknowledgements. */
    private Callable<Boolean> growthOf(int partition) {
        TopicPartition asked = new TopicPartition(load.topic, partition);
        List<Long> ends = new ArrayList<>();
        return () -> {
            try (Admin admin = cluster.common.admin()) {
                ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(2000);
                ends.add(admin.listOffsets(Map.of(asked, OffsetSpec.latest()), options)
                        .partitionResult(asked)
                        .get()
                        .offset());
                return ends.get(ends.size() - 1) > ends.get(0);
            } catch (ExecutionException leaderless) {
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
        return script.acknowledged();
    }

    @Override
    public Duration longestGap() {
        synchronized (script) { // as it does itself to change them
            ResilientProducer.Gap longest = script.gaps.longest.get(-1);
            return longest == null ? Duration.ZERO : longest.length();
        }
    }

    @Override
    public int partitions() {
        return script.partitions();
    }

    @Override
    public ResilientProducer.Summary stop() throws Exception {
        script.stop();
        ResilientProducer.Summary summary = producing.get();
        if (witness != null) {
            witness.close();
        }
        return summary;
    }

    @Override
    public List<DeliveryVerdict> check(Cli.Common common, boolean mayAllHaveLostPower) throws Exception {
        return List.of(DeliveryCheck.check(common, List.of(load.ledger.toFile()), null, mayAllHaveLostPower));
    }

    @Override
    public void abort() throws Exception {
        if (producing != null && !producing.isDone()) {
            producing.cancel(true);
            ended.await(4, TimeUnit.SECONDS);
        }
        if (witness != null) {
            witness.close();
        }
    }
}
