package scripts.lib.faults.model;

import scripts.lib.cluster.embedded.LocalCluster;

/** A fault that only {@link NewFaultTest} knows, and that ends the node's process. */
final class VanishFault extends NodeFault {
    VanishFault() {
        super("vanish", Effect.CRASH, Need.EMBEDDED_NODES);
    }

    @Override
    protected Injection breakNodes(ClusterSite site, Fault.Request request) throws Exception {
        int node = site.nodeId(request.target());
        ProcessHandle process = new LocalCluster(site.dataDir().orElseThrow())
                .node(node)
                .process()
                .orElseThrow();
        return site.endNode(node, name, process::destroyForcibly);
    }

    /** The texts don't matter here, so the fault borrows them. */
    @Override
    protected String messageKey(String part) {
        return part + ".hang";
    }

    @Override
    protected String bundle() {
        return "hang-messages";
    }
}
