package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/** Reads the deliveries and offset commits from witness ledgers. See docs/reference/file-formats.md for the format. */
final class ConsumerLedger {
    /** The group name that the ledger uses for fetches without a group. */
    private static final String NO_GROUP = "";

    private static final String PRODUCER_LINE_PREFIX = "{\"seq\"";

    /**
     * All consumers that share one client ID.
     *
     * @param groups the groups in which the client ID was seen, which may include {@link #NO_GROUP}
     * @param deliveries the deliveries by topic and partition; an empty range means that a fetch returned no records
     */
    record Consumer(String client, Set<String> groups, Map<String, Map<Integer, List<Delivery>>> deliveries) {
        /** A Fetch request doesn't name a group, so a consumer without a known group may read for any group. */
        boolean mayReadFor(String group) {
            return groups.contains(group) || groups.contains(NO_GROUP) || groups.isEmpty();
        }

        boolean readsOnlyFor(String group) {
            return groups.equals(Set.of(group));
        }

        /** Returns the delivered ranges. Without topic IDs, some may come from a deleted topic with the same name. */
        List<Range> deliveredRanges(String topic, String topicId, int partition) {
            return deliveries.getOrDefault(topic, Map.of()).getOrDefault(partition, List.of()).stream()
                    .filter(delivery -> mayBeSameTopic(delivery.topicId(), topicId))
                    .map(Delivery::range)
                    .toList();
        }

        Set<String> topicsWithDeliveries() {
            Set<String> topics = new TreeSet<>(deliveries.keySet());
            topics.removeIf(topic -> deliveries.get(topic).values().stream()
                    .flatMap(List::stream)
                    .allMatch(delivery -> delivery.range().count() == 0));
            return topics;
        }

        private void addDelivery(String topic, int partition, Delivery delivery) {
            deliveries
                    .computeIfAbsent(topic, t -> new HashMap<>())
                    .computeIfAbsent(partition, p -> new ArrayList<>())
                    .add(delivery);
        }

        private boolean hasDeliveryWithoutTopicId(String topic) {
            return deliveries.getOrDefault(topic, Map.of()).values().stream()
                    .flatMap(List::stream)
                    .anyMatch(delivery -> delivery.topicId() == null);
        }
    }

    /** A range of delivered offsets. The topic ID is null if it is unknown. */
    private record Delivery(String topicId, Range range) {}

    /**
     * A commit that overwrote an offset that the proxy couldn't look up.
     *
     * @param range the offsets that the commit may have passed
     */
    record FailedLookup(int partition, Range range, String error) {
        String describe() {
            return "the group committed offset " + (range.last() + 1) + " in partition " + partition
                    + ", but the witness proxy couldn't fetch the group's previous offset (" + error + ")";
        }
    }

    /**
     * A delivery that repeated a partition's records from the group's committed offset or earlier.
     *
     * @param commits the number of offsets that the program had committed by then
     */
    record Reread(int partition, long offset, long atMicros, long commits) {}

    /** A consumer received the record before this offset, which a leader had written in this epoch. */
    private record EpochEnd(Consumer consumer, String topic, String topicId, int partition, int epoch, long offset) {}

    /** The commits of one group in one topic. All maps are keyed by partition. */
    static final class GroupCommits {
        final String group;
        final String topic;

        /** Distinguishes the topic from deleted topics with the same name. It is null if the ID is unknown. */
        String topicId;

        /** The offsets that the group is known to have committed past. */
        final Map<Integer, OffsetRanges> confirmed = new TreeMap<>();

        /** The offsets that the group may have committed past, because no response settled the commit's outcome. */
        final Map<Integer, OffsetRanges> uncertain = new TreeMap<>();

        /** The committed offsets whose deliveries the proxy couldn't attribute to the group. */
        final Map<Integer, OffsetRanges> unattributed = new TreeMap<>();

        /** The offsets that a commit or a reset moved the group past without using the proxy. */
        final Map<Integer, OffsetRanges> bypassed = new TreeMap<>();

        final List<Reread> rereads = new ArrayList<>();
        final List<FailedLookup> failedLookups = new ArrayList<>();

        /** The offsets at which the group started, for partitions in which it had no committed offset. */
        final Map<Integer, Long> startOffsets = new TreeMap<>();

        /** The partitions that were added while the group was reading the topic. */
        final Set<Integer> addedPartitions = new TreeSet<>();

        /** The committed offsets that consumers fetched. Ledgers of earlier releases lack them. */
        final Map<Integer, NavigableSet<Long>> resumeOffsets = new TreeMap<>();

        private GroupCommits(String group, String topic) {
            this.group = group;
            this.topic = topic;
        }

        /** A line without a topic ID matches by name, because its topic had no predecessor with that name. */
        private boolean matches(String group, String topic, String topicId) {
            return this.group.equals(group) && isAbout(topic, topicId);
        }

        boolean isAbout(String topic, String topicId) {
            return this.topic.equals(topic) && mayBeSameTopic(this.topicId, topicId);
        }

