package scripts.lib.analysis.report;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongToDoubleFunction;
import scripts.lib.core.events.Event;

/** When producers were sending, and since when each waits for its next acknowledgement. */
final class Producers {
    private static final int MOST = 500;

    private final Map<String, Producer> producers = new LinkedHashMap<>();
    private final Set<String> sending = new HashSet<>();
    private final Set<String> acks = new TreeSet<>();
    /** When the first of several began, and the last ended. 0: never, or still. */
    private long began;

    private long ended;

    /** What is known of one producer; of one that only acknowledgements tell of, no begin and no end. */
    private static final class Producer {
        private long began;
        private long ended;
        private long acks;
        private long firstAck;
        private long lastAck;

        private boolean isWaiting() {
            return ended < Math.max(began, lastAck);
        }

        private double interval() {
            return acks < 2 ? 0 : (lastAck - firstAck) / 1e6 / (acks - 1);
        }

        private double[] forPage(LongToDoubleFunction seconds) {
            return new double[] {seconds.applyAsDouble(Math.max(began, lastAck)), interval()};
        }
    }

    void acknowledged(Event event) {
        Producer producer = producer(event);
        producer.firstAck = producer.acks++ == 0 ? event.time() : Math.min(producer.firstAck, event.time());
        producer.lastAck = Math.max(producer.lastAck, event.time());
    }

    /** Takes the begin or the end of a producer. */
    void changed(Event event) {
        boolean begins = event.text("state").equals("start");
        Producer producer = producer(event);
        if (event.has("acks") && acks.size() < MOST) acks.add(event.text("acks"));
        if (begins) {
            producer.began = event.time();
            boolean isNew = sending.size() < MOST && sending.add(event.text("producer", ""));
            if (isNew && sending.size() == 1) {
                began = event.time();
                ended = 0;
            }
            return;
        }
        producer.ended = event.time();
        if (sending.remove(event.text("producer", "")) && sending.isEmpty()) ended = event.time();
    }

    private Producer producer(Event event) {
        boolean isListed = producers.size() < MOST || producers.containsKey(event.text("producer", ""));
        return producers.computeIfAbsent(isListed ? event.text("producer", "") : "others", name -> new Producer());
    }

    /** Returns for how long, up to a time, those that have not ended have had no acknowledgement; 0 if all ended. */
    long silence(long until) {
        if (began == 0 || ended != 0) return 0;
        long last = producers.values().stream()
                .mapToLong(producer -> producer.lastAck)
                .max()
                .orElse(0);
        return until - Math.max(began, last);
    }

    /** Returns true if any producer has started, or has had a record acknowledged, and hasn't ended since. */
    boolean isAnyRunning() {
        return producers.values().stream().anyMatch(Producer::isWaiting);
    }

    /** Returns the seconds between two acknowledgements, on average, of the slowest; 0 if that is not known. */
    double interval() {
        return producers.values().stream().mapToDouble(Producer::interval).max().orElse(0);
    }

    /** Returns which acknowledgements they ask for; empty if none says so. */
    String acks() {
        return String.join(", ", acks);
    }

    // ---- The page ----

    /** Returns from when to when there was a producer, null if it has not ended; null if none said that it began. */
    Double[] forPage(LongToDoubleFunction seconds) {
        if (began == 0) return null;
        return new Double[] {seconds.applyAsDouble(began), ended == 0 ? null : (Double) seconds.applyAsDouble(ended)};
    }

    /** Returns, for each producer that has not ended, since when it waits, and its usual interval, in seconds. */
    List<double[]> waiting(LongToDoubleFunction seconds) {
        return producers.values().stream()
                .filter(Producer::isWaiting)
                .map(producer -> producer.forPage(seconds))
                .toList();
    }
}
