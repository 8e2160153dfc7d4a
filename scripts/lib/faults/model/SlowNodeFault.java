package scripts.lib.faults.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Slows a node down with short pauses. A replication throttle wouldn't work, because it spares in-sync replicas. */
public final class SlowNodeFault extends Fault {
    public static final Fault SLOW_NODE = new SlowNodeFault();

    /** The pause is shorter than even the fast session timeout, so the node is never fenced. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration REST = Duration.ofMillis(250);

    private SlowNodeFault() {
        super("slow", Effect.SLOWDOWN, Need.NODE_SIGNALS);
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        Fault.Request request = NodeFault.parseNode(this, line);
        if (request.duration() == null) {
            throw line.error("'" + line.keyword + "' needs a duration. Add 'for DURATION'.");
        }
        return request;
    }

    @Override
    public List<String> nodesOf(Fault.Request request) {
        return List.of(request.target());
    }

    /** Returns only after the fault has ended. */
    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        ClusterSite cluster = site.require(ClusterSite.class);
        int node = cluster.nodeId(request.target());
        long startNanos = System.nanoTime();
        Instant start = Instant.now();
        int pauses = cluster.pauseRepeatedly(node, PAUSE, REST, request.duration());

        double periodSeconds = PAUSE.plus(REST).toMillis() / 1e3;
        List<Object> report = List.of(cluster.nodeName(node), PAUSE.toMillis() / 1e3, periodSeconds, pauses, start);
        return new Injection(List.of(node), startNanos, List.of(report));
    }

    @Override
    public Injection perform(FaultSite site, Fault.Request request) throws Exception {
        Injection injection = super.perform(site, request);
        site.require(ClusterSite.class).reportSlowdown();
        return injection;
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return text(texts.words(), "title", texts.describeNode(request.target()));
    }

    @Override
    public String command(FaultTexts texts, Fault.Request request) {
        return text(texts.words(), "command");
    }
}
