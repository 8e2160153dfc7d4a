package scripts.lib.core.parsed;

import static scripts.lib.core.parsed.RunEvent.UNKNOWN;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

/** Converts an event's fields into a {@link RunEvent}. */
public final class EventParser {
    private static final long YEAR_2000 = 946_684_800_000_000L;
    private static final long YEAR_2100 = 4_102_444_800_000_000L;
    private static final int MAX_SETTINGS = 500;
    private static final Set<String> UNWRITABLE_STATES = Set.of("no-leader", "under-min-isr");

    private EventParser() {}

    /** @throws IllegalArgumentException if a field that the type requires is missing or invalid */
    public static RunEvent parse(Event event) {
        long at = event.time();
        return switch (event.type()) {
            case "ack" ->
                new RunEvent.Ack(
                        send(event, at), event.whole("records", 1), event.whole("seq", 0), event.whole("offset", -1));
            case "send-error" -> sendError(event, at);
            case "producer" ->
                new RunEvent.Producer(
                        at,
                        event.text("producer", ""),
                        isStart(event),
                        event.text("acks", ""),
                        event.whole("acknowledged", -1));
            case "stall" ->
                event.has("ended")
                        ? stall(event, event, isTrue(event, "ended"))
                        : new RunEvent.EarlyStall(stall(event, event, true));
            case "coverage" -> coverage(event);
            case "perf-window" -> window(event, at);
            case "perf-summary" ->
                new RunEvent.LoadSummary(
                        at, event.text("run", ""), event.whole("records", 0), isTrue(event, "steady"), event.scalars());
            case "controller" ->
                new RunEvent.Controller(
                        look(event, event.at()), event.id("controller"), event.optionalLong("epoch"), event.has("at"));
            case "leader" ->
                new RunEvent.Leader(
                        look(event, at),
                        event.partition(),
                        event.id("leader"),
                        event.ids("isr"),
                        event.ids("replicas"));
            case "isr" -> isr(event, at);
            case "node" -> node(event, at);
            case "voter-back" -> new RunEvent.VoterBack(look(event, event.at()), event.id("node"));
            case "offline" -> new RunEvent.SeenLeaders(at, Map.of(event.partition(), -1));
            case "topic" -> topic(event, at);
            case "fault", "restored", "power-cut", "power-cut-undone" -> nodeChange(event);
            case "link" ->
                new RunEvent.Link(
                        event.at(),
                        event.time(),
                        event.id("from"),
                        event.id("to"),
                        LinkState.of(event),
                        event.whole("delayMs", 0));
            case "processed", "assignment", "member", "commit" ->
                new RunEvent.Group(
                        at,
                        event.text("group", ""),
                        event.text("member", ""),
                        event.text("state", ""),
                        GroupEvent.of(event));
            case "group-settled" -> new RunEvent.Settled(at, event.text("group"));
            case "delivered", "committed" ->
                new RunEvent.Witnessed(
                        event.text("group"), event.type().equals("committed"), GroupEvent.toProcessed(event));
            case "group-stopping" -> new RunEvent.Stopping(at, event.text("group"));
            case "commit-refused" -> new RunEvent.RefusedCommit(at);
            case "experiment" -> experiment(event);
            case "topic-settings" -> new RunEvent.TopicSettings(settings(event, "settings"));
            case "phase" ->
                new RunEvent.Step(
                        at,
                        event.text("phase"),
                        isStart(event),
                        Optional.ofNullable(event.text("language", null)),
                        numberOr(event, "ms", 0));
            case "objective" ->
                new RunEvent.Objective(
                        at,
                        event.text("source", ""),
                        Optional.of(!event.denies("met")).filter(_ -> event.has("met")),
                        event.text("text"));
            case "expectation" -> new RunEvent.Expectation(event.text("condition", ""), !event.denies("met"));
            case "unchecked" -> new RunEvent.Unchecked(event.text("text"));
            case "busy" -> new RunEvent.Busy(event.number("ms"));
            case "outage" -> new RunEvent.Analyzed(event.has("at") ? Optional.of(event.time("at")) : Optional.empty());
            case "availability" -> new RunEvent.Analyzed(Optional.empty());
            case "mystery" -> new RunEvent.Mystery(event.scalars());
            case "wire-fault" -> new RunEvent.WireFault(event.whole("hits", 0));
            case "wait" -> new RunEvent.Ignored();
            default -> new RunEvent.Other(event);
        };
    }

