package scripts.lib.analysis.report;

import static scripts.lib.analysis.report.InventedCluster.NODES;

import java.util.List;
import java.util.Map;
import java.util.Random;
import scripts.lib.analysis.report.InventedCluster.State;
import scripts.lib.core.cli.Output;

/** Looks at an invented cluster, and reports the changes as watch-isr or watch-leaders does. All times are seconds. */
final class InventedWatcher {
    enum Kind {
        THROUGHOUT,
        STARTS_LATE,
        ENDS_EARLY,
        BLIND
    }

    private final InventedCluster cluster;
    private final InventedProcess process;
    private State before;
    private double lookedAt;
    private double now;

    InventedWatcher(Kind kind, InventedCluster cluster, InventedProcess process, Random random) {
        this.cluster = cluster;
        this.process = process;
        InventedCluster.Fault fault = cluster.faults.get(random.nextInt(cluster.faults.size()));
        double nearFault = fault.at() + random.nextDouble(-3, fault.inSync() + 3);
        double blindUntil = kind == Kind.BLIND ? nearFault + random.nextDouble(1, 30) : 0;
        double end = kind == Kind.ENDS_EARLY ? nearFault : cluster.seconds;
        double interval = pollSeconds(process.source);

        for (now = kind == Kind.STARTS_LATE ? nearFault : random.nextDouble(); now < end; now += interval) {
            if (now < nearFault || now >= blindUntil) {
                look(cluster.stateAt(now));
            }
        }
    }

    static double pollSeconds(String source) {
        return source.equals("watch-isr") ? 0.5 : 0.1;
    }

    private void look(State state) {
        boolean isIsr = process.source.equals("watch-isr");
        for (int node : isIsr ? NODES : List.<Integer>of()) {
            boolean answers = state.answering().contains(node);
            if (before == null || before.answering().contains(node) != answers) {
                process.emit(now, "node", Output.ordered("node", node, "state", answers ? "answers" : "refuses"));
            }
        }
        if (before == null || before.controller() != state.controller() || before.epoch() != state.epoch()) {
            emit("controller", Output.ordered("controller", state.controller(), "epoch", state.epoch()));
        }

        if (isIsr && !state.equals(before)) {
            emitCounts(state);
        } else if (!isIsr && (before == null || !before.members().equals(state.members()))) {
            cluster.partitions().forEach(partition -> emitLeader(partition, state.members()));
        }
        before = state;
        lookedAt = now;
    }

    private void emitCounts(State state) {
        int partitions = cluster.partitions;
        var fields = Output.ordered("online", partitions, "partitions", partitions, "replicas", 3 * partitions);
        fields.put("underReplicated", state.members().equals(NODES) ? 0 : partitions);
        fields.put("inSync", state.members().size() * partitions);
        fields.putAll(Output.ordered("brokers", state.members(), "answering", state.answering()));
        fields.put("topics", Map.of("t", Map.of()));
        emit("isr", fields);
    }

    private void emitLeader(int partition, List<Integer> isr) {
        var fields = Output.ordered("topic", "t", "partition", partition, "leader", isr.get(partition % isr.size()));
        fields.putAll(Output.ordered("leaderEpoch", 1, "isr", isr, "replicas", NODES));
        emit("leader", fields);
    }

    private void emit(String type, Map<String, Object> fields) {
        fields.put(before == null ? "first" : "unseenMs", before == null ? true : Math.ceil((now - lookedAt) * 1e3));
        process.emit(now, type, fields);
    }
}
