package scripts.lib.faults.model;

import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.cli.OperatingSystem;

/** A fault that only {@link NewFaultTest} knows. It is the example for "Add a fault" in scripts/lib/README.md. */
final class HangFault extends NodeFault {
    HangFault() {
        super("hang", Effect.UNRESPONSIVE, Need.EMBEDDED_NODES, Need.NODE_SIGNALS);
    }

    @Override
    protected Injection breakNodes(ClusterSite site, Fault.Request request) throws Exception {
        int node = site.nodeId(request.target());
        ProcessHandle process = new LocalCluster(site.dataDir().orElseThrow())
                .node(node)
                .process()
                .orElseThrow();
        return site.breakNode(
                node,
                name,
                () -> OperatingSystem.signal(process, "STOP"),
                () -> OperatingSystem.signal(process, "CONT"));
    }

    @Override
    protected String bundle() {
        return "hang-messages";
    }
}
