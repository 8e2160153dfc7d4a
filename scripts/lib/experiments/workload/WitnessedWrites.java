package scripts.lib.experiments.workload;

import java.time.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import scripts.ResilientProducer.Gap;
import scripts.lib.checks.delivery.ClientSettings;

/** What a producer was told that a witness watches: of how many records, where, and how long it had to wait. */
final class WitnessedWrites {
    /** Stands for the topic among its partitions. */
    static final int TOPIC = -1;

    private final String topic;
    /** By partition, when the newest of its records was sent that has an answer, by System.nanoTime(). */
    private final Map<Integer, Long> newest = new TreeMap<>();

    private final Map<Integer, Instant> latest = new HashMap<>();
    private final Map<Integer, Gap> longest = new TreeMap<>();
    /** By the name of the producer, also of those that write to other topics. */
    private final Map<Object, ClientSettings> settings = new LinkedHashMap<>();

    private long acknowledged;
    private long errors;

    WitnessedWrites(String topic) {
        this.topic = topic;
        longest.put(TOPIC, new Gap(TOPIC, Instant.now().truncatedTo(ChronoUnit.SECONDS), Duration.ZERO));
    }

    /** Takes an event of the witness. Returns the gaps that it ends, of a partition or of the topic. */
    synchronized List<Gap> accept(Map<String, Object> event) {
        String type = event.get("type").toString();
        if (type.equals("producer")) {
            ClientSettings.of(event).ifPresent(client -> settings.put(event.get("producer"), client));
        } else if (topic.equals(event.get("topic"))) {
            if (type.equals("ack")) {
                return acknowledged(event);
            }
            if (type.equals("send-error")) {
                unanswered(event);
            }
        }
        return List.of();
    }

    private List<Gap> acknowledged(Map<String, Object> event) {
        acknowledged += ((Number) event.get("records")).longValue();
        List<Gap> ended = gapsUntil(event);
        ended.forEach(gap -> latest.put(gap.partition(), gap.from().plus(gap.length())));
        answered(event);
        return ended;
    }

    /** Returns how long the records of an event have waited since the acknowledgement before. */
    private List<Gap> gapsUntil(Map<String, Object> event) {
        Instant now = Instant.parse(event.get("ts").toString());
        Instant sent = now.minus(waited(event));
        List<Gap> gaps = new ArrayList<>();
        for (int of : List.of(TOPIC, partition(event))) {
            Instant before = latest.getOrDefault(of, sent);
            Instant from = before.isAfter(sent) ? before : sent;
            Gap gap = new Gap(of, from, Duration.between(from, now));
            longest.merge(of, gap, (a, b) -> b.length().compareTo(a.length()) > 0 ? b : a);
            gaps.add(gap);
        }
        return gaps;
    }

    /** With acks=0 there are no answers: what was sent is all that can be known. */
    private void unanswered(Map<String, Object> event) {
        ClientSettings client = settings.get(event.get("producer"));
        if (client != null && !client.acks().equals("0")) {
            errors++;
            gapsUntil(event); // it may be the last sign of a program that never gets through again
        } else {
            answered(event);
        }
    }

    /** Notes when a record was sent that has an answer. Its event may come much later, when the machine is busy. */
    private void answered(Map<String, Object> event) {
        Duration sinceAnswer = Duration.between(Instant.parse(event.get("ts").toString()), Instant.now());
        long sent = System.nanoTime() - sinceAnswer.plus(waited(event)).toNanos();
        newest.merge(partition(event), sent, Math::max);
    }

    private static int partition(Map<String, Object> event) {
        return (Integer) event.get("partition");
    }

    private static Duration waited(Map<String, Object> event) {
        return Duration.of(((Number) event.get("latencyUs")).longValue(), ChronoUnit.MICROS);
    }

    // ---- What it comes to ----

    synchronized Set<Integer> partitions() {
        return Set.copyOf(newest.keySet());
    }

    /** Returns how many of these partitions have taken a record that was sent after a System.nanoTime(). */
    synchronized int countSince(long nanoTime, Set<Integer> partitions) {
        return (int) partitions.stream()
                .filter(partition -> newest.get(partition) - nanoTime > 0)
                .count();
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized long errors() {
        return errors;
    }

    /** Returns the longest gap of each partition, and that of the topic, -1. */
    synchronized Map<Integer, Gap> gaps() {
        return new TreeMap<>(longest);
    }

    /** Returns the settings of the clients, as far as they are seen from outside. */
    synchronized List<ClientSettings> settings() {
        return settings.values().stream().distinct().toList();
    }
}
