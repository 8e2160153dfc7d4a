package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongToDoubleFunction;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;

/** The acknowledgements of a run: each of them while they are few, then counts and latencies by time. */
final class AckSummary {
    private static final int MOST_SINGLE = 4_000;
    private static final long LONGEST_US = 86_400_000_000L;

    private record Single(long time, long latencyUs, long seq, long partition) {}

    private final TimeBins perSecond = new TimeBins(1_000_000);
    private final TimeBins latencies = new TimeBins(50_000);
    private final Histogram histogram = new Histogram(3);
    private List<Single> singles = new ArrayList<>();
    private long count;
    private long lastTime;

    void add(RunEvent.Ack ack) {
        long time = ack.send().at();
        long latencyUs = time - ack.send().sent();
        long records = ack.records(); // a witness reports whole batches
        count += records;
        lastTime = Math.max(lastTime, time);
        perSecond.count(time, records);
        latencies.add(time, latencyUs);
        histogram.recordValue(Math.max(0, Math.min(latencyUs, LONGEST_US)));
        if (count > MOST_SINGLE) {
            singles = null;
        } else {
            singles.add(new Single(
                    time, latencyUs, ack.seq(), ack.send().partition().partition()));
        }
    }

    long count() {
        return count;
    }

    AckRate rate() {
        long[] records = perSecond.counts();
        return new AckRate(Event.instant(perSecond.fromUs()), perSecond.widthUs() / 1_000_000, records);
    }

    Histogram histogram() {
        return histogram;
    }

    /** Returns when the last one came; nothing if none did. */
    Optional<Long> last() {
        return count == 0 ? Optional.empty() : Optional.of(lastTime);
    }

    /** Puts what the page draws of them, and says what of it is summed up. */
    void putInto(Map<String, Object> page, List<ReportTranslator.Text> summedUp, LongToDoubleFunction seconds) {
        page.put("acks", count);
        page.put("rate", perSecond.forPage(seconds));
        if (perSecond.widthUs() > 1_000_000) {
            summedUp.add(ReportTranslator.Text.of("note.ack-intervals", perSecond.widthUs() / 1_000_000));
        }
        if (singles == null) {
            page.put("delays", latencies.forPage(seconds));
            summedUp.add(ReportTranslator.Text.of("note.latency-intervals", count, latencies.widthUs() / 1e6));
        } else {
            page.put("single", singlesForPage(seconds));
        }
    }

    private Map<String, Object> singlesForPage(LongToDoubleFunction seconds) {
        singles.sort(Comparator.comparingLong(Single::time));
        return Map.of(
                "x",
                        singles.stream()
                                .mapToDouble(ack -> seconds.applyAsDouble(ack.time()))
                                .toArray(),
                "us", column(Single::latencyUs),
                "seq", column(Single::seq),
                "p", column(Single::partition));
    }

    private long[] column(ToLongFunction<Single> field) {
        return singles.stream().mapToLong(field).toArray();
    }
}
