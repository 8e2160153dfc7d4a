package scripts.crashtest.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.Period;
import scripts.lib.core.util.Checksum;

/** Selects the records of the output topics that count: those that were still there at the end of the run. */
public final class TopicOutput {
    private final History history;
    private final Optional<Entry.Reread> reread;

    /** Maps each partition's offsets to the period in which the reader first got that far. */
    private final Map<TopicPartition, NavigableMap<Long, Integer>> periodsByFirstOffset = new HashMap<>();

    private final Map<TopicPartition, Long> highestSeen = new HashMap<>();

    private TopicOutput(History history) {
        this.history = history;
        reread = history.last(Entry.Reread.class);
    }

    /**
     * Visits each record of the topics at which a record's way ends, with the period in which it appeared. An aborted
     * run has only the records seen earlier.
     */
    public static void forEach(History history, ObjIntConsumer<Entry.Output> visitor) {
        forEachIncludingSteps(history, (record, period) -> {
            if (history.roles.of(record.topic()) != OutputRoles.Role.STEP) {
                visitor.accept(record, period);
            }
        });
    }

    static void forEachIncludingSteps(History history, ObjIntConsumer<Entry.Output> visitor) {
        TopicOutput output = new TopicOutput(history);
        history.replay(Entry.Output.class, (record, period) -> output.visit(record, period, visitor));
    }

    private void visit(Entry.Output record, int period, ObjIntConsumer<Entry.Output> visitor) {
        TopicPartition partition = record.topicPartition();
        NavigableMap<Long, Integer> periods =
                periodsByFirstOffset.computeIfAbsent(partition, unused -> new TreeMap<>());
        boolean isNew = record.offset() > highestSeen.getOrDefault(partition, -1L);
        if (record.reread()) {
            Map.Entry<Long, Integer> seenIn = isNew ? null : periods.floorEntry(record.offset());
            if (reread.isPresent() && !isExpired(record)) {
                visitor.accept(record, seenIn == null ? history.periods().size() - 1 : seenIn.getValue());
            }
        } else if (isNew) {
            highestSeen.put(partition, record.offset());
            if (periods.isEmpty() || periods.lastEntry().getValue() != period) {
                periods.put(record.offset(), period);
            }
            if (reread.isEmpty() || isExpired(record)) {
                visitor.accept(record, period);
            }
        }
    }

    /** Retention soon deletes a record with an old timestamp, and that isn't a loss. */
    private boolean isExpired(Entry.Output record) {
        return reread.isPresent()
                && record.offset()
                        < reread.get()
                                .startOffsets()
                                .getOrDefault(record.topicPartition().toString(), 0L);
    }

    /** Counts the records that were read during the run, but were gone at its end. */
    static long countVanished(History history) {
        TopicOutput output = new TopicOutput(history);
        if (output.reread.isEmpty()) {
            return 0;
        }

        LongStream.Builder seen = LongStream.builder();
        LongStream.Builder kept = LongStream.builder();
        history.replay(Entry.Output.class, (record, period) -> {
            if (!output.isExpired(record)) {
                (record.reread() ? kept : seen).add(fingerprint(record));
            }
        });

        long[] sorted = kept.build().sorted().toArray();
        return seen.build()
                .filter(record -> Arrays.binarySearch(sorted, record) < 0)
                .distinct()
                .count();
    }

    private static long fingerprint(Entry.Output record) {
        String identity = record.topicPartition() + " " + record.offset() + " " + record.key() + " " + record.value();
        return Checksum.of(ByteBuffer.wrap(identity.getBytes(UTF_8)));
    }

    /** Returns the period to blame for records that Kafka lost, given the period in which they were written. */
    static int periodOfVanishing(History history, int writtenIn) {
        List<Period> later =
                history.periods().subList(writtenIn, history.periods().size());
        Stream<Predicate<Entry.Fault>> suspects = Stream.of(
                fault -> fault.kind().equals("power-off"), fault -> fault.target() == Entry.FaultTarget.CLUSTER);
        return suspects.flatMap(isSuspect ->
                        later.stream().filter(period -> period.faults().stream().anyMatch(isSuspect)))
                .findFirst()
                .orElse(later.getLast())
                .number;
    }
}
