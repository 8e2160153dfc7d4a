package support;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import toolkit.EventSchema;

/**
 * Builds a synthetic event stream in the format that the scripts write. The builder methods take times relative to the
 * start of the run, in a unit that the subclass chooses.
 */
public abstract class PlantedEvents<T extends PlantedEvents<T>> {
    /** Formats timestamps as events do, with microsecond precision. */
    public static final DateTimeFormatter UTC =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

    /** The IDs of dedicated controllers start above this value. */
    protected static final int CONTROLLER_ID_BASE = 100;

    public final List<Map<String, Object>> events = new ArrayList<>();
    protected final String topic;
    /** The time of the latest event added so far. */
    protected double latestTime;

    private final Instant startTime;
    private final double unitsPerSecond;

    /** Creates an empty stream. {@code unitsPerSecond} is 1 for times in seconds and 1000 for milliseconds. */
    protected PlantedEvents(Instant startTime, double unitsPerSecond, String topic) {
        this.startTime = startTime;
        this.unitsPerSecond = unitsPerSecond;
        this.topic = topic;
    }

    protected abstract T self();

    /** Converts a time relative to the start of the run to an event timestamp. */
    public String ts(double at) {
        return UTC.format(startTime.plusNanos(Math.round(at / unitsPerSecond * 1e9)));
    }

    /** Adds an event. The fields are alternating names and values. */
    public T event(double at, String source, String type, Object... fields) {
        events.add(new LinkedHashMap<>());
        latestTime = Math.max(latestTime, at);
        with("ts", ts(at), "source", source, "type", type);
        return with(fields);
    }

    /** Sets fields of the most recently added event, given as alternating names and values. */
    public T with(Object... fields) {
        Map<String, Object> event = events.get(events.size() - 1);
        for (int i = 0; i < fields.length; i += 2) {
            event.put((String) fields[i], fields[i + 1]);
        }
        return self();
    }

    /** Sorts the events by timestamp. */
    public T inOrder() {
        events.sort(Comparator.comparing(event -> (String) event.get("ts")));
        return self();
    }

    /** Adds a fault that is injected at the given time and reported 30 ms later. */
    public T fault(double at, int node, String mode) {
        event(at + 0.03 * unitsPerSecond, "kill-node", "fault", "node", node, "name", name(node), "mode", mode);
        return with("at", ts(at));
    }

    public T restored(double at, int node) {
        return event(
                at + 0.005 * unitsPerSecond, "kill-node", "restored", "node", node, "name", name(node), "at", ts(at));
    }

    protected static String name(int node) {
        return node > CONTROLLER_ID_BASE ? "controller" + (node - CONTROLLER_ID_BASE) : "kafka0" + node;
    }

    public T node(double at, Object node, String state) {
        return event(at, "watch-isr", "node", "node", node, "state", state);
    }

    public T controller(double at, int node, int epoch) {
        return event(at, "watch-leaders", "controller", "controller", node, "epoch", epoch, "unseenMs", 20);
    }

    /** Adds a leader event with a partition's leader, leader epoch and in-sync replicas. */
    public T led(double at, int partition, int leader, int epoch, Integer... isr) {
        event(at, "watch-leaders", "leader", "topic", topic, "partition", partition, "leader", leader);
        return with("leaderEpoch", epoch, "isr", List.of(isr), "replicas", List.of(1, 2, 3));
    }

    /** Adds an ISR summary for a topic with two partitions and a replication factor of three. */
    public T isr(double at, int underReplicated, Integer... brokers) {
        event(at, "watch-isr", "isr", "online", 2, "partitions", 2, "underReplicated", underReplicated);
        return with("inSync", 6 - underReplicated, "replicas", 6, "brokers", List.of(brokers));
    }

    /** Adds a state change for each link, such as {@code "1->3"}. The events are one millisecond apart. */
    public T links(double at, String state, Integer delayMs, String... links) {
        for (int i = 0; i < links.length; i++) {
            String[] nodes = links[i].split("->");
            event(at + i * unitsPerSecond / 1000, "cluster", "link", "from", Integer.parseInt(nodes[0]));
            with("to", Integer.parseInt(nodes[1]), "state", state, "delayMs", delayMs);
        }
        return self();
    }

    /** Adds a producer event. The state is {@code start} or {@code end}. */
    public T producer(double at, String state, String id) {
        return event(at, "resilient-producer", "producer", "state", state, "producer", id, "topic", topic);
    }

    public T ack(int partition, double sentAt, double at) {
        int sequence = events.size();
        event(at, "resilient-producer", "ack", "seq", sequence, "attempt", 1, "topic", topic, "partition", partition);
        return with("offset", sequence, "latencyUs", Math.round((at - sentAt) / unitsPerSecond * 1e6));
    }

    /** Adds a write stall. Pass -1 as the partition if all partitions stalled. */
    public T stall(int partition, double from, double to) {
        event(to, "resilient-producer", "stall", "topic", topic, "partition", partition, "from", ts(from));
        return with("ms", Math.round((to - from) / unitsPerSecond * 1000));
    }

    /** Fails if an event violates the schema in docs/reference/events.md. */
    public T validate() throws Exception {
        for (Map<String, Object> event : events) {
            EventSchema.validate(event);
        }
        return self();
    }

    /** Returns the events as JSON lines. */
    public List<String> lines() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Map<String, Object> event : events) {
            lines.add(JSON.std.asString(event));
        }
        return lines;
    }

    /** Writes events.jsonl to the directory and returns its path. */
    public Path write(Path directory) throws IOException {
        return Files.write(Files.createDirectories(directory).resolve("events.jsonl"), lines());
    }
}
