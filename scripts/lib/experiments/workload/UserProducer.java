package scripts.lib.experiments.workload;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.Admin;
import scripts.ResilientProducer;
import scripts.ResilientProducer.Gap;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/**
 * A producer of the user's own, in any language, behind a witness. It writes what it likes, and may end by itself: that
 * is a result. So of what it does not do, nothing is awaited for long.
 */
public final class UserProducer implements ProducingClient {
    /** Until its first record is acknowledged. */
    private static final Duration FIRST = Duration.ofMinutes(1);
    /** Until it has written to all partitions that it writes to, as far as one can know. */
    private static final Duration SETTLING = Duration.ofSeconds(5);
    /** Until those partitions have acknowledged again that it still writes to. */
    private static final Duration SOME = Duration.ofMinutes(1);

    /** A gap that is reported. */
    private static final Duration STALL = Duration.ofSeconds(1);

    private final ExperimentCluster cluster;
    private final String topic;
    private final WitnessedProgram.Task task;
    private final WitnessedWrites writes;
    private WitnessedProgram program;

    /**
     * @param command {topic} and {bootstrap} are replaced in it
     * @param ledger gets what the program was promised
     * @param output gets what it prints
     */
    public UserProducer(ExperimentCluster cluster, ProgramCommand command, String topic, Path ledger, Path output) {
        this.cluster = cluster;
        this.topic = topic;
        task = new WitnessedProgram.Task(command, Map.of("topic", topic), ledger, output);
        writes = new WitnessedWrites(topic);
    }

    @Override
    public void start(ExecutorService background) throws Exception {
        program = new WitnessedProgram(cluster, task, this::take);
        if (!program.becomesTrue(FIRST, () -> partitions() > 0)) {
            throw nothingWritten();
        }
        int all = partitionsOfTopic();
        program.becomesTrue(SETTLING, () -> partitions() == all);
    }

    /** Passes events of the witness on, and reports long gaps, as resilient-producer does. */
    private void take(Map<String, Object> event) {
        cluster.common.listener.accept(event);
        for (Gap gap : writes.accept(event)) {
            if (gap.length().compareTo(STALL) < 0) {
                continue;
            }
            EventFields stall = new EventFields().with("topic", topic).with("partition", gap.partition());
            stall.with("from", gap.from().toString()).with("ms", gap.length().toMillis());
            cluster.emit("stall", stall.with("ended", true));
        }
    }

    private int partitionsOfTopic() throws Exception {
        try (Admin admin = cluster.common.admin()) {
            return admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .size();
        }
    }

    private Cli.Exit nothingWritten() {
        String command = task.command().line();
        return program.ended()
                .map(end -> new Cli.Exit(Cli.INCOMPLETE, end.atItsStart(command, cluster.words)))
                .orElseGet(() -> new Cli.Exit(
                        Cli.INCOMPLETE,
                        cluster.words.text("program.silent", command, topic, FIRST.toSeconds(), task.output())));
    }

    /** Here the partitions are those that it has written to before this call. */
    @Override
    public int awaitWritesAfter(long nanoTime) throws Exception {
        Set<Integer> before = writes.partitions();
        Callable<Integer> count = () -> writes.countSince(nanoTime, before);
        boolean areAll = program.becomesTrue(SOME, () -> count.call() == before.size());
        if (!areAll) {
            program.becomesTrue(ExperimentCluster.PATIENCE.minus(SOME), () -> count.call() > 0);
        }
        return count.call();
    }

    @Override
    public ActiveWireFault hurt(WireFault fault) {
        return program.hurt(fault);
    }

    @Override
    public long acknowledged() {
        return writes.acknowledged();
    }

    @Override
    public Duration longestGap() {
        return writes.gaps().get(WitnessedWrites.TOPIC).length();
    }

    @Override
    public int partitions() {
        return writes.partitions().size();
    }

    @Override
    public Optional<ProgramReport> report() {
        return Optional.of(new ProgramReport(task.command().line(), writes.settings(), program.ended()));
    }

    /** Counts only what the program was told. What became of records that it sends again, the ledger knows. */
    @Override
    public ResilientProducer.Summary stop() throws Exception {
        program.end();
        long acknowledged = acknowledged();
        return new ResilientProducer.Summary(acknowledged, acknowledged, 0, 0, writes.errors(), writes.gaps());
    }

    @Override
    public List<DeliveryVerdict> check(Cli.Common common, boolean mayAllHaveLostPower) throws Exception {
        List<File> ledgers = List.of(task.ledger().toFile());
        return worstFirst(DeliveryCheck.checkWitnessed(common, ledgers, mayAllHaveLostPower), topic);
    }

    @Override
    public List<ConsumerVerdict> checkGroups(Cli.Common common) throws Exception {
        return DeliveryCheck.checkGroups(common, List.of(task.ledger().toFile()));
    }

    /** Returns verdicts by how bad they are, and of equal ones first that on the topic that it was given. */
    static List<DeliveryVerdict> worstFirst(List<DeliveryVerdict> verdicts, String topic) {
        Comparator<DeliveryVerdict> byResult =
                Comparator.comparing(verdict -> verdict.outcome().result());
        return verdicts.stream()
                .sorted(byResult.thenComparing(verdict -> verdict.count(Anomaly.LOST))
                        .thenComparing(verdict -> verdict.topic().equals(topic))
                        .reversed())
                .toList();
    }

    @Override
    public void abort() throws Exception {
        if (program != null) {
            program.end();
        }
    }
}
