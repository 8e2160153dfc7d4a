package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongToDoubleFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.outage.Track;

/** Who led each partition, and when it waited, as far as the stream says so. */
final class PartitionTimelines {
    /** Nothing in the stream says who leads now. */
    private static final long NOT_KNOWN = -2;

    private static final int MOST = 20_000;
    private static final int DRAWN = 48;
    private static final int GAPS = 200;
    private static final Comparator<Timeline> BY_NAME = Comparator.comparing(
                    (Timeline timeline) -> timeline.partition.topic())
            .thenComparing(timeline -> timeline.partition.partition());

    private final Map<TopicPartition, Timeline> timelines = new LinkedHashMap<>();

    /** A partition's leaders. */
    static final class Timeline {
        private final TopicPartition partition;
        private final StateChanges<Long> leaders = new StateChanges<>(leader -> leader);
        /** From when on the stream has each change of the leader. */
        private long watchedSince = Long.MAX_VALUE;
        /** When the topic was found to be deleted, or 0. A later leader belongs to a new topic with that name. */
        private long deletedUs;

        private Timeline(TopicPartition partition) {
            this.partition = partition;
        }

        private void ledBy(long leader, long time) {
            if (!leaders.endsWith(leader)) leaders.add(time, leader);
        }

        /** A watched lane ignores an offline partition whose metadata hasn't changed, as no event would end that. */
        void seenInPassing(long leader, long time) {
            if (leader >= 0 || time < watchedSince) {
                ledBy(leader, time);
            }
        }

        /** Adds a leader that was reported by who reports each change. */
        void watchedLeader(long leader, long time) {
            watchedSince = Math.min(watchedSince, time);
            ledBy(leader, time);
            if (time >= deletedUs) {
                deletedUs = 0;
            }
        }

        private boolean exists() {
            return deletedUs == 0;
        }
    }

    /** Returns a partition's timeline, unless there are too many already. */
    Optional<Timeline> of(TopicPartition partition) {
        if (timelines.size() < MOST) return Optional.of(timelines.computeIfAbsent(partition, Timeline::new));
        return Optional.ofNullable(timelines.get(partition));
    }

    /** Keeps the history of the deleted topics, because a broker that lags may omit a topic that still exists. */
    void hide(Set<String> deletedTopics, long timeUs) {
        for (Timeline timeline : timelines.values()) {
            if (deletedTopics.contains(timeline.partition.topic())) {
                timeline.ledBy(NOT_KNOWN, timeUs);
                timeline.deletedUs = timeUs;
            }
        }
    }

    private Stream<Timeline> existing() {
        return timelines.values().stream().filter(Timeline::exists);
    }

    /** Returns those that have something to show before those that do not; in the order of their names. */
    List<Map<String, Object>> forPage(
            Map<TopicPartition, Track> writes,
            List<StateChanges.Change<IsrState>> replicas,
            List<ReportTranslator.Text> summedUp,
            LongToDoubleFunction seconds) {
        writes.keySet().stream().filter(partition -> partition.partition() >= 0).forEach(this::of);
        Function<Timeline, Track> trackOf = timeline -> writes.getOrDefault(timeline.partition, new Track());
        Comparator<Timeline> byInterest = Comparator.comparing(
                        (Timeline timeline) -> trackOf.apply(timeline).lastProgress() < 0)
                .thenComparing(timeline -> trackOf.apply(timeline).waits().isEmpty())
                .thenComparing(timeline -> -timeline.leaders.size())
                .thenComparing(BY_NAME);
        List<Timeline> drawn =
                existing().sorted(byInterest).limit(DRAWN).sorted(BY_NAME).toList();
        long count = existing().count();
        if (drawn.size() < count) {
            summedUp.add(ReportTranslator.Text.of("note.partition-limit", count, drawn.size()));
        }
        return drawn.stream()
                .map(timeline -> forPage(timeline, trackOf.apply(timeline), replicas, seconds))
                .toList();
    }

    private static Map<String, Object> forPage(
            Timeline timeline,
            Track writes,
            List<StateChanges.Change<IsrState>> replicas,
            LongToDoubleFunction seconds) {
        List<StateChanges.Change<Long>> leaders = leaders(timeline, replicas);
        Map<String, Object> page =
                new HashMap<>(Map.of("topic", timeline.partition.topic(), "isWritten", writes.lastProgress() > 0));
        page.put("p", timeline.partition.partition());
        page.put("x", StateChanges.times(leaders, seconds));
        page.put("leader", StateChanges.values(leaders, leader -> leader));
        page.put("gaps", LongestGaps.of(writes.waits(), GAPS).forPage(seconds));
        return page;
    }

    /**
     * Returns a partition's leaders, and where it is no longer known who leads. A leader that was seen once, and not by
     * who reports each change, stays one while it is a broker; a partition is offline until all are online.
     */
    private static List<StateChanges.Change<Long>> leaders(
            Timeline timeline, List<StateChanges.Change<IsrState>> replicas) {
        List<StateChanges.Change<Long>> seen = timeline.leaders.inOrder();
        List<StateChanges.Change<Long>> leaders = new ArrayList<>();
        for (int i = 0; i < seen.size(); i++) {
            StateChanges.Change<Long> change = seen.get(i);
            long next = i + 1 < seen.size() ? seen.get(i + 1).time() : Long.MAX_VALUE;
            long until = Math.min(next, timeline.watchedSince);
            leaders.add(change);
            replicas.stream()
                    .filter(state -> state.time() > change.time() && state.time() < until)
                    .filter(state -> refutes(state.state(), change.state()))
                    .findFirst()
                    .ifPresent(state -> leaders.add(new StateChanges.Change<>(state.time(), NOT_KNOWN)));
        }
        return leaders;
    }

    private static boolean refutes(IsrState state, long leader) {
        return leader < 0 ? state.replicas().online() == state.replicas().partitions() : !state.hasBroker(leader);
    }
}
