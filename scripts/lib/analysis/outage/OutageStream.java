package scripts.lib.analysis.outage;

import static java.util.Map.entry;

import java.io.*;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.GroupEvent;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.FaultTimeline.NodeTime;
import scripts.lib.faults.timeline.InjectedFault;

/** Takes events in any order and keeps of each the few bytes that outages need. Times are microseconds. */
public final class OutageStream {
    static final long NEVER = SendTimes.NEVER;
    static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    record Controller(long at, int node, Long epoch) {}

    record Leader(long at, TopicPartition partition, int node, List<Integer> isr, List<Integer> replicas) {
        boolean involves(int other) {
            return node == other || isr.contains(other);
        }

        /** Returns true if a replica on one of the fault's nodes is missing from the ISR. */
        boolean lacks(InjectedFault fault) {
            return fault.followers().stream()
                    .anyMatch(follower -> replicas.contains(follower) && !isr.contains(follower));
        }

        /**
         * Returns true if the fault can stall the partition. That is the case if one of its replicas is unavailable,
         * can't reach the active controller, or can't fetch from the leader.
         */
        boolean isAffectedBy(InjectedFault fault, int controller) {
            if (!fault.nodes().isEmpty()) {
                return fault.nodes().stream().anyMatch(this::involves);
            }
            return fault.links().links().stream()
                    .anyMatch(link -> link.to() == controller && involves(link.from())
                            || link.to() == node && isr.contains(link.from()));
        }
    }

    /** @param controllers the dedicated ones */
    record Isr(
            long at,
            int partitions,
            int online,
            int underReplicated,
            Collection<Integer> brokers,
            Collection<Integer> controllers) {}

    /** A wait that a producer reported itself. */
    record Stall(TopicPartition partition, long from, long to, boolean ended) {
        /** Returns whether it is of that partition, or, as the other, of all. */
        boolean isOf(TopicPartition other) {
            return partition.partition() == other.partition() && (isOfAll() || partition.equals(other));
        }

        boolean isOfAll() {
            return partition.partition() < 0;
        }
    }

    final Map<TopicPartition, SendTimes> sends = new TreeMap<>(BY_NAME);
    SendTimes allSends = new SendTimes();
    final FaultTimeline timeline = new FaultTimeline();
    /** When controllers answered again: one that was started takes seconds until it can vote. */
    private final Set<NodeTime> votersBack = new LinkedHashSet<>();

    private final Set<Controller> controllers = new LinkedHashSet<>();
    private final Set<Leader> leaders = new LinkedHashSet<>();
    private final Set<Isr> isrs = new LinkedHashSet<>();
    final Set<Stall> stalls = new LinkedHashSet<>();

    /** A load test reports its stalls, but no acknowledgements. */
    final Set<Stall> loadStalls = new LinkedHashSet<>();

    final LoadWitness loads = new LoadWitness();
    final Looks looks = new Looks();

    /** The faults that kill-node knew to hit the active controller. */
    private final Set<NodeTime> controllersHit = new LinkedHashSet<>();

    private final Set<String> labRuns = new HashSet<>();
    private final Set<String> clusterIds = new TreeSet<>();
    /** What each consumer group did, by its name. */
    final Map<String, Set<GroupEvent>> groups = new TreeMap<>();

    private final Set<Long> producerEnds = new TreeSet<>();
    private final Map<String, Long> lastSigns = new HashMap<>();
    /** How many nodes vote for a controller; most clusters have three that do. */
    private int voters = 3;

    private long firstAcknowledgement = NEVER;
    private long lastError;
    private boolean producersSeen;
    private boolean errorsWithoutPartition;

    private final Map<String, Consumer<Event>> handlers = Map.ofEntries(
            entry("experiment", this::experiment),
            entry("fault", this::fault),
            entry("voter-back", e -> votersBack.add(new NodeTime(e.id("node"), e.at()))),
            entry("controller", this::controller),
            entry("leader", this::leader),
            entry("isr", this::isr),
            entry("stall", this::stall),
            entry("node", this::node),
            entry("perf-summary", summary -> loads.addEnd(summary.text("run", ""))),
            entry("perf-window", window -> loads.add(LoadInterval.of(window))),
            entry("producer", this::producer),
            entry("send-error", this::unanswered),
            entry("ack", this::acknowledged),
            entry("processed", this::group),
            entry("assignment", this::group),
            entry("member", this::group),
            entry("commit", this::group));

