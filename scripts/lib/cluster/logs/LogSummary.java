package scripts.lib.cluster.logs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import scripts.lib.core.cli.Messages;

/** Merges the log lines that describe the same event, and formats one sentence for each event. */
final class LogSummary {
    /** Similar lines within this time are one event, even if they refer to different partitions. */
    private static final Duration MERGE_WINDOW = Duration.ofMillis(500);

    private static final String INTERNAL_TOPIC_PREFIX = "__";

    /**
     * Marks lines that form one event no matter how far apart they are, such as repeated failures to start.
     *
     * @param messageKey the message to use if the event recurred; its last argument is the time of the last line
     * @param seriesId distinguishes this series from other series with the same message
     */
    record Repeated(String messageKey, Object seriesId) {}

    /**
     * The message for one line.
     *
     * @param arguments the message's arguments, except for the partition
     * @param partition null if the line doesn't refer to a partition
     * @param repeated null if a later occurrence is a separate event
     */
    private record Entry(LogLines.Line line, String key, List<Object> arguments, String partition, Repeated repeated) {
        MergeKey mergeKey() {
            return new MergeKey(key, arguments, partition != null, repeated);
        }
    }

    /** Entries can be merged only if these values are equal. */
    private record MergeKey(String key, List<Object> arguments, boolean hasPartition, Repeated repeated) {}

    /** One or more merged entries. */
    private static final class Event {
        private final Entry firstEntry;
        private final Set<String> partitions = new LinkedHashSet<>();
        private Instant end;

        Event(Entry firstEntry) {
            this.firstEntry = firstEntry;
        }

        void include(Entry entry) {
            end = entry.line.at();
            if (entry.partition != null) {
                partitions.add(entry.partition);
            }
        }

        Instant start() {
            return firstEntry.line.at();
        }
    }

    private final Messages messages;
    private final LogTime time;
    private final List<Entry> entries = new ArrayList<>();

    LogSummary(Messages messages, LogTime time) {
        this.messages = messages;
        this.time = time;
    }

    void add(LogLines.Line line, String key, Object... arguments) {
        entries.add(new Entry(line, key, List.of(arguments), null, null));
    }

    void add(LogLines.Line line, Repeated repeated, String key, Object... arguments) {
        entries.add(new Entry(line, key, List.of(arguments), null, repeated));
    }

    /** Adds a message about a partition. Partitions of internal topics are ignored. */
    void addForPartition(LogLines.Line line, String key, String partition, Object... arguments) {
        if (!partition.startsWith(INTERNAL_TOPIC_PREFIX)) {
            entries.add(new Entry(line, key, List.of(arguments), partition, null));
        }
    }

    /**
     * Returns one sentence per event, sorted by time.
     *
     * @param firstLineNumber lines with a lower number are discarded
     * @param newSentence creates a sentence from its time and its text; the time is empty if the log has no timestamps
     */
    <T> List<T> sentences(int firstLineNumber, BiFunction<String, String, T> newSentence) {
        entries.removeIf(entry -> entry.line.number() < firstLineNumber);
        List<Event> events = mergeEntries();
        if (events.isEmpty()) {
            return List.of();
        }

        Instant logStart = events.get(0).start();
        Instant logEnd = Collections.max(events.stream().map(event -> event.end).toList());
        return events.stream()
                .map(event -> newSentence.apply(
                        time.format(logStart, logEnd, event.start()), describe(event, logStart, logEnd)))
                .toList();
    }

    private List<Event> mergeEntries() {
        List<Entry> sorted = new ArrayList<>(entries);
        sorted.sort(Comparator.comparing(entry -> entry.line.at()));

        List<Event> events = new ArrayList<>();
        Map<MergeKey, Event> latestByKey = new HashMap<>();
        for (Entry entry : sorted) {
            Event event = latestByKey.get(entry.mergeKey());
            if (event == null || !belongsTo(entry, event, events.getLast())) {
                event = new Event(entry);
                events.add(event);
                latestByKey.put(entry.mergeKey(), event);
            }
            event.include(entry);
        }
        return events;
    }

    private boolean belongsTo(Entry entry, Event candidate, Event newestEvent) {
        if (entry.repeated != null) {
            return true;
        }
        if (!time.hasTimestamps()) {
            // Without timestamps, only consecutive lines about partitions are known to describe the same event.
            return candidate == newestEvent && entry.partition != null;
        }
        return Duration.between(candidate.start(), entry.line.at()).compareTo(MERGE_WINDOW) < 0;
    }

    private String describe(Event event, Instant logStart, Instant logEnd) {
        Entry entry = event.firstEntry;
        List<Object> arguments = new ArrayList<>(entry.arguments);
        if (!event.partitions.isEmpty()) {
            String firstPartition = event.partitions.iterator().next();
            int otherCount = event.partitions.size() - 1;
            arguments.add(otherCount == 0 ? firstPartition : messages.text("log.more", firstPartition, otherCount));
        }

        String key = entry.key;
        if (entry.repeated != null && event.end.isAfter(event.start())) {
            key = entry.repeated.messageKey;
            arguments.add(time.format(logStart, logEnd, event.end));
        }
        return messages.text(key, arguments.toArray());
    }
}
