package scripts.lib.analysis.outage;

import java.util.*;
import java.util.stream.*;

/**
 * A run of which everything is known: three nodes, two partitions and a producer with acks=all, under the faults of its
 * steps. Any selection of steps is a run, too. Times are milliseconds.
 */
final class OutageModel extends OutageEvents {
    static final double NEVER = Double.MAX_VALUE;

    enum Kind {
        KILL,
        STOP,
        PAUSE,
        DISCONNECT,
        /** All links of a node are cut. */
        CUT,
        /** A partition does not answer for a while, for no reason that anybody sees. */
        HICCUP,
        /** A member of the consumer group dies, and comes back later. */
        MEMBER
    }

    /**
     * Something that happens to a node or a partition.
     *
     * @param noticed how long the controller takes to throw a node out of the ISRs
     * @param elected how long the others take to elect another controller
     * @param back how long a node takes to be in sync again
     */
    record Step(Kind kind, int at, int of, int lasts, int noticed, int elected, int back) {
        static List<Step> draw(Random random) {
            return Stream.generate(() -> one(random))
                    .limit(1 + random.nextInt(6))
                    .toList();
        }

        private static Step one(Random random) {
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            int of = kind.compareTo(Kind.HICCUP) >= 0 ? random.nextInt(2) : 1 + random.nextInt(3);
            int at = 2000 + random.nextInt(45_000);
            int lasts = random.nextInt(10) == 0 ? 500_000 : 300 + random.nextInt(random.nextBoolean() ? 2000 : 20_000);
            int noticed = 50 + random.nextInt(4000);
            return new Step(kind, at, of, lasts, noticed, 100 + random.nextInt(2000), 1000 + random.nextInt(5000));
        }

        boolean endsProcess() {
            return kind == Kind.KILL || kind == Kind.STOP;
        }
    }

    /** A fault that was applied, and what the cluster was like then. */
    static final class Fault {
        final Step step;
        final double at;
        final int controller;
        double restored = NEVER;
        double inSync = NEVER;
        boolean left;

        Fault(Step step, double at, int controller) {
            this.step = step;
            this.at = at;
            this.controller = controller;
        }
    }

    /** A time in which a partition could not acknowledge, and the faults that had a part in it. */
    static final class Closure {
        final double from;
        double to;
        final Set<Fault> causes = new HashSet<>();

        Closure(double from, double to) {
            this.from = from;
            this.to = to;
        }
    }

    /** A time in which messages waited. */
    record Wait(int partition, double from, double to, boolean ended) {
        double length() {
            return to - from;
        }
    }

    private record Action(double at, Runnable what) {}

    final List<Fault> faults = new ArrayList<>();
    final TreeMap<Double, Integer> elections = new TreeMap<>();
    /** Whether there was a quorum, from when on. */
    final TreeMap<Double, Boolean> quorum = new TreeMap<>(Map.of(0.0, true));

    final List<Partition> partitions = List.of(new Partition(0), new Partition(1));
    final List<Wait> waits = new ArrayList<>();
    /** Those of records for the consumer group. */
    final List<Wait> stalls = new ArrayList<>();

    final double end;
    /** How late the client notices that a partition can acknowledge again. */
    final int delay;
    /** How late the watchers see what has changed. */
    final int lag;

    private final PriorityQueue<Action> agenda = new PriorityQueue<>(Comparator.comparingDouble(Action::at));
    private final Map<Integer, Fault> broken = new TreeMap<>();
    private final Set<Integer> booting = new TreeSet<>();
    private final Set<Integer> fenced = new TreeSet<>();
    private final Set<Integer> lagging = new TreeSet<>();
    private int controller = 1;
    private int epoch = 7;
    private double now;
    private double changed;
    private double hiccupUntil;
    private double memberBackAt;
    private int actions;

