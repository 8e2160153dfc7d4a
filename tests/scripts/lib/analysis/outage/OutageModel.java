package scripts.lib.analysis.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Simulates a run with three nodes, two partitions, a producer with {@code acks=all} and a consumer group. It generates
 * the events of the run, and also records the true state so that {@link OutageOracle} can check the outage analysis.
 *
 * <p>Any subset of the steps is also a valid run, which lets a test shrink a failing case. All times are milliseconds.
 */
final class OutageModel extends OutageEvents {
    static final double NEVER = Double.MAX_VALUE;

    /** Shorter stalls aren't significant for the outage analysis. */
    static final double NOTICEABLE_STALL_MS = 200;

    private static final int NO_NODE = -1;
    private static final int PERMANENT_FAULT_MS = 500_000;
    private static final int CONTROLLER_RESIGN_DELAY_MS = 3000;
    private static final int UNFENCE_DELAY_MS = 50;
    private static final int REGISTRATION_RETRY_MS = 100;
    private static final int ACK_LATENCY_MS = 5;
    private static final int MIN_REPORTED_STALL_MS = 1000;
    private static final int MAX_HICCUP_MS = 5000;

    /** The short latency puts a brief stall before the main one, and the long one can put it afterwards. */
    private static final List<Double> STRAGGLER_LATENCIES_MS = List.of(NEVER, NEVER, 300.0, 2000.0);

    /** The analysis attributes an acknowledgement to a change that the watchers report this soon after it. */
    private static final int STRAGGLER_GUARD_MS = 250;

    /** No fault starts this soon after a hiccup. The period covers the hiccup and the next send. */
    private static final int HICCUP_GUARD_MS = 10_000;

    /** A fault can still cause a stall this long after its node has rejoined the ISRs. */
    private static final int IN_SYNC_GUARD_MS = 500;

    /** If a node hasn't rejoined the ISRs, its fault can still cause a stall this long after the last change. */
    private static final int UNRECOVERED_GUARD_MS = 31_000;

    enum Kind {
        KILL,
        STOP,
        PAUSE,
        DISCONNECT,
        /** Cuts all links of a node. */
        CUT,
        /** Stalls a partition briefly, without any event that explains the stall. */
        HICCUP,
        /** Kills a member of the consumer group, and restarts it later. */
        MEMBER
    }

    /**
     * One disruption of the run.
     *
     * @param target a partition for {@code HICCUP}, a group member for {@code MEMBER}, and a node otherwise
     * @param detectionMs the time until the controller fences the node, or until the group rebalances
     * @param electionMs the time that the remaining voters need to elect a controller
     * @param catchUpMs the time that the restored node needs to rejoin the ISRs
     */
    record Step(Kind kind, int startMs, int target, int durationMs, int detectionMs, int electionMs, int catchUpMs) {
        static List<Step> randomSteps(Random random) {
            return Stream.generate(() -> randomStep(random))
                    .limit(1 + random.nextInt(6))
                    .toList();
        }

        private static Step randomStep(Random random) {
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            boolean targetsNode = kind != Kind.HICCUP && kind != Kind.MEMBER;
            int target = targetsNode ? 1 + random.nextInt(3) : random.nextInt(2);
            int startMs = 2000 + random.nextInt(45_000);
            int durationMs = randomDurationMs(random);
            int detectionMs = 50 + random.nextInt(4000);
            int electionMs = 100 + random.nextInt(2000);
            int catchUpMs = 1000 + random.nextInt(5000);
            return new Step(kind, startMs, target, durationMs, detectionMs, electionMs, catchUpMs);
        }

        private static int randomDurationMs(Random random) {
            if (random.nextInt(10) == 0) {
                return PERMANENT_FAULT_MS;
            }
            return 300 + random.nextInt(random.nextBoolean() ? 2000 : 20_000);
        }

        boolean endsProcess() {
            return kind == Kind.KILL || kind == Kind.STOP;
        }
    }

    /** A fault that was injected into a node, and the progress of its recovery. */
    static final class Fault {
        final Step step;
        final double startMs;

        /** The active controller when the fault started, or -1 if there was none. */
        final int controller;

        double restoredMs = NEVER;
        double inSyncMs = NEVER;
        boolean hasLeftIsr;

