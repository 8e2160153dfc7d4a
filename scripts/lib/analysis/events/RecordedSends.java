package scripts.lib.analysis.events;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/** Keeps the sends of a writer that recorded no coverage, so that they can be measured as a writer does it today. */
final class RecordedSends {
    private static final int MAX_PARTITION = 1_000_000;

    private static final long BURST_MICROS = 100_000;

    /** Of prompt acknowledgements that follow each other closely, only the first and the last matter. */
    private record Burst(long from, int last) {}

    private final RunEvent.Writer writer;
    private final Map<Integer, Burst> bursts = new HashMap<>();
    private long slowestMicros;

    // There may be millions of sends, so they get no objects. A failed one has the complement of its partition.
    private long[] sentTimes = new long[16];
    private long[] endTimes = new long[16];
    private int[] partitions = new int[16];
    private int count;

    RecordedSends(RunEvent.Writer writer) {
        this.writer = writer;
    }

    void add(RunEvent.Send send, boolean isAcknowledged) {
        int partition = Math.clamp(send.partition().partition(), 0, MAX_PARTITION);
        slowestMicros = Math.max(slowestMicros, isPrompt(send.sent(), send.at()) ? send.at() - send.sent() : 0);
        if (isAcknowledged && isPrompt(send.sent(), send.at())) {
            Burst burst = bursts.get(partition);
            boolean continues =
                    burst != null && send.at() >= endTimes[burst.last] && send.at() < burst.from + BURST_MICROS;
            if (continues && endTimes[burst.last] > burst.from) {
                sentTimes[burst.last] = send.sent();
                endTimes[burst.last] = send.at();
                return;
            }
            bursts.put(partition, new Burst(continues ? burst.from : send.at(), count));
        }

        if (count == partitions.length) {
            sentTimes = Arrays.copyOf(sentTimes, count + count / 2);
            endTimes = Arrays.copyOf(endTimes, count + count / 2);
            partitions = Arrays.copyOf(partitions, count + count / 2);
        }

        sentTimes[count] = Math.min(send.sent(), send.at());
        endTimes[count] = send.at();
        partitions[count++] = isAcknowledged ? partition : ~partition;
    }

    private static boolean isPrompt(long sent, long at) {
        return sent <= at && at - sent < Stall.MIN_MS * 1000;
    }

    /** Passes on the stalls, and returns one coverage for the writer's whole run. */
    RunEvent.Coverage replay(Consumer<RunEvent.Stall> stalls, boolean hasEnded) {
        long from = Arrays.stream(sentTimes, 0, count).min().orElseThrow();
        long to = Arrays.stream(endTimes, 0, count).max().orElseThrow();
        StallMeter meter = StallMeter.recorded(from * 1000, () -> Long.MIN_VALUE);
        for (int i : chronologicalOrder()) {
            if (partitions[i] >= 0) {
                meter.acknowledged(partitions[i], sentTimes[i] * 1000, endTimes[i] * 1000);
            } else {
                meter.failed(~partitions[i], sentTimes[i] * 1000, endTimes[i] * 1000);
            }
        }

        Coverage whole = meter.finish(to * 1000);
        whole.stalls()
                .forEach(stall -> stalls.accept(new RunEvent.Stall(
                        writer.name(),
                        new TopicPartition(writer.topic(), stall.partition()),
                        Event.micros(stall.from()),
                        Event.micros(stall.from().plus(stall.length())),
                        stall.hasEnded())));
        long[] spans = whole.acknowledged().stream()
                .flatMapToLong(span ->
                        LongStream.of(span.partition(), from + span.firstMs() * 1000, from + span.lastMs() * 1000))
                .toArray();

        // The proxy's clients may skip partitions, but resilient-producer writes to all of them in turn.
        int known = writer.name().equals("witness") ? 0 : meter.longest().lastKey() + 1;
        long slowest = Math.max(slowestMicros, whole.slowest().toNanos() / 1000);
        return new RunEvent.Coverage(writer, 1, hasEnded, from, to, known, slowest, 0, spans, List.of());
    }

    /** Returns the indexes of the sends, sorted by the time of their outcome. */
    private int[] chronologicalOrder() {
        long[] sorted = Arrays.copyOf(endTimes, count);
        Arrays.sort(sorted);

        // The search finds the same place for equal times, so the index in the lower half keeps them apart.
        long[] ranks = new long[count];
        Arrays.setAll(ranks, i -> (long) Arrays.binarySearch(sorted, endTimes[i]) << Integer.SIZE | i);
        Arrays.sort(ranks);
        return Arrays.stream(ranks).mapToInt(rank -> (int) rank).toArray();
    }
}