        /** Adds a start offset or a commit. Returns false if the line is malformed. */
        private boolean addLine(Map<String, Object> line, int partition) {
            if (line.get("topicId") instanceof String id) {
                topicId = id;
            }

            if (line.get("began") instanceof Number offset) {
                startOffsets.putIfAbsent(partition, offset.longValue());
                if (Boolean.TRUE.equals(line.get("added"))) {
                    addedPartitions.add(partition);
                }
                return true;
            }

            if (line.get("resumed") instanceof List<?> offsets) {
                resumeOffsets.computeIfAbsent(partition, p -> new TreeSet<>()).addAll(numbers(offsets));
                return true;
            }

            if (line.get("reread") instanceof Number offset) {
                long at = LedgerReader.number(line, "at");
                return rereads.add(new Reread(partition, offset.longValue(), at, LedgerReader.number(line, "commits")));
            }

            if (line.containsKey("unattributed")) {
                Optional<Range> doubtful = parseRange(line.get("unattributed"));
                doubtful.ifPresent(unattributed.computeIfAbsent(partition, p -> new OffsetRanges())::add);
                return doubtful.isPresent();
            }

            if (line.containsKey("bypassed")) {
                Optional<Range> passed = parseRange(line.get("bypassed"));
                passed.ifPresent(bypassed.computeIfAbsent(partition, p -> new OffsetRanges())::add);
                return passed.isPresent();
            }

            boolean isConfirmed = line.containsKey("committed");
            Optional<Range> range = parseRange(line.get(isConfirmed ? "committed" : "unanswered"));
            if (range.isEmpty()) {
                return false;
            }
            if (line.get("lookupError") instanceof String error) {
                failedLookups.add(new FailedLookup(partition, range.get(), error));
                return true;
            }

            Map<Integer, OffsetRanges> offsets = isConfirmed ? confirmed : uncertain;
            offsets.computeIfAbsent(partition, p -> new OffsetRanges()).add(range.get());
            return true;
        }
    }

    final List<Consumer> consumers = new ArrayList<>();

    /** The reasons why the ledger may lack some deliveries. */
    final Set<String> problems = new LinkedHashSet<>();

    /** The kind and the subject of the traffic that the proxy itself recorded as unchecked. */
    final Set<Map.Entry<String, String>> unchecked = new LinkedHashSet<>();

    /** When the proxy saw the first commit requests, in epoch milliseconds. */
    final NavigableSet<Long> commitTimesMs = new TreeSet<>();

    boolean hasProducers;

    /** When the last ledger's first delivery happened, in epoch microseconds, or -1 if that is unknown. */
    long firstDeliveryMicros = -1;

    final Set<String> streamsGroups = new TreeSet<>();
    private final List<GroupCommits> allCommits = new ArrayList<>();
    private final List<EpochEnd> epochEnds = new ArrayList<>();

    static ConsumerLedger read(List<File> files) throws IOException {
        return read(files, run -> true);
    }

    static ConsumerLedger readRun(List<File> files, String run) throws IOException {
        return read(files, run::equals);
    }

    private static ConsumerLedger read(List<File> files, Predicate<Object> isWantedRun) throws IOException {
        ConsumerLedger ledger = new ConsumerLedger();
        for (File file : files) {
            ledger.readFile(file, isWantedRun);
        }
        return ledger;
    }

    /** Returns the ledger's own list, so a caller can remove entries to exclude them from the check. */
    List<GroupCommits> commits() {
        return allCommits;
    }

    /** Returns the non-empty ranges that the selected consumers received from a partition of the group's topic. */
    List<Range> deliveries(GroupCommits commits, int partition, Predicate<Consumer> isSelected) {
        return consumers.stream()
                .filter(isSelected)
                .flatMap(consumer -> consumer.deliveredRanges(commits.topic, commits.topicId, partition).stream())
                .filter(range -> range.count() > 0)
                .toList();
    }

    /** Returns where the group's deliveries from each leader epoch ended. Ledgers of earlier releases lack them. */
    NavigableMap<Integer, Long> deliveredEpochEnds(GroupCommits commits, int partition) {
        NavigableMap<Integer, Long> ends = new TreeMap<>();
        epochEnds.stream()
                .filter(end -> end.partition == partition && commits.isAbout(end.topic, end.topicId))
                .filter(end -> end.consumer.mayReadFor(commits.group))
                .forEach(end -> ends.merge(end.epoch, end.offset, Math::max));
        return ends;
    }

    /** Returns true if the topic is an internal topic of a Kafka Streams application in this ledger. */
    boolean isInternal(String topic) {
        return streamsGroups.stream().anyMatch(group -> StreamsTopics.isInternal(group, topic));
    }

    /**
     * Returns true if the topic was recreated and some deliveries could belong to either incarnation. Earlier releases
     * recorded deliveries without a topic ID.
     */
    boolean hasAmbiguousDeliveries(GroupCommits commits) {
        boolean wasRecreated = allCommits.stream()
                .anyMatch(other -> other != commits
                        && other.topic.equals(commits.topic)
                        && other.topicId != null
                        && !other.topicId.equals(commits.topicId));
        return wasRecreated
                && consumers.stream().anyMatch(consumer -> consumer.hasDeliveryWithoutTopicId(commits.topic));
    }

