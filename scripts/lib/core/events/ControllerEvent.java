package scripts.lib.core.events;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The {@code controller} event: the active controller was observed or has changed. Only find-controller fills in the
 * four lists.
 *
 * @param controller the ID of the active controller, or -1 if there is none
 * @param epoch the quorum's leader epoch, or null if it is unknown
 * @param at when the request was sent that revealed the controller; it approximates the time of the election
 * @param answering the voters that responded, if there is no active controller
 * @param silent the voters that didn't respond, if there is no active controller
 * @param clusterId the ID of the cluster, which only watch-leaders fills in
 * @param unseenMs how long ago the node was last known not to be the active controller, or null
 */
public record ControllerEvent(
        int controller,
        Long epoch,
        Instant at,
        List<Map<String, Object>> voters,
        List<Map<String, Object>> observers,
        List<Integer> answering,
        List<Integer> silent,
        String clusterId,
        Long unseenMs) {
    public ControllerEvent(int controller, Long epoch, Instant at, String clusterId, Long unseenMs) {
        this(controller, epoch, at, null, null, null, null, clusterId, unseenMs);
    }
}