        Fault(Step step, double startMs, int controller) {
            this.step = step;
            this.startMs = startMs;
            this.controller = controller;
        }

        int node() {
            return step.target;
        }
    }

    /** A period in which a partition was unavailable, and the faults that contributed to it. */
    static final class Downtime {
        final double fromMs;
        double toMs;
        final Set<Fault> causes = new HashSet<>();

        Downtime(double fromMs, double toMs) {
            this.fromMs = fromMs;
            this.toMs = toMs;
        }
    }

    /** A period in which a partition's records waited to be acknowledged or processed. */
    record Stall(int partition, double fromMs, double toMs, boolean hasEnded) {
        double durationMs() {
            return toMs - fromMs;
        }
    }

    private record Action(double timeMs, Runnable task) {}

    final List<Fault> faults = new ArrayList<>();

    /** Maps the time of each election to the elected controller. */
    final TreeMap<Double, Integer> elections = new TreeMap<>();

    /** Maps the time of each change to whether the cluster had a quorum from then on. */
    final TreeMap<Double, Boolean> quorumChanges = new TreeMap<>(Map.of(0.0, true));

    final List<Partition> partitions = List.of(new Partition(0), new Partition(1));
    final List<Stall> writeStalls = new ArrayList<>();
    final List<Stall> consumerStalls = new ArrayList<>();

    final double endMs;

    /** The time that the producer needs to notice that a partition is available again. */
    final int clientDelayMs;

    /** The time that the watch scripts need to report a change. */
    final int watcherLagMs;

    /** The latency of a straggler, which is a record that is acknowledged during a downtime, as on a busy machine. */
    private final double stragglerLatencyMs;

    private final PriorityQueue<Action> scheduled = new PriorityQueue<>(Comparator.comparingDouble(Action::timeMs));
    private final Map<Integer, Fault> activeFaults = new TreeMap<>();
    private final Set<Integer> startingNodes = new TreeSet<>();
    private final Set<Integer> fencedNodes = new TreeSet<>();
    private final Set<Integer> laggingNodes = new TreeSet<>();
    private int controller = 1;
    private int epoch = 7;
    private double nowMs;
    private double lastChangeMs;
    private double hiccupGuardEndMs;
    private double memberBackMs;
    private int actionCount;

    OutageModel(List<Step> steps, Random random) {
        endMs = 45_000 + random.nextInt(30_000);
        int sendIntervalMs = List.of(700, 2000, 5000).get(random.nextInt(3));
        clientDelayMs = List.of(1, 100, 190).get(random.nextInt(3));
        watcherLagMs = List.of(0, 0, 150).get(random.nextInt(3));
        int deliveryTimeoutMs = random.nextBoolean() ? 5000 : 120_000;
        boolean producerReportsStalls = random.nextBoolean();
        stragglerLatencyMs = STRAGGLER_LATENCIES_MS.get(random.nextInt(STRAGGLER_LATENCIES_MS.size()));

        emitInitialState();
        simulateCluster(steps);
        for (Partition partition : partitions) {
            produce(partition, sendIntervalMs, deliveryTimeoutMs);
        }
        if (producerReportsStalls) {
            emitStalls();
        }

        events.sort(Comparator.comparing(event -> (String) event.get("ts")));
    }

    private void emitInitialState() {
        event(0, "resilient-producer", "producer", "state", "start", "producer", "p", "topic", "t");

        // Compensate for the lag, so that the watchers report the initial state at time 0.
        nowMs = -watcherLagMs;
        controller(0, controller, epoch);
        partitions.forEach(Partition::emitLeader);
        nowMs = 0;

        for (int member = 0; member < 2; member++) {
            emitGroupEvent("member", member, "state", "start");
            emitGroupEvent("assignment", member, "change", "assigned", "partitions", List.of(member));
        }
    }

    private void simulateCluster(List<Step> steps) {
        steps.forEach(step -> schedule(step.startMs, () -> startStep(step)));

        while (!scheduled.isEmpty() && scheduled.peek().timeMs < endMs) {
            Action action = scheduled.poll();
            nowMs = action.timeMs;
            action.task.run();

            partitions.forEach(Partition::recordAvailability);
            if (quorumChanges.lastEntry().getValue() != hasQuorum()) {
                quorumChanges.put(nowMs, hasQuorum());
            }
        }
    }

