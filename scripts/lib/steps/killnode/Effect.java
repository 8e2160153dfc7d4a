package scripts.lib.steps.killnode;

import java.util.List;

/** A predicted effect. The key and the arguments allow a caller to translate the sentence. */
public record Effect(Risk risk, String sentence, String key, List<?> arguments) {
    /** The key of the sentence that says what only health would check. */
    public static final String ASSUMPTION = "assumption";

    static final String QUORUM_DENIED = "The quorum is unknown, because the principal needs DESCRIBE on the cluster.";

    static Effect note(String key, String sentence, Object... arguments) {
        return new Effect(Risk.NONE, sentence, key, List.of(arguments));
    }

    static Effect harm(String key, String sentence, Object... arguments) {
        return new Effect(Risk.HARM, sentence, key, List.of(arguments));
    }

    static Effect unknown(String reason) {
        return harm("unknown", "The impact on partitions is unknown (" + reason + ").", reason);
    }

    boolean isHarmful() {
        return risk == Risk.OFFLINE || risk == Risk.HARM;
    }

    boolean stopsWrites() {
        return risk == Risk.OFFLINE || risk == Risk.UNDER_MIN_ISR;
    }

    public enum Risk {
        NONE,
        UNDER_MIN_ISR,
        OFFLINE,
        /** The quorum is at risk, or harm can't be ruled out. */
        HARM
    }
}
