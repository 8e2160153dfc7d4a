package scripts.lib.faults.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import scripts.lib.core.cli.Messages;

/** Slows a node down with short pauses. A replication throttle wouldn't work, because it spares in-sync replicas. */
public final class SlowNodeFault extends Fault {
    public static final Fault SLOW_NODE = new SlowNodeFault();

    /** The pause is shorter than even the fast session timeout, so the node is never fenced. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration REST = Duration.ofMillis(250);

    private SlowNodeFault() {
        super("slow", Target.NODE_FOR_DURATION, Effect.SLOWDOWN, Need.NODE_SIGNALS);
    }

    /** Returns only after the fault has ended. */
    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        int node = site.nodeId(request.target());
        long startNanos = System.nanoTime();
        Instant start = Instant.now();
        int pauses = site.pauseRepeatedly(node, PAUSE, REST, request.duration());

        double periodSeconds = PAUSE.plus(REST).toMillis() / 1e3;
        List<Object> report = List.of(site.nodeName(node), PAUSE.toMillis() / 1e3, periodSeconds, pauses, start);
        return new Injection(List.of(node), Set.of(), startNanos, List.of(report));
    }

    @Override
    public String command(Messages language, String arguments) {
        return text(language, "command");
    }
}