    /** Adds a unique number of microseconds to the time, so that no two actions coincide. */
    private void schedule(double delayMs, Runnable task) {
        actionCount++;
        scheduled.add(new Action(Math.floor(nowMs + delayMs) + actionCount / 1000.0, task));
    }

    private Map<String, Object> lastEvent() {
        return events.get(events.size() - 1);
    }

    final class Partition {
        final int number;

        /** The periods in which faults prevented acknowledgements. */
        final List<Downtime> downtimes = new ArrayList<>();

        private final List<Downtime> hiccups = new ArrayList<>();

        /** The periods in which the partition wasn't assigned to a live member of the group. */
        private final List<Downtime> unassignedPeriods = new ArrayList<>();

        private final TreeSet<Double> leaderOrIsrChangesMs = new TreeSet<>(Set.of(NEVER));
        private final SortedSet<Integer> isr = new TreeSet<>(List.of(1, 2, 3));
        private int leader;
        private int leaderEpoch;

        Partition(int number) {
            this.number = number;
            leader = number + 1;
        }

        private void emitLeader() {
            leaderEpoch++;
            leaderOrIsrChangesMs.add(nowMs);
            led(nowMs + watcherLagMs, number, leader, leaderEpoch, isr.toArray(Integer[]::new));
        }

        /** Removes fenced nodes from the ISR, elects a leader if necessary, and adds replicas that have caught up. */
        private void updateLeaderAndIsr() {
            int previousState = Objects.hash(leader, isr);

            for (int node : fencedNodes) {
                if (isr.size() > 1) {
                    isr.remove(node);
                }
            }
            if (!isr.contains(leader) || fencedNodes.contains(leader)) {
                leader = isr.stream()
                        .filter(node -> !fencedNodes.contains(node))
                        .findFirst()
                        .orElse(NO_NODE);
            }
            if (leader != NO_NODE && isAlive(leader)) {
                IntStream.of(1, 2, 3)
                        .filter(node -> isAlive(node) && !laggingNodes.contains(node))
                        .forEach(isr::add);
            }

            if (previousState != Objects.hash(leader, isr)) {
                emitLeader();
            }
        }

        /** Starts or ends a downtime if the partition's ability to acknowledge records has changed. */
        private void recordAvailability() {
            boolean isAvailable =
                    leader != NO_NODE && isr.size() > 1 && isr.stream().allMatch(node -> isAlive(node));
            if (isAvailable) {
                if (isDown()) {
                    lastDowntime().toMs = nowMs;
                }
                return;
            }

            startDowntimeIfUp();
            if (lastDowntime().causes.isEmpty()) {
                // No fault started this downtime directly, so the return of a restored node caused it.
                faults.stream()
                        .filter(fault -> fault.hasLeftIsr && fault.restoredMs < NEVER && fault.inSyncMs == NEVER)
                        .forEach(lastDowntime().causes::add);
            }
        }

        private void startDowntimeIfUp() {
            if (!isDown()) {
                downtimes.add(new Downtime(nowMs, NEVER));
            }
        }

        private boolean isDown() {
            return !downtimes.isEmpty() && lastDowntime().toMs == NEVER;
        }

        private Downtime lastDowntime() {
            return downtimes.get(downtimes.size() - 1);
        }

        /** Returns true if the period lies within a downtime, before any change of the leader or the ISR. */
        private boolean isEarlyInDowntime(double fromMs, double toMs) {
            return downtimes.stream()
                    .filter(downtime -> downtime.fromMs <= fromMs && toMs < downtime.toMs - STRAGGLER_GUARD_MS)
                    .filter(downtime -> !leaderOrIsrChangesMs.contains(downtime.fromMs))
                    .anyMatch(downtime -> toMs < leaderOrIsrChangesMs.higher(downtime.fromMs) - STRAGGLER_GUARD_MS);
        }

        private List<Downtime> downtimesAndHiccups() {
            return Stream.concat(downtimes.stream(), hiccups.stream()).toList();
        }
    }

    private boolean isAlive(int node) {
        return !activeFaults.containsKey(node) && !startingNodes.contains(node);
    }

    private boolean hasQuorum() {
        return activeFaults.size() < 2;
    }

    /** Returns true if the watchers haven't reported the last change yet. */
    private boolean isChangeUnreported() {
        return nowMs < lastChangeMs + watcherLagMs;
    }

