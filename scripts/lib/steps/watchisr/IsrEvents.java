package scripts.lib.steps.watchisr;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.core.cli.EventSink;
import scripts.lib.core.cli.Output;
import scripts.lib.core.kafka.QuorumStatus;

/** Turns each change into events. */
public class IsrEvents implements Watcher.Listener {
    private final EventSink sink;

    public IsrEvents(EventSink sink) {
        this.sink = sink;
    }

    @Override
    public void onChange(Snapshot before, Snapshot now) {
        now.nodes().forEach((id, port) -> {
            if (port != before.nodes().get(id)) {
                sink.emit("node", new NodeEvent(id, port.toString()));
            }
        });

        boolean isKnown =
                now.quorum().status() == QuorumStatus.ACTIVE || now.quorum().isLeaderless();
        if (isKnown
                && (now.controller() != before.controller()
                        || now.quorum().epoch() != before.quorum().epoch())) {
            sink.emit(
                    "controller",
                    new ControllerEvent(now.controller(), now.quorum().epoch()));
        }

        sink.emit("isr", isrFields(now));
        Set<OfflineEvent> newlyOffline = offline(now);
        newlyOffline.removeAll(offline(before));
        newlyOffline.forEach(partition -> sink.emit("offline", partition));
    }

    Map<String, Object> isrFields(Snapshot now) {
        Map<String, TopicCounts> topics = new TreeMap<>();
        now.countsByTopic().forEach((name, counts) -> {
            topics.put(name, new TopicCounts(counts.inSync(), counts.online(), counts.partitions(), counts.replicas()));
        });
        var needs = Map.of(QuorumStatus.DENIED, "DESCRIBE on the cluster", QuorumStatus.UNSUPPORTED, "KRaft");

        ReplicaCounts total = now.total();
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("online", total.online());
        event.put("partitions", total.partitions());
        event.put("underReplicated", total.underReplicated());
        event.put("inSync", total.inSync());
        event.put("replicas", total.replicas());
        event.put("brokers", now.brokers());
        event.put("topics", topics);
        event.put("controller", now.controller());
        event.put("epoch", now.quorum().epoch());
        event.put("answering", now.nodesWith(Snapshot.Port.ANSWERS));
        event.put(
                "frozenSince",
                now.alive() ? null : Output.timestamp(now.quorum().since()));
        event.put("controllers", now.controllers());
        event.put("needs", needs.get(now.quorum().status()));
        return event;
    }

    private static Set<OfflineEvent> offline(Snapshot snapshot) {
        Set<OfflineEvent> offline = new LinkedHashSet<>();
        snapshot.watched().partitions().stream()
                .filter(partition -> !partition.isOnline())
                .forEach(each -> offline.add(
                        new OfflineEvent(each.topic(), each.partition().partition())));
        return offline;
    }

    record NodeEvent(int node, String state) {}

    record ControllerEvent(int controller, long epoch) {}

    record OfflineEvent(String topic, int partition) {}

    record TopicCounts(int inSync, int online, int partitions, int replicas) {}
}
