package scripts.lib.steps.resilientproducer;

import java.time.Duration;
import java.util.List;

/**
 * A period in which some partitions acknowledge no record. The gaps exclude the part of a wait that precedes the
 * producer's first acknowledgement.
 */
public record Stall(Phase phase, Duration longestWait, Duration beforeFirstAck, List<Integer> partitions) {

    public enum Phase {
        ONGOING,
        ENDED
    }
}
