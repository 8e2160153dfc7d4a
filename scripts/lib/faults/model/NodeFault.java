package scripts.lib.faults.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The faults on a node that last until the scenario starts it again: {@code kill controller as first for 5s}. Each
 * emits a {@code fault} event with its name.
 */
public abstract class NodeFault extends Fault {
    private static final String TARGET_HINT = "a node ID, controller, random, leader:TOPIC-PARTITION,"
            + " follower:TOPIC-PARTITION, coordinator:GROUP, or a name defined earlier with 'as'";

    protected NodeFault(String name, Effect effect, Need... needs) {
        super(name, effect, needs);
    }

    /** Breaks the nodes that the request's target stands for. */
    protected abstract Injection breakNodes(ClusterSite cluster, Fault.Request request) throws Exception;

    static Fault.Request parseNode(Fault fault, ScenarioLine line) {
        String target = NodeSyntax.parseNode(line, TARGET_HINT, NodeSyntax.NODE_REGEX + "|" + NodeSyntax.ROLE_REGEX);
        return NodeSyntax.parseModifiers(line, Fault.Request.of(fault, target));
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        return parseNode(this, line);
    }

    @Override
    public List<String> nodesOf(Fault.Request request) {
        return List.of(request.target());
    }

    @Override
    public final Injection inject(FaultSite site, Fault.Request request) throws Exception {
        ClusterSite cluster = site.require(ClusterSite.class);
        Injection injection = breakNodes(cluster, request);
        return injection.lastingAs(ActiveFault.of(
                () -> injection.nodes().stream().anyMatch(cluster::isBroken),
                () -> cluster.startNodes(injection.nodes())));
    }

    @Override
    public Injection perform(FaultSite site, Fault.Request request) throws Exception {
        ClusterSite cluster = site.require(ClusterSite.class);
        Injection injection = request.target().equals(NodeSyntax.MAJORITY)
                ? injectUntilQuorumIsLost(site, cluster)
                : super.perform(site, request);

        // One call starts the nodes side by side, because one alone may not find a quorum.
        if (request.duration() != null) {
            site.watchFor(request.duration());
            site.beginChange(() -> cluster.startNodes(injection.nodes()));
        }
        return injection;
    }

    private Injection injectUntilQuorumIsLost(FaultSite site, ClusterSite cluster) throws Exception {
        List<Integer> nodes = new ArrayList<>();
        while (cluster.hasMajority()) {
            nodes.addAll(
                    super.perform(site, Fault.Request.of(this, "controller")).nodes());
        }
        return new Injection(nodes, System.nanoTime(), List.of());
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return text(texts.words(), "title", texts.describeNode(request.target()));
    }

    @Override
    public String describeTimeAfter(FaultTexts texts, Fault.Request request, double seconds) {
        return request.duration() == null
                ? text(texts.words(), "after", seconds)
                : texts.words().text("after.start", seconds);
    }
}
