package scripts.lib.experiments.lab;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LinkTarget;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.node.LinkFaultInjector;

/** Runs the scenario actions that partition, delay and heal the links between nodes. */
final class ScenarioLinks {
    /**
     * The network partition that an action created.
     *
     * @param node the first node in the action's target
     */
    record Cut(int node, Set<Link> links) {}

    /** Resolves a node number, a role or a scenario-defined name to a node ID. */
    interface NodeResolver {
        int resolve(String target) throws Exception;
    }

    private final Faults faults;
    private final LabJournal journal;
    private final LabProducer producer;
    private final NodeResolver nodeResolver;

    /** Holds the latencies from before the first link was delayed. It is reset to null when links are healed. */
    private LabLatencies baselineLatencies;

    ScenarioLinks(Faults faults, LabJournal journal, LabProducer producer, NodeResolver nodeResolver) {
        this.faults = faults;
        this.journal = journal;
        this.producer = producer;
        this.nodeResolver = nodeResolver;
    }

    Cut cut(ScenarioAction action, ClusterRoles roles) throws Exception {
        LinkTarget target = LinkTarget.parse(action.target());
        int node = nodeResolver.resolve(target.node());
        Set<Link> links = resolveLinks(node, target, roles);

        faults.touch(node);
        faults.links.cut(links);
        journal.say("done.cut", Link.format(links), Instant.now());
        return new Cut(node, links);
    }

    void slow(ScenarioAction action, ClusterRoles roles) throws Exception {
        LinkTarget target = LinkTarget.parse(action.target());
        int node = nodeResolver.resolve(target.node());
        Set<Link> links = resolveLinks(node, target, roles);

        if (baselineLatencies == null) {
            baselineLatencies = new LabLatencies(producer.takeLatencies()).latest();
        }

        long delayMs = action.duration().toMillis();
        faults.touch(node);
        faults.links.slow(links, (int) delayMs);
        journal.say("done.slow-link", Link.format(links), Instant.now(), delayMs);
    }

    /** Heals the links in the action's target, or all links if the action has no target. */
    void heal(ScenarioAction action, ClusterRoles roles) throws Exception {
        Set<Link> links = faults.links.faultedLinks();
        if (action.target() != null) {
            LinkTarget target = LinkTarget.parse(action.target());
            links.retainAll(resolveLinks(nodeResolver.resolve(target.node()), target, roles));
        }
        heal(links);
    }

    void heal(Set<Link> links) throws Exception {
        if (baselineLatencies != null) {
            String duringDelay = new LabLatencies(producer.takeLatencies()).describe(journal);
            journal.say("slow.latency", baselineLatencies.describe(journal), duringDelay);
            baselineLatencies = null;
        }

        faults.links.heal(links);
        if (links.isEmpty()) {
            journal.say("done.heal-none");
        } else {
            journal.say("done.heal", Link.format(links), Instant.now());
        }
    }

    private Set<Link> resolveLinks(int node, LinkTarget target, ClusterRoles roles) throws Exception {
        Collection<Integer> peers = switch (target.peer()) {
            case "others" -> roles.nodes();
            case "controllers" -> roles.voters();
            default -> List.of(nodeResolver.resolve(target.peer()));
        };

        Set<Link> links = LinkFaultInjector.between(node, peers);
        if (target.isOneWay()) {
            links.removeIf(link -> link.from() != node);
        }
        if (links.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, journal.text("links.same", node));
        }
        return links;
    }
}
