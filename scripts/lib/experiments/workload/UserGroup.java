package scripts.lib.experiments.workload;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.outage.Range;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.CatchUpWatch;
import scripts.lib.clients.group.GroupOffsets;
import scripts.lib.clients.group.OffsetReset;
import scripts.lib.clients.witness.GroupProgress;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.Event;

/**
 * Runs the user's consumer group behind a witness proxy. The program may use any language and any number of members.
 * The proxy sees deliveries and commits, but it can't tell whether the program processed the records.
 */
public final class UserGroup {
    /** All partitions must be assigned within this time after the program starts. */
    private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofMinutes(1);

    private final ExperimentCluster cluster;
    private final String topic;
    private final String groupId;
    private final WitnessedProgram program;
    private Admin admin;
    private GroupOffsets groupOffsets;
    private int partitionCount;
    private int memberCount;
    private volatile Map<TopicPartition, Long> startOffsets = Map.of();

    /**
     * @param command the program's command, which may contain {topic}, {group} and {bootstrap}
     * @param ledger the file that records the program's deliveries and commits
     * @param output the file that receives the program's stdout and stderr
     */
    public UserGroup(
            ExperimentCluster cluster, ProgramCommand command, String topic, String groupId, Path ledger, Path output) {
        this.cluster = cluster;
        this.topic = topic;
        this.groupId = groupId;
        program = new WitnessedProgram(cluster, command, ledger, output);
    }

    /** Starts the members, and waits until every partition is assigned. */
    public void start() throws Exception {
        admin = cluster.session.lastingAdmin();
        groupOffsets = new GroupOffsets(admin, groupId, topic, false);
        partitionCount = groupOffsets.ends(OffsetSpec.latest()).size();

        program.start(Map.of("topic", topic, "group", groupId), cluster.session.listener(), this::commitStartOffsets);
        GroupAssignment assignment = new GroupAssignment(admin, groupId, topic);
        Callable<Boolean> isAssigned = () -> assignment.pollPartitions() == partitionCount;
        boolean hasStarted = program.awaitWhileRunning(ASSIGNMENT_TIMEOUT, () -> isShareGroup() || isAssigned.call());
        if (!hasStarted || isShareGroup()) {
            throw new Cli.Exit(Cli.INCOMPLETE, describeStartupFailure());
        }
        memberCount = assignment.members();
    }

    /** Makes no record count as waiting before now. */
    public void measureFromNow() {
        long nowMicros = Event.micros(Instant.now());
        program.progress().deliveries.measureFrom(nowMicros);
        program.progress().commits.measureFrom(nowMicros);
    }

    public Optional<String> software() {
        return program.software();
    }

    /**
     * Makes the group start at these offsets. They are committed only when the program turns out to use a consumer
     * group, because a commit creates such a group, and a share group couldn't use the name any more.
     */
    public void startAt(Map<TopicPartition, Long> offsets) {
        startOffsets = offsets;
    }

    private synchronized void commitStartOffsets() {
        try {
            if (!startOffsets.isEmpty()) {
                new OffsetReset(admin, topic).tryCommit(groupId, startOffsets);
            }
        } catch (ExecutionException e) {
            // The group then also reads earlier records, which takes longer but doesn't affect the verdict.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        startOffsets = Map.of();
    }

    private boolean isShareGroup() {
        return program.shareGroups().contains(groupId);
    }

    private String describeStartupFailure() {
        if (!program.shareGroups().isEmpty()) {
            return cluster.words.text("program.share-group", Cli.printable(String.join(", ", program.shareGroups())));
        }

        String command = program.command.line();
        long timeoutSeconds = ASSIGNMENT_TIMEOUT.toSeconds();
        String unassigned = cluster.words.text(
                "program.no-member", command, groupId, partitionCount, topic, timeoutSeconds, program.output);
        return program.describeEarlyExit().orElse(unassigned);
    }

    /** Waits until the group has committed the topic's current records, and returns true if it has. */
    public boolean awaitCaughtUp() throws Exception {
        try (CatchUpWatch watch = new CatchUpWatch(cluster.session.clients(), groupId, topic, false)) {
            return program.awaitWhileRunning(cluster.patience(), watch::hasCaughtUp);
        }
    }

    public int partitions() {
        return partitionCount;
    }

    /** Returns the number of members that the group had at startup. */
    public int members() {
        return memberCount;
    }

    /** Returns the number of records that the group hasn't committed yet. */
    public long lag() throws Exception {
        return groupOffsets.lag();
    }

    /** Returns null before {@link #start}. */
    public RunningProgram program() {
        return program.running();
    }

    /** Stops the program, and returns its longest stall. That has no upper limit unless the group has caught up. */
    public Range stop(boolean isCaughtUp) throws Exception {
        program.stop();

        GroupProgress progress = program.progress();
        long mostMicros = isCaughtUp ? progress.commits.stalls.longestMicros() : Long.MAX_VALUE;
        return new Range(
                Math.min(progress.deliveries.stalls.longestMicros(), mostMicros), mostMicros, Range.Lack.PROCESSING);
    }

    /**
     * Checks the group's commits, and any records that the program produced. The verdicts on the commits come first.
     *
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    public List<Verdict<?>> check(Session common, PowerLoss powerLoss) throws Exception {
        List<File> ledgers = List.of(program.ledger.toFile());

        List<Verdict<?>> verdicts =
                new ArrayList<>(DeliveryCheck.checkGroups(ResultWriter.recordingIn(common), ledgers));
        if (verdicts.isEmpty()) {
            verdicts.add(noCommitsVerdict());
        }

        verdicts.addAll(DeliveryCheck.checkWitnessed(ResultWriter.recordingIn(common), ledgers, powerLoss));
        DeliveryCheck.checkCoverage(ResultWriter.recordingIn(common), ledgers, topic)
                .ifPresent(verdicts::add);
        return verdicts;
    }

    private ConsumerVerdict noCommitsVerdict() {
        List<String> reasons = List.of("the group committed no offsets, so the check can't detect skipped records");
        Findings<ConsumerAnomaly> noFindings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        Verdict.Outcome<ConsumerAnomaly> outcome =
                new Verdict.Outcome<>(Result.INCOMPLETE, noFindings, Set.of(), reasons, false);
        return new ConsumerVerdict(outcome, groupId, topic, List.of(), 0, 0);
    }

    /** Stops the members if they are still running. */
    public void abort() throws Exception {
        program.stop();
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}
