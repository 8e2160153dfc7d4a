package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import scripts.lib.core.util.OffsetRanges;

/** What a group has committed past in a topic, as witnesses saw it. @param partitions by number */
public record CommittedOffsets(String group, String topic, Map<Integer, OffsetRanges> partitions) {
    /** Returns those of all groups in ledgers of witnesses, of topics that count. */
    public static List<CommittedOffsets> read(List<File> ledgers, TopicFilter topics) throws IOException {
        return ConsumerLedger.read(ledgers).committed().stream()
                .filter(committed -> topics.include(committed.topic) && !committed.partitions.isEmpty())
                .map(committed -> new CommittedOffsets(committed.group, committed.topic, committed.partitions))
                .toList();
    }
}
