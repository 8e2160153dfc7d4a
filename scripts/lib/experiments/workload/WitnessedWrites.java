package scripts.lib.experiments.workload;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.checks.delivery.ClientSettings;
import scripts.lib.core.events.Event;
import scripts.lib.steps.resilientproducer.Gaps;

/**
 * Derives a producer's statistics for one topic from the witness proxy's events. A gap is a period in which a record
 * was in flight and no acknowledgement arrived. Gaps are tracked for each partition and for the whole topic.
 */
final class WitnessedWrites {
    /** The partition number under which the topic-wide gap is stored, here and in resilient-producer. */
    static final int WHOLE_TOPIC = -1;

    private final String topic;

    /** Holds, for each partition, the {@link System#nanoTime()} at which its newest completed write was sent. */
    private final Map<Integer, Long> lastSendNanos = new TreeMap<>();

    private final Map<Integer, Instant> lastAckTimes = new HashMap<>();
    private final Map<Integer, Gaps.Gap> longestGaps = new TreeMap<>();

    /** Also includes the producers that write only to other topics. */
    private final Map<Object, ClientSettings> settingsByProducer = new LinkedHashMap<>();

    private long acknowledged;
    private long errors;

    WitnessedWrites(String topic) {
        this.topic = topic;

        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        longestGaps.put(WHOLE_TOPIC, new Gaps.Gap(WHOLE_TOPIC, now, Duration.ZERO));
    }

    /** Processes an event. For an acknowledgement, returns the topic's and the partition's gaps that it ended. */
    synchronized List<Gaps.Gap> accept(Map<String, Object> event) {
        String type = event.get("type").toString();
        if (type.equals("producer")) {
            ClientSettings.of(event).ifPresent(client -> settingsByProducer.put(event.get("producer"), client));
        } else if (topic.equals(event.get("topic"))) {
            if (type.equals("ack")) {
                return onAck(new Event(event));
            }
            if (type.equals("send-error")) {
                onSendError(new Event(event));
            }
        }
        return List.of();
    }

    private List<Gaps.Gap> onAck(Event event) {
        acknowledged += event.whole("records");

        List<Gaps.Gap> gaps = recordGaps(event);
        gaps.forEach(gap -> lastAckTimes.put(gap.partition(), gap.from().plus(gap.length())));

        recordCompletedWrite(event);
        return gaps;
    }

    private void onSendError(Event event) {
        ClientSettings client = settingsByProducer.get(event.value("producer"));
        if (client != null && !client.acks().equals("0")) {
            errors++;
            // Record the gap now, because the program may never receive another acknowledgement.
            recordGaps(event);
        } else {
            // With acks=0, brokers don't respond, so a write counts as completed when it is sent.
            recordCompletedWrite(event);
        }
    }

    /** Each gap starts at the send or at the previous acknowledgement, whichever is later, and ends at the event. */
    private List<Gaps.Gap> recordGaps(Event event) {
        Instant eventTime = Event.instant(event.time());
        Instant sendTime = eventTime.minus(latency(event));

        List<Gaps.Gap> gaps = new ArrayList<>();
        for (int partition : List.of(WHOLE_TOPIC, event.id("partition"))) {
            Instant lastAck = lastAckTimes.getOrDefault(partition, sendTime);
            Instant start = lastAck.isAfter(sendTime) ? lastAck : sendTime;
            Gaps.Gap gap = new Gaps.Gap(partition, start, Duration.between(start, eventTime));
            longestGaps.merge(partition, gap, WitnessedWrites::longer);
            gaps.add(gap);
        }
        return gaps;
    }

    private static Gaps.Gap longer(Gaps.Gap previous, Gaps.Gap next) {
        return next.length().compareTo(previous.length()) > 0 ? next : previous;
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

    /** Returns the longest gap of each partition, and the topic's longest gap under {@link #WHOLE_TOPIC}. */
    synchronized Map<Integer, Gaps.Gap> longestGaps() {
        return new TreeMap<>(longestGaps);
    }

    /** Returns the distinct producer settings that the proxy observed. */
    synchronized List<ClientSettings> settings() {
        return settingsByProducer.values().stream().distinct().toList();
    }
}
