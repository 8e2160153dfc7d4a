package scripts.lib.experiments.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.faults.model.Fault;

/** Generates random schedules. The same seed and settings always give the same sequence. */
final class ScheduleGenerator {
    private static final int MAX_FAULTS = 3;
    private static final int TICK_MS = 100;
    private static final int MAX_START_TICKS = 30;

    /** With the fast timeouts, a broker is fenced after 30 ticks. Most faults last longer than that, but not all. */
    private static final int MIN_DURATION_TICKS = 20;

    private static final int MAX_DURATION_TICKS = 70;

    private final SplittableRandom random;
    private final boolean includesUnsafe;
    private final int tickMs;
    private final List<FaultKind> weightedKinds = new ArrayList<>();

    /** @param timeScale multiplies all times, for a cluster with longer timeouts */
    ScheduleGenerator(long seed, boolean includesUnsafe, int timeScale) {
        random = new SplittableRandom(seed);
        this.includesUnsafe = includesUnsafe;
        tickMs = TICK_MS * timeScale;

        for (FaultKind kind : FaultKind.values()) {
            if (OperatingSystem.hasSignals() || !kind.fault.needs(Fault.Need.NODE_SIGNALS)) {
                weightedKinds.addAll(Collections.nCopies(kind.weight, kind));
            }
        }
    }

    Schedule next() {
        while (true) {
            Schedule schedule = randomSchedule();
            if (includesUnsafe || schedule.isSafe()) {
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
        return new Schedule.Fault(
                kind, Schedule.NODES.get(node), Schedule.NODES.get(peer), startMs, startMs + durationMs);
    }
}
