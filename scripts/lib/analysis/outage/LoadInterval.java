package scripts.lib.analysis.outage;

import scripts.lib.core.events.Event;

/**
 * One reporting interval of a load test. Times are in microseconds.
 *
 * @param run identifies the load test; it is empty in the events of earlier releases
 * @param from equals the end if an earlier release wrote the interval and it has no records
 * @param recordsStalls whether every stall of the load test has an event of its own
 */
public record LoadInterval(String run, long from, long to, double records, double maxMs, boolean recordsStalls) {
    public static LoadInterval of(Event window) {
        double records = window.number("records");
        double rate = window.number("recordsPerSec");
        double derivedMs = rate > 0 ? records / rate * 1e3 : 0;
        double ms = window.has("ms") ? window.number("ms") : derivedMs;
        return new LoadInterval(
                window.text("run", ""),
                window.time() - Math.round(ms * 1e3),
                window.time(),
                records,
                window.number("maxMs"),
                Boolean.TRUE.equals(window.value("recordsStalls")));
    }
}
