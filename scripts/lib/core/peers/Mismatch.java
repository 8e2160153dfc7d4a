package scripts.lib.core.peers;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;
import scripts.lib.core.kafka.ImpactModel;

/**
 * A connection that would fail if the peer became the active controller, or the leader of one of the node's partitions.
 *
 * @param reason a clause such as "uses the listener B, which node 3 doesn't offer"
 */
public record Mismatch(int node, int peer, boolean isToController, String reason) {
    public static ImpactModel.LinkFaults addTo(ImpactModel.LinkFaults links, List<Mismatch> mismatches) {
        return new ImpactModel.LinkFaults(
                links.cut(), links.slow(), linksOf(mismatches, true), linksOf(mismatches, false));
    }

    private static Set<ImpactModel.Link> linksOf(List<Mismatch> mismatches, boolean toController) {
        return mismatches.stream()
                .filter(mismatch -> mismatch.isToController == toController)
                .map(mismatch -> new ImpactModel.Link(mismatch.node, mismatch.peer))
                .collect(toSet());
    }

    public String describe() {
        return "node " + node + " " + reason;
    }
}
