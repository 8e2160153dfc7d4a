package scripts.lib.core.events;

import java.util.List;

/**
 * The {@code leader} event: a partition was observed for the first time, or its leader, epoch or ISR has changed.
 *
 * @param leader the ID of the leader, or -1 if there is none
 * @param leaderEpoch the leader epoch, or {@link #UNKNOWN_EPOCH}
 * @param first true if the time of the change is unknown, and null otherwise
 * @param unseenMs how long ago the previous state was last seen
 */
public record LeaderEvent(
        String topic,
        int partition,
        int leader,
        int leaderEpoch,
        List<Integer> isr,
        List<Integer> replicas,
        Boolean first,
        Long unseenMs) {
    public static final int UNKNOWN_EPOCH = -1;
}
