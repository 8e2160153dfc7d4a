package scripts.lib.faults.model;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import scripts.lib.cluster.network.Link;

/**
 * The faults on the links between nodes: {@code cut 1 from others} and {@code slow 1-2 by 200ms}. They last until the
 * scenario heals them, and emit a {@code link} event for each link, with the keyword as its state.
 */
public final class NetworkFault extends Fault {
    public static final Fault CUT = new NetworkFault("cut", "cut", Effect.PARTITION);
    public static final Fault SLOW_LINK = new NetworkFault("slow-link", "slow", Effect.SLOWDOWN);

    private final boolean isDelay;

    private NetworkFault(String name, String keyword, Effect effect) {
        super(name, keyword, effect, Need.EMBEDDED_NODES, Need.LINKS);
        isDelay = effect == Effect.SLOWDOWN;
    }

    @Override
    public boolean claims(ScenarioLine line) {
        return isDelay && line.hasRemaining("by");
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        Fault.Request request = Fault.Request.of(this, NodeSyntax.parseLink(line));
        if (!isDelay) {
            return NodeSyntax.parseModifiers(line, request);
        }

        String token = line.take("a link and 'by DURATION'");
        if (!token.equals("by")) {
            throw line.error("'" + token + "' isn't expected here. Put 'by DURATION' after the link.");
        }
        return request.withDuration(line.takeDurationAfter("by"));
    }

    @Override
    public List<String> nodesOf(Fault.Request request) {
        LinkTarget link = LinkTarget.parse(request.target());
        return List.of(link.node(), link.peer());
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        // A role is resolved only once, because the fault may move it to another node.
        ClusterSite cluster = site.require(ClusterSite.class);
        LinkTarget target = LinkTarget.parse(request.target());
        int node = cluster.nodeId(target.node());
        Set<Link> links = cluster.links(new LinkTarget(String.valueOf(node), target.peer(), target.isOneWay()));

        long startNanos = System.nanoTime();
        if (isDelay) {
            cluster.delayLinks(links, request.duration());
        } else {
            cluster.cutLinks(links);
        }

        List<Object> report = List.of(Link.format(links), Instant.now(), delayMs(request));
        return new Injection(List.of(node), startNanos, List.of(report))
                .lastingAs(ActiveFault.of(
                        () -> links.stream().anyMatch(cluster::hasFault), () -> cluster.healLinks(links)));
    }

    private long delayMs(Fault.Request request) {
        return isDelay ? request.duration().toMillis() : 0;
    }

    @Override
    public Injection perform(FaultSite site, Fault.Request request) throws Exception {
        Injection injection = super.perform(site, request);
        if (!isDelay && request.duration() != null) {
            site.watchFor(request.duration());
            injection.lasting().orElseThrow().revert();
            site.endChange();
        }
        return injection;
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        LinkTarget link = LinkTarget.parse(request.target());
        String part = link.isOneWay() && !isDelay ? "one-way-title" : "title";
        return text(
                texts.words(),
                part,
                texts.describeNode(link.node()),
                texts.describeNode(link.peer()),
                delayMs(request));
    }
}
