package scripts.lib.faults.node;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** Cuts, delays and heals the links between the nodes of an experiment's cluster, and tracks the faulted links. */
public final class LinkFaultInjector {
    private final ExperimentCluster cluster;
    private final Set<Link> cutLinks = Collections.synchronizedSet(new TreeSet<>());
    private final Set<Link> slowLinks = Collections.synchronizedSet(new TreeSet<>());

    LinkFaultInjector(ExperimentCluster cluster) {
        this.cluster = cluster;
    }

    public void cut(Set<Link> links) throws Exception {
        cutLinks.addAll(links);
        slowLinks.removeAll(links);
        changeRules(rules -> rules.cut(links));
    }

    /** Delays every request on these links, which adds {@code delayMs} to each round trip. */
    public void slow(Set<Link> links, int delayMs) throws Exception {
        slowLinks.addAll(links);
        changeRules(rules -> rules.slow(links, delayMs));
        cutLinks.removeAll(links);
    }

    public void heal(Set<Link> links) throws Exception {
        if (links.isEmpty()) {
            return;
        }

        changeRules(rules -> rules.heal(links));
        cutLinks.removeAll(links);
        slowLinks.removeAll(links);
    }

    private void changeRules(UnaryOperator<LinkRules> change) throws Exception {
        // Scenarios with link faults run only on an embedded cluster, which always has a data directory.
        Path dataDir = cluster.dataDir().orElseThrow();
        Cli.Common common = cluster.connection("cluster", cluster.err(), cluster.common.listener);
        new ClusterLinks(dataDir).change(change, common);
    }

    /** Returns the links that are cut or slow. */
    public Set<Link> faultedLinks() {
        // Unlike iteration, toArray() holds the lock of a synchronized set.
        Set<Link> links = new TreeSet<>(List.of(cutLinks.toArray(Link[]::new)));
        links.addAll(List.of(slowLinks.toArray(Link[]::new)));
        return links;
    }

    /** Returns the nodes whose links are all cut. The rest of the cluster treats these nodes as dead. */
    Set<Integer> isolatedNodes() {
        List<Integer> nodes = cluster.roles().nodes();
        return nodes.stream()
                .filter(node -> nodes.size() > 1 && cutLinks.containsAll(between(node, nodes)))
                .collect(Collectors.toSet());
    }

    /** Returns the links in both directions between a node and each of its peers. */
    public static Set<Link> between(int node, Collection<Integer> peers) {
        Set<Link> links = new TreeSet<>();
        for (int peer : peers) {
            if (peer != node) {
                links.add(new Link(node, peer));
                links.add(new Link(peer, node));
            }
        }
        return links;
    }
}
