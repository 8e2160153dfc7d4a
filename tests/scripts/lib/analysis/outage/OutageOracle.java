package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageModel.Downtime;
import scripts.lib.analysis.outage.OutageModel.Fault;
import scripts.lib.analysis.outage.OutageModel.Stall;
import scripts.lib.core.events.Event;

/** Compares the findings of the outage analysis with the true state that an {@link OutageModel} recorded. */
final class OutageOracle {
    private static final double NEVER = OutageModel.NEVER;
    private static final double NOTICEABLE_STALL_MS = OutageModel.NOTICEABLE_STALL_MS;
    private static final long RUN_START_MICROS = Event.micros(Instant.parse(OutageEvents.time(0)));
    private static final double TOLERANCE_MS = 0.01;

    /** A change that the watchers report up to this long after a stall has ended still counts as part of the stall. */
    private static final double MAX_REPORTING_DELAY_MS = 250;

    /** A record that was already in flight may be acknowledged this soon after a fault without being affected. */
    private static final double IN_FLIGHT_GRACE_MS = 10;

    private final OutageModel model;
    private final OutageFindings findings;
    private final List<Stall> writeStalls;
    private final List<String> mismatches = new ArrayList<>();

    OutageOracle(OutageModel model, OutageFindings findings) {
        this.model = model;
        this.findings = findings;
        writeStalls = noticeable(model.writeStalls);
    }

    /** Returns one message per mismatch. Each message starts with the category of the mismatch and a colon. */
    List<String> findMismatches() {
        checkAttribution();

        for (int i = 0; i < model.faults.size(); i++) {
            Fault fault = model.faults.get(i);
            Outage outage = findings.outages().get(i);
            checkTimeline(fault, outage);
            checkRecovery(fault, outage);
            for (int partition = 0; partition < model.partitions.size(); partition++) {
                checkImpact(fault, outage, partition);
            }
        }

        checkAvailability();
        checkConsumerStalls();
        return mismatches;
    }

    private void checkAttribution() {
        Set<Stall> unattributed = new HashSet<>();
        for (Gap gap : findings.unattributed()) {
            Optional<Stall> stall = findStall(gap, writeStalls);
            check(stall.isPresent(), "nonexistent write stall", gap);
            stall.ifPresent(unattributed::add);
        }

        for (Stall stall : writeStalls) {
            if (unattributed.contains(stall)) {
                check(!hasCertainCause(stall), "write stall not attributed", stall);
            } else {
                boolean hasPossibleCause = model.faults.stream().anyMatch(fault -> isPossibleCause(fault, stall));
                check(hasPossibleCause, "write stall wrongly attributed", stall);
            }
        }
    }

    private void checkTimeline(Fault fault, Outage outage) {
        Outage.Elected elected = outage.moments().elected();
        double electedMs = elected == null ? NEVER : toMs(elected.at());
        checkClose("restored", toMs(outage.moments().restored()), fault.restoredMs, TOLERANCE_MS);
        checkClose("elected", electedMs, electionMs(fault) + model.watcherLagMs, TOLERANCE_MS);
        checkClose("in sync", toMs(outage.moments().inSync()), fault.inSyncMs + model.watcherLagMs, TOLERANCE_MS);

        String notes = outage.notes().toString();

        boolean reportsNoProducer = notes.contains("there are no producer events");
        boolean producerContinued = model.writeStalls.stream().anyMatch(stall -> stall.toMs() > fault.startMs);
        check(!reportsNoProducer || !producerContinued, "producer overlooked", outage.notes());
    }

    /** Recovery can't precede the end of a stall that the fault caused before its node was restored. */
    private void checkRecovery(Fault fault, Outage outage) {
        Outage.Moments moments = outage.moments();
        checkRecoveryTimes("writes", fault, writeStalls, moments.firstAck(), moments.lastAck());

        // The analysis infers the start of an unfinished consumer stall, so only finished stalls are certain.
        List<Stall> consumerStalls =
                model.consumerStalls.stream().filter(Stall::hasEnded).toList();
        for (GroupOutage group : outage.consumers()) {
            GroupOutage.Moments recovery = group.moments();
            checkRecoveryTimes("consumers", fault, consumerStalls, recovery.firstProcessed(), recovery.lastProcessed());
        }
    }

    private void checkRecoveryTimes(String client, Fault fault, List<Stall> stalls, Instant first, Instant last) {
        Map<Integer, Double> endMsByPartition = new TreeMap<>();
        stalls.stream()
                .filter(stall -> stall.toMs() - Math.max(stall.fromMs(), fault.startMs) >= NOTICEABLE_STALL_MS)
                .filter(stall -> stall.fromMs() < fault.restoredMs && isOwn(fault, stall))
                .forEach(stall ->
                        endMsByPartition.merge(stall.partition(), stall.hasEnded() ? stall.toMs() : NEVER, Math::max));

        for (double endMs : endMsByPartition.values()) {
            check(toMs(last) >= endMs - TOLERANCE_MS, client + " recovered during a stall", fault.step, last, endMs);
        }

        if (endMsByPartition.size() == model.partitions.size()) {
            double endMs = Collections.min(endMsByPartition.values());
            check(toMs(first) >= endMs - TOLERANCE_MS, client + " resumed during a stall", fault.step, first, endMs);
        }

        for (Instant time : Arrays.asList(first, last)) {
            boolean endsStall = stalls.stream().anyMatch(stall -> Math.abs(stall.toMs() - toMs(time)) < TOLERANCE_MS);
            check(time == null || endsStall, client + " recovered without a stall", fault.step, time);
        }
    }

