package scripts.lib.crashtest.checks;

import java.util.EnumSet;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.crashtest.story.Mechanism;

/**
 * Consecutive offsets of one input partition.
 *
 * @param index is that of the first record
 */
record OffsetRange(int index, TopicPartition partition, long first, long last) {
    Reason because(String text, Mechanism mechanism, Mechanism... alternatives) {
        return new Reason(index, text, EnumSet.of(mechanism, alternatives));
    }

    String offsets() {
        return first == last ? "offset " + first : "offsets " + first + " to " + last;
    }

    String pronoun() {
        return first == last ? "it" : "them";
    }

    @Override
    public String toString() {
        return offsets() + " of " + partition;
    }
}
