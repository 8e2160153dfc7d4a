package scripts.lib.teaching.grade;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.RunEvent;

/** Collects the facts from a run's event stream that can be compared with its other files and with other runs. */
final class EventSummary {
    /** Limits the memory used by long runs, so that a thousand one-hour runs fit in the heap. */
    private static final int MAX_FINGERPRINTS = 4_000;

    private static final int MAX_CHECKS_PER_TYPE = 1_000;

    /**
     * A step of the lab.
     *
     * @param durationMs {@link #UNFINISHED} if the stream doesn't contain the end of the step
     */
    record Step(String title, long startMicros, long durationMs) {
        static final long UNFINISHED = -1;

        boolean isFinished() {
            return durationMs >= 0;
        }
    }

    /** The acknowledgements that one producer received. */
    static final class Producer {
        private static final long UNKNOWN = -1;

        final Acks acks = new Acks();

        /** The total from the producer's final event. It is negative if the producer didn't report one. */
        long acknowledged = UNKNOWN;
    }

    /** The scalar fields of the {@code experiment} event. */
    Event setup = new Event(Map.of());

    /** The scalar fields of the {@code mystery} event, which earlier releases didn't write. */
    Event mystery = new Event(Map.of());

    String language = "en";

    /**
     * The producers by name. Besides the built-in producer, a stream can contain producers that the witness proxy
     * observed, and producers from another run that appended to the same file.
     */
    final Map<String, Producer> producers = new LinkedHashMap<>();

    final List<Step> steps = new ArrayList<>();
    final List<Event> faults = new ArrayList<>();

    /** The fault times that the {@code outage} events refer to. */
    final Set<Long> outageTimesMicros = new HashSet<>();

    /**
     * Microsecond timestamps and acknowledgement latencies. Independent runs share almost none of these values, but an
     * edited copy keeps most of them.
     */
    final Set<Long> fingerprints = new HashSet<>();

    /** How long the machine had no idle core. */
    long busyMs;

    long damagedLines;

    private final Map<String, List<Event>> checksByType = new TreeMap<>();
    private Optional<Result> worstCheck = Optional.empty();

    /** Summarizes an event file. The result is empty if the path isn't a regular file. */
    static Optional<EventSummary> read(Path file) throws IOException {
        if (!RunFiles.isRegularFile(file)) {
            return Optional.empty();
        }

        EventSummary summary = new EventSummary();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            new EventReader(summary::onEvent, damage -> summary.damagedLines++).readAll(in);
        }
        return Optional.of(summary);
    }

    boolean hasAcks() {
        return producers.values().stream().anyMatch(producer -> producer.acks.size() > 0);
    }

    /** Returns the title of the last step that had started by the given time. */
    Optional<String> stepAt(long timeMicros) {
        return steps.stream()
                .filter(step -> step.startMicros <= timeMicros)
                .reduce((earlier, later) -> later)
                .map(Step::title);
    }

    /** Returns the events of the type in which this check stores its result. */
    List<Event> checks(Check check) {
        return checksByType.getOrDefault(check.eventType, List.of());
    }

    /** Returns the worst result of any check, or nothing if no check has one. */
    Optional<Result> worstCheck() {
        return worstCheck;
    }

    List<Event> allChecks() {
        return checksByType.values().stream().flatMap(List::stream).toList();
    }

    private void onEvent(Event event) {
        if (event.isOfLedger()) {
            return;
        }
        if (fingerprints.size() < MAX_FINGERPRINTS) {
            fingerprints.add(event.time());
        }

        switch (EventParser.parse(event)) {
            case RunEvent.Experiment experiment -> setup = new Event(experiment.setup());
            case RunEvent.Mystery(var drawn) -> mystery = new Event(drawn);
            case RunEvent.Step step -> addStep(step);
            case RunEvent.Busy(double ms) -> busyMs += Math.round(ms);
            case RunEvent.NodeChange change when change.kind() == RunEvent.NodeChange.Kind.FAULT -> faults.add(event);
            case RunEvent.Link _ -> faults.add(event);
            case RunEvent.Analyzed(var faultAt) -> faultAt.ifPresent(outageTimesMicros::add);
            case RunEvent.Ack ack -> addAck(ack);
            case RunEvent.Producer producer -> producerOf(producer.name()).acknowledged = producer.acknowledged();
            case RunEvent.Other(Event other) when other.type().endsWith("verdict") -> addCheck(other);
            default -> {}
        }
    }

    private void addAck(RunEvent.Ack ack) {
        producerOf(ack.send().producer())
                .acks
                .add(ack.seq(), ack.send().partition().partition(), ack.offset());
        if (fingerprints.size() < MAX_FINGERPRINTS) {
            fingerprints.add(Acks.fingerprint(ack.seq(), ack.send().latencyMicros()));
        }
    }

    private Producer producerOf(String name) {
        return producers.computeIfAbsent(name, _ -> new Producer());
    }

    private void addCheck(Event check) {
        ResultReader.verdictOf(check).ifPresent(result -> {
            worstCheck = Optional.of(
                    new VerdictRule().add(worstCheck.orElse(result)).add(result).result());
        });

        List<Event> checks = checksByType.computeIfAbsent(check.type(), type -> new ArrayList<>());
        if (checks.size() < MAX_CHECKS_PER_TYPE) {
            checks.add(check);
        }
    }

    /** A start event adds an unfinished step, and the end event replaces it with the finished step. */
    private void addStep(RunEvent.Step event) {
        language = event.language().orElse(language);
        long startMicros = event.isStart() || steps.isEmpty() ? event.at() : steps.removeLast().startMicros;
        steps.add(new Step(event.name(), startMicros, event.isStart() ? Step.UNFINISHED : Math.round(event.ms())));
    }
}