    OutageModel(List<Step> steps, Random random) {
        end = 45_000 + random.nextInt(30_000);
        int every = List.of(700, 2000, 5000).get(random.nextInt(3));
        delay = List.of(1, 100, 190).get(random.nextInt(3));
        lag = List.of(0, 0, 150).get(random.nextInt(3));
        int timeout = random.nextBoolean() ? 5000 : 120_000;
        event(0, "resilient-producer", "producer", "state", "start", "producer", "p", "topic", "t");
        boolean areReported = random.nextBoolean();
        now = -lag; // they know it from the start
        controller(0, controller, epoch);
        partitions.forEach(Partition::report);
        now = 0;
        for (int member = 0; member < 2; member++) {
            group("member", member, "state", "start");
            group("assignment", member, "change", "assigned", "partitions", List.of(member));
        }
        steps.forEach(step -> later(step.at, () -> begin(step)));
        while (!agenda.isEmpty() && agenda.peek().at < end) {
            Action next = agenda.poll();
            now = next.at;
            next.what.run();
            partitions.forEach(Partition::note);
            if (quorum.lastEntry().getValue() != hasQuorum()) {
                quorum.put(now, hasQuorum());
            }
        }
        for (Partition partition : partitions) {
            produce(partition, every, timeout);
        }
        for (Wait wait : waits) {
            if (!areReported || wait.length() < 1000) {
                continue;
            }
            stall(wait.partition, wait.from, wait.to);
            events.get(events.size() - 1).put("ended", wait.ended);
        }
        events.sort(Comparator.comparing(event -> (String) event.get("ts")));
    }

    /** Plans an action; each has a time of its own. */
    private void later(double ms, Runnable what) {
        agenda.add(new Action(Math.floor(now + ms) + ++actions / 1000.0, what));
    }

    // ---- The cluster ----

    final class Partition {
        final int number;
        final List<Closure> closures = new ArrayList<>();
        private final List<Closure> hiccups = new ArrayList<>();
        /** When no member of the group owns it. */
        private final List<Closure> orphaned = new ArrayList<>();

        private final SortedSet<Integer> isr = new TreeSet<>(List.of(1, 2, 3));
        private int leader;
        private int leaderEpoch;

        Partition(int number) {
            this.number = number;
            leader = number + 1;
        }

        private void report() {
            led(now + lag, number, leader, ++leaderEpoch, isr.toArray(Integer[]::new));
        }

        /** Does what a controller does that knows of dead nodes, and of replicas that are in sync again. */
        private void update() {
            int before = Objects.hash(leader, isr);
            for (int node : fenced) {
                if (isr.size() > 1) {
                    isr.remove(node);
                }
            }
            if (!isr.contains(leader) || fenced.contains(leader)) {
                leader = isr.stream()
                        .filter(n -> !fenced.contains(n))
                        .findFirst()
                        .orElse(-1);
            }
            if (leader > 0 && isAlive(leader)) {
                IntStream.of(1, 2, 3)
                        .filter(node -> isAlive(node) && !lagging.contains(node))
                        .forEach(isr::add);
            }
            if (before != Objects.hash(leader, isr)) {
                report();
            }
        }

        /** Notes since when it cannot acknowledge, or that it can again. */
        private void note() {
            boolean wasOpen = closures.isEmpty() || last().to < NEVER;
            boolean isOpen = leader > 0 && isr.size() > 1 && isr.stream().allMatch(n -> isAlive(n));
            if (isOpen && !wasOpen) {
                last().to = now;
            }
            if (!isOpen && wasOpen) {
                closures.add(new Closure(now, NEVER));
            }
            if (isOpen || !last().causes.isEmpty()) {
                return;
            }
            faults.stream() // what is not done to a node comes from its return
                    .filter(fault -> fault.left && fault.restored < NEVER && fault.inSync == NEVER)
                    .forEach(last().causes::add);
        }

        private List<Closure> all() {
            return Stream.concat(closures.stream(), hiccups.stream()).toList();
        }

        private Closure last() {
            return closures.get(closures.size() - 1);
        }
    }

    private boolean isAlive(int node) {
        return !broken.containsKey(node) && !booting.contains(node);
    }

    private boolean hasQuorum() {
        return broken.size() < 2;
    }

    private void begin(Step step) {
        if (now < changed + lag) {
            return; // a watcher that sees a change after the next fault knows no better
        }
        if (step.kind == Kind.MEMBER) {
            member(step);
        } else if (step.kind == Kind.HICCUP) {
            hiccup(partitions.get(step.of), step.lasts);
        } else if (step.kind == Kind.CUT && isAnyCut()) {
            return;
        } else if (isAlive(step.of) && now > hiccupUntil) {
            fault(step);
        }
    }

    private boolean isAnyCut() {
        return broken.values().stream().anyMatch(fault -> fault.step.kind == Kind.CUT);
    }

