package scripts.lib.experiments.workload;

import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.clients.group.GroupOptions;
import scripts.lib.clients.group.MemberProcess;
import scripts.lib.clients.group.ProcessingGroup;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Await;
import scripts.lib.core.events.EventFields;

/** The lab's own group: resilient-consumer. Its members are processes, which may be broken as well. */
public final class BuiltInGroup implements ConsumingGroup {
    /** A dead member's partitions are given to others after this time, instead of Kafka's 45 s. */
    public static final String SESSION = "session.timeout.ms=10000";

    private final ExperimentCluster cluster;
    private final String name;
    private final Consumer<Map<String, Object>> listener;
    private final ProcessingGroup group;
    private MemberProcess frozen;
    private Future<ProcessingGroup.Summary> consuming;

    /**
     * @param options what its members do, each in a process of its own
     * @param listener gets the events of the members
     */
    public BuiltInGroup(ExperimentCluster cluster, GroupOptions options, Consumer<Map<String, Object>> listener) {
        this.cluster = cluster;
        name = options.group;
        this.listener = listener;
        options.processes = true;
        group = new ProcessingGroup(options, cluster.connection("resilient-consumer", cluster.err(), listener));
    }

    /** Starts the members, and waits until each has a partition as well. */
    @Override
    public void start(ExecutorService background) throws Exception {
        consuming = background.submit(group::consume);
        awaitShared();
    }

    public void awaitShared() throws Exception {
        await("assigned", group::isShared);
    }

    @Override
    public boolean awaitCaughtUp() throws Exception {
        Await.requireAlive(consuming); // one that has ended can be asked nothing
        await("caught-up", group.caughtUp());
        return true;
    }

    /** Waits for a condition as long as the group works. @param condition its text is await.CONDITION */
    public void await(String condition, Callable<Boolean> test) throws Exception {
        cluster.await(condition, consuming, test);
    }

    @Override
    public int partitions() {
        return group.partitions();
    }

    /** Returns what the group has done so far. */
    public GroupHistory history() {
        return group.history();
    }

    /** Has the members leave, and returns what they did. */
    public ProcessingGroup.Summary stop() throws Exception {
        group.stop();
        return consuming.get();
    }

    @Override
    public void abort() throws Exception {
        if (frozen != null) {
            frozen.kill(); // it could not leave
        }
        if (consuming != null && !consuming.isDone()) {
            group.stop();
            try {
                consuming.get(10, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                consuming.cancel(true);
            }
        }
    }

    // ---- Members. Without a name, the first that runs is meant. ----

    /** Starts one more member. @return its name */
    public String add() throws Exception {
        return group.members().add();
    }

    /** Kills a member's process. @return its name */
    public String kill(String member) throws Exception {
        MemberProcess process = process(member);
        process.kill();
        return process.id;
    }

    /** Has a member leave the group. @return its name */
    public String leave(String member) throws Exception {
        String id = process(member).id;
        group.members().leave(id);
        return id;
    }

    /** Freezes a member's process until {@link #thaw()}. @return its name */
    public String freeze(String member) throws Exception {
        frozen = process(member);
        frozen.signal("STOP");
        report("paused");
        return frozen.id;
    }

    /** Has the frozen member go on. */
    public void thaw() throws Exception {
        report("resumed"); // before it gets partitions again
        frozen.signal("CONT");
        frozen = null;
    }

    private void report(String state) {
        EventFields event = new EventFields().with("group", name).with("member", frozen.id);
        listener.accept(cluster.event("member", event.with("state", state)));
    }

    private MemberProcess process(String member) {
        return group.members().process(member == null ? group.members().firstAlive() : member);
    }
}
