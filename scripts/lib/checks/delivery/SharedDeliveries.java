package scripts.lib.checks.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import scripts.lib.checks.delivery.ConsumerLedger.Consumer;
import scripts.lib.checks.delivery.ConsumerLedger.GroupCommits;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/** Finds the committed offsets of a partition whose deliveries may all have gone to consumers outside the group. */
record SharedDeliveries(ConsumerLedger ledger, GroupCommits commits, int partition) {
    OffsetRanges unattributed() {
        OffsetRanges offsets = new OffsetRanges();
        offsets.addAll(commits.unattributed.getOrDefault(partition, new OffsetRanges()));

        // If the group's own client IDs read the partition, a client without any group is unlikely to read for it.
        if (ledger.consumers.stream().anyMatch(this::isOwnReader)) {
            OffsetRanges own = new OffsetRanges();
            ledger.deliveries(commits, partition, this::isOwnReader).forEach(own::add);
            offsets.addAll(committed().without(own));
        }

        offsets.addAll(committed().without(committed().without(deliveredTooRarely())));
        return offsets;
    }

    private OffsetRanges committed() {
        return commits.confirmed.get(partition);
    }

    private boolean isOwnReader(Consumer consumer) {
        return consumer.groups().contains(commits.group)
                && !consumer.deliveredRanges(commits.topic, commits.topicId, partition)
                        .isEmpty();
    }

    /** Each group that committed past an offset needs its own delivery of that offset. */
    private OffsetRanges deliveredTooRarely() {
        List<GroupCommits> groups = groupsWithSameClientId();
        List<Range> needed = new ArrayList<>();
        groups.forEach(group -> needed.addAll(ranges(group.confirmed.get(partition))));
        List<Range> delivered = ledger.deliveries(
                commits, partition, consumer -> groups.stream().anyMatch(group -> consumer.mayReadFor(group.group)));

        NavigableMap<Long, Integer> changes = new TreeMap<>();
        needed.forEach(range -> addChanges(changes, range, -1));
        delivered.forEach(range -> addChanges(changes, range, 1));

        OffsetRanges offsets = new OffsetRanges();
        int surplus = 0;
        for (Map.Entry<Long, Integer> change : changes.entrySet()) {
            surplus += change.getValue();
            if (surplus < 0) {
                offsets.add(new Range(change.getKey(), changes.higherKey(change.getKey()) - 1));
            }
        }
        return offsets;
    }

    private List<GroupCommits> groupsWithSameClientId() {
        return ledger.commits().stream()
                .filter(other ->
                        other.isAbout(commits.topic, commits.topicId) && other.confirmed.containsKey(partition))
                .filter(other -> ledger.consumers.stream()
                        .anyMatch(consumer -> consumer.groups().contains(other.group) && isOwnReader(consumer)))
                .toList();
    }

    private static void addChanges(Map<Long, Integer> changes, Range range, int change) {
        changes.merge(range.first(), change, Integer::sum);
        changes.merge(range.last() + 1, -change, Integer::sum);
    }

    private static List<Range> ranges(OffsetRanges offsets) {
        List<Range> ranges = new ArrayList<>();
        Range range = offsets.firstBetween(0, Long.MAX_VALUE);
        while (range != null) {
            ranges.add(range);
            range = offsets.firstBetween(range.last() + 1, Long.MAX_VALUE);
        }
        return ranges;
    }
}
