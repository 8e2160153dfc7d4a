package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Result;

/** Compares each fault's outage with the SLOs. An objective is met only if the events prove it. */
public final class OutageGate {
    private static final double UNKNOWN = Double.POSITIVE_INFINITY;

    /** With one of these remarks, a stall may have been longer than the events show. */
    private static final List<String> UNWATCHED_WRITES =
            List.of("note.no-producer", "note.no-sign", "note.no-writer", "note.too-short", "note.not-ended");

    /** @param subject names the fault, and is the same in every run of a pipeline */
    public record Finding(OutageObjective objective, String subject, Result result, String text) {}

    /** The true value lies between the bounds. The reason explains why they differ. */
    private record Range(double leastMs, double mostMs, String reason) {
        static Range exactly(double ms) {
            return new Range(ms, ms, "");
        }
    }

    private OutageGate() {}

    public static List<Finding> judge(OutageFindings findings, List<OutageObjective> objectives, int damagedLines) {
        List<Finding> results = new ArrayList<>();
        for (OutageObjective objective : objectives) {
            if (findings.outages().isEmpty()) {
                results.add(judge(objective, "the run", new Range(0, UNKNOWN, "The events don't include any faults.")));
            }
            if (damagedLines > 0) {
                results.add(judge(objective, "the damaged lines", new Range(0, UNKNOWN, "They may hide a fault.")));
            }
            for (Outage outage : findings.outages()) {
                results.add(judge(
                        objective,
                        "fault " + outage.number(),
                        measure(objective.figure(), outage, findings.proofs().get(outage.number() - 1))));
            }
            if (objective.figure() == OutageObjective.Figure.STALL) {
                double longestMs = findings.unattributed().stream()
                        .mapToDouble(Gap::ms)
                        .max()
                        .orElse(0);
                results.add(judge(objective, "the time between faults", Range.exactly(longestMs)));
            }
        }
        return results;
    }

    private static Finding judge(OutageObjective objective, String subject, Range range) {
        String name = "The SLO " + objective.text();
        double limitMs = objective.limit().toMillis();
        if (range.mostMs <= limitMs) {
            return new Finding(objective, subject, Result.PASS, name + " was met for " + subject + ".");
        }
        if (range.leastMs > limitMs) {
            String value = (range.leastMs == range.mostMs ? "" : "at least ") + seconds(range.leastMs);
            return new Finding(
                    objective, subject, Result.FAIL, name + " was missed for " + subject + ", with " + value + ".");
        }
        return new Finding(
                objective, subject, Result.INCOMPLETE, name + " can't be checked for " + subject + ". " + range.reason);
    }

    private static Range measure(OutageObjective.Figure figure, Outage outage, Proof proof) {
        Outage.Moments moments = outage.moments();
        Optional<Gap> worst = Optional.ofNullable(outage.worst());
        double stalledUntilMs = worst.filter(gap -> !gap.ended())
                .map(gap -> outage.since(gap.to()))
                .orElse(0.0);
        return switch (figure) {
            case STALL -> ofWrites(outage, proof, proof.longestStallMs());
            case FIRST_WRITABLE ->
                ofWrites(outage, proof, moments.firstAck() == null ? stalledUntilMs : outage.since(moments.firstAck()));
            case ALL_WRITABLE ->
                ofWrites(outage, proof, moments.lastAck() == null ? stalledUntilMs : outage.since(moments.lastAck()));
            case CONTROLLER ->
                proof.keptController()
                        ? Range.exactly(0)
                        : ofMoment(
                                outage,
                                moments.elected() == null
                                        ? null
                                        : moments.elected().at(),
                                Outage.Note.ELECTED_BY,
                                "The events don't show an election. Run watch-leaders with --events.");
            case LEADERS ->
                !proof.hitOnlyControllers()
                        ? ofMoment(
                                outage,
                                moments.led(),
                                Outage.Note.LED_BY,
                                "The events don't show that every partition had a live leader again.")
                        : Range.exactly(0);
            case IN_SYNC -> proof.hitOnlyControllers() ? Range.exactly(0) : ofInSync(outage, proof);
        };
    }

    private static Range ofInSync(Outage outage, Proof proof) {
        Instant inSync = outage.moments().inSync();
        if (inSync == null && proof.outOfSyncMs() > 0) {
            String reason = "Replicas were still missing after " + seconds(proof.outOfSyncMs())
                    + ", and no event shows that they rejoined.";
            return new Range(proof.outOfSyncMs(), UNKNOWN, reason);
        }
        return ofMoment(
                outage,
                inSync,
                Outage.Note.IN_SYNC_BY,
                "The events don't show that the replicas left an ISR and rejoined it.");
    }

    private static Range ofWrites(Outage outage, Proof proof, double ms) {
        Optional<Outage.Note> estimate = outage.remark("note.estimated");
        if (estimate.isPresent()) {
            return new Range(
                    ms - secondsIn(estimate.get()) * 1e3,
                    UNKNOWN,
                    estimate.get().in(Outage.ENGLISH));
        }
        return UNWATCHED_WRITES.stream()
                .flatMap(key -> outage.remark(key).stream())
                .findFirst()
                .map(note -> new Range(ms, UNKNOWN, note.in(Outage.ENGLISH)))
                .orElse(
                        proof.wasAlwaysWriting()
                                ? Range.exactly(ms)
                                : new Range(
                                        ms,
                                        UNKNOWN,
                                        "No writer that ran to its end was sending all the time until the fault was"
                                                + " reverted."));
    }

    private static Range ofMoment(Outage outage, Instant moment, String boundKey, String whyUnknown) {
        if (moment == null) {
            return new Range(0, UNKNOWN, whyUnknown);
        }

        double ms = outage.since(moment);
        return outage.remark(boundKey)
                .map(note -> new Range(secondsIn(note) * 1e3, ms, note.in(Outage.ENGLISH)))
                .orElse(Range.exactly(ms));
    }

    private static double secondsIn(Outage.Note note) {
        return (Double) note.args()[0];
    }

    private static String seconds(double ms) {
        return String.format(Locale.ROOT, "%.2f s", ms / 1e3);
    }

    /** Returns the worst result. */
    public static Result resultOf(List<Finding> findings) {
        return Stream.of(Result.FAIL, Result.INCOMPLETE)
                .filter(result -> findings.stream().anyMatch(finding -> finding.result == result))
                .findFirst()
                .orElse(Result.PASS);
    }
}
