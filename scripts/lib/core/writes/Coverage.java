package scripts.lib.core.writes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import scripts.lib.core.cli.EventSink;
import scripts.lib.core.cli.Output;

/**
 * What one writer has seen of one topic in an interval. Its intervals follow each other without a hole. A partition
 * that neither acknowledged nor stalled at some time wasn't being written to.
 *
 * @param number counts the writer's intervals from 1
 * @param slowest the longest time that a single record has waited, with or without an outcome
 * @param stalls the stalls whose measurement was completed in this interval
 * @param stallsSoFar the number of such stalls in all intervals
 * @param waiting the stalls that still last
 */
public record Coverage(
        long number,
        boolean isLast,
        Instant from,
        Duration length,
        Duration slowest,
        List<Span> acknowledged,
        List<Stall> stalls,
        long stallsSoFar,
        List<Stall> waiting) {
    /**
     * A time in which a partition's acknowledgements followed each other too closely to hide a stall. The times count
     * from the start of the interval.
     */
    public record Span(int partition, long firstMs, long lastMs) {}

    /**
     * @param partitions the number of partitions in the topic, or 0 if it is unknown
     * @param run the ID of a load test, or null
     */
    public record Writer(String name, String topic, int partitions, String run) {}

    /** Writes a {@code stall} event for each completed stall, and then the {@code coverage} event. */
    public void emit(Writer writer, EventSink sink) {
        for (Stall stall : stalls) {
            Map<String, Object> fields = fieldsOf(stall);
            fields.put("ended", stall.hasEnded());
            sink.emit("stall", named(writer, fields));
        }

        var fields = Output.ordered("number", number, "last", isLast, "from", Output.timestamp(from));
        fields.put("ms", length.toMillis());
        fields.put("partitions", writer.partitions);
        fields.put("slowestMs", slowest.toMillis());
        fields.put("stalls", stallsSoFar);
        fields.put("acknowledged", acknowledged.stream().map(Coverage::rowOf).toList());
        fields.put("waiting", waiting.stream().map(Coverage::fieldsOf).toList());
        sink.emit("coverage", named(writer, fields));
    }

    private static Map<String, Object> named(Writer writer, Map<String, Object> fields) {
        Map<String, Object> event = Output.ordered("writer", writer.name, "topic", writer.topic);
        event.putAll(fields);
        if (writer.run != null) {
            event.put("run", writer.run);
        }

        return event;
    }

    private static Map<String, Object> fieldsOf(Stall stall) {
        String from = Output.timestamp(stall.from());
        return Output.ordered(
                "partition",
                stall.partition(),
                "from",
                from,
                "ms",
                stall.length().toMillis());
    }

    private static List<Long> rowOf(Span span) {
        return List.of((long) span.partition, span.firstMs, span.lastMs);
    }
}