    private void checkImpact(Fault fault, Outage outage, int partition) {
        List<Stall> certainStalls = writeStalls.stream()
                .filter(stall -> stall.partition() == partition && isOwn(fault, stall))
                .toList();
        Optional<Gap> gap = outage.partitions().stream()
                .filter(candidate -> candidate.of().partition() == partition && candidate.ms() >= NOTICEABLE_STALL_MS)
                .findFirst();
        check(gap.isPresent() || certainStalls.isEmpty(), "write stall missed", fault.step, certainStalls);
        if (gap.isEmpty()) {
            return;
        }

        Optional<Stall> stall = findStall(gap.get(), writeStalls).filter(match -> isPossibleCause(fault, match));
        check(stall.isPresent(), "wrong cause", fault.step, gap);
        if (stall.isEmpty()) {
            return;
        }

        Map<Gap.Phase, Double> expectedPhasesMs = expectedPhasesMs(fault, stall.get());
        for (Gap.Phase phase : Gap.Phase.OF_PRODUCERS) {
            double reportedMs = gap.get().phases().ms().getOrDefault(phase, 0.0);
            double expectedMs = expectedPhasesMs.getOrDefault(phase, 0.0);
            checkClose("phase " + phase, reportedMs, expectedMs, model.watcherLagMs + TOLERANCE_MS);
        }
    }

    private void checkAvailability() {
        OutageFindings.Availability availability = findings.availability();
        double reportedMs = availability.share() * availability.observed().ms() * model.partitions.size();
        double stalledMs = writeStalls.stream().mapToDouble(Stall::durationMs).sum();
        checkClose("availability", reportedMs, stalledMs, 1);
    }

    private void checkConsumerStalls() {
        List<Stall> consumerStalls = noticeable(model.consumerStalls);
        findings.outages().stream()
                .flatMap(outage -> outage.consumers().stream())
                .flatMap(group -> group.partitions().stream())
                .filter(gap -> gap.ms() >= NOTICEABLE_STALL_MS)
                .forEach(gap -> check(findStall(gap, consumerStalls).isPresent(), "nonexistent consumer stall", gap));

        for (OutageFindings.Stall unattributed : findings.stalls()) {
            Optional<Stall> stall = findStall(unattributed.gap(), consumerStalls);
            check(stall.isPresent(), "nonexistent consumer stall", unattributed);

            boolean hasCause =
                    stall.filter(Stall::hasEnded).filter(this::hasCertainCause).isPresent();
            check(!hasCause, "consumer stall not attributed", unattributed);
        }
    }

    /** Returns the downtimes that the fault contributed to and that overlap the stall. */
    private Stream<Downtime> overlappingDowntimes(Fault fault, Stall stall) {
        return model.partitions.get(stall.partition()).downtimes.stream()
                .filter(downtime -> downtime.causes.contains(fault) && downtime.fromMs < stall.toMs())
                .filter(downtime -> downtime.toMs + model.clientDelayMs > stall.fromMs());
    }

    private boolean isPossibleCause(Fault fault, Stall stall) {
        if (stall.toMs() <= fault.startMs) {
            return false;
        }
        return stall.fromMs() <= fault.startMs
                || overlappingDowntimes(fault, stall).findAny().isPresent();
    }

    private boolean hasCertainCause(Stall stall) {
        return model.faults.stream().anyMatch(fault -> isCertainCause(fault, stall));
    }

    /** Returns true if the fault would have caused a noticeable stall even without any later fault. */
    private boolean isCertainCause(Fault fault, Stall stall) {
        if (stall.fromMs() <= fault.startMs) {
            return stall.toMs() > fault.startMs + IN_FLIGHT_GRACE_MS;
        }
        if (stall.fromMs() > fault.inSyncMs) {
            return false;
        }

        return overlappingDowntimes(fault, stall)
                .filter(downtime -> downtime.fromMs <= nextFaultMs(fault.startMs))
                .mapToDouble(downtime -> Math.min(stall.toMs(), nextFaultMs(downtime.toMs)))
                .anyMatch(endMs -> endMs - stall.fromMs() >= NOTICEABLE_STALL_MS);
    }

    /** A stall that begins with the next fault, or later, only has to be attributed to that one. */
    private boolean isOwn(Fault fault, Stall stall) {
        return isCertainCause(fault, stall) && stall.fromMs() + NOTICEABLE_STALL_MS <= nextFaultMs(fault.startMs);
    }

    private double nextFaultMs(double afterMs) {
        return firstStartAfter(afterMs, model.faults.stream());
    }

