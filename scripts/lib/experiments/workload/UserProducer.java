package scripts.lib.experiments.workload;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.writes.Stall;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.steps.resilientproducer.SendSummary;

/**
 * Runs the user's producer behind a witness proxy. The program may use any language and write to any partitions. It may
 * also exit early, which is a valid result, so every wait has a limit and ends when the program exits.
 */
public final class UserProducer implements ProducingClient {
    private static final Duration FIRST_WRITE_TIMEOUT = Duration.ofMinutes(1);

    /** Allows time to discover which partitions the program writes to, because it may not use all of them. */
    private static final Duration PARTITION_DISCOVERY_TIMEOUT = Duration.ofSeconds(5);

    /** After a fault, the lab waits this long for writes to resume on every partition that the program used. */
    private static final Duration ALL_PARTITIONS_TIMEOUT = Duration.ofMinutes(1);

    private final ExperimentCluster cluster;
    private final String topic;
    private final WitnessedProgram program;
    private final WitnessedWrites writes;

    /**
     * @param command the program's command, which may contain {topic} and {bootstrap}
     * @param ledger the file that records the acknowledgements that the program received
     * @param output the file that receives the program's stdout and stderr
     */
    public UserProducer(ExperimentCluster cluster, ProgramCommand command, String topic, Path ledger, Path output) {
        this.cluster = cluster;
        this.topic = topic;
        program = new WitnessedProgram(cluster, command, ledger, output);
        writes = new WitnessedWrites(topic);
    }

    @Override
    public void start(ExecutorService background) throws Exception {
        startWithin(FIRST_WRITE_TIMEOUT);
    }

    void startWithin(Duration timeout) throws Exception {
        program.start(Map.of("topic", topic), this::onWitnessEvent, () -> {});
        if (!program.awaitWhileRunning(timeout, () -> partitions() > 0)) {
            String silent = cluster.words.text(
                    "program.silent", program.command.line(), topic, timeout.toSeconds(), program.output);
            throw new Cli.Exit(Cli.INCOMPLETE, program.describeEarlyExit().orElse(silent));
        }

        int partitionCount = fetchPartitionCount();
        program.awaitWhileRunning(PARTITION_DISCOVERY_TIMEOUT, () -> partitions() == partitionCount);
    }

    public Optional<String> software() {
        return program.software();
    }

    private void onWitnessEvent(Map<String, Object> event) {
        cluster.session.listener().accept(event);
        writes.accept(event);
    }

    private int fetchPartitionCount() throws Exception {
        try (Admin admin = cluster.session.admin()) {
            var descriptions =
                    admin.describeTopics(List.of(topic)).allTopicNames().get();
            return descriptions.get(topic).partitions().size();
        }
    }

    /**
     * Considers only the partitions that the program wrote to before this call. The program may have stopped using some
     * of them, so after a timeout, a write to any one of them ends the wait.
     */
    @Override
    public int awaitWritesAfter(long nanoTime) throws Exception {
        Set<Integer> usedPartitions = writes.partitions();
        IntSupplier resumedCount = () -> writes.countWrittenSince(nanoTime, usedPartitions);

        boolean allResumed = program.awaitWhileRunning(
                ALL_PARTITIONS_TIMEOUT, () -> resumedCount.getAsInt() == usedPartitions.size());
        if (!allResumed) {
            Duration remaining = cluster.patience().minus(ALL_PARTITIONS_TIMEOUT);
            program.awaitWhileRunning(remaining, () -> resumedCount.getAsInt() > 0);
        }
        return resumedCount.getAsInt();
    }

    @Override
    public ActiveWireFault hurt(WireFault fault) {
        return program.injectFault(fault);
    }

    @Override
    public long acknowledged() {
        return writes.acknowledged();
    }

    @Override
    public Duration longestGap() {
        return longestWaits().get(Stall.ALL_PARTITIONS).length();
    }

    /** A program that writes with acks=0 has never waited. */
    private Map<Integer, Stall> longestWaits() {
        Map<Integer, Stall> waits = new TreeMap<>(program.longestWaits(topic));
        waits.putIfAbsent(Stall.ALL_PARTITIONS, new Stall(Stall.ALL_PARTITIONS, Instant.now(), Duration.ZERO, true));
        return waits;
    }

    @Override
    public int partitions() {
        return writes.partitions().size();
    }

    @Override
    public Optional<ProgramReport> report() {
        return Optional.of(new ProgramReport(
                program.command.line(), writes.settings(), program.running().unexpectedExit()));
    }

    /** The summary counts only acknowledgements and errors. The outcome of retried records is in the ledger. */
    @Override
    public SendSummary stop() throws Exception {
        program.stop();

        long acknowledged = acknowledged();
        return new SendSummary(acknowledged, acknowledged, 0, 0, writes.errors(), 0, longestWaits());
    }

    @Override
    public List<DeliveryVerdict> check(Session common, PowerLoss powerLoss) throws Exception {
        List<File> ledgers = List.of(program.ledger.toFile());
        return worstFirst(DeliveryCheck.checkWitnessed(ResultWriter.recordingIn(common), ledgers, powerLoss), topic);
    }

    /** Sorts by result and then by the number of lost records. In a tie, the lab's topic comes first. */
    static List<DeliveryVerdict> worstFirst(List<DeliveryVerdict> verdicts, String labTopic) {
        Comparator<DeliveryVerdict> byResult =
                Comparator.comparing(verdict -> verdict.outcome().result());
        Comparator<DeliveryVerdict> bestFirst = byResult.thenComparing(verdict -> verdict.count(Anomaly.LOST))
                .thenComparing(verdict -> verdict.topic().equals(labTopic));
        return verdicts.stream().sorted(bestFirst.reversed()).toList();
    }

    @Override
    public void abort() throws Exception {
        program.stop();
    }
}
