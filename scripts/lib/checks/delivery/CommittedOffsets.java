package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import scripts.lib.core.util.OffsetRanges;

/**
 * The offsets that a group committed past in one topic, as recorded by the witness proxy.
 *
 * @param topicId distinguishes the topic from deleted topics with the same name, or is null if it is unknown
 * @param partitions the offsets, by partition number
 * @param incomplete the reasons why the group may have committed past other offsets too
 * @param resumeOffsets the committed offsets that consumers fetched, by partition number
 * @param commitTimesMs when the program sent its first commits, for any group and topic
 */
public record CommittedOffsets(
        String group,
        String topic,
        String topicId,
        Map<Integer, OffsetRanges> partitions,
        List<String> incomplete,
        Map<Integer, NavigableSet<Long>> resumeOffsets,
        NavigableSet<Long> commitTimesMs) {
    public CommittedOffsets(String group, String topic, Map<Integer, OffsetRanges> partitions) {
        this(group, topic, null, partitions, List.of(), Map.of(), new TreeSet<>());
    }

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
        List<String> incomplete = commits.failedLookups.stream()
                .map(ConsumerLedger.FailedLookup::describe)
                .toList();
        return new CommittedOffsets(
                commits.group,
                commits.topic,
                commits.topicId,
                commits.confirmed,
                incomplete,
                commits.resumeOffsets,
                ledger.commitTimesMs);
    }
}
