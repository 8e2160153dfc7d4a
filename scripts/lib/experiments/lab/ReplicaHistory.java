package scripts.lib.experiments.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.record.internal.FileRecords;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.steps.watchisr.Snapshot;

/** Records the controller, and each partition's leader, ISR and logs, at the end of each step of a scenario. */
final class ReplicaHistory {
    /** @param logEnds the log end offset of each partition on each node that has it */
    private record State(String step, Snapshot cluster, Set<Integer> down, Map<Integer, Map<Integer, Long>> logEnds) {
        Map<Integer, Long> logEndsOf(int partition) {
            return logEnds.getOrDefault(partition, Map.of());
        }
    }

    private final Rig rig;
    private final LabJournal journal;
    private final String topic;
    private final List<LocalNode> brokers;
    private final List<State> states = new ArrayList<>();

    ReplicaHistory(Rig rig, String topic, LocalCluster nodes) {
        this.rig = rig;
        this.topic = topic;
        journal = rig.journal();
        brokers = nodes.nodes().stream().filter(node -> node.spec.isBroker()).toList();
    }

    void record(String step) {
        Snapshot cluster = rig.watch().latest();
        if (cluster == null) {
            return;
        }

        Map<Integer, Map<Integer, Long>> logEnds = new TreeMap<>();
        for (TopicPartitionInfo partition : partitions(cluster)) {
            Map<Integer, Long> ends = logEnds.computeIfAbsent(partition.partition(), number -> new TreeMap<>());
            for (LocalNode node : brokers) {
                readLogEnd(node.data.resolve(topic + "-" + partition.partition()))
                        .ifPresent(end -> ends.put(node.id, end));
            }
        }
        states.add(new State(step, cluster, Set.copyOf(rig.faults().broken()), logEnds));
    }

    private List<TopicPartitionInfo> partitions(Snapshot cluster) {
        return cluster.topics().getOrDefault(topic, List.of());
    }

    /** The files show the log of a dead node too. The result is empty if the node has no readable log. */
    private static Optional<Long> readLogEnd(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Path last = files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(IOException::new);
            long end = Long.parseLong(last.getFileName().toString().replace(".log", ""));
            try (FileRecords records = FileRecords.open(last.toFile(), false)) {
                for (var batch : records.batches()) {
                    end = batch.nextOffset();
                }
            }
            return Optional.of(end);
        } catch (IOException | UncheckedIOException | KafkaException e) {
            return Optional.empty();
        }
    }

    /**
     * Shows the controller alone, for a scenario that is about the quorum.
     *
     * @param hasFailed true to highlight the steps that ended a controller's epoch
     */
    Evidence controllers(boolean hasFailed) {
        Evidence table = new Evidence(List.of(
                journal.text("evidence.after"), journal.text("evidence.controller"), journal.text("evidence.epoch")));
        String previousEpoch = "";
        for (State state : states) {
            Snapshot cluster = state.cluster;
            String epoch = cluster.controller() >= 0 ? "" + cluster.quorum().epoch() : "";
            boolean endsEpoch = !previousEpoch.isEmpty() && !epoch.equals(previousEpoch);
            table.addRow(List.of(state.step, describeNode(cluster.controller()), epoch), hasFailed && endsEpoch);
            previousEpoch = epoch;
        }
        return table;
    }

    /**
     * Shows the partition whose logs shrank the most. If none shrank, it prefers the one with the smallest ISRs.
     *
     * @param hasLoss true to highlight the steps in which a log shrank
     */
    Evidence replicas(boolean hasLoss) {
        int partition = states.stream()
                .flatMap(state -> state.logEnds.keySet().stream())
                .max(Comparator.comparingLong(this::loss)
                        .thenComparingLong(this::countReplicasOutOfSync)
                        .thenComparingLong(this::countLeaders))
                .orElse(0);
        List<String> columns = new ArrayList<>(List.of(
                journal.text("evidence.after"), journal.text("evidence.leader", topic + "-" + partition), "ISR"));
        brokers.forEach(node -> columns.add(journal.text("evidence.log", node.id)));

        Evidence table = new Evidence(columns);
        for (int i = 0; i < states.size(); i++) {
            table.addRow(cells(states.get(i), partition), hasLoss && i > 0 && shrinkage(i, partition) > 0);
        }
        return table;
    }

    private List<String> cells(State state, int partition) {
        Optional<TopicPartitionInfo> info = partitions(state.cluster).stream()
                .filter(each -> each.partition() == partition)
                .findFirst();
        String isr = info.stream()
                .flatMap(each -> each.isr().stream())
                .map(Node::id)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        List<String> cells = new ArrayList<>(List.of(
                state.step,
                describeNode(info.map(TopicPartitionInfo::leader).map(Node::id).orElse(-1)),
                isr));
        for (LocalNode node : brokers) {
            Long end = state.logEndsOf(partition).get(node.id);
            cells.add(
                    end == null
                            ? ""
                            : journal.text(
                                    state.down.contains(node.id) ? "evidence.records-down" : "evidence.records", end));
        }
        return cells;
    }

    private String describeNode(int id) {
        return id < 0 ? journal.text("evidence.none") : journal.text("evidence.node", id);
    }

    /** Returns how many records the logs lost in total during one step. */
    private long shrinkage(int step, int partition) {
        Map<Integer, Long> before = states.get(step - 1).logEndsOf(partition);
        return states.get(step).logEndsOf(partition).entrySet().stream()
                .mapToLong(end -> Math.max(0, before.getOrDefault(end.getKey(), 0L) - end.getValue()))
                .sum();
    }

    private long loss(int partition) {
        return IntStream.range(1, states.size())
                .mapToLong(step -> shrinkage(step, partition))
                .sum();
    }

    private Stream<TopicPartitionInfo> statesOf(int partition) {
        return states.stream()
                .flatMap(state -> partitions(state.cluster).stream())
                .filter(info -> info.partition() == partition);
    }

    /** Returns the sum over all steps. */
    private long countReplicasOutOfSync(int partition) {
        return statesOf(partition)
                .mapToLong(info -> info.replicas().size() - info.isr().size())
                .sum();
    }

    private long countLeaders(int partition) {
        return statesOf(partition)
                .filter(info -> info.leader() != null)
                .map(info -> info.leader().id())
                .distinct()
                .count();
    }
}
