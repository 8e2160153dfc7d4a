package scripts.lib.experiments.workload;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.GroupOffsets;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/**
 * A consumer group of the user's own: a program in any language, behind a witness, with as many members as it likes.
 * Whether it has processed what it commits, nobody sees from outside.
 */
public final class UserGroup implements ConsumingGroup {
    /** Until the group owns all partitions. */
    private static final Duration FIRST = Duration.ofMinutes(1);

    private final ExperimentCluster cluster;
    private final String topic;
    private final String group;
    private final WitnessedProgram.Task task;
    private WitnessedProgram program;
    private Admin admin;
    private CommitWatch watch;
    private Future<?> watching;
    private int partitions;
    private int members;

    /**
     * @param command {topic}, {group} and {bootstrap} are replaced in it
     * @param ledger gets what the program was delivered, and what it committed
     * @param output gets what it prints
     */
    public UserGroup(
            ExperimentCluster cluster, ProgramCommand command, String topic, String group, Path ledger, Path output) {
        this.cluster = cluster;
        this.topic = topic;
        this.group = group;
        task = new WitnessedProgram.Task(command, Map.of("topic", topic, "group", group), ledger, output);
    }

    @Override
    public void start(ExecutorService background) throws Exception {
        admin = cluster.common.admin();
        partitions = new GroupOffsets(admin, group, topic, false)
                .ends(OffsetSpec.latest())
                .size();
        program = new WitnessedProgram(cluster, task, cluster.common.listener);
        if (program.becomesTrue(FIRST, () -> owned() == partitions)) {
            watch = new CommitWatch(new GroupOffsets(admin, group, topic, false));
            watching = background.submit(watch::run);
            return;
        }
        String command = task.command().line();
        String why = program.ended()
                .map(end -> end.atItsStart(command, cluster.words))
                .orElseGet(() -> cluster.words.text(
                        "program.no-member", command, group, partitions, topic, FIRST.toSeconds(), task.output()));
        throw new Cli.Exit(Cli.INCOMPLETE, why);
    }

    /** Returns how many partitions have an owner. */
    private int owned() throws Exception {
        Set<TopicPartition> owned = new HashSet<>();
        try {
            var description = admin.describeConsumerGroups(List.of(group))
                    .describedGroups()
                    .get(group)
                    .get();
            members = description.members().size();
            description
                    .members()
                    .forEach(member -> owned.addAll(member.assignment().topicPartitions()));
        } catch (ExecutionException notYet) {
            return 0; // the group is made by its first member
        }
        owned.removeIf(partition -> !partition.topic().equals(topic));
        return owned.size();
    }

    @Override
    public boolean awaitCaughtUp() throws Exception {
        Callable<Boolean> caughtUp = new GroupOffsets(admin, group, topic, false).caughtUp();
        return program.becomesTrue(ExperimentCluster.PATIENCE, caughtUp);
    }

    @Override
    public int partitions() {
        return partitions;
    }

    /** Returns how many members the group had when it began. */
    public int members() {
        return members;
    }

    /** Returns how many records it has not committed. */
    public long lag() throws Exception {
        return new GroupOffsets(admin, group, topic, false).lag();
    }

    /** Returns how the program ended, if it did so by itself. */
    public Optional<ProgramExit> ended() {
        return program.ended();
    }

    /** Returns whether several processes could print when the program was asked to end. */
    public boolean hadSeveralProcesses() {
        return program.hadSeveral();
    }

    /** Ends the program. Returns the longest time in which records waited and it committed nothing. */
    public Duration stop() throws Exception {
        watching.cancel(true);
        program.end();
        return watch.longestStall();
    }

    /**
     * Checks what it committed, and what its clients wrote to other topics: returns a verdict on each, that on the
     * group first.
     *
     * @param mayAllHaveLostPower whether as many nodes lost their power as have to have a record
     */
    public List<Verdict<?>> check(Cli.Common common, boolean mayAllHaveLostPower) throws Exception {
        List<File> ledgers = List.of(task.ledger().toFile());
        List<Verdict<?>> verdicts = new ArrayList<>(DeliveryCheck.checkGroups(common, ledgers));
        if (verdicts.isEmpty()) {
            verdicts.add(nothingCommitted());
        }
        verdicts.addAll(DeliveryCheck.checkWitnessed(common, ledgers, mayAllHaveLostPower));
        return verdicts;
    }

    private ConsumerVerdict nothingCommitted() {
        List<String> why = List.of("it committed nothing, so that nothing shows what it would not read again");
        Findings<ConsumerAnomaly> none = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        Verdict.Outcome<ConsumerAnomaly> outcome =
                new Verdict.Outcome<>(Verdict.Result.INCOMPLETE, none, Set.of(), why, false);
        return new ConsumerVerdict(outcome, group, topic, List.of(), 0, 0);
    }

    @Override
    public void abort() throws Exception {
        if (watching != null) {
            watching.cancel(true);
        }
        if (program != null) {
            program.end();
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}