    /** Stops a partition, unless it is so soon after a fault that this may be the reason. */
    private void hiccup(Partition partition, int lasts) {
        boolean isOver = faults.stream().allMatch(fault -> fault.inSync + 500 < now);
        if (!broken.isEmpty() || !isOver && now < changed + 31_000) {
            return;
        }
        partition.hiccups.add(new Closure(now, now + Math.min(lasts, 5000)));
        hiccupUntil = now + 10_000; // and until the next message is sent
    }

    private void fault(Step step) {
        Fault fault = new Fault(step, now, controller);
        faults.add(fault);
        fault.left = partitions.stream().anyMatch(partition -> !partition.isr.contains(step.of));
        broken.put(step.of, fault);
        changed = now;
        if (step.kind == Kind.CUT) {
            links(now, "cut", null, links(step.of));
        } else {
            fault(now, step.of, step.kind.name().toLowerCase(Locale.ROOT));
        }
        if (controller == step.of) {
            controller = -1;
            controller(now + 1 + lag, -1, epoch);
        }
        for (Partition partition : partitions) {
            if (!partition.isr.contains(step.of)) {
                continue;
            }
            if (partition.closures.isEmpty() || partition.last().to < NEVER) {
                partition.closures.add(new Closure(now, NEVER));
            }
            partition.last().causes.add(fault);
        }
        later(step.noticed, () -> {
            if (broken.get(step.of) == fault) {
                fence(step.of);
            }
        });
        later(3000, this::resign);
        later(step.elected, () -> elect(step));
        later(step.lasts, () -> restore(fault));
    }

    private static String[] links(int node) {
        return IntStream.of(1, 2, 3)
                .filter(n -> n != node)
                .boxed()
                .flatMap(n -> Stream.of(n + "->" + node, node + "->" + n))
                .toArray(String[]::new);
    }

    private void fence(int node) {
        fenced.add(node);
        lagging.add(node);
        update();
    }

    /** Ends the work of a controller that the majority of the voters no longer answers. */
    private void resign() {
        if (controller < 0 || hasQuorum()) {
            return;
        }
        controller = -1;
        controller(now + lag, -1, epoch);
        changed = now;
    }

    private void elect(Step step) {
        if (controller > 0 || !hasQuorum()) {
            return;
        }
        controller = IntStream.of(3, 2, 1)
                .filter(node -> !broken.containsKey(node))
                .findFirst()
                .orElseThrow();
        controller(now + lag, controller, ++epoch);
        elections.put(now, controller);
        changed = now;
        later(1 + step.noticed / 10.0, this::update);
    }

    private void restore(Fault fault) {
        if (now < changed + lag) {
            later(lag, () -> restore(fault));
            return;
        }
        Step step = fault.step;
        broken.remove(step.of);
        fault.restored = now;
        changed = now;
        if (step.kind == Kind.CUT) {
            links(now - 3, "up", null, links(step.of)); // one after the other
        } else {
            restored(now, step.of);
        }
        later(step.elected, () -> elect(step));
        if (step.endsProcess()) {
            booting.add(step.of);
            later(step.back / 3.0, () -> register(fault));
        } else if (fault.controller == step.of
                && controller < 0
                && elections.tailMap(fault.at).isEmpty()) {
            controller = step.of; // nobody has noticed
            controller(now + lag, controller, epoch);
        }
        if (!step.endsProcess() && fenced.contains(step.of)) {
            later(50, () -> unfence(fault));
        }
    }

    /** Makes a process known that was started: the one before it is dead, also where nobody had noticed. */
    private void register(Fault fault) {
        int node = fault.step.of;
        if (broken.containsKey(node)) {
            return;
        }
        if (controller < 0) {
            later(100, () -> register(fault));
            return;
        }
        booting.remove(node);
        fence(node);
        later(50, () -> unfence(fault));
    }

    private void unfence(Fault fault) {
        int node = fault.step.of;
        if (broken.containsKey(node)) {
            return;
        }
        fenced.remove(node);
        update();
        later(fault.step.back, () -> {
            if (!broken.containsKey(node) && !fenced.contains(node)) {
                lagging.remove(node);
            }
            update();
        });
    }