    private void startStep(Step step) {
        // Skip the step if the events would show it before the previous change. The analysis can't correct that order.
        if (isChangeUnreported()) {
            return;
        }
        if (step.kind == Kind.CUT && isAnyNodeIsolated()) {
            return;
        }

        if (step.kind == Kind.MEMBER) {
            killMember(step);
        } else if (step.kind == Kind.HICCUP) {
            startHiccup(partitions.get(step.target), step.durationMs);
        } else if (isAlive(step.target) && nowMs > hiccupGuardEndMs) {
            injectFault(step);
        }
    }

    private boolean isAnyNodeIsolated() {
        return activeFaults.values().stream().anyMatch(fault -> fault.step.kind == Kind.CUT);
    }

    /** Stalls a partition, unless a current or recent fault would be a plausible cause of the stall. */
    private void startHiccup(Partition partition, int durationMs) {
        boolean hasRecovered = faults.stream().allMatch(fault -> fault.inSyncMs + IN_SYNC_GUARD_MS < nowMs);
        boolean hasRecentFault = !hasRecovered && nowMs < lastChangeMs + UNRECOVERED_GUARD_MS;
        if (!activeFaults.isEmpty() || hasRecentFault) {
            return;
        }

        partition.hiccups.add(new Downtime(nowMs, nowMs + Math.min(durationMs, MAX_HICCUP_MS)));
        hiccupGuardEndMs = nowMs + HICCUP_GUARD_MS;
    }

    private void injectFault(Step step) {
        int node = step.target;
        Fault fault = new Fault(step, nowMs, controller);
        fault.hasLeftIsr = !isInAllIsrs(node);
        faults.add(fault);
        activeFaults.put(node, fault);
        lastChangeMs = nowMs;

        if (step.kind == Kind.CUT) {
            links(nowMs, "cut", null, allLinks(node));
        } else {
            fault(nowMs, node, step.kind.name().toLowerCase(Locale.ROOT));
        }
        if (controller == node) {
            controller = NO_NODE;
            controller(nowMs + 1 + watcherLagMs, NO_NODE, epoch);
        }

        for (Partition partition : partitions) {
            if (partition.isr.contains(node)) {
                partition.startDowntimeIfUp();
                partition.lastDowntime().causes.add(fault);
            }
        }

        schedule(step.detectionMs, () -> {
            if (activeFaults.get(node) == fault) {
                fence(node);
            }
        });
        schedule(CONTROLLER_RESIGN_DELAY_MS, this::resignWithoutQuorum);
        schedule(step.electionMs, () -> electController(step));
        schedule(step.durationMs, () -> restore(fault));
    }

    private boolean isInAllIsrs(int node) {
        return partitions.stream().allMatch(partition -> partition.isr.contains(node));
    }

    private static String[] allLinks(int node) {
        return Stream.of(1, 2, 3)
                .filter(other -> other != node)
                .flatMap(other -> Stream.of(other + "->" + node, node + "->" + other))
                .toArray(String[]::new);
    }

    private void fence(int node) {
        fencedNodes.add(node);
        laggingNodes.add(node);
        updatePartitions();
    }

    private void resignWithoutQuorum() {
        if (controller == NO_NODE || hasQuorum()) {
            return;
        }

        controller = NO_NODE;
        controller(nowMs + watcherLagMs, NO_NODE, epoch);
        lastChangeMs = nowMs;
    }

    private void electController(Step step) {
        if (controller != NO_NODE || !hasQuorum()) {
            return;
        }

        controller = IntStream.of(3, 2, 1)
                .filter(node -> !activeFaults.containsKey(node))
                .findFirst()
                .orElseThrow();
        epoch++;
        controller(nowMs + watcherLagMs, controller, epoch);
        elections.put(nowMs, controller);
        lastChangeMs = nowMs;

        schedule(1 + step.detectionMs / 10.0, this::updatePartitions);
    }

