package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import scripts.lib.core.util.OffsetRanges;

/**
 * The offsets that a group committed past in one topic, as recorded by the witness proxy.
 *
 * @param partitions the offsets, by partition number
 */
public record CommittedOffsets(String group, String topic, Map<Integer, OffsetRanges> partitions) {
    /** Reads the confirmed commits of all groups from witness ledgers, for the topics that match the filter. */
    public static List<CommittedOffsets> read(List<File> ledgers, TopicFilter topics) throws IOException {
        return ConsumerLedger.read(ledgers).commits().stream()
                .filter(commits -> topics.includes(commits.topic) && !commits.confirmed.isEmpty())
                .map(commits -> new CommittedOffsets(commits.group, commits.topic, commits.confirmed))
                .toList();
    }
}