    /**
     * Takes an event. Of types that outages do not need, nothing is read; nor of a ledger's lines.
     *
     * @throws IllegalArgumentException which says what is wrong, if it lacks what is needed of its type
     */
    public void add(Event event) {
        if (event.isOfLedger()) return;
        handlers.getOrDefault(event.type(), ignored -> {}).accept(event);
        timeline.accept(event);
        event.clusterId().ifPresent(clusterIds::add);
    }

    /** Takes the events of a JSON Lines file, or of stdin ({@code -}). Returns the lines that are damaged. */
    public List<EventReader.Damage> read(String file) {
        List<EventReader.Damage> damaged = new ArrayList<>();
        try (InputStream in = file.equals("-") ? TextFile.decode(System.in) : TextFile.open(new File(file))) {
            new EventReader(this::add, damaged::add).readAll(in);
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read " + file + ": " + TextFile.describeError(e) + ".");
        }
        return damaged;
    }

    // ---- The types of events ----

    private void experiment(Event event) {
        labRuns.add(event.text("run", ""));
        int dedicated = event.id("controllers");
        int known = dedicated > 0 ? dedicated : event.id("nodes");
        if (known > 0) voters = known;
    }

    private void fault(Event event) {
        // The analysis depends on the mode, so an event without one counts as damaged here.
        event.id("node");
        event.text("mode");
        if (Boolean.TRUE.equals(event.value("wasController"))) {
            controllersHit.add(new NodeTime(event.id("node"), event.at()));
            looks.add(Looks.KILL_NODE, "controller", Optional.empty(), event.at());
        }
    }

    private void controller(Event event) {
        Long epoch = event.has("epoch") ? (Long) event.whole("epoch") : null;
        controllers.add(new Controller(event.at(), event.id("controller"), epoch));
        // A watcher may report the absence of a controller again when its reason changes.
        Optional<Object> state =
                Optional.<Object>of(event.id("controller") + "/" + epoch).filter(unused -> event.id("controller") >= 0);
        looks.add(event.text("source", ""), "controller", state, event.at());
    }

    private void node(Event event) {
        if (event.value("node") instanceof Integer node) {
            looks.add(event.text("source", ""), node, Optional.ofNullable(event.value("state")), event.time());
        }
    }

    private void leader(Event event) {
        leaders.add(new Leader(
                event.time(), event.partition(), event.id("leader"), event.ids("isr"), event.ids("replicas")));
        looks.add(event.text("source", ""), event.partition(), Optional.empty(), event.time());
    }

    private void isr(Event event) {
        isrs.add(new Isr(
                event.time(),
                event.id("partitions"),
                event.id("online"),
                event.id("underReplicated"),
                ids(event, "brokers"),
                ids(event, "controllers")));
        looks.add(event.text("source", ""), "isr", Optional.empty(), event.time());
    }

    private static Set<Integer> ids(Event event, String field) {
        return event.has(field) ? Set.copyOf(event.ids(field)) : Set.of();
    }

    private void stall(Event event) {
        long from = event.time("from");
        long to = from + Math.round(event.number("ms") * 1000);
        TopicPartition partition = event.partition();
        Stall stall = new Stall(partition, from, to, !event.denies("ended"));
        if (event.text("source", "").equals("perf")) {
            loadStalls.add(stall);
            return;
        }

        stalls.add(stall);
        lastSigns.merge(partition.topic(), to, Math::max);
    }

    private void producer(Event event) {
        producersSeen = true;
        if (event.text("state").equals("end")) producerEnds.add(event.time());
    }

    private void unanswered(Event event) {
        long at = event.time();
        lastError = Math.max(lastError, at);
        if (!event.has("partition") || !event.has("latencyUs")) { // of an earlier version
            errorsWithoutPartition = true;
            return;
        }
        long sent = at - event.whole("latencyUs");
        sendsTo(event.partition(), at).unanswered(sent, at);
        allSends.unanswered(sent, at);
    }