    /** Each ledger numbers its consumers from 1. */
    private void readFile(File file, Predicate<Object> isWantedRun) throws IOException {
        int earlierConsumers = consumers.size();
        boolean awaitsEndLine = false;
        boolean isWanted = true;
        try (var in = LedgerReader.open(file)) {
            LedgerReader.Line line = new LedgerReader.Line(in);
            while (line.next()) {
                // Most lines describe produced records, so skip them without parsing.
                if (line.text().startsWith(PRODUCER_LINE_PREFIX)) {
                    continue;
                }
                Map<String, Object> fields = EventReader.fieldsOf(line.text());
                if (!LedgerReader.isOfConsumers(fields)) {
                    hasProducers |= fields.containsKey("producer");
                    continue;
                }

                isWanted = fields.containsKey("ledger") ? isWantedRun.test(fields.get("run")) : isWanted;
                if (!isWanted) {
                    continue;
                }

                awaitsEndLine |= fields.containsKey("ledger");
                if (fields.containsKey("end")) {
                    awaitsEndLine = false;
                    firstDeliveryMicros = LedgerReader.number(fields, "firstDelivery");
                    if (fields.get("commitTimes") instanceof List<?> times) {
                        commitTimesMs.addAll(numbers(times));
                    }
                } else if (!addLine(fields, earlierConsumers)) {
                    problems.add("the ledger " + file + " contains malformed lines");
                }
            }
        }

        if (awaitsEndLine) {
            problems.add(
                    "the ledger " + file + " is unfinished, because the witness proxy was killed or is still running");
        }
    }

    /**
     * Adds a header, a group membership, a delivery or a commit. Returns false if the line is malformed.
     *
     * @param earlierConsumers the number of consumers in the ledgers before the current one
     */
    private boolean addLine(Map<String, Object> line, int earlierConsumers) {
        if (line.containsKey("ledger")) {
            consumers.add(new Consumer(String.valueOf(line.get("client")), new TreeSet<>(), new HashMap<>()));
            return true;
        }

        if (line.get("unchecked") instanceof String kind && line.get("subject") instanceof String subject) {
            unchecked.add(Map.entry(kind, subject));
            return true;
        }

        if (line.get("streams") instanceof String group) {
            streamsGroups.add(group);
            return true;
        }

        int consumerNumber = earlierConsumers + (int) LedgerReader.number(line, "consumer");
        boolean namesConsumer = consumerNumber > earlierConsumers && consumerNumber <= consumers.size();
        if (namesConsumer && line.get("group") instanceof String group) {
            return consumers.get(consumerNumber - 1).groups().add(group);
        }

        int partition = (int) LedgerReader.number(line, "partition");
        if (!(line.get("topic") instanceof String topic) || partition < 0) {
            return false;
        }
        String topicId = line.get("topicId") instanceof String id ? id : null;

        if (namesConsumer) {
            Consumer consumer = consumers.get(consumerNumber - 1);
            if (line.get("epoch") instanceof Integer epoch && line.get("before") instanceof Number end) {
                return epochEnds.add(new EpochEnd(consumer, topic, topicId, partition, epoch, end.longValue()));
            }

            Optional<Range> delivered = parseRange(line.get("delivered"));
            delivered.ifPresent(range -> consumer.addDelivery(topic, partition, new Delivery(topicId, range)));
            return delivered.isPresent();
        }
        return line.get("group") instanceof String group
                && findOrAddCommits(group, topic, topicId).addLine(line, partition);
    }

    private GroupCommits findOrAddCommits(String group, String topic, String topicId) {
        for (GroupCommits commits : allCommits) {
            if (commits.matches(group, topic, topicId)) {
                return commits;
            }
        }

        GroupCommits commits = new GroupCommits(group, topic);
        allCommits.add(commits);
        return commits;
    }

    private static List<Long> numbers(List<?> values) {
        return values.stream()
                .filter(Number.class::isInstance)
                .map(value -> ((Number) value).longValue())
                .toList();
    }

    /** An unknown (null) topic ID matches any other ID. */
    private static boolean mayBeSameTopic(String topicId, String otherTopicId) {
        return topicId == null || otherTopicId == null || topicId.equals(otherTopicId);
    }

    /** Parses a JSON pair {@code [first, end]}, in which the end is exclusive. Returns empty if it is malformed. */
    private static Optional<Range> parseRange(Object value) {
        if (value instanceof List<?> pair
                && pair.size() == 2
                && pair.get(0) instanceof Number first
                && pair.get(1) instanceof Number end
                && first.longValue() >= 0
                && end.longValue() >= first.longValue()) {
            return Optional.of(new Range(first.longValue(), end.longValue() - 1));
        }
        return Optional.empty();
    }
}
