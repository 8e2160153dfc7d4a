package scripts.lib.cluster.logs;

import java.time.*;
import java.util.*;
import java.util.function.BiFunction;
import scripts.lib.core.cli.Messages;

/** Makes sentences of what the lines of a log say: what several of them say of one event is one sentence. */
final class LogSummary {
    /** What happened to several partitions within this time is one event. */
    private static final Duration TOGETHER = Duration.ofMillis(500);

    /**
     * What a line says.
     *
     * @param details the arguments of its text, without the partition it concerns
     * @param partition null: none
     * @param repeated null: what is said again later is another event
     */
    private record Entry(LogLines.Line line, String key, List<Object> details, String partition, Repeated repeated) {
        List<Object> kind() {
            return Arrays.asList(key, details, partition == null, repeated);
        }
    }

    /**
     * What is one event however far apart its lines are.
     *
     * @param text the key of its text if there are several lines; the last argument is the time of the last one
     * @param series tells it from others of its kind
     */
    record Repeated(String text, Object series) {}

    /** Something that happened. */
    private static final class Event {
        private final Entry first;
        private final Set<String> partitions = new LinkedHashSet<>();
        private Instant last;

        Event(Entry first) {
            this.first = first;
        }

        Instant begin() {
            return first.line.at();
        }
    }

    private final Messages words;
    private final LogTime time;
    private final List<Entry> entries = new ArrayList<>();

    LogSummary(Messages words, LogTime time) {
        this.words = words;
        this.time = time;
    }

    void add(LogLines.Line line, String key, Object... details) {
        entries.add(new Entry(line, key, List.of(details), null, null));
    }

    void add(LogLines.Line line, Repeated repeated, String key, Object... details) {
        entries.add(new Entry(line, key, List.of(details), null, repeated));
    }

    /** Adds what happened to a partition, unless that is an internal one. */
    void concern(LogLines.Line line, String key, String partition, Object... details) {
        if (!partition.startsWith("__")) {
            entries.add(new Entry(line, key, List.of(details), partition, null));
        }
    }

    /**
     * Returns the sentences that begin with this line, or a later one, of those that were read.
     *
     * @param sentence makes one of its time, which is empty if it is not known, and its text
     */
    <T> List<T> sentences(int from, BiFunction<String, String, T> sentence) {
        entries.removeIf(entry -> entry.line.number() < from);
        List<Event> events = events();
        Instant end = events.stream()
                .map(event -> event.last)
                .max(Comparator.naturalOrder())
                .orElse(null);
        return events.stream()
                .map(event -> {
                    Instant begin = events.get(0).begin();
                    return sentence.apply(time.format(begin, end, event.begin()), text(event, begin, end));
                })
                .toList();
    }

    private List<Event> events() {
        List<Event> events = new ArrayList<>();
        Map<List<Object>, Event> latest = new HashMap<>();
        entries.stream().sorted(Comparator.comparing(entry -> entry.line.at())).forEach(entry -> {
            Event event = latest.get(entry.kind());
            boolean follows = event != null && event == events.get(events.size() - 1);
            if (event == null || !isOf(event, entry, follows)) {
                event = new Event(entry);
                events.add(event);
                latest.put(entry.kind(), event);
            }
            event.last = entry.line.at();
            if (entry.partition != null) {
                event.partitions.add(entry.partition);
            }
        });
        return events;
    }

    /** Without times, only what follows directly is known to be of one event. */
    private boolean isOf(Event event, Entry entry, boolean follows) {
        if (entry.repeated != null) {
            return true;
        }
        if (!time.isKnown()) {
            return follows && entry.partition != null;
        }
        return Duration.between(event.begin(), entry.line.at()).compareTo(TOGETHER) < 0;
    }

    private String text(Event event, Instant first, Instant last) {
        List<Object> arguments = new ArrayList<>(event.first.details);
        if (!event.partitions.isEmpty()) {
            String one = event.partitions.iterator().next();
            int more = event.partitions.size() - 1;
            arguments.add(more == 0 ? one : words.text("log.more", one, more));
        }
        boolean isRepeated = event.first.repeated != null && event.last.isAfter(event.begin());
        if (isRepeated) {
            arguments.add(time.format(first, last, event.last));
        }
        String key = isRepeated ? event.first.repeated.text : event.first.key;
        return words.text(key, arguments.toArray());
    }
}