    private void acknowledged(Event event) {
        long at = event.time();
        long sent = at - event.whole("latencyUs");
        SendTimes sends = sendsTo(event.partition(), at);
        sends.acknowledged(sent, at);
        if (event.has("offset")) sends.written(event.whole("offset"), at);
        allSends.acknowledged(sent, at);
        firstAcknowledgement = Math.min(firstAcknowledgement, at);
    }

    private SendTimes sendsTo(TopicPartition partition, long at) {
        lastSigns.merge(partition.topic(), at, Math::max);
        return sends.computeIfAbsent(partition, p -> new SendTimes());
    }

    private void group(Event event) {
        Set<GroupEvent> group = groups.computeIfAbsent(event.text("group"), name -> new LinkedHashSet<>());
        GroupEvent.of(event).ifPresent(group::add);
    }

    // ---- What is kept, in the order of time ----

    /** Returns how many faults there are, as far as one can know before all events are there. */
    public int countFaults() {
        return timeline.countFaults();
    }

    /** Returns the nodes that were seen. */
    Set<Integer> nodes() {
        Set<Integer> nodes = new HashSet<>();
        leaders.forEach(leader -> nodes.addAll(leader.replicas));
        isrs.forEach(isr -> nodes.addAll(isr.brokers));
        isrs.forEach(isr -> nodes.addAll(isr.controllers));
        return nodes;
    }

    /** Returns how many voters there are, where no watcher names them. */
    int voters() {
        return voters;
    }

    List<NodeTime> votersBack() {
        return sorted(votersBack, NodeTime::at);
    }

    public int countLabRuns() {
        return labRuns.size();
    }

    public Set<String> clusterIds() {
        return clusterIds;
    }

    /** Drops the acknowledgements, if there are too many. The stalls that the producers have reported remain. */
    public void forgetSends() {
        sends.clear();
        allSends = new SendTimes();
    }

    /** Includes the controllers that kill-node has hit, unless a watcher had seen them. */
    List<Controller> controllers() {
        List<Controller> seen = sorted(controllers, Controller::at);
        List<Controller> all = new ArrayList<>(seen);
        for (NodeTime hit : controllersHit) {
            if (TimeIndex.lastUntil(seen, hit.at(), Controller::at)
                    .filter(last -> last.node == hit.node())
                    .isEmpty()) {
                all.add(new Controller(hit.at(), hit.node(), null));
            }
        }
        return sorted(all, Controller::at);
    }

    List<Isr> isrs() {
        return sorted(isrs, Isr::at);
    }

    Map<TopicPartition, List<Leader>> leaders() {
        return sorted(leaders, Leader::at).stream()
                .collect(Collectors.groupingBy(Leader::partition, () -> new TreeMap<>(BY_NAME), Collectors.toList()));
    }

    /** Returns from when on waits count: the first acknowledgement; where there was none, the first message. */
    long begin() {
        return firstAcknowledgement < NEVER ? firstAcknowledgement : allSends.firstUnansweredSend();
    }

    /** Returns a topic's last sign of life. */
    long endOf(String topic) {
        long end = lastSigns.get(topic);
        boolean errorsAreOfThisTopic = lastSigns.size() == 1; // of several topics an old error does not say which
        return errorsAreOfThisTopic ? Math.max(end, lastError) : end;
    }

    long end() {
        return lastSigns.keySet().stream().mapToLong(this::endOf).max().orElse(NEVER);
    }

    /** Returns whether there are errors of an earlier version, which do not say of which partition they are. */
    boolean hasErrorsWithoutPartition() {
        return errorsWithoutPartition;
    }

    /**
     * Returns whether a silence was between two producers. One that reports its end did not end as long as it does not
     * report so.
     */
    boolean nobodyProduced(long from, long to) {
        return !producersSeen || producerEnds.stream().anyMatch(end -> end >= from && end <= to);
    }

    private static <T> List<T> sorted(Collection<T> events, ToLongFunction<T> at) {
        return events.stream().sorted(Comparator.comparingLong(at)).toList();
    }

    /** Returns the moment; null for null and NEVER. */
    static Instant instant(Long micros) {
        return micros == null || micros == NEVER ? null : Event.instant(micros);
    }
}
