package scripts.lib.experiments.workload;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.checks.delivery.ClientSettings;
import scripts.lib.core.events.Event;

/** Derives a producer's statistics for one topic from the witness proxy's events. */
final class WitnessedWrites {
    private final String topic;

    /** Holds, for each partition, the {@link System#nanoTime()} at which its newest completed write was sent. */
    private final Map<Integer, Long> lastSendNanos = new TreeMap<>();

    /** Also includes the producers that write only to other topics. */
    private final Map<Object, ClientSettings> settingsByProducer = new LinkedHashMap<>();

    private long acknowledged;
    private long errors;

    WitnessedWrites(String topic) {
        this.topic = topic;
    }

    synchronized void accept(Map<String, Object> event) {
        String type = event.get("type").toString();
        if (type.equals("producer")) {
            ClientSettings.of(event).ifPresent(client -> settingsByProducer.put(event.get("producer"), client));
        } else if (topic.equals(event.get("topic"))) {
            if (type.equals("ack")) {
                acknowledged += new Event(event).whole("records");
                recordCompletedWrite(new Event(event));
            } else if (type.equals("send-error")) {
                onSendError(new Event(event));
            }
        }
    }

    private void onSendError(Event event) {
        ClientSettings client = settingsByProducer.get(event.value("producer"));
        if (client != null && !client.acks().equals("0")) {
            errors++;
        } else {
            // With acks=0, brokers don't respond, so a write counts as completed when it is sent.
            recordCompletedWrite(event);
        }
    }

    /** Derives the send time from the event's timestamp, because a busy machine may deliver the event much later. */
    private void recordCompletedWrite(Event event) {
        Duration eventAge = Duration.between(Event.instant(event.time()), Instant.now());
        long sendNanos = System.nanoTime() - eventAge.plus(latency(event)).toNanos();
        lastSendNanos.merge(event.id("partition"), sendNanos, Math::max);
    }

    private static Duration latency(Event event) {
        return Duration.of(event.whole("latencyUs"), ChronoUnit.MICROS);
    }

    /** Returns the partitions that have at least one completed write. */
    synchronized Set<Integer> partitions() {
        return Set.copyOf(lastSendNanos.keySet());
    }

    /** Counts the given partitions that completed a write that was sent after {@code nanoTime}. */
    synchronized int countWrittenSince(long nanoTime, Set<Integer> partitions) {
        return (int) partitions.stream()
                .filter(partition -> lastSendNanos.get(partition) - nanoTime > 0)
                .count();
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized long errors() {
        return errors;
    }

    /** Returns the distinct producer settings that the proxy observed. */
    synchronized List<ClientSettings> settings() {
        return settingsByProducer.values().stream().distinct().toList();
    }
}
