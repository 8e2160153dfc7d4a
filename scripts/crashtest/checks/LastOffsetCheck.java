package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;

/** Recognizes an application that commits the offset of the last record that it has handled, instead of the next. */
final class LastOffsetCheck {
    /** A timer's commit can stop one record short by chance. */
    private static final int MIN_SHORT_COMMITS = 2;

    private record Place(String partition, long offset) {}

    private final InputTable inputs;
    private final Map<String, Long> lastDelivered = new TreeMap<>();
    private final Map<String, Long> committed = new HashMap<>();

    /** A new process began to fetch at each of these committed offsets. */
    private final Set<Place> resumptions = new HashSet<>();

    private final BitSet inputsInOutput = new BitSet();
    private long outputs;

    /** Is true once the input had drained while every commit was one short. */
    private boolean hasRested;

    /** A record that was the last of its partition at such a time, and whose output had appeared. */
    private Optional<Integer> handledAtRest = Optional.empty();

    /** A fault can cause a correct commit from other code, such as that for a shutdown. */
    private boolean wasShortBeforeFault;

    private boolean hasPassedLastRecord;
    private int shortCommits;

    private LastOffsetCheck(History history) {
        inputs = history.inputs;
        history.replay((entry, period) -> add(entry));
    }

    /** @param repeated the input records that have duplicates */
    static Optional<Warning> find(History history, List<Integer> repeated) {
        return findShortCommits(history)
                .flatMap(check -> check.handledAtRest.map(input -> check.warn(input, repeated)));
    }

    /** An application that holds its last records back has the same commits, and so has its reference run. */
    static List<Finding> checkLastRecords(History history) {
        if (history.header.compare() == Compare.IDS
                || findShortCommits(history)
                        .filter(check -> check.handledAtRest.isEmpty())
                        .isEmpty()) {
            return List.of();
        }
        return List.of(
                new Finding.Doubt("The application never committed the last record of a partition, and its output"
                        + " doesn't show whether it handled that record. Either it commits the last record's offset"
                        + " instead of the next one, or it holds each record back until another one arrives."));
    }

    private static Optional<LastOffsetCheck> findShortCommits(History history) {
        if (history.hasHttpInput()
                || history.all(Entry.PeriodEnd.class).stream()
                        .limit(1)
                        .anyMatch(end -> coversLastInput(history, end))) {
            return Optional.empty();
        }
        return Optional.of(new LastOffsetCheck(history))
                .filter(check -> check.wasShortBeforeFault || check.isAlwaysShort());
    }

    private boolean isAlwaysShort() {
        return hasRested && !hasPassedLastRecord && shortCommits >= MIN_SHORT_COMMITS;
    }

    /** This saves reading the history for most applications. */
    private static boolean coversLastInput(History history, Entry.PeriodEnd end) {
        return history.inputs.isCommitted(end.inputs() - 1, end.committed());
    }

    private void add(Entry entry) {
        if (entry instanceof Evidence.Delivery delivery && isMainTopic(delivery.topic())) {
            lastDelivered.merge(delivery.topic() + "-" + delivery.partition(), delivery.last(), Math::max);
        } else if (entry instanceof Entry.Commit commit) {
            addCommit(commit.offsets());
        } else if (entry instanceof Entry.FirstFetch fetch) {
            String partition = fetch.topic() + "-" + fetch.partition();
            if (committed.getOrDefault(partition, -1L) == fetch.offset()) {
                resumptions.add(new Place(partition, fetch.offset()));
            }
        } else if (entry instanceof Entry.Output record && !record.reread()) {
            addOutput(record.input(), 1);
        } else if (entry instanceof Entry.SinkChange line) {
            addOutput(line.input(), line.change());
        } else if (entry instanceof Entry.Fault) {
            wasShortBeforeFault |= isAlwaysShort();
        } else if (entry instanceof Entry.PeriodEnd end) {
            addRest(end.inputs());
        } else if (entry instanceof Entry.End) {
            addRest(inputs.count());
        }
    }

    private void addOutput(int input, int copies) {
        outputs += copies;
        if (input >= 0) {
            inputsInOutput.set(input);
        }
    }

    private void addRest(int fed) {
        if (handledAtRest.isPresent() || !isOneShort()) {
            return;
        }

        // Later on, the duplicates from a fault could make up for the missing records.
        boolean hasOneOutputForEach = !hasRested && inputsInOutput.isEmpty() && outputs == fed;
        hasRested = true;
        handledAtRest = IntStream.range(0, fed)
                .filter(input -> inputs.has(input) && (hasOneOutputForEach || inputsInOutput.get(input)))
                .filter(input -> isLastDelivered(placeOf(input)))
                .boxed()
                .findFirst();
    }

    /** The history doesn't have commits of the offset 0. */
    private boolean isLastDelivered(Place place) {
        return place.offset > 0 && place.offset == lastDelivered.getOrDefault(place.partition, 0L);
    }

    /** A further input topic may be a table, which has no commits. */
    private boolean isMainTopic(String topic) {
        return inputs.has(0) && inputs.partition(0).topic().equals(topic);
    }

    private void addCommit(Map<String, Long> offsets) {
        boolean isShort = false;
        for (String partition : lastDelivered.keySet()) {
            if (offsets.containsKey(partition)) {
                long offset = offsets.get(partition);
                committed.merge(partition, offset, Math::max);
                hasPassedLastRecord |= offset > lastDelivered.get(partition);
                isShort |= offset == lastDelivered.get(partition);
            }
        }
        shortCommits += isShort ? 1 : 0;
    }

    private boolean isOneShort() {
        return shortCommits > 0
                && lastDelivered.entrySet().stream()
                        .allMatch(last -> last.getValue().equals(committed.getOrDefault(last.getKey(), 0L)));
    }

    private Place placeOf(int input) {
        return new Place(inputs.partition(input).toString(), inputs.offset(input));
    }

    private Warning warn(int lastRecord, List<Integer> repeated) {
        List<Integer> resumed = repeated.stream()
                .distinct()
                .filter(input -> resumptions.contains(placeOf(input)))
                .toList();
        return new Warning(
                Warning.Kind.COMMITS_LAST_OFFSET,
                "The application commits the last record's offset instead of the next one.",
                resumed.size(),
                tell(lastRecord, resumed.contains(lastRecord)));
    }

    private Explanation tell(int input, boolean isRepeated) {
        Place place = placeOf(input);
        List<Story.Line> lines = new ArrayList<>(List.of(
                Story.Line.remark(
                        "Kafka delivered the record, at offset " + place.offset + " of " + place.partition + "."),
                Story.Line.remark(
                        "The application committed offset " + place.offset + ", and not " + (place.offset + 1) + ".")));
        if (isRepeated) {
            lines.add(Story.Line.remark("A new process resumed at that offset, and repeated the record."));
        }

        Story story = new Story(
                input,
                "ID " + inputs.id(input) + " stayed uncommitted as long as it was the last record of its partition.",
                "",
                lines,
                new Story.Signature(Set.of(Mechanism.REPEATED_WORK), Optional.empty()));
        return Explanation.of(
                story,
                "A committed offset names the next record to read, so every restart or rebalance repeats the last"
                        + " record of each partition. Commit the record's offset plus one.");
    }
}
