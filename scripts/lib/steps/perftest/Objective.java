package scripts.lib.steps.perftest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import scripts.lib.core.util.Phrases;

/** An SLO, such as p99=50ms or throughput=9000. If the kind is null, a latency is {@link LoadSummary#response}. */
public record Objective(String text, LatencyKind kind, String figure, double limit) {
    private static final double ROUNDING_ERROR = 1e-9;

    /** Returns latencies in milliseconds, or NaN if the run didn't measure the latency. */
    public double value(LoadSummary run) {
        return switch (figure) {
            case "throughput" -> run.recordsPerSec();
            case "mb" -> run.mbPerSec();
            case "failed" -> run.failed();
            default -> latencyMs(run);
        };
    }

    private double latencyMs(LoadSummary run) {
        Histogram us = kind == null ? run.response() : run.latencies().get(kind);
        if (us == null || us.getTotalCount() == 0) {
            return Double.NaN;
        } else if (run.failed() == 0 || kind == LatencyKind.E2E || kind == LatencyKind.COMMIT) {
            return Latencies.ms(us, figure);
        }

        // A failed send was never acknowledged, so it ranks as slower than all the others.
        double percentile = figure.startsWith("p") ? Double.parseDouble(figure.substring(1)) : 100;
        double rank = percentile * (us.getTotalCount() + run.failed()) / us.getTotalCount();
        return rank > 100 + ROUNDING_ERROR ? Double.POSITIVE_INFINITY : Latencies.ms(us, "p" + Math.min(rank, 100));
    }

    /** Explains each missed objective. No send may fail, even during the warm-up, unless an objective allows it. */
    public static List<String> missed(List<Objective> objectives, LoadSummary run) {
        List<String> missed = new ArrayList<>();
        for (Objective slo : objectives) {
            slo.missed(slo.limitsFailures() ? run : run.withoutWarmup()).ifPresent(missed::add);
        }
        if (run.failed() > 0 && run.records() > 0 && objectives.stream().noneMatch(Objective::limitsFailures)) {
            missed.add(Phrases.countOf(run.failed(), "send") + " failed, and none may fail without --slo failed=N.");
        }
        return missed;
    }

    public boolean limitsFailures() {
        return figure.equals("failed");
    }

    public boolean atLeast() {
        return figure.equals("throughput") || figure.equals("mb");
    }

    /** Returns an explanation if the run missed this objective. */
    public Optional<String> missed(LoadSummary run) {
        double value = value(run);
        String missed = "The SLO " + text + " was missed. ";
        if (atLeast() ? value >= limit : value <= limit) {
            return Optional.empty();
        } else if (Double.isNaN(value)) {
            return Optional.of(missed + "The run didn't measure this latency.");
        } else if (Double.isInfinite(value)) {
            return Optional.of(
                    missed + Phrases.countOf(run.failed(), "send") + " failed. Each counts as infinitely slow.");
        }
        String unit = atLeast() || limitsFailures() ? "" : " ms";
        return Optional.of(missed + Phrases.fill("The measured value was %.2f%s.", value, unit));
    }
}