    /** Considers only the faults that started while the cluster had an active controller. */
    private double nextFaultWithControllerMs(double afterMs) {
        return firstStartAfter(afterMs, model.faults.stream().filter(fault -> fault.controller > 0));
    }

    private static double firstStartAfter(double afterMs, Stream<Fault> faults) {
        return faults.mapToDouble(fault -> fault.startMs)
                .filter(startMs -> startMs > afterMs)
                .min()
                .orElse(NEVER);
    }

    /** Returns the time of the election that the fault triggered, or {@code NEVER}. */
    private double electionMs(Fault fault) {
        Double electionMs = model.elections.higherKey(fault.startMs);
        return electionMs == null || electionMs > nextFaultWithControllerMs(fault.startMs) ? NEVER : electionMs;
    }

    /** A node's fault shares the phases of another one that costs the quorum within a second. */
    private double electionAfterJointQuorumLossMs(Fault fault) {
        return model.faults.stream()
                .filter(_ -> fault.step.kind() != OutageModel.Kind.CUT)
                .filter(other -> other.startMs > fault.startMs && other.startMs <= fault.startMs + 1_000)
                .filter(other -> electionMs(other) < NEVER)
                .filter(other -> model.quorumChanges
                        .subMap(other.startMs, electionMs(other))
                        .containsValue(false))
                .mapToDouble(this::electionMs)
                .findFirst()
                .orElse(NEVER);
    }

    private Map<Gap.Phase, Double> expectedPhasesMs(Fault fault, Stall stall) {
        Map<Gap.Phase, Double> phasesMs = new EnumMap<>(Gap.Phase.class);
        double phaseStartMs = stall.fromMs();
        for (Map.Entry<Double, Gap.Phase> phaseEnd :
                phasesByEndTime(fault, stall).entrySet()) {
            if (phaseEnd.getKey() > phaseStartMs) {
                double phaseEndMs = Math.min(phaseEnd.getKey(), stall.toMs());
                phasesMs.merge(phaseEnd.getValue(), phaseEndMs - phaseStartMs, Double::sum);
                phaseStartMs = phaseEndMs;
            }
        }

        phasesMs.put(stall.hasEnded() ? Gap.Phase.ACK : Gap.Phase.OPEN, stall.toMs() - phaseStartMs);
        return phasesMs;
    }

    private TreeMap<Double, Gap.Phase> phasesByEndTime(Fault fault, Stall stall) {
        TreeMap<Double, Gap.Phase> phases = new TreeMap<>();
        double electionMs = electionMs(fault) < NEVER ? electionMs(fault) : electionAfterJointQuorumLossMs(fault);
        if (electionMs < NEVER) {
            // Regaining the quorum ends a QUORUM phase, and losing it aborts an ELECT phase.
            model.quorumChanges
                    .subMap(fault.startMs, electionMs)
                    .forEach((timeMs, hasQuorum) -> phases.put(timeMs, hasQuorum ? Gap.Phase.QUORUM : Gap.Phase.ELECT));
            phases.put(electionMs + model.watcherLagMs, Gap.Phase.ELECT);
        }
        phases.put(fault.startMs, Gap.Phase.BEFORE);
        phases.tailMap(stall.toMs() + MAX_REPORTING_DELAY_MS, false).clear();

        double limitMs =
                stall.hasEnded() ? stall.toMs() : Math.min(stall.toMs(), nextFaultWithControllerMs(fault.startMs));
        double availableMs = model.partitions.get(stall.partition()).downtimes.stream()
                .filter(downtime -> downtime.fromMs < limitMs)
                .mapToDouble(downtime -> downtime.toMs)
                .max()
                .orElse(0);
        if (availableMs <= limitMs && availableMs > phases.lastKey()) {
            phases.put(availableMs, Gap.Phase.LEAD);
        }
        return phases;
    }

    private void check(boolean condition, String category, Object... details) {
        if (!condition) {
            mismatches.add(category + ": " + Arrays.toString(details));
        }
    }

    private void checkClose(String category, double reported, double expected, double tolerance) {
        boolean isClose = reported == expected || Math.abs(reported - expected) <= tolerance;
        check(isClose, category, reported, "expected", expected);
    }

    /** Returns the simulated stall that has the same partition and times as the reported gap. */
    private static Optional<Stall> findStall(Gap gap, List<Stall> stalls) {
        return stalls.stream()
                .filter(stall -> stall.partition() == gap.of().partition() && stall.hasEnded() == gap.ended())
                .filter(stall -> Math.abs(stall.fromMs() - toMs(gap.from())) < TOLERANCE_MS)
                .filter(stall -> !stall.hasEnded() || Math.abs(stall.toMs() - toMs(gap.to())) < TOLERANCE_MS)
                .findFirst();
    }

    private static List<Stall> noticeable(List<Stall> stalls) {
        return stalls.stream()
                .filter(stall -> stall.durationMs() >= NOTICEABLE_STALL_MS)
                .toList();
    }

    private static double toMs(Instant time) {
        return time == null ? NEVER : (Event.micros(time) - RUN_START_MICROS) / 1e3;
    }
}
