package scripts.crashtest.checks;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;

/** Compares the first fetch of each new process with the commit that had taken effect for that partition. */
final class Resumptions {
    /** A process began to fetch before this record, which had been handled. The commit is 0 if there was none. */
    private record Rewind(int period, TopicPartition partition, long fetched, long committed, int input) {}

    private final History history;
    private final Differences differences;
    private final Set<String> everCommitted = new TreeSet<>();
    private final BitSet inSink = new BitSet();
    private final Map<Integer, Rewind> rewinds = new LinkedHashMap<>();
    private Map<String, Long> committed = Map.of();

    private Resumptions(History history, Differences differences) {
        this.history = history;
        this.differences = differences;
        history.replay(
                Entry.Commit.class,
                (commit, period) -> everCommitted.addAll(commit.offsets().keySet()));
        history.replay(this::add);
    }

    static Optional<Warning> find(History history, Differences differences) {
        Resumptions found = new Resumptions(history, differences);
        return found.rewinds.values().stream().findFirst().map(found::warn);
    }

    /** A request to commit may have failed, so only the coordinator's own offsets count. */
    private void add(Entry entry, int period) {
        if (entry instanceof Entry.PeriodEnd end) {
            committed = end.committed();
        } else if (entry instanceof Entry.Crash crash) {
            committed = crash.committed();
        } else if (entry instanceof Evidence.Restart restart) {
            committed = restart.committed();
        } else if (entry instanceof Entry.SinkChange line && line.input() != Entry.NO_INPUT) {
            inSink.set(line.input());
        } else if (entry instanceof Entry.FirstFetch fetch) {
            // An idempotent sink has no duplicates. Without any commits, it may be a cache that is rebuilt on purpose.
            addFetch(
                    period,
                    new TopicPartition(fetch.topic(), fetch.partition()),
                    fetch.offset(),
                    !everCommitted.isEmpty());
        } else if (entry instanceof Evidence.Delivery delivery) {
            // A running process can seek back too.
            TopicPartition partition = new TopicPartition(delivery.topic(), delivery.partition());
            if (delivery.first() < committed.getOrDefault(partition.toString(), 0L)) {
                addFetch(period, partition, delivery.first(), false);
            }
        }
    }

    /** A fault on the cluster can make Kafka forget a commit. */
    private boolean isKafkaHit(int period) {
        return history.periods().get(period).faults().stream()
                .anyMatch(fault -> fault.target() == Entry.FaultTarget.CLUSTER);
    }

    /** A program that keeps its own offsets may rightly resume anywhere, so a record must have been handled before. */
    private void addFetch(int period, TopicPartition partition, long offset, boolean countsSinkRows) {
        long commit = committed.getOrDefault(partition.toString(), 0L);
        boolean startsOver = offset == 0 && commit == 0 && !everCommitted.contains(partition.toString());
        if (period == 0 || isKafkaHit(period) || (offset >= commit && !startsOver)) {
            return;
        }

        IntStream handled = IntStream.concat(repeatedIn(period), countsSinkRows ? inSink.stream() : IntStream.empty());
        InputTable inputs = history.inputs;
        handled.filter(input -> inputs.has(input) && inputs.partition(input).equals(partition))
                .filter(input -> inputs.offset(input) >= offset && (startsOver || inputs.offset(input) < commit))
                .forEach(input -> rewinds.putIfAbsent(input, new Rewind(period, partition, offset, commit, input)));
    }

    private IntStream repeatedIn(int period) {
        return IntStream.of(differences.inputs(period, Differences.Kind.DUPLICATED));
    }

    private Warning warn(Rewind first) {
        long records = rewinds.values().stream()
                .filter(rewind -> (rewind.committed == 0) == (first.committed == 0))
                .count();
        if (first.committed > 0) {
            return new Warning(
                    Warning.Kind.IGNORES_COMMITS,
                    "The application resumed before its committed offset.",
                    records,
                    tell(
                            first,
                            "The group had committed offset " + first.committed + " of " + first.partition + ".",
                            "Check whether the application seeks, changes its group, or keeps an older position"
                                    + " elsewhere."));
        }

        String topics = everCommitted.stream()
                .map(name -> name.replaceFirst("-\\d+$", ""))
                .distinct()
                .map(topic -> topic.equals(first.partition.topic()) ? "other partitions of " + topic : topic)
                .collect(Collectors.joining(", "));
        String others = topics.isEmpty() ? "" : " It committed only " + topics + ".";
        return new Warning(
                Warning.Kind.NEVER_COMMITS_INPUT,
                "The application never committed " + first.partition + "." + others,
                records,
                tell(
                        first,
                        "The group never committed " + first.partition + "." + others,
                        "Each restart reads the whole partition again. Commit each offset under the topic and the"
                                + " partition of its record."));
    }

    private Explanation tell(Rewind rewind, String commit, String advice) {
        String headline = history.periods().get(rewind.period).title() + ": ID " + history.inputs.id(rewind.input)
                + " was read again, although it had been handled.";
        var lines = Stream.of(
                "The application handled the record, at offset " + history.inputs.offset(rewind.input) + ".",
                commit,
                "The application then fetched from offset " + rewind.fetched + ".");
        var signature = new Story.Signature(Set.of(Mechanism.REPEATED_WORK), Optional.empty());
        return Explanation.of(
                new Story(
                        rewind.input,
                        headline,
                        "",
                        lines.map(Story.Line::remark).toList(),
                        signature),
                advice);
    }
}
