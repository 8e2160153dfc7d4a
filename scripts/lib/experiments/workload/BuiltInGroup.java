package scripts.lib.experiments.workload;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import scripts.lib.clients.group.CatchUpWatch;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.clients.group.GroupProtocol;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.group.MemberProcess;
import scripts.lib.clients.group.ProcessingGroup;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.MemberEvent;
import scripts.lib.core.util.Await;
import scripts.lib.faults.model.MemberFault;

/**
 * Runs the lab's built-in consumer group with resilient-consumer. A member can be killed or paused only if the options
 * make it a separate process.
 *
 * <p>The methods that act on a member return that member's name. If their argument is null, they choose the first
 * running member.
 */
public final class BuiltInGroup implements MemberFault.Group {
    /** Reassigns a dead member's partitions after 10 seconds instead of Kafka's default of 45 seconds. */
    private static final String SESSION_TIMEOUT_PROPERTY = "session.timeout.ms=10000";

    private static final long ABORT_TIMEOUT_SECONDS = 10;

    private final ExperimentCluster cluster;
    private final String groupId;
    private final Consumer<Map<String, Object>> listener;
    private final ProcessingGroup group;
    private MemberProcess pausedMember;
    private Future<ProcessingGroup.Summary> consumeTask;

    /**
     * @param options the members' configuration
     * @param listener receives the members' events
     */
    public BuiltInGroup(ExperimentCluster cluster, GroupSettings options, Consumer<Map<String, Object>> listener) {
        this.cluster = cluster;
        this.listener = listener;
        groupId = options.group;

        Session step = cluster.connection("resilient-consumer", cluster.err(), listener);
        group = new ProcessingGroup(options, step, step);
    }

    /** Returns the property for a short session, unless the user's file has one, or the protocol doesn't allow it. */
    public static List<String> shortSession(GroupProtocol protocol, Properties file) {
        boolean isOpen = protocol == GroupProtocol.CLASSIC && !file.containsKey("session.timeout.ms");
        return isOpen ? List.of(SESSION_TIMEOUT_PROPERTY) : List.of();
    }

    /** Starts the members, and waits until every partition is assigned. */
    public void start(ExecutorService background) throws Exception {
        consumeTask = background.submit(group::consume);
        await("assigned", this::isSharedAfterStart);
    }

    private boolean isSharedAfterStart() throws InterruptedException {
        if (group.isShared()) {
            return true;
        }

        group.hurryFirstRebalance();
        return false;
    }

    /** Waits until every partition is assigned and, if there are enough partitions, every member has one. */
    public void awaitAssigned() throws Exception {
        await("assigned", group::isShared);
    }

    /** Waits until the start of the group is over, and it has processed the records from before then. */
    public void settle() throws Exception {
        await("assigned", group::isStable);
        awaitCaughtUp();
    }

    /** Waits until the group has committed the topic's current records, and returns true if it has. */
    public boolean awaitCaughtUp() throws Exception {
        // A group that has stopped can't be queried.
        Await.requireAlive(consumeTask);

        try (CatchUpWatch watch = group.watchProgress()) {
            await("caught-up", watch::hasCaughtUp);
        }
        return true;
    }

    /**
     * Waits for a condition, and fails early if the group stops.
     *
     * @param conditionName selects the message "await.NAME", which describes the condition
     */
    public void await(String conditionName, Callable<Boolean> condition) throws Exception {
        cluster.await(conditionName, consumeTask, condition);
    }

    public int partitions() {
        return group.partitions();
    }

    public GroupHistory history() {
        return group.history();
    }

    /** Makes all members leave the group, and waits for their summary. */
    public ProcessingGroup.Summary stop() throws Exception {
        group.stop();
        return consumeTask.get();
    }

    /** Stops the members if they are still running. */
    public void abort() throws Exception {
        if (pausedMember != null) {
            // A paused process can't leave the group gracefully.
            pausedMember.kill();
        }

        if (consumeTask != null && !consumeTask.isDone()) {
            group.stop();
            try {
                consumeTask.get(ABORT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                consumeTask.cancel(true);
            }
        }
    }

    @Override
    public String addMember() throws Exception {
        return group.members().add();
    }

    @Override
    public String killMember(String member) throws Exception {
        MemberProcess process = findProcess(member);
        process.kill();
        return process.id;
    }

    /** Makes a member leave the group gracefully. */
    @Override
    public String stopMember(String member) throws Exception {
        String id = findProcess(member).id;
        group.members().leave(id);
        return id;
    }

    /** Pauses a member's process until {@link #resumeMember()} is called. */
    @Override
    public String pauseMember(String member) throws Exception {
        pausedMember = findProcess(member);
        pausedMember.signal("STOP");
        reportPausedMemberState("paused");
        return pausedMember.id;
    }

    @Override
    public String resumeMember() throws Exception {
        String id = pausedMember.id;

        // This event must precede the assignment events that the member emits after it resumes.
        reportPausedMemberState("resumed");
        pausedMember.signal("CONT");
        pausedMember = null;
        return id;
    }

    private void reportPausedMemberState(String state) {
        listener.accept(Cli.newEvent(cluster.session.commandName(), new MemberEvent(state, groupId, pausedMember.id)));
    }

    private MemberProcess findProcess(String member) {
        return group.members().process(member == null ? group.members().firstAlive() : member);
    }
}
