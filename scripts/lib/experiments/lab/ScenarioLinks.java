package scripts.lib.experiments.lab;

import java.time.Instant;
import java.util.*;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LinkTarget;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.node.LinkFaultInjector;

/** The steps of a scenario that cut, slow and heal links between nodes. */
final class ScenarioLinks {
    /** What a step has cut. @param node the one that it names first */
    record Cut(int node, Set<Link> links) {}

    /** Finds the node that a word stands for. */
    interface Nodes {
        int id(String target) throws Exception;
    }

    private final Faults faults;
    private final LabJournal journal;
    private final LabProducer producer;
    private final Nodes nodes;
    /** The latencies before a link was slow; null while none is. */
    private LabLatencies before;

    ScenarioLinks(Faults faults, LabJournal journal, LabProducer producer, Nodes nodes) {
        this.faults = faults;
        this.journal = journal;
        this.producer = producer;
        this.nodes = nodes;
    }

    Cut cut(ScenarioAction action, ClusterRoles roles) throws Exception {
        LinkTarget target = LinkTarget.of(action.target());
        int node = nodes.id(target.node());
        Set<Link> links = links(node, target, roles);
        faults.touch(node);
        faults.links.cut(links);
        journal.say("done.cut", Link.names(links), Instant.now());
        return new Cut(node, links);
    }

    void slow(ScenarioAction action, ClusterRoles roles) throws Exception {
        LinkTarget target = LinkTarget.of(action.target());
        int node = nodes.id(target.node());
        Set<Link> links = links(node, target, roles);
        if (before == null) {
            before = new LabLatencies(producer.takeLatencies()).latest();
        }
        faults.touch(node);
        faults.links.slow(links, (int) action.time().toMillis());
        journal.say(
                "done.slow-link",
                Link.names(links),
                Instant.now(),
                action.time().toMillis());
    }

    /** Makes the links whole that a step names, or all. */
    void heal(ScenarioAction action, ClusterRoles roles) throws Exception {
        Set<Link> links = faults.links.broken();
        if (action.target() != null) {
            LinkTarget target = LinkTarget.of(action.target());
            links.retainAll(links(nodes.id(target.node()), target, roles));
        }
        heal(links);
    }

    void heal(Set<Link> links) throws Exception {
        if (before != null) {
            String during = new LabLatencies(producer.takeLatencies()).spread(journal);
            journal.say("slow.latency", before.spread(journal), during);
            before = null;
        }
        faults.links.heal(links);
        if (links.isEmpty()) {
            journal.say("done.heal-none");
        } else {
            journal.say("done.heal", Link.names(links), Instant.now());
        }
    }

    private Set<Link> links(int node, LinkTarget target, ClusterRoles roles) throws Exception {
        Collection<Integer> others = switch (target.other()) {
            case "others" -> roles.nodes();
            case "controllers" -> roles.voters();
            default -> List.of(nodes.id(target.other()));
        };
        Set<Link> links = LinkFaultInjector.between(node, others);
        if (target.isOneWay()) {
            links.removeIf(link -> link.from() != node);
        }
        if (links.isEmpty()) {
            throw new Cli.Exit(2, journal.text("links.same", node));
        }
        return links;
    }
}
