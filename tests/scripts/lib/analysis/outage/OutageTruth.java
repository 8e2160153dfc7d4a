package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.*;
import java.util.stream.*;
import scripts.lib.analysis.outage.OutageModel.Closure;
import scripts.lib.analysis.outage.OutageModel.Fault;
import scripts.lib.analysis.outage.OutageModel.Wait;
import scripts.lib.core.events.Event;

/** Compares what outages finds in a run with what was so. */
final class OutageTruth {
    private static final double NEVER = OutageModel.NEVER;
    private static final long START = Event.micros(Instant.parse(OutageEvents.time(0)));
    private static final double NOTICEABLE = 200;
    /** What is seen this much later than it was felt counts as felt. */
    private static final double LATE = 250;

    private final OutageModel run;
    private final OutageFindings found;
    private final List<Wait> waits;
    private final List<String> wrong = new ArrayList<>();

    OutageTruth(OutageModel run, OutageFindings found) {
        this.run = run;
        this.found = found;
        waits = noticeable(run.waits);
    }

    private static List<Wait> noticeable(List<Wait> waits) {
        return waits.stream().filter(wait -> wait.length() >= NOTICEABLE).toList();
    }

    /** Returns what is wrong; each begins with its kind. */
    List<String> wrong() {
        attribution();
        for (int i = 0; i < run.faults.size(); i++) {
            Fault fault = run.faults.get(i);
            Outage outage = found.outages().get(i);
            moments(fault, outage);
            for (int partition = 0; partition < 2; partition++) {
                cost(fault, outage, partition);
            }
        }
        OutageFindings.Availability seen = found.availability();
        double waited = waits.stream().mapToDouble(Wait::length).sum();
        compare("availability", seen.share() * seen.observed().ms() * 2, waited, 1);
        stalls();
        return wrong;
    }

    private void check(boolean isTrue, String kind, Object... details) {
        if (!isTrue) {
            wrong.add(kind + ": " + Arrays.toString(details));
        }
    }

    private void compare(String kind, double said, double real, double tolerance) {
        check(said == real || Math.abs(said - real) <= tolerance, kind, said, "true", real);
    }

    private static double ms(Instant at) {
        return at == null ? NEVER : (Event.micros(at) - START) / 1e3;
    }

    /** Returns the wait that a gap is; nothing if there was none. */
    private static Optional<Wait> find(Gap gap, List<Wait> waits) {
        return waits.stream()
                .filter(wait -> wait.partition() == gap.of().partition() && wait.ended() == gap.ended())
                .filter(wait -> Math.abs(wait.from() - ms(gap.from())) < 0.01)
                .filter(wait -> !wait.ended() || Math.abs(wait.to() - ms(gap.to())) < 0.01)
                .findFirst();
    }

    // ---- Causes ----

    private void attribution() {
        Set<Wait> unexplained = new HashSet<>();
        for (Gap gap : found.unattributed()) {
            check(find(gap, waits).isPresent(), "no such wait", gap);
            find(gap, waits).ifPresent(unexplained::add);
        }
        for (Wait wait : waits) {
            boolean isOfNone = unexplained.contains(wait);
            check(!isOfNone || run.faults.stream().noneMatch(f -> isCertain(f, wait)), "not attributed", wait);
            check(isOfNone || run.faults.stream().anyMatch(f -> isPossible(f, wait)), "attributed", wait);
        }
    }

    private Stream<Closure> closures(Fault fault, Wait wait) {
        return run.partitions.get(wait.partition()).closures.stream()
                .filter(closure -> closure.causes.contains(fault) && closure.from < wait.to())
                .filter(closure -> closure.to + run.delay > wait.from());
    }

    private boolean isPossible(Fault fault, Wait wait) {
        boolean lasted = wait.from() <= fault.at;
        return wait.to() > fault.at
                && (lasted || closures(fault, wait).findAny().isPresent());
    }

    /** Returns whether a wait would have been one without the next fault. */
    private boolean isCertain(Fault fault, Wait wait) {
        if (wait.from() <= fault.at) {
            return wait.to() > fault.at + 10; // the next answer may take longer than that
        }
        if (wait.from() > fault.inSync) {
            return false;
        }
        return closures(fault, wait)
                .filter(closure -> run.faults.stream().noneMatch(f -> f.at > fault.at && f.at < closure.from))
                .anyMatch(closure -> Math.min(wait.to(), next(closure.to, 0)) - wait.from() >= NOTICEABLE);
    }

