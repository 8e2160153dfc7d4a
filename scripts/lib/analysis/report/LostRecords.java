package scripts.lib.analysis.report;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import scripts.lib.core.events.Event;

/**
 * When records were acknowledged that are lost: from when to when, or, in verdicts of earlier releases, the times of
 * the first of them only.
 */
final class LostRecords {
    private static final int MOST = 500;

    /** By topic, partition and offset: a record that two checks miss is lost once. */
    private final Map<List<Object>, Long> times = new HashMap<>();

    /** Lost records of which it is known between which times they were acknowledged. */
    private long withinTimes;

    /** Takes the verdict of a delivery check. */
    void add(Event verdict) {
        if (verdict.has("lostFrom") && verdict.has("lostTo")) {
            withinTimes += verdict.whole("lost", 0);
            for (String end : List.of("lostFrom", "lostTo")) {
                times.put(List.of(end, withinTimes), verdict.time(end));
            }
            return;
        }
        for (Object example : verdict.list("examples")) {
            if (example instanceof Map<?, ?> fields && "lost".equals(fields.get("anomaly"))) {
                add(verdict.text("topic", ""), fields);
            }
        }
    }

    private void add(String topic, Map<?, ?> example) {
        if (example.get("timestamp") == null || times.size() == MOST) {
            return;
        }
        List<Object> place = List.of(topic, "" + example.get("partition"), "" + example.get("offset"));
        times.put(place, new Event(Map.of("at", example.get("timestamp"))).time("at"));
    }

    /** Returns how many there are, and when they were acknowledged, as far as is known; null if there are none. */
    Map<String, Object> forPage(long count, LongToDoubleFunction seconds) {
        Collection<Long> known = times.values();
        if (count == 0 || known.isEmpty()) {
            return null;
        }
        double[] x = known.stream()
                .mapToLong(Long::longValue)
                .sorted()
                .mapToDouble(seconds::applyAsDouble)
                .toArray();
        return Map.of("n", count, "x", x, "areAll", Math.max(withinTimes, x.length) >= count);
    }
}