    private void restore(Fault fault) {
        if (isChangeUnreported()) {
            schedule(watcherLagMs, () -> restore(fault));
            return;
        }

        Step step = fault.step;
        int node = fault.node();
        activeFaults.remove(node);
        fault.restoredMs = nowMs;
        lastChangeMs = nowMs;

        if (step.kind == Kind.CUT) {
            // The four events are 1 ms apart, and the last one must have the current time.
            links(nowMs - 3, "up", null, allLinks(node));
        } else {
            restored(nowMs, node);
        }
        schedule(step.electionMs, () -> electController(step));

        if (step.endsProcess()) {
            startingNodes.add(node);
            schedule(step.catchUpMs / 3.0, () -> register(fault));
            return;
        }

        boolean wasNotReplaced =
                controller == NO_NODE && elections.tailMap(fault.startMs).isEmpty();
        if (fault.controller == node && wasNotReplaced) {
            controller = node;
            controller(nowMs + watcherLagMs, controller, epoch);
        }
        if (fencedNodes.contains(node)) {
            schedule(UNFENCE_DELAY_MS, () -> unfence(fault));
        }
    }

    /** Registers a restarted broker. This fences its previous process, even if that session hadn't expired yet. */
    private void register(Fault fault) {
        int node = fault.node();
        if (activeFaults.containsKey(node)) {
            return;
        }
        if (controller == NO_NODE) {
            schedule(REGISTRATION_RETRY_MS, () -> register(fault));
            return;
        }

        startingNodes.remove(node);
        fence(node);
        schedule(UNFENCE_DELAY_MS, () -> unfence(fault));
    }

    private void unfence(Fault fault) {
        int node = fault.node();
        if (activeFaults.containsKey(node)) {
            return;
        }

        fencedNodes.remove(node);
        updatePartitions();

        schedule(fault.step.catchUpMs, () -> {
            if (!activeFaults.containsKey(node) && !fencedNodes.contains(node)) {
                laggingNodes.remove(node);
            }
            updatePartitions();
        });
    }

    private void updatePartitions() {
        if (controller == NO_NODE) {
            return;
        }

        partitions.forEach(Partition::updateLeaderAndIsr);
        lastChangeMs = nowMs;

        for (Fault fault : faults) {
            boolean isInSync = isInAllIsrs(fault.node());
            boolean isLatestOnNode =
                    faults.stream().noneMatch(other -> other.node() == fault.node() && other.startMs > fault.startMs);
            if (isLatestOnNode && fault.hasLeftIsr && isInSync) {
                fault.inSyncMs = Math.min(fault.inSyncMs, nowMs);
            }
            fault.hasLeftIsr |= !isInSync;
        }
    }

    private void emitGroupEvent(String type, int member, Object... fields) {
        event(nowMs, "resilient-consumer", type, fields);
        lastEvent().putAll(Map.of("group", "g", "member", "m-" + member));
    }

    /** Each of the two members normally owns the partition with its number. While one is dead, the other owns both. */
    private void killMember(Step step) {
        if (nowMs < memberBackMs) {
            return;
        }

        int member = step.target;
        int survivor = 1 - member;
        memberBackMs = nowMs + step.detectionMs + step.durationMs + 1;
        partitions.get(member).unassignedPeriods.add(new Downtime(nowMs, nowMs + step.detectionMs));
        emitGroupEvent("member", member, "state", "killed");

        schedule(
                step.detectionMs,
                () -> emitGroupEvent("assignment", survivor, "change", "assigned", "partitions", List.of(0, 1)));
        schedule(step.detectionMs + step.durationMs, () -> {
            emitGroupEvent("assignment", survivor, "change", "revoked", "partitions", List.of(survivor));
            emitGroupEvent("member", member, "state", "start");
            emitGroupEvent("assignment", member, "change", "assigned", "partitions", List.of(member));
        });
    }

    /** Processes the record whose acknowledgement is the last event, and returns the time when processing finished. */
    private double consume(Partition partition, double sentMs, double ackMs, double lastProcessedMs) {
        double fetchedMs = nextAvailableMs(partition.unassignedPeriods, ackMs + 2, 20);
        double startMs = Math.max(fetchedMs, lastProcessedMs + 0.01);
        consumerStalls.add(new Stall(
                partition.number, Math.max(sentMs, lastProcessedMs), Math.min(startMs, endMs), startMs < endMs));
        if (startMs >= endMs) {
            // The stall lasts until the end of the run, so later records can't extend it.
            return endMs;
        }

        nowMs = startMs + 0.01;
        Object offset = lastEvent().get("offset");
        emitGroupEvent("processed", partition.number, "topic", "t", "partition", partition.number, "offset", offset);
        lastEvent().putAll(Map.of("records", 1, "from", time(startMs), "sent", time(sentMs)));
        return nowMs;
    }

