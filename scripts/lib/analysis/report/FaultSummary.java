package scripts.lib.analysis.report;

import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Describes a run's faults: the cluster's state after each one, their total number, and whether nodes recovered. */
final class FaultSummary {
    /** Faults that follow within this time count toward the state after the first fault. */
    private static final long SIMULTANEOUS_US = 1_000_000;

    private final RunModel run;
    private final ReportTranslator translator;

    FaultSummary(RunModel run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
    }

    /**
     * Describes the cluster's state during a fault's longest stall, for example "when 1 of 3 nodes was down". If other
     * faults overlapped with the stall, it names every node that was affected.
     */
    String describeState(Outage outage) {
        Outage.Fault fault = outage.fault();
        Gap stall = outage.worst();
        List<InjectedFault> active = stall == null
                ? List.of()
                : run.timeline.activeBetween(Event.micros(stall.from()), Event.micros(stall.to()));
        boolean hasLinks = fault.first().links() != null;
        if (active.stream().allMatch(other -> !hasLinks && fault.nodes().contains(other.node()))) {
            return describeStateAfter(fault);
        }

        String nodes = nameNodes(active);
        return hasLinks ? describeStateAfter(fault) + ", " + nodes : nodes;
    }

    private String nameNodes(List<InjectedFault> faults) {
        List<String> ids = faults.stream()
                .map(InjectedFault::node)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .toList();
        String last = ids.getLast();
        String names = ids.size() == 1
                ? translator.translate("web.answer.node", last)
                : translator.translate("impact.nodes", String.join(", ", ids.subList(0, ids.size() - 1)), last);

        return faults.stream().allMatch(InjectedFault::endsProcess)
                ? translator.translate("impact.named-down", ids.size(), names)
                : translator.translate("impact.named-faulted", ids.size(), names);
    }

    private String describeStateAfter(Outage.Fault fault) {
        InjectedFault first = fault.first();
        if (first.isPartition()) {
            return translator.translate("impact.partition");
        }
        if (first.links() != null) {
            return translator.translate("impact.slow-links", fault.delayMs());
        }

        // A scenario may start the nodes again within that time.
        long completedUs = Event.micros(fault.completed());
        long faulted = Math.max(
                run.timeline.activeAt(completedUs).size(),
                run.timeline.activeAt(completedUs + SIMULTANEOUS_US).size());
        if (!(run.setup.get("nodes") instanceof Number total)) {
            return translator.translate("impact.nodes-faulted", faulted);
        }

        boolean isUnresponsive = first.kind().isPresent() && !first.endsProcess();
        return isUnresponsive
                ? translator.translate("impact.nodes-unresponsive", faulted, total)
                : translator.translate("impact.nodes-down", faulted, total);
    }

    /** Summarizes the node faults. A run without any gets a summary of its link faults or, lastly, consumer faults. */
    Optional<StatusLine> statusLine() {
        List<Outage> outages = run.outages();
        List<InjectedFault> nodeFaults = run.timeline.nodeFaults();
        if (!nodeFaults.isEmpty()) {
            return Optional.of(summarizeNodeFaults(nodeFaults, outages));
        }
        if (!outages.isEmpty()) {
            return Optional.of(new StatusLine(Severity.NONE, describeLinkFaults(outages)));
        }

        List<ConsumerGroups.Fault> consumerFaults = run.consumers.faults();
        if (!consumerFaults.isEmpty()) {
            return Optional.of(new StatusLine(Severity.NONE, describeConsumerFaults(consumerFaults)));
        }
        return Optional.empty();
    }

    private String describeConsumerFaults(List<ConsumerGroups.Fault> faults) {
        int total = faults.size();
        List<Fault> kinds =
                faults.stream().map(ConsumerGroups.Fault::kind).distinct().toList();
        String label = kinds.size() == 1
                ? kinds.get(0).text(translator.messages, "summary", total)
                : translator.translate("faults.mixed-consumers", total);
        return translator.number(total) + " " + label;
    }

    private String describeLinkFaults(List<Outage> outages) {
        int total = outages.size();
        InjectedFault first = outages.get(0).fault().first();
        String label = total > 1
                ? translator.translate("faults.network", total)
                : first.text(translator.messages, "summary", total).orElse("");
        return translator.number(total) + " " + label;
    }

    private StatusLine summarizeNodeFaults(List<InjectedFault> faults, List<Outage> outages) {
        long faulted = faults.stream().map(InjectedFault::node).distinct().count();
        long restored = faulted - run.timeline.activeAt(FaultTimeline.NEVER).size();
        String text = describeNodeFaults(faults, faulted) + describeRecovery(faulted, restored);

        boolean isInSync = restored == faulted
                && !outages.isEmpty()
                && outages.stream().allMatch(outage -> outage.moments().inSync() != null);
        return isInSync
                ? new StatusLine(Severity.PASS, text + translator.translate("faults.in-sync"))
                : new StatusLine(Severity.NONE, text);
    }

    private String describeNodeFaults(List<InjectedFault> faults, long nodes) {
        int total = faults.size();
        boolean areAllControllers = faults.stream().allMatch(fault -> run.controllersOnly.contains(fault.node()));
        if (total > nodes) {
            String label = areAllControllers
                    ? translator.translate("faults.on-controllers", total, nodes)
                    : translator.translate("faults.on-nodes", total, nodes);
            return translator.number(total) + " " + label;
        }

        String noun = areAllControllers
                ? translator.translate("faults.controllers", nodes)
                : translator.translate("faults.nodes", nodes);
        boolean isOneMode = faults.stream().map(InjectedFault::mode).distinct().count() == 1;

        // The English texts ignore the node count, but translations need it to inflect the verb.
        String label = faults.get(0)
                .text(translator.messages, "summary", nodes)
                .filter(verb -> isOneMode)
                .map(verb -> noun + " " + verb)
                .orElse(translator.translate("faults.disrupted", nodes, noun));
        return translator.number(nodes) + " " + label;
    }

    private String describeRecovery(long faulted, long restored) {
        if (restored == 0) {
            return translator.translate("faults.not-restored", faulted);
        }
        if (restored < faulted) {
            return translator.translate("faults.some-restored", restored);
        }
        if (faulted == 1) {
            return translator.translate("faults.restored");
        }
        return faulted == 2
                ? translator.translate("faults.both-restored")
                : translator.translate("faults.all-restored");
    }
}
