package scripts.lib.faults.model;

import java.time.Instant;
import java.util.List;
import scripts.lib.cluster.network.Link;

/** The faults on the links between nodes. They emit a {@code link} event for each link, with the keyword as state. */
public final class NetworkFault extends Fault {
    public static final Fault CUT = new NetworkFault("cut", "cut", Target.LINKS, Effect.PARTITION);
    public static final Fault SLOW_LINK =
            new NetworkFault("slow-link", "slow", Target.LINKS_WITH_DELAY, Effect.SLOWDOWN);

    private final String keyword;

    private NetworkFault(String name, String keyword, Target target, Effect effect) {
        super(name, target, effect, Need.EMBEDDED_NODES, Need.LINKS);
        this.keyword = keyword;
    }

    @Override
    public String keyword() {
        return keyword;
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        long startNanos = System.nanoTime();
        long delayMs = 0;
        if (target == Target.LINKS_WITH_DELAY) {
            delayMs = request.duration().toMillis();
            site.delayLinks(request.links(), request.duration());
        } else {
            site.cutLinks(request.links());
        }

        List<Object> report = List.of(Link.format(request.links()), Instant.now(), delayMs);
        return new Injection(List.of(site.nodeId(request.target())), request.links(), startNanos, List.of(report));
    }

    @Override
    public void revert(FaultSite site, Injection injection) throws Exception {
        site.healLinks(injection.links());
    }
}
