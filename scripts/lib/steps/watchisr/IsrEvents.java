package scripts.lib.steps.watchisr;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.core.cli.EventSink;
import scripts.lib.core.cli.Output;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.kafka.QuorumStatus;

/** Turns each change into events. */
public class IsrEvents implements Watcher.Listener {
    /** The quorum can seem leaderless for this long after an election, until the brokers' metadata advances. */
    private static final Duration ELECTION_NOTICE = Duration.ofSeconds(1);

    private final EventSink sink;
    private ReplicaCounts reportedCounts;

    // These are the latest times at which the reported states are known to have held.
    private Instant countsSeen;
    private Instant vacancySeen;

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
            Long unseenMs = now.controller() < 0 ? null : msSince(vacancySeen);
            sink.emit(
                    "controller",
                    new ControllerEvent(now.controller(), now.quorum().epoch(), unseenMs));
            vacancySeen = null;
        }

        sink.emit("isr", isrFields(now));
        reportedCounts = now.listed();
        countsSeen = now.watched().askedAt();
        Set<OfflineEvent> newlyOffline = offline(now);
        newlyOffline.removeAll(offline(before));
        newlyOffline.forEach(partition -> sink.emit("offline", partition));
    }

    @Override
    public void onSnapshot(Snapshot now) {
        if (now.listed().equals(reportedCounts)) {
            countsSeen = now.watched().askedAt();
        }
        if (now.quorum().isLeaderless() && now.hasRespondingBroker()) {
            vacancySeen = Instant.parse(now.ts()).minus(ELECTION_NOTICE);
        }
    }

    private static Long msSince(Instant seen) {
        return seen == null ? null : Duration.between(seen, Instant.now()).toMillis();
    }

    Map<String, Object> isrFields(Snapshot now) {
        Map<String, TopicCounts> topics = new TreeMap<>();
        now.countsByTopic().forEach((name, counts) -> {
            topics.put(name, new TopicCounts(counts.inSync(), counts.online(), counts.partitions(), counts.replicas()));
        });
        var needs = Map.of(QuorumStatus.DENIED, "DESCRIBE on the cluster", QuorumStatus.UNSUPPORTED, "KRaft");

        ReplicaCounts total = now.total();
        ReplicaCounts listed = now.listed();
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("online", total.online());
        event.put("partitions", total.partitions());
        event.put("underReplicated", total.underReplicated());
        event.put("inSync", total.inSync());
        event.put("replicas", total.replicas());
        event.put("listed", new ListedCounts(listed.online(), listed.underReplicated(), listed.inSync()));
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
        event.put(countsSeen == null ? "first" : "unseenMs", countsSeen == null ? true : msSince(countsSeen));
        return event;
    }

    private static Set<OfflineEvent> offline(Snapshot snapshot) {
        Set<OfflineEvent> offline = new LinkedHashSet<>();
        snapshot.affected().stream()
                .filter(partition -> partition.state() == PartitionState.NO_LEADER)
                .forEach(each -> offline.add(new OfflineEvent(each.topic(), each.partition())));
        return offline;
    }

    record NodeEvent(int node, String state) {}

    record ControllerEvent(int controller, long epoch, Long unseenMs) {}

    record OfflineEvent(String topic, int partition) {}

    record ListedCounts(int online, int underReplicated, int inSync) {}

    record TopicCounts(int inSync, int online, int partitions, int replicas) {}
}
