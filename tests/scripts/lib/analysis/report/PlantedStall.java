package scripts.lib.analysis.report;

import java.util.List;
import java.util.Map;
import support.PlantedRun;

/** Plants the coverage events of writers that wait for acknowledgements. */
final class PlantedStall {
    private PlantedStall() {}

    /** Adds a writer that is acknowledged from the start of the run until a stall, which lasts at its only report. */
    static PlantedRun lasting(PlantedRun run, String source, double fromSeconds, double reportSeconds) {
        long stallMs = Math.round((reportSeconds - fromSeconds) * 1000);
        run.event(reportSeconds, source, "coverage", "writer", "w1", "topic", "stalled", "number", 1, "last", false);
        run.with("from", run.ts(0), "ms", reportSeconds * 1000, "partitions", 1, "slowestMs", 5, "stalls", 0);
        run.with("acknowledged", List.of(List.of(0, 0, Math.round(fromSeconds * 1000))));
        return run.with("waiting", ofAllPartitions(run.ts(fromSeconds), stallMs));
    }

    /** Adds a writer's first report, by which no record has been acknowledged or has stalled. */
    static PlantedRun withoutRecords(PlantedRun run, double startSeconds, double reportSeconds) {
        run.event(reportSeconds, "resilient-producer", "coverage", "writer", "w0", "topic", "critical_data");
        run.with("number", 1, "last", false, "from", run.ts(startSeconds), "ms", (reportSeconds - startSeconds) * 1000);
        return run.with("partitions", 0, "slowestMs", 0, "stalls", 0, "acknowledged", List.of(), "waiting", List.of());
    }

    /** Returns the field {@code waiting} of a coverage event. */
    static List<Map<String, Object>> ofAllPartitions(String from, long ms) {
        return List.of(Map.of("partition", -1, "from", from, "ms", ms), Map.of("partition", 0, "from", from, "ms", ms));
    }
}
