package scripts.lib.faults.node;

import java.nio.file.Path;
import java.util.*;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** Cuts and slows links between the nodes of an experiment's cluster, and makes them whole again. */
public final class LinkFaultInjector {
    private final ExperimentCluster cluster;
    private final Set<Link> cuts = Collections.synchronizedSet(new TreeSet<>());
    private final Set<Link> slow = Collections.synchronizedSet(new TreeSet<>());

    LinkFaultInjector(ExperimentCluster cluster) {
        this.cluster = cluster;
    }

    public void cut(Set<Link> links) throws Exception {
        cuts.addAll(links);
        slow.removeAll(links);
        change(rules -> rules.cut(links));
    }

    /** Has the answers to all requests come later. */
    public void slow(Set<Link> links, int delayMs) throws Exception {
        slow.addAll(links);
        change(rules -> rules.slow(links, delayMs));
        cuts.removeAll(links);
    }

    /** Makes links whole again. */
    public void heal(Set<Link> links) throws Exception {
        if (links.isEmpty()) {
            return;
        }
        change(rules -> rules.heal(links));
        cuts.removeAll(links);
        slow.removeAll(links);
    }

    private void change(UnaryOperator<LinkRules> change) throws Exception {
        Path dataDir = cluster.dataDir().orElseThrow(); // a scenario with links runs on no other cluster
        Cli.Common common = cluster.connection("cluster", cluster.err(), cluster.common.listener);
        new ClusterLinks(dataDir).change(change, common);
    }

    /** Returns the links that are cut or slow. */
    public Set<Link> broken() {
        Set<Link> broken = new TreeSet<>(List.of(cuts.toArray(Link[]::new)));
        broken.addAll(List.of(slow.toArray(Link[]::new)));
        return broken;
    }

    /** Returns the nodes that are cut off from all others, which go on without them as if they were dead. */
    Set<Integer> isolated() {
        List<Integer> nodes = cluster.roles().nodes();
        return nodes.stream()
                .filter(node -> nodes.size() > 1 && cuts.containsAll(between(node, nodes)))
                .collect(Collectors.toSet());
    }

    /** Returns the links between a node and others, in both directions. */
    public static Set<Link> between(int node, Collection<Integer> others) {
        Set<Link> links = new TreeSet<>();
        for (int other : others) {
            if (other != node) {
                links.addAll(List.of(new Link(node, other), new Link(other, node)));
            }
        }
        return links;
    }
}