    private void update() {
        if (controller < 0) {
            return;
        }
        partitions.forEach(Partition::update);
        changed = now;
        for (Fault fault : faults) {
            boolean isIn = partitions.stream().allMatch(partition -> partition.isr.contains(fault.step.of));
            boolean isLast = faults.stream().noneMatch(next -> next.step.of == fault.step.of && next.at > fault.at);
            if (isLast && fault.left && isIn) {
                fault.inSync = Math.min(fault.inSync, now);
            }
            fault.left |= !isIn;
        }
    }

    // ---- The consumer group: each of two members has a partition, or one has both ----

    private void group(String type, int member, Object... fields) {
        event(now, "resilient-consumer", type, fields);
        events.get(events.size() - 1).putAll(Map.of("group", "g", "member", "m-" + member));
    }

    private void member(Step step) {
        if (now < memberBackAt) {
            return;
        }
        memberBackAt = now + step.noticed + step.lasts + 1;
        partitions.get(step.of).orphaned.add(new Closure(now, now + step.noticed));
        int other = 1 - step.of;
        group("member", step.of, "state", "killed");
        later(step.noticed, () -> group("assignment", other, "change", "assigned", "partitions", List.of(0, 1)));
        later(step.noticed + step.lasts, () -> {
            group("assignment", other, "change", "revoked", "partitions", List.of(other));
            group("member", step.of, "state", "start");
            group("assignment", step.of, "change", "assigned", "partitions", List.of(step.of));
        });
    }

    /** Processes the record that was acknowledged last; returns when that was done. */
    private double process(Partition partition, double sent, double acked, double last) {
        int number = partition.number;
        double from = Math.max(answered(partition.orphaned, acked + 2, 20), last + 0.01);
        stalls.add(new Wait(number, Math.max(sent, last), Math.min(from, end), from < end));
        if (from >= end) {
            return end; // what comes later waits for no longer than this one
        }
        now = from + 0.01;
        Object offset = events.get(events.size() - 1).get("offset");
        group("processed", number, "topic", "t", "partition", number, "offset", offset);
        events.get(events.size() - 1).putAll(Map.of("records", 1, "from", time(from), "sent", time(sent)));
        return now;
    }

    // ---- The producer ----

    /** Sends a message every so often until the end, and notes when some waited. */
    private void produce(Partition partition, int every, int timeout) {
        double last = 0;
        double since = NEVER;
        double processed = 0;
        for (double sent = 100 + partition.number * 7; sent < end; sent += every) {
            double acked = answered(partition.all(), sent + 5, delay);
            if (acked > Math.min(end, sent + timeout)) {
                expired(partition.number, sent, Math.min(end, sent + timeout));
                since = Math.min(since, sent);
                continue;
            }
            ack(partition.number, sent, acked);
            if (acked > last) {
                waits.add(new Wait(partition.number, Math.max(last, Math.min(since, sent)), acked, true));
            }
            last = acked;
            since = NEVER;
            processed = process(partition, sent, acked, processed);
        }
        if (since < NEVER) {
            waits.add(new Wait(partition.number, Math.max(last, since), end, false));
        }
    }

    /** Returns when a message is acknowledged: the client is a little late to notice that it can be. */
    private static double answered(List<Closure> closures, double at, int delay) {
        for (boolean isOpen = false; !isOpen; ) {
            isOpen = true;
            for (Closure closure : closures) {
                if (closure.from > at || at >= closure.to + delay) {
                    continue;
                }
                if (closure.to == NEVER) {
                    return NEVER;
                }
                at = closure.to + delay;
                isOpen = false;
            }
        }
        return at;
    }

    /** Returns what happened, without the messages. */
    @Override
    public String toString() {
        Set<String> left = Set.of("ts", "source", "type", "at", "topic", "replicas", "leaderEpoch");
        Stream<String> seen = events.stream()
                .filter(event -> !Set.of("ack", "send-error", "processed").contains(event.get("type")))
                .map(event -> {
                    Map<String, Object> fields = new TreeMap<>(event);
                    fields.keySet().removeAll(left);
                    return event.getOrDefault("at", event.get("ts")) + " " + event.get("type") + " " + fields;
                });
        Stream<String> waited = waits.stream()
                .filter(wait -> wait.length() >= 200)
                .map(wait -> time(wait.from) + " wait of " + wait.partition + " until " + time(wait.to));
        return Stream.concat(seen, waited).sorted().collect(Collectors.joining("\n"));
    }
}
