package scripts.lib.teaching.grade;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.*;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;

/** What a run's event stream says that its other files say as well. */
final class EventSummary {
    /** Of a run that took an hour, so that a thousand runs fit into the memory. */
    private static final int MOST_MARKS = 4_000;

    private static final int MOST_CHECKS = 1_000;

    /** A step of the lab. @param ms how long it took; -1 if it did not end */
    record Step(String title, long began, long ms) {}

    /** What a producer was told. */
    static final class Producer {
        final Acks acks = new Acks();
        /** How many acknowledgements it had in the end; -1: it does not say it. */
        long acknowledged = -1;
    }

    Event setup = new Event(Map.of());
    String language = "en";
    /** By name: with the lab's own, a witness tells of others, and a stream may go on with another run's. */
    final Map<String, Producer> producers = new LinkedHashMap<>();

    /** By type: what was checked, and what came of it. */
    final Map<String, List<Event>> checks = new TreeMap<>();

    final List<Step> steps = new ArrayList<>();
    final List<Event> faults = new ArrayList<>();
    /** When the lab said that a fault had been. */
    final Set<Long> outages = new HashSet<>();

    /** Moments to the microsecond, and latencies: two runs have hardly any in common, but changed copies have most. */
    final Set<Long> marks = new HashSet<>();

    long busyMs;
    long damaged;

    /** Reads a file, if it is there. */
    static Optional<EventSummary> read(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        EventSummary facts = new EventSummary();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            new EventReader(facts::accept, damage -> facts.damaged++).readAll(in);
        }
        return Optional.of(facts);
    }

    private void accept(Event event) {
        if (event.isOfLedger()) {
            return;
        }
        if (marks.size() < MOST_MARKS) {
            marks.add(event.time());
        }
        switch (event.type()) {
            case "experiment" -> setup = new Event(event.scalars());
            case "phase" -> step(event);
            case "busy" -> busyMs += event.whole("ms");
            case "fault", "link" -> faults.add(event);
            case "outage" -> outages.add(event.time("at"));
            case "ack" -> {
                producer(event).acks.add(event.whole("seq"), event);
                if (marks.size() < MOST_MARKS) {
                    marks.add(Acks.mark(event.whole("seq"), event));
                }
            }
            case "producer" -> producer(event).acknowledged = event.whole("acknowledged", -1);
            default -> {
                if (event.type().endsWith("verdict")) {
                    check(event);
                }
            }
        }
    }

    private Producer producer(Event event) {
        return producers.computeIfAbsent(event.text("producer", ""), name -> new Producer());
    }

    boolean hasAcks() {
        return producers.values().stream().anyMatch(producer -> producer.acks.size() > 0);
    }

    private void check(Event event) {
        List<Event> same = checks.computeIfAbsent(event.type(), type -> new ArrayList<>());
        if (same.size() < MOST_CHECKS) {
            same.add(event);
        }
    }

    private void step(Event event) {
        language = event.text("language", language);
        boolean isStart = event.text("state").equals("start");
        long began = isStart || steps.isEmpty() ? event.time() : steps.remove(steps.size() - 1).began;
        steps.add(new Step(event.text("phase"), began, isStart ? -1 : Math.round(event.number("ms"))));
    }

    /** Returns the title of the step that was under way at a time. */
    Optional<String> stepAt(long time) {
        return steps.stream()
                .filter(step -> step.began <= time)
                .reduce((one, next) -> next)
                .map(Step::title);
    }

    List<Event> checks(String type) {
        return checks.getOrDefault(type, List.of());
    }
}
