package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.*;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/** What witnesses noted of consumers and their groups, in the form that docs/ledgers.md describes. */
final class ConsumerLedger {
    /**
     * Consumers of one name.
     *
     * @param groups the empty one stands for none
     * @param delivered by topic and partition; a range without an offset says only that they asked for records there
     */
    record Consumer(String client, Set<String> groups, Map<String, Map<Integer, List<Delivery>>> delivered) {
        /** A fetch names no group: what may be for one counts. */
        boolean mayReadFor(String group) {
            return groups.contains(group) || groups.contains("") || groups.isEmpty();
        }

        boolean readsOnlyFor(String group) {
            return groups.equals(Set.of(group));
        }

        /** Returns what it was delivered of a topic, or may have been, if one of the name was deleted since. */
        List<Range> delivered(String topic, String topicId, int partition) {
            return delivered.getOrDefault(topic, Map.of()).getOrDefault(partition, List.of()).stream()
                    .filter(delivery -> delivery.mayBeOf(topicId))
                    .map(Delivery::range)
                    .toList();
        }
    }

    /** @param topicId null: unknown */
    private record Delivery(String topicId, Range range) {
        boolean mayBeOf(String other) {
            return topicId == null || other == null || topicId.equals(other);
        }
    }

    /** What a group has committed past in a topic. */
    static final class Committed {
        final String group;
        final String topic;
        /** Tells the topic from others that had its name; null: unknown. */
        String topicId;

        final Map<Integer, OffsetRanges> partitions = new TreeMap<>();
        /** What it may have committed past: no answer has decided it. */
        final Map<Integer, OffsetRanges> uncertain = new TreeMap<>();
        /** Where it began, by partition, if it had committed nothing before. */
        final Map<Integer, Long> began = new TreeMap<>();
        /** The partitions that were added while it read the topic. */
        final Set<Integer> added = new TreeSet<>();

        private Committed(String group, String topic) {
            this.group = group;
            this.topic = topic;
        }

        /** Returns whether a line is about this topic. One without an id is: then there was none of the name before. */
        private boolean isOf(String group, String topic, String topicId) {
            boolean isSame = this.topicId == null || topicId == null || this.topicId.equals(topicId);
            return isSame && this.group.equals(group) && this.topic.equals(topic);
        }

        /** Adds a line. Returns whether it could be read. */
        private boolean add(Map<String, Object> line, int partition) {
            if (line.get("topicId") instanceof String id) {
                topicId = id;
            }
            if (line.get("began") instanceof Number offset) {
                began.putIfAbsent(partition, offset.longValue());
                if (Boolean.TRUE.equals(line.get("added"))) {
                    added.add(partition);
                }
                return true;
            }
            boolean isCertain = line.containsKey("committed");
            Optional<Range> range = range(line.get(isCertain ? "committed" : "unanswered"));
            range.ifPresent(offsets -> (isCertain ? partitions : uncertain)
                    .computeIfAbsent(partition, p -> new OffsetRanges())
                    .add(offsets));
            return range.isPresent();
        }
    }

    final List<Consumer> consumers = new ArrayList<>();
    /** Why deliveries may be missing. */
    final Set<String> gaps = new LinkedHashSet<>();

    private final List<Committed> committed = new ArrayList<>();

    static ConsumerLedger read(List<File> files) throws IOException {
        ConsumerLedger ledger = new ConsumerLedger();
        for (File file : files) {
            ledger.read(file);
        }
        return ledger;
    }

    List<Committed> committed() {
        return committed;
    }

    /** Returns whether deliveries may be of another topic that had this name: earlier releases did not say. */
    boolean mixes(Committed topic) {
        boolean hasNamesake = committed.stream()
                .anyMatch(other -> other != topic
                        && other.topic.equals(topic.topic)
                        && other.topicId != null
                        && !other.topicId.equals(topic.topicId));
        return hasNamesake
                && consumers.stream()
                        .flatMap(consumer -> consumer.delivered.getOrDefault(topic.topic, Map.of()).values().stream())
                        .flatMap(List::stream)
                        .anyMatch(delivery -> delivery.topicId == null);
    }

    private Committed committed(String group, String topic, String topicId) {
        for (Committed known : committed) {
            if (known.isOf(group, topic, topicId)) {
                return known;
            }
        }
        committed.add(new Committed(group, topic));
        return committed.get(committed.size() - 1);
    }

    /** Reads a file, in which ledgers may have been joined, as by cat: each counts its consumers from 1. */
    private void read(File file) throws IOException {
        int before = consumers.size();
        boolean isOpen = false;
        try (var in = LedgerReader.open(file)) {
            LedgerReader.Line line = new LedgerReader.Line(in);
            while (line.next()) {
                if (line.text().startsWith("{\"seq\"")) {
                    continue; // most lines are of producers
                }
                Map<String, Object> fields = LedgerReader.parse(line.text());
                if (!LedgerReader.isOfConsumers(fields)) {
                    continue;
                }
                boolean isFirst = fields.containsKey("ledger") && LedgerReader.number(fields, "consumer") == 1;
                if (isFirst && isOpen) {
                    lacksEnd(file);
                }
                if (isFirst) {
                    before = consumers.size();
                }
                isOpen = !fields.containsKey("end") && (isOpen || isFirst);
                if (!fields.containsKey("end") && !add(fields, before)) {
                    gaps.add(file + " has damaged lines");
                }
            }
        }
        if (isOpen) {
            lacksEnd(file);
        }
    }

    private void lacksEnd(File file) {
        gaps.add(file + " has no end: the witness was killed or still runs");
    }

    /** Adds a line. Returns whether it could be read. @param before the number of consumers in other files */
    private boolean add(Map<String, Object> line, int before) {
        if (line.containsKey("ledger")) {
            consumers.add(new Consumer(String.valueOf(line.get("client")), new TreeSet<>(), new HashMap<>()));
            return true;
        }
        int number = before + (int) LedgerReader.number(line, "consumer");
        boolean isOfConsumer = number > before && number <= consumers.size();
        if (isOfConsumer && line.get("group") instanceof String group) {
            return consumers.get(number - 1).groups.add(group);
        }
        int partition = (int) LedgerReader.number(line, "partition");
        if (!(line.get("topic") instanceof String topic) || partition < 0) {
            return false;
        }
        String topicId = line.get("topicId") instanceof String id ? id : null;
        if (isOfConsumer) {
            Optional<Range> range = range(line.get("delivered"));
            range.ifPresent(r -> consumers
                    .get(number - 1)
                    .delivered
                    .computeIfAbsent(topic, t -> new HashMap<>())
                    .computeIfAbsent(partition, p -> new ArrayList<>())
                    .add(new Delivery(topicId, r)));
            return range.isPresent();
        }
        return line.get("group") instanceof String group
                && committed(group, topic, topicId).add(line, partition);
    }

    /** Returns the offsets from one on that are before another, which are written as a pair. */
    private static Optional<Range> range(Object value) {
        boolean isPair = value instanceof List<?> pair
                && pair.size() == 2
                && pair.get(0) instanceof Number first
                && pair.get(1) instanceof Number next
                && first.longValue() >= 0
                && next.longValue() >= first.longValue();
        if (!isPair) {
            return Optional.empty();
        }
        List<?> pair = (List<?>) value;
        return Optional.of(new Range(((Number) pair.get(0)).longValue(), ((Number) pair.get(1)).longValue() - 1));
    }
}