    /** Returns when the next fault came; only those count that found a controller of at least this number. */
    private double next(double after, int controller) {
        return run.faults.stream()
                .filter(fault -> fault.at > after && (controller == 0 || fault.controller >= controller))
                .mapToDouble(fault -> fault.at)
                .min()
                .orElse(NEVER);
    }

    // ---- Figures ----

    private double elected(Fault fault) {
        Double elected = run.elections.higherKey(fault.at);
        return elected == null || elected > next(fault.at, 1) ? NEVER : elected;
    }

    private void moments(Fault fault, Outage outage) {
        Outage.Elected elected = outage.moments().elected();
        compare("restored", ms(outage.moments().restored()), fault.restored, 0.01);
        compare("elected", ms(elected == null ? null : elected.at()), elected(fault) + run.lag, 0.01);
        compare("in sync", ms(outage.moments().inSync()), fault.inSync + run.lag, 0.01);
        check(!outage.notes().toString().contains("itself measured"), "measured", outage.notes());
        boolean isSilent = outage.notes().toString().contains("No sign of a producer");
        boolean wentOn = run.waits.stream().anyMatch(wait -> wait.to() > fault.at);
        check(!isSilent || !wentOn, "silent", outage.notes());
    }

    private void cost(Fault fault, Outage outage, int partition) {
        List<Wait> certain = waits.stream()
                .filter(wait -> wait.partition() == partition && isCertain(fault, wait))
                .toList();
        Optional<Gap> gap = outage.partitions().stream()
                .filter(g -> g.of().partition() == partition && g.ms() >= NOTICEABLE)
                .findFirst();
        check(gap.isPresent() || certain.isEmpty(), "missed", fault.step, certain);
        if (gap.isEmpty()) {
            return;
        }
        Optional<Wait> wait = find(gap.get(), waits).filter(w -> isPossible(fault, w));
        check(wait.isPresent(), "wrong cause", fault.step, gap);
        if (wait.isEmpty()) {
            return;
        }
        Map<Gap.Phase, Double> phases = phases(fault, wait.get());
        for (Gap.Phase phase : Gap.Phase.OF_PRODUCERS) {
            double said = gap.get().phases().ms().getOrDefault(phase, 0.0);
            compare("phase " + phase, said, phases.getOrDefault(phase, 0.0), run.lag + 0.01);
        }
    }

    private Map<Gap.Phase, Double> phases(Fault fault, Wait wait) {
        TreeMap<Double, Gap.Phase> ends = new TreeMap<>();
        double elected = elected(fault);
        if (elected < NEVER) {
            run.quorum
                    .subMap(fault.at, elected)
                    .forEach((at, isThere) -> ends.put(at, isThere ? Gap.Phase.QUORUM : Gap.Phase.ELECT));
            ends.put(elected + run.lag, Gap.Phase.ELECT);
        }
        ends.put(fault.at, Gap.Phase.BEFORE);
        double until = wait.ended() ? wait.to() : Math.min(wait.to(), next(fault.at, 1));
        double led = run.partitions.get(wait.partition()).closures.stream()
                .filter(closure -> closure.from < until)
                .mapToDouble(closure -> closure.to)
                .max()
                .orElse(0);
        ends.tailMap(wait.to() + LATE, false).clear();
        if (led <= until && led > ends.lastKey()) {
            ends.put(led, Gap.Phase.LEAD);
        }
        Map<Gap.Phase, Double> phases = new EnumMap<>(Gap.Phase.class);
        double at = wait.from();
        for (Map.Entry<Double, Gap.Phase> end : ends.entrySet()) {
            if (end.getKey() <= at) {
                continue;
            }
            phases.merge(end.getValue(), Math.min(end.getKey(), wait.to()) - at, Double::sum);
            at = Math.min(end.getKey(), wait.to());
        }
        phases.put(wait.ended() ? Gap.Phase.ACK : Gap.Phase.OPEN, wait.to() - at);
        return phases;
    }

    // ---- Consumers ----

    private void stalls() {
        List<Wait> real = noticeable(run.stalls);
        found.outages().stream()
                .flatMap(outage -> outage.consumers().stream())
                .flatMap(group -> group.partitions().stream())
                .filter(stall -> stall.ms() >= NOTICEABLE)
                .forEach(stall -> check(find(stall, real).isPresent(), "no such stall", stall));
        for (OutageFindings.Stall stall : found.stalls()) {
            Optional<Wait> wait = find(stall.gap(), real);
            check(wait.isPresent(), "no such stall", stall);
            boolean isCaused = wait.filter(Wait::ended)
                    .filter(w -> run.faults.stream().anyMatch(fault -> isCertain(fault, w)))
                    .isPresent();
            check(!isCaused, "stall not attributed", stall);
        }
    }
}
