package scripts.lib.experiments.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.network.Link;
import scripts.lib.faults.model.ClusterSite;
import scripts.lib.faults.model.FaultTask;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.LinkTarget;
import scripts.lib.faults.node.Faults;

/** Performs the operations on an experiment's nodes and links, and reports their effects in the journal. */
final class ExperimentSite implements ClusterSite {
    private final Rig rig;
    private final Faults faults;
    private final LabJournal journal;
    private final ScenarioNodes nodes;
    private final Slowdowns slowdowns;
    private final Consumer<String> onSlowdown;

    /** @param onSlowdown receives the explanation of a slow node's effect */
    ExperimentSite(Rig rig, ScenarioNodes nodes, Consumer<String> onSlowdown) {
        this.rig = rig;
        this.nodes = nodes;
        this.onSlowdown = onSlowdown;
        slowdowns = new Slowdowns(rig);
        faults = rig.faults();
        journal = rig.journal();
    }

    @Override
    public Optional<Path> dataDir() {
        return rig.cluster().dataDir();
    }

    @Override
    public int nodeId(String target) throws Exception {
        return nodes.ids(target).get(0);
    }

    @Override
    public String nodeName(int node) throws Exception {
        return faults.node(node).name();
    }

    @Override
    public Injection signalNodes(String target, Signal signal) throws Exception {
        return faults.signal(nodes.killTarget(target), signal);
    }

    @Override
    public Injection powerOff(String target, boolean isTorn) throws Exception {
        return faults.powerOff(nodes.killTarget(target), isTorn);
    }

    @Override
    public int pauseRepeatedly(int node, Duration pause, Duration rest, Duration total) throws Exception {
        slowdowns.begin();
        return faults.pauseRepeatedly(node, pause, rest, total, slowdowns::sampleIsr);
    }

    @Override
    public Injection breakNode(int node, String mode, FaultTask inject, FaultTask revert) throws Exception {
        return faults.breakNode(node, mode, inject, revert);
    }

    @Override
    public Injection endNode(int node, String mode, FaultTask inject) throws Exception {
        return faults.endNode(node, mode, inject);
    }

    @Override
    public void startNodes(List<Integer> ids) throws Exception {
        startNodes(rig, ids);
    }

    /** Reverts the faults on nodes, and reports for each node whether it had one. */
    static void startNodes(Rig rig, List<Integer> ids) throws Exception {
        rig.faults().restore(ids, restored -> {
            for (int id : ids) {
                if (!rig.faults().broken().contains(id)) {
                    rig.journal().say(restored.contains(id) ? "done.start" : "done.start-none", NodeSpec.name(id));
                }
            }
        });
    }

    @Override
    public void cutLinks(Set<Link> links) throws Exception {
        faults.links.cut(links);
    }

    @Override
    public void delayLinks(Set<Link> links, Duration delay) throws Exception {
        slowdowns.beginOnLinks();
        faults.links.slow(links, (int) delay.toMillis());
    }

    @Override
    public void healLinks(Set<Link> links) throws Exception {
        slowdowns.reportOnLinks();
        faults.links.heal(links);
        if (links.isEmpty()) {
            journal.say("done.heal-none");
        } else {
            journal.say("done.heal", Link.format(links), Instant.now());
        }
    }

    @Override
    public Set<Link> links(LinkTarget target) throws Exception {
        int node = nodeId(target.node());
        faults.touch(node);
        return nodes.links(node, target);
    }

    @Override
    public boolean hasMajority() {
        return faults.hasMajority();
    }

    @Override
    public boolean isBroken(int node) {
        return faults.broken().contains(node);
    }

    @Override
    public boolean hasFault(Link link) {
        return faults.links.faultedLinks().contains(link);
    }

    @Override
    public void reportSlowdown() {
        onSlowdown.accept(slowdowns.report());
    }
}
