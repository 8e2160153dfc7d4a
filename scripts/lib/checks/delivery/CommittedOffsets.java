package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import scripts.lib.core.util.OffsetRanges;

/**
 * The offsets that a group committed past in one topic, as recorded by the witness proxy.
 *
 * @param topicId distinguishes the topic from deleted topics with the same name, or is null if it is unknown
 * @param partitions the offsets, by partition number
 * @param incomplete the reasons why the group may have committed past other offsets too
 * @param resumeOffsets the committed offsets that consumers fetched, by partition number
 * @param redelivered the offsets that the group may have received more than once, by partition number
 * @param otherReaders the share groups, and the other groups that received records of the topic
 * @param commitTimesMs when the program sent its first commits, for any group and topic
 */
public record CommittedOffsets(
        String group,
        String topic,
        String topicId,
        Map<Integer, OffsetRanges> partitions,
        List<String> incomplete,
        Map<Integer, NavigableSet<Long>> resumeOffsets,
        Map<Integer, OffsetRanges> redelivered,
        Set<String> otherReaders,
        NavigableSet<Long> commitTimesMs) {
    /**
     * Reads the confirmed commits of all groups from witness ledgers, for the topics that match the filter. The
     * internal topics of Kafka Streams are left out, unless the filter names them.
     */
    public static List<CommittedOffsets> read(List<File> ledgers, TopicFilter topics) throws IOException {
        ConsumerLedger ledger = ConsumerLedger.read(ledgers);
        return ledger.commits().stream()
                .filter(commits -> topics.includes(commits.topic))
                .filter(commits -> !ledger.isInternal(commits.topic)
                        || topics.explicitTopics().contains(commits.topic))
                .filter(commits -> !commits.confirmed.isEmpty() || !commits.failedLookups.isEmpty())
                .map(commits -> of(commits, ledger))
                .toList();
    }

    private static CommittedOffsets of(ConsumerLedger.GroupCommits commits, ConsumerLedger ledger) {
        List<String> incomplete = new ArrayList<>();
        commits.failedLookups.forEach(lookup -> incomplete.add(lookup.describe()));
        if (hasUnknownStart(commits) && sharesClientId(commits.group, ledger)) {
            incomplete.add("group " + commits.group + " shares its client.id with another group, so the records before"
                    + " its first commit weren't checked (give each group its own client.id)");
        }

        return new CommittedOffsets(
                commits.group,
                commits.topic,
                commits.topicId,
                commits.confirmed,
                incomplete,
                commits.resumeOffsets,
                redelivered(commits, ledger),
                otherReaders(commits, ledger),
                ledger.commitTimesMs);
    }

    /** Returns true if the group had no offset in a partition, and the proxy didn't see where it started to read. */
    private static boolean hasUnknownStart(ConsumerLedger.GroupCommits commits) {
        return commits.resumeOffsets.entrySet().stream()
                .filter(resumed -> resumed.getValue().contains(0L))
                .map(Map.Entry::getKey)
                .filter(partition -> !commits.startOffsets.containsKey(partition))
                .map(commits.confirmed::get)
                .anyMatch(offsets -> offsets != null && offsets.first() > 0);
    }

    private static boolean sharesClientId(String group, ConsumerLedger ledger) {
        return ledger.consumers.stream()
                .map(ConsumerLedger.Consumer::groups)
                .filter(groups -> groups.contains(group))
                .anyMatch(groups -> groups.stream().anyMatch(other -> !other.isEmpty() && !other.equals(group)));
    }

    private static Map<Integer, OffsetRanges> redelivered(ConsumerLedger.GroupCommits commits, ConsumerLedger ledger) {
        Map<Integer, OffsetRanges> redelivered = new TreeMap<>();
        for (int partition : commits.confirmed.keySet()) {
            OffsetRanges seen = new OffsetRanges();
            OffsetRanges again = new OffsetRanges();
            for (var range : ledger.deliveries(commits, partition, consumer -> consumer.mayReadFor(commits.group))) {
                OffsetRanges delivery = new OffsetRanges();
                delivery.add(range);
                again.addAll(delivery.without(delivery.without(seen)));
                seen.add(range);
            }
            if (!again.isEmpty()) {
                redelivered.put(partition, again);
            }
        }
        return redelivered;
    }

    private static Set<String> otherReaders(ConsumerLedger.GroupCommits commits, ConsumerLedger ledger) {
        Set<String> groups = new TreeSet<>();
        ledger.unchecked.stream()
                .filter(traffic -> traffic.getKey().equals("share-group"))
                .forEach(traffic -> groups.add(traffic.getValue()));
        ledger.consumers.stream()
                .filter(consumer -> consumer.topicsWithDeliveries().contains(commits.topic))
                .forEach(consumer -> groups.addAll(consumer.groups()));
        groups.removeIf(group -> group.isEmpty() || group.equals(commits.group));
        return groups;
    }
}
