package scripts.lib.checks.stored;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import scripts.lib.core.events.Event;

/**
 * Collects the acknowledgement times of lost records. Current verdicts give a time range that covers all lost
 * records, whereas verdicts from earlier releases give only the timestamps of the first few.
 */
public final class LostRecords {
    private static final int MAX_EXAMPLES = 500;

    /**
     * Holds the bounds of each time range, and the timestamps of example records. Examples are keyed by topic,
     * partition and offset, so that a record counts once even if two checks report it.
     */
    private final Map<List<Object>, Long> timesUs = new HashMap<>();

    private long recordsInTimeRanges;

    /** Adds the lost records from the verdict of a delivery check. */
    public void add(Event verdict) {
        if (verdict.has("lostFrom") && verdict.has("lostTo")) {
            recordsInTimeRanges += verdict.whole("lost", 0);
            for (String bound : List.of("lostFrom", "lostTo")) {
                timesUs.put(List.of(bound, recordsInTimeRanges), verdict.time(bound));
            }
            return;
        }

        for (Object example : verdict.list("examples")) {
            if (example instanceof Map<?, ?> fields && "lost".equals(fields.get("anomaly"))) {
                addExample(verdict.text("topic", ""), fields);
            }
        }
    }

    private void addExample(String topic, Map<?, ?> example) {
        Object timestamp = example.get("timestamp");
        if (timestamp == null || timesUs.size() == MAX_EXAMPLES) {
            return;
        }

        List<Object> position = List.of(topic, "" + example.get("partition"), "" + example.get("offset"));
        timesUs.put(position, new Event(Map.of("at", timestamp)).time("at"));
    }

    /** Returns the count and the known times for the chart, or null if no record was lost or no time is known. */
    public Map<String, Object> toReportJson(long lostCount, LongToDoubleFunction toRunSeconds) {
        if (lostCount == 0 || timesUs.isEmpty()) {
            return null;
        }

        double[] seconds = timesUs.values().stream()
                .mapToLong(Long::longValue)
                .sorted()
                .mapToDouble(toRunSeconds)
                .toArray();
        boolean coversAllRecords = Math.max(recordsInTimeRanges, seconds.length) >= lostCount;
        return Map.of("n", lostCount, "x", seconds, "areAll", coversAllRecords);
    }
}