    /** Also refuses a time from a wrong clock, which would leave all other events in a single point of a chart. */
    public static RunEvent parseForTimeline(Event event) {
        plausible(event.time());
        RunEvent parsed = parse(event);
        if (parsed instanceof RunEvent.Link || parsed instanceof RunEvent.NodeChange) {
            plausible(event.at());
        }
        return parsed;
    }

    private static long plausible(long micros) {
        if (micros < YEAR_2000 || micros > YEAR_2100) {
            throw new IllegalArgumentException("the timestamp is out of range");
        }

        return micros;
    }

    private static boolean isTrue(Event event, String field) {
        return Boolean.TRUE.equals(event.value(field));
    }

    private static boolean isStart(Event event) {
        return event.text("state").equals("start");
    }

    private static double numberOr(Event event, String field, double fallback) {
        return event.has(field) ? event.number(field) : fallback;
    }

    private static long micros(Event event, String msField) {
        return Math.round(event.number(msField) * 1000);
    }

    private static RunEvent.Send send(Event event, long at) {
        return new RunEvent.Send(
                event.text("source", ""),
                event.text("writer", ""),
                event.text("producer", ""),
                event.partition(),
                at - event.whole("latencyUs"),
                at);
    }

    private static RunEvent.SendError sendError(Event event, long at) {
        String message = event.text("message", "");
        String error = event.text("error", "") + (message.isEmpty() ? "" : ": " + message);
        boolean hasSend = event.has("partition") && event.has("latencyUs");
        return new RunEvent.SendError(
                at,
                hasSend ? Optional.of(send(event, at)) : Optional.empty(),
                event.whole("seq", 0),
                error + " (" + event.text("outcome", null) + ")");
    }

    private static RunEvent.Stall stall(Event event, Event stall, boolean ended) {
        long from = plausible(stall.time("from"));
        var partition = new TopicPartition(event.text("topic"), stall.id("partition"));
        return new RunEvent.Stall(event.text("writer", ""), partition, from, from + micros(stall, "ms"), ended);
    }

    private static RunEvent.Coverage coverage(Event event) {
        long from = plausible(event.time("from"));
        List<?> rows = event.list("acknowledged");
        long[] spans = new long[3 * rows.size()];
        for (int i = 0; i < spans.length; i++) {
            if (!(rows.get(i / 3) instanceof List<?> row && row.size() >= 3 && row.get(i % 3) instanceof Number cell)) {
                throw new IllegalArgumentException("'coverage' event with an invalid 'acknowledged' field");
            }
            spans[i] = i % 3 == 0 ? cell.longValue() : from + cell.longValue() * 1000;
        }

        return new RunEvent.Coverage(
                new RunEvent.Writer(event.text("writer"), event.text("topic"), event.text("run", "")),
                event.whole("number"),
                isTrue(event, "last"),
                from,
                from + micros(event, "ms"),
                event.id("partitions"),
                micros(event, "slowestMs"),
                event.whole("stalls"),
                spans,
                event.objects("waiting").stream()
                        .map(waiting -> stall(event, waiting, false))
                        .toList());
    }

    private static RunEvent.LoadWindow window(Event event, long at) {
        double records = event.number("records");
        double rate = numberOr(event, "recordsPerSec", 0);
        double derivedSeconds = rate > 0 ? records / rate : 0;
        double maxMs = event.number("maxMs");
        var latency = new RunEvent.Latency(
                numberOr(event, "p50Ms", numberOr(event, "avgMs", maxMs)), numberOr(event, "p99Ms", maxMs), maxMs);
        return new RunEvent.LoadWindow(
                event.text("run", ""),
                at - Math.round(numberOr(event, "ms", derivedSeconds * 1e3) * 1e3),
                at,
                records,
                event.whole("failed", 0),
                latency,
                isTrue(event, "recordsStalls"),
                event.denies("steady"));
    }

    /** The settings of dedicated controllers get the prefix that --broker-property has for them. */
    private static Map<String, String> nodeSettings(Event event) {
        Map<String, String> settings = new TreeMap<>(settings(event, "brokerSettings"));
        if (event.has("controllerSettings")) {
            settings(event, "controllerSettings").forEach((name, value) -> settings.put("controller:" + name, value));
        }
        return settings;
    }

    private static RunEvent.Look look(Event event, long at) {
        boolean isStated = event.has("unseenMs");
        long previousSeen = isStated ? Math.min(at, event.time() - micros(event, "unseenMs")) : UNKNOWN;
        String process = event.text("process", "").intern();
        return new RunEvent.Look(
                event.text("source", "").intern(), process, at, previousSeen, !isStated && !event.has("first"));
    }