    /** Sends records at a fixed interval until the end of the run, and records the resulting write stalls. */
    private void produce(Partition partition, int sendIntervalMs, int deliveryTimeoutMs) {
        double lastAckMs = 0;
        double firstExpiredSendMs = NEVER;
        double lastProcessedMs = 0;
        boolean wasStraggler = false;

        for (double sentMs = 100 + partition.number * 7; sentMs < endMs; sentMs += sendIntervalMs) {
            double ackMs = nextAvailableMs(partition.downtimesAndHiccups(), sentMs + ACK_LATENCY_MS, clientDelayMs);
            boolean isOnlyPendingRecord = lastAckMs < sentMs && firstExpiredSendMs == NEVER;
            boolean isStraggler = isOnlyPendingRecord
                    && !wasStraggler
                    && partition.isEarlyInDowntime(sentMs, sentMs + stragglerLatencyMs);
            if (isStraggler) {
                ackMs = sentMs + stragglerLatencyMs;
            }
            wasStraggler = isStraggler;

            double deadlineMs = Math.min(endMs, sentMs + deliveryTimeoutMs);
            if (ackMs > deadlineMs) {
                expired(partition.number, sentMs, deadlineMs);
                firstExpiredSendMs = Math.min(firstExpiredSendMs, sentMs);
                continue;
            }

            ack(partition.number, sentMs, ackMs);
            if (ackMs > lastAckMs) {
                double stallStartMs = Math.max(lastAckMs, Math.min(firstExpiredSendMs, sentMs));
                writeStalls.add(new Stall(partition.number, stallStartMs, ackMs, true));
            }
            lastAckMs = ackMs;
            firstExpiredSendMs = NEVER;
            lastProcessedMs = consume(partition, sentMs, ackMs, lastProcessedMs);
        }

        if (firstExpiredSendMs < NEVER) {
            writeStalls.add(new Stall(partition.number, Math.max(lastAckMs, firstExpiredSendMs), endMs, false));
        }
    }

    private void emitStalls() {
        for (Stall stall : writeStalls) {
            if (stall.durationMs() >= MIN_REPORTED_STALL_MS) {
                stall(stall.partition, stall.fromMs, stall.toMs);
                lastEvent().put("ended", stall.hasEnded);
            }
        }
    }

    /** Postpones {@code earliestMs} until it is outside all downtimes. Each downtime is extended by the delay. */
    private static double nextAvailableMs(List<Downtime> downtimes, double earliestMs, int delayMs) {
        double timeMs = earliestMs;
        boolean wasPostponed;
        do {
            wasPostponed = false;
            for (Downtime downtime : downtimes) {
                if (downtime.fromMs > timeMs || timeMs >= downtime.toMs + delayMs) {
                    continue;
                }
                if (downtime.toMs == NEVER) {
                    return NEVER;
                }
                timeMs = downtime.toMs + delayMs;
                wasPostponed = true;
            }
        } while (wasPostponed);
        return timeMs;
    }

    /** Returns a timeline of the cluster events and noticeable stalls, without the events for individual records. */
    @Override
    public String toString() {
        Set<String> recordEventTypes = Set.of("ack", "send-error", "processed");
        Stream<String> eventLines = events.stream()
                .filter(event -> !recordEventTypes.contains(event.get("type")))
                .map(OutageModel::formatEvent);
        Stream<String> stallLines = writeStalls.stream()
                .filter(stall -> stall.durationMs() >= NOTICEABLE_STALL_MS)
                .map(stall ->
                        time(stall.fromMs) + " stall on partition " + stall.partition + " until " + time(stall.toMs));
        return Stream.concat(eventLines, stallLines).sorted().collect(Collectors.joining("\n"));
    }

    private static String formatEvent(Map<String, Object> event) {
        Map<String, Object> fields = new TreeMap<>(event);
        fields.keySet().removeAll(Set.of("ts", "source", "type", "at", "topic", "replicas", "leaderEpoch"));
        return event.getOrDefault("at", event.get("ts")) + " " + event.get("type") + " " + fields;
    }
}
