package scripts.lib.steps.killnode;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.kafka.PartitionState;

/** A predicted effect. The key and the arguments allow a caller to translate the sentence. */
public record Effect(Risk risk, String sentence, String key, List<?> arguments, List<StoppedPartition> stopped) {
    static final String QUORUM_DENIED = "The quorum is unknown, because the principal needs DESCRIBE on the cluster.";

    public Effect(Risk risk, String sentence, String key, List<?> arguments) {
        this(risk, sentence, key, arguments, List.of());
    }

    static Effect unknown(String reason) {
        String sentence = "The impact on partitions is unknown (" + reason + ").";
        return new Effect(Risk.HARM, sentence, "unknown", List.of(reason));
    }

    boolean isHarmful() {
        return risk == Risk.OFFLINE || risk == Risk.HARM;
    }

    boolean stopsWrites() {
        return risk == Risk.OFFLINE || risk == Risk.UNDER_MIN_ISR;
    }

    /** A partition that the fault would put into a state that blocks writes. */
    public record StoppedPartition(TopicPartition partition, PartitionState state) {}

    public enum Risk {
        NONE,
        UNDER_MIN_ISR,
        OFFLINE,
        /** The quorum is at risk, or harm can't be ruled out. */
        HARM
    }
}
