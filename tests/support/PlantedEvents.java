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
 * Plants the events of a run, as the scripts write them. Each method adds one of them, at a time after the beginning of
 * the run, and returns the run for the next one.
 */
public abstract class PlantedEvents<T extends PlantedEvents<T>> {
    /** Writes times as events have them. */
    public static final DateTimeFormatter UTC =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

    public final List<Map<String, Object>> events = new ArrayList<>();
    protected final String topic;
    /** When the latest event happened. */
    protected double latest;

    private final Instant began;
    private final double second;

    /** @param second how long a second is in the unit of the times that a test gives */
    protected PlantedEvents(Instant began, double second, String topic) {
        this.began = began;
        this.second = second;
        this.topic = topic;
    }

    protected abstract T self();

    public String ts(double at) {
        return UTC.format(began.plusNanos(Math.round(at / second * 1e9)));
    }

    /** @param fields the name of each, and its value */
    public T event(double at, String source, String type, Object... fields) {
        events.add(new LinkedHashMap<>());
        latest = Math.max(latest, at);
        with("ts", ts(at), "source", source, "type", type);
        return with(fields);
    }

    /** Adds fields to the last event, or replaces them. */
    public T with(Object... fields) {
        Map<String, Object> event = events.get(events.size() - 1);
        for (int i = 0; i < fields.length; i += 2) {
            event.put((String) fields[i], fields[i + 1]);
        }
        return self();
    }

    /** Puts the events in the order of their times. */
    public T inOrder() {
        events.sort(Comparator.comparing(event -> (String) event.get("ts")));
        return self();
    }

    // ---- The cluster ----

    /** Adds a fault that was applied at a time and reported a little later. */
    public T fault(double at, int node, String mode) {
        event(at + 0.03 * second, "kill-node", "fault", "node", node, "name", name(node), "mode", mode);
        return with("at", ts(at));
    }

    public T restored(double at, int node) {
        return event(at + 0.005 * second, "kill-node", "restored", "node", node, "name", name(node), "at", ts(at));
    }

    protected static String name(int node) {
        return node > 100 ? "controller" + (node - 100) : "kafka0" + node;
    }

    public T node(double at, Object node, String state) {
        return event(at, "watch-isr", "node", "node", node, "state", state);
    }

    public T controller(double at, int node, int epoch) {
        return event(at, "watch-leaders", "controller", "controller", node, "epoch", epoch);
    }

    /** Adds who leads a partition, and its in-sync replicas. */
    public T led(double at, int partition, int leader, int epoch, Integer... isr) {
        event(at, "watch-leaders", "leader", "topic", topic, "partition", partition, "leader", leader);
        return with("leaderEpoch", epoch, "isr", List.of(isr), "replicas", List.of(1, 2, 3));
    }

    /** Adds how many of two partitions with three replicas each are under-replicated. */
    public T isr(double at, int under, Integer... brokers) {
        event(at, "watch-isr", "isr", "online", 2, "partitions", 2, "underReplicated", under);
        return with("inSync", 6 - under, "replicas", 6, "brokers", List.of(brokers));
    }

    /** Adds that links, such as 1->3, are in a state from some time on, the events a millisecond apart. */
    public T links(double at, String state, Integer delayMs, String... links) {
        for (int i = 0; i < links.length; i++) {
            String[] nodes = links[i].split("->");
            event(at + i * second / 1000, "cluster", "link", "from", Integer.parseInt(nodes[0]));
            with("to", Integer.parseInt(nodes[1]), "state", state, "delayMs", delayMs);
        }
        return self();
    }

    // ---- The producer ----

    /** @param state {@code start} or {@code end} */
    public T producer(double at, String state, String id) {
        return event(at, "resilient-producer", "producer", "state", state, "producer", id, "topic", topic);
    }

    public T ack(int partition, double sent, double at) {
        int number = events.size();
        event(at, "resilient-producer", "ack", "seq", number, "attempt", 1, "topic", topic, "partition", partition);
        return with("offset", number, "latencyUs", Math.round((at - sent) / second * 1e6));
    }

    /** Adds a time without acknowledgements. @param partition or -1 for all */
    public T stall(int partition, double from, double to) {
        event(to, "resilient-producer", "stall", "topic", topic, "partition", partition, "from", ts(from));
        return with("ms", Math.round((to - from) / second * 1000));
    }

    // ---- Where they are read ----

    /** Fails unless docs/events.md describes each event. */
    public T validate() throws Exception {
        for (Map<String, Object> event : events) {
            EventSchema.validate(event);
        }
        return self();
    }

    /** Returns a line of JSON for each event. */
    public List<String> lines() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Map<String, Object> event : events) {
            lines.add(JSON.std.asString(event));
        }
        return lines;
    }

    /** Writes the events into a run's folder, and returns their file. */
    public Path write(Path folder) throws IOException {
        return Files.write(Files.createDirectories(folder).resolve("events.jsonl"), lines());
    }
}
