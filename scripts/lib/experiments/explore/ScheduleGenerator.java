package scripts.lib.experiments.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.faults.model.Fault;

/** Generates random schedules. The same seed and settings always give the same sequence. */
public final class ScheduleGenerator {
    private static final int MAX_FAULTS = 3;
    private static final int TICK_MS = 100;
    private static final int MAX_START_TICKS = 30;

    /** Kafka's default timeouts are about three times as long as the fast ones. */
    private static final int DEFAULT_TIMEOUTS_SCALE = 3;

    /** With the fast timeouts, a broker is fenced after 30 ticks. Most faults last longer than that, but not all. */
    private static final int MIN_DURATION_TICKS = 20;

    private static final int MAX_DURATION_TICKS = 70;

    private final SplittableRandom random;
    private final Predicate<Schedule> isAllowed;
    private final List<String> dependencies;
    private final int tickMs;
    private final List<FaultKind> weightedKinds = new ArrayList<>();

    private ScheduleGenerator(
            long seed,
            Timeouts timeouts,
            Predicate<FaultKind> isUsed,
            Predicate<Schedule> isAllowed,
            List<String> dependencies) {
        this.dependencies = dependencies;
        random = new SplittableRandom(seed);
        this.isAllowed = isAllowed;
        tickMs = timeouts == Timeouts.FAST ? TICK_MS : TICK_MS * DEFAULT_TIMEOUTS_SCALE;

        for (FaultKind kind : FaultKind.values()) {
            boolean needsSignals =
                    kind.fault.needs(Fault.Need.NODE_SIGNALS) || kind.fault.needs(Fault.Need.CLIENT_SIGNALS);
            if (isUsed.test(kind) && (OperatingSystem.hasSignals() || !needsSignals)) {
                weightedKinds.addAll(Collections.nCopies(kind.weight, kind));
            }
        }
    }

    static ScheduleGenerator forCluster(long seed, Timeouts timeouts, boolean includesUnsafe) {
        return new ScheduleGenerator(
                seed, timeouts, FaultKind::affectsCluster, schedule -> includesUnsafe || schedule.isSafe(), List.of());
    }

    /**
     * The schedules affect at most one node or link, so that Kafka stays available to the application.
     *
     * @param canScale false if the application may not support a second instance
     * @param dependencies without any, a seed gives the same schedules as in the releases that didn't know them
     */
    public static ScheduleGenerator forApplication(
            long seed, Timeouts timeouts, boolean writesToKafka, boolean canScale, List<String> dependencies) {
        Predicate<FaultKind> applies = kind -> (writesToKafka || !FaultKind.ON_WRITES.contains(kind))
                && (canScale || kind != FaultKind.ADD_APP)
                && (!dependencies.isEmpty() || !kind.affectsDependency());
        return new ScheduleGenerator(seed, timeouts, applies, schedule -> schedule.clusterFaults() <= 1, dependencies);
    }

    Schedule next() {
        while (true) {
            Schedule schedule = randomSchedule();
            if (isAllowed.test(schedule)) {
                return schedule;
            }
        }
    }

    private Schedule randomSchedule() {
        int size = random.nextInt(1, MAX_FAULTS + 1);
        List<Schedule.Fault> faults = new ArrayList<>();
        while (faults.size() < size) {
            Schedule.Fault fault = randomFault(faults.isEmpty());

            // A clean shutdown needs a quorum, which is certain only before the first fault.
            boolean canComplete = fault.kind().fault.effect != Fault.Effect.SHUTDOWN || faults.isEmpty();
            if (canComplete && faults.stream().noneMatch(fault::conflictsWith)) {
                faults.add(fault);
            }
        }

        faults.sort(Comparator.comparingInt(Schedule.Fault::startMs));
        return new Schedule(List.copyOf(faults));
    }

    private Schedule.Fault randomFault(boolean isFirst) {
        FaultKind kind = weightedKinds.get(random.nextInt(weightedKinds.size()));
        int nodeCount = Schedule.NODES.size();
        int node = random.nextInt(nodeCount);
        int peer = (node + random.nextInt(1, nodeCount)) % nodeCount;

        int startMs = isFirst ? 0 : random.nextInt(1, MAX_START_TICKS + 1) * tickMs;
        int durationMs = random.nextInt(MIN_DURATION_TICKS, MAX_DURATION_TICKS + 1) * tickMs;
        String target = kind.affectsDependency()
                ? dependencies.get(random.nextInt(dependencies.size()))
                : Schedule.NODES.get(node);
        return new Schedule.Fault(kind, target, Schedule.NODES.get(peer), startMs, startMs + durationMs);
    }
}
