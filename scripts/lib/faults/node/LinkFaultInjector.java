package scripts.lib.faults.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Session;

/** Cuts, delays and heals the links between the nodes of an experiment's cluster, and tracks the faulted links. */
public final class LinkFaultInjector {
    private final ExperimentCluster cluster;
    private final Set<Link> cutLinks = new ConcurrentSkipListSet<>();
    private final Set<Link> slowLinks = new ConcurrentSkipListSet<>();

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
        Session session = cluster.connection("cluster", cluster.err(), cluster.session.listener());
        new ClusterLinks(dataDir).change(change, session);
    }

    /** Returns the links that are cut or slow. */
    public Set<Link> faultedLinks() {
        Set<Link> links = new TreeSet<>(cutLinks);
        links.addAll(slowLinks);
        return links;
    }

    /** Returns the nodes whose links are all cut. The rest of the cluster treats these nodes as dead. */
    Set<Integer> isolatedNodes() {
        List<Integer> nodes = cluster.roles().nodes();
        return nodes.stream()
                .filter(node -> nodes.size() > 1 && cutLinks.containsAll(Link.between(node, nodes)))
                .collect(Collectors.toSet());
    }
}