    private static RunEvent.Isr isr(Event event, long at) {
        // Before version 0.9.0, the counts themselves were those of the metadata.
        var listed = replicas(event, event.object("listed").orElse(event));
        var members = new RunEvent.Members(ids(event, "brokers"), ids(event, "answering"), ids(event, "controllers"));
        Set<String> topics = event.object("topics")
                .map(each -> Set.copyOf(each.fields().keySet()))
                .orElse(Set.of());

        // Earlier releases added a remark after the time.
        String frozen = event.text("frozenSince", "").split(" ")[0];
        long frozenSince = frozen.isEmpty() ? 0 : Event.micros(Instant.parse(frozen));
        return new RunEvent.Isr(look(event, at), replicas(event, event), listed, members, topics, frozenSince);
    }

    private static RunEvent.Replicas replicas(Event event, Event counts) {
        int partitions = event.id("partitions");
        int online = counts.id("online");
        long blocked = event.objects("partitionFaults").stream()
                .filter(partition -> UNWRITABLE_STATES.contains(partition.text("state", "")))
                .count();
        return new RunEvent.Replicas(
                (int) counts.whole("inSync", 0),
                (int) event.whole("replicas", 0),
                partitions,
                online,
                counts.id("underReplicated"),
                (int) Math.max(blocked, partitions - online));
    }

    private static Set<Integer> ids(Event event, String field) {
        return event.has(field) ? Set.copyOf(event.ids(field)) : Set.of();
    }

    private static RunEvent.Node node(Event event, long at) {
        List<Integer> ids = event.value("node") instanceof List<?> ? event.ids("node") : List.of(event.id("node"));
        return new RunEvent.Node(look(event, at), ids, event.text("state"), event.text("timeouts", ""));
    }

    private static RunEvent.SeenLeaders topic(Event event, long at) {
        String topic = event.text("topic");
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (Event state : event.objects("partitions")) {
            if (state.value("partition") instanceof Integer id && state.value("leader") instanceof Integer leader) {
                leaders.put(new TopicPartition(topic, id), leader);
            }
        }

        return new RunEvent.SeenLeaders(at, leaders);
    }

    private static RunEvent.NodeChange nodeChange(Event event) {
        var kind = switch (event.type()) {
            case "fault" -> RunEvent.NodeChange.Kind.FAULT;
            case "restored" -> RunEvent.NodeChange.Kind.RESTORED;
            case "power-cut" -> RunEvent.NodeChange.Kind.POWER_CUT;
            default -> RunEvent.NodeChange.Kind.POWER_CUT_UNDONE;
        };

        // The analysis depends on the mode, so a fault without one counts as damaged.
        String mode = kind == RunEvent.NodeChange.Kind.FAULT ? event.text("mode") : "";
        return new RunEvent.NodeChange(
                kind,
                event.id("node"),
                mode,
                event.at(),
                event.time(),
                event.text("runtime", ""),
                flag(event, "confirmed"),
                flag(event, "wasController"));
    }

    private static Optional<Boolean> flag(Event event, String field) {
        return event.value(field) instanceof Boolean flag ? Optional.of(flag) : Optional.empty();
    }

    private static RunEvent.Experiment experiment(Event event) {
        int dedicated = event.id("controllers");
        int nodes = event.id("nodes");
        Map<String, Map<String, String>> clients = new TreeMap<>();
        for (String client : List.of("producer", "consumer")) {
            if (event.object(client + "Settings").isPresent()) {
                clients.put(client, settings(event, client + "Settings"));
            }
        }

        return new RunEvent.Experiment(
                event.text("run", ""),
                dedicated > 0 ? dedicated : nodes,
                event.text("kafka", ""),
                Optional.ofNullable(event.optionalLong("minInSync")),
                event.scalars(),
                nodeSettings(event),
                clients,
                Optional.of(texts(event, "objectives")).filter(_ -> event.has("objectives")),
                texts(event, "clients"));
    }

    private static List<String> texts(Event event, String field) {
        return event.list(field).stream().map(String::valueOf).toList();
    }

    private static Map<String, String> settings(Event event, String field) {
        Map<String, String> valuesByName = new TreeMap<>();
        event.object(field).stream()
                .flatMap(settings -> settings.scalars().entrySet().stream())
                .limit(MAX_SETTINGS)
                .forEach(setting -> valuesByName.put(
                        Event.shortened(setting.getKey()), setting.getValue().toString()));
        return valuesByName;
    }
}
