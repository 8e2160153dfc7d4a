package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.*;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.clients.group.GroupOffsets;
import scripts.lib.clients.group.GroupProtocol;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.KafkaSettings;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Reading;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.workload.BuiltInGroup;

/** The consumer group of one run: a process for each partition, one of which a fault may kill or pause. */
final class MatrixGroup implements Workload, Reading, AutoCloseable {
    private static final long SESSION_MS = 10_000;
    private static final int MOST_NAMES = 100;

    final BuiltInGroup members;
    private final MatrixCell cell;
    private final MatrixLoad load;
    final String name;
    private long sessionMs = SESSION_MS;
    private int rebalancesBefore;

    /** @param outputTopic where a mode with an output writes to */
    MatrixGroup(MatrixCell cell, MatrixLoad load, String outputTopic, Path ledger) throws Exception {
        this.cell = cell;
        this.load = load;
        name = chooseName(load);
        GroupSettings options = new GroupSettings();
        options.topic = load.topic;
        options.group = name;
        options.members = MatrixLoad.PARTITIONS;
        options.ledgerFile = ledger.toFile();
        options.mode = cell.mode();
        options.protocol = GroupProtocol.valueOf(cell.protocol().toUpperCase(Locale.ROOT));
        options.outputTopic = cell.mode().hasOutput() ? outputTopic : null;

        // The cell names the mode and the protocol.
        Properties file = load.cluster.cluster.session.client();
        options.follow(file, Set.of("--mode", "--protocol")::contains);
        options.commandProperties = BuiltInGroup.shortSession(options.protocol, file);
        if (options.protocol != GroupProtocol.CLASSIC) {
            limitSession();
        }
        options.processes = true;
        members = new BuiltInGroup(load.cluster.cluster, options, event -> {});
    }

    /**
     * Returns a name whose coordinator is not the active controller, if there is one: killing both would be another
     * fault. A group's coordinator leads the partition of its offsets.
     */
    static String chooseName(MatrixLoad load) throws Exception {
        new GroupOffsets(load.admin, load.topic, load.topic, false).committed(); // creates the topic of the offsets
        List<Node> leaders = load.leaders("__consumer_offsets");
        int controller = load.controller();
        return IntStream.range(0, MOST_NAMES)
                .mapToObj(number -> load.topic + "-" + number)
                .filter(group -> leaders.get(Utils.abs(group.hashCode()) % leaders.size())
                                .id()
                        != controller)
                .findFirst()
                .orElse(load.topic);
    }

    // ---- The session timeout ----

    /**
     * With the protocol {@code consumer} the session timeout is in the group's configuration, and not below a minimum
     * of the brokers, by default 45 s.
     */
    private void limitSession() throws Exception {
        String node =
                load.admin.describeCluster().nodes().get().iterator().next().idString();
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node);
        Config settings =
                load.admin.describeConfigs(List.of(broker)).all().get().get(broker);
        long minimum = Long.parseLong(KafkaSettings.require(settings, "group.consumer.min.session.timeout.ms"));
        if (minimum > SESSION_MS) {
            load.cluster.say(
                    "   The brokers don't allow a session timeout of %d s, so the group uses %d s.",
                    SESSION_MS / 1000, minimum / 1000);
        }
        sessionMs = Math.max(minimum, SESSION_MS);
        changeSession(AlterConfigOp.OpType.SET);
    }

    private void changeSession(AlterConfigOp.OpType how) throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name);
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "" + sessionMs), how);
        load.admin.incrementalAlterConfigs(Map.of(group, List.of(change))).all().get();
    }

    /**
     * Waits until a consumer with read_committed can read a topic to its end. The transaction of a killed member stays
     * open until transaction.timeout.ms, by default 60 s.
     */
    void awaitReadable(String outputTopic) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (int partition = 0; partition < MatrixLoad.PARTITIONS; partition++) {
            latest.put(new TopicPartition(outputTopic, partition), OffsetSpec.latest());
        }
        members.await(
                "readable",
                () -> ends(latest, IsolationLevel.READ_COMMITTED)
                        .equals(ends(latest, IsolationLevel.READ_UNCOMMITTED)));
    }

    private Map<TopicPartition, Long> ends(Map<TopicPartition, OffsetSpec> latest, IsolationLevel isolation)
            throws Exception {
        Map<TopicPartition, Long> ends = new HashMap<>();
        load.admin
                .listOffsets(latest, new ListOffsetsOptions(isolation))
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    // ---- The scenario ----

    @Override
    public void start() throws Exception {
        members.start(load.background);
    }

    /** Waits until the group keeps up with the producer. Only later rebalances count as the cost of the fault. */
    void awaitSteadyState() throws Exception {
        members.awaitCaughtUp();
        rebalancesBefore = members.history().unassignedPeriods().size();
    }

    @Override
    public List<Object> parts() {
        return List.of(this, members);
    }

    @Override
    public void awaitCaughtUp(LabJournal.Since since) throws Exception {
        members.awaitCaughtUp();
    }

    /** Resumes a paused member, and waits until it has a partition again. The members leave only in {@link #leave}. */
    @Override
    public void stop() throws Exception {
        if (cell.fault() == MatrixCell.Fault.PAUSE_MEMBER) {
            members.resumeMember();
            members.awaitAssigned();
        }
    }

    @Override
    public void abort() throws Exception {
        members.abort();
    }

    // ---- The end ----

    /** Has the members leave. Returns what the fault cost. */
    Map<Measure, Long> leave() throws Exception {
        long ownerlessMs = members.history().unassignedPeriods().stream()
                        .skip(rebalancesBefore)
                        .mapToLong(GroupHistory.UnassignedPeriod::durationMicros)
                        .sum()
                / 1000;
        members.stop();
        Map<Measure, Long> measured = new EnumMap<>(Measure.class);
        measured.put(Measure.NOT_ALL_OWNED, ownerlessMs);
        measured.put(Measure.SESSION, sessionMs);
        members.history()
                .stalls
                .longest()
                .ifPresent(stall -> measured.put(Measure.LONGEST_STALL, stall.durationMicros() / 1000));
        return measured;
    }

    @Override
    public void close() throws Exception {
        end(this, load, name, this::resetSession);
    }

    private Void resetSession() throws Exception {
        if (cell.protocol().equals("consumer")) changeSession(AlterConfigOp.OpType.DELETE);
        return null;
    }

    /** Stops a group, even after Ctrl-C. If the cluster outlives the matrix, it also deletes the group. */
    static void end(Workload group, MatrixLoad load, String name, Callable<Void> beforeDeletion) throws Exception {
        boolean wasInterrupted = Thread.interrupted();
        group.abort();

        if (!load.cluster.isOwn()) {
            try {
                beforeDeletion.call();
                load.admin.deleteConsumerGroups(List.of(name)).all().get();
            } catch (ExecutionException e) {
                load.cluster.say("Group %s could not be deleted: %s", name, Cli.reason(e));
            }
        }

        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
