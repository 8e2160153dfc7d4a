package scripts.lib.experiments.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.network.Link;
import scripts.lib.experiments.workload.BuiltInGroup;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.wire.WireFault;

/** Performs the operations of faults on a running experiment, and reports their effects in the journal. */
final class ExperimentSite implements FaultSite {
    private final Rig rig;
    private final Faults faults;
    private final LabJournal journal;
    private final ScenarioNodes nodes;
    private final List<Workload> workloads;
    private final Slowdowns slowdowns;

    ExperimentSite(Rig rig, ScenarioNodes nodes, List<Workload> workloads, Slowdowns slowdowns) {
        this.rig = rig;
        this.nodes = nodes;
        this.workloads = workloads;
        this.slowdowns = slowdowns;
        faults = rig.faults();
        journal = rig.journal();
    }

    @Override
    public Admin admin() {
        return rig.cluster().common.admin();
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
        return faults.signal(target, signal);
    }

    @Override
    public Injection powerOff(String target, boolean isTorn) throws Exception {
        return faults.powerOff(target, isTorn);
    }

    @Override
    public int pauseRepeatedly(int node, Duration pause, Duration rest, Duration total) throws Exception {
        slowdowns.begin();
        return faults.pauseRepeatedly(node, pause, rest, total, slowdowns::sampleIsr);
    }

    @Override
    public Injection breakNode(int node, String mode, Task inject, Task revert) throws Exception {
        return faults.breakNode(node, mode, inject, revert);
    }

    @Override
    public Injection endNode(int node, String mode, Task inject) throws Exception {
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
    public void injectIntoRequests(WireFault fault) throws Exception {
        wireFaultTarget().injectWireFault(fault);
    }

    Workload wireFaultTarget() {
        return workloads.stream()
                .filter(Workload::acceptsWireFaults)
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    @Override
    public void changeApp(AppChange request) throws Exception {
        for (Workload workload : workloads) {
            workload.changeApp(request);
        }
    }

    @Override
    public String changeMember(MemberChange change, String member) throws Exception {
        BuiltInGroup group = workloads.stream()
                .flatMap(workload -> workload.members().stream())
                .findFirst()
                .orElseThrow();
        return switch (change) {
            case ADD -> group.addMember();
            case STOP -> group.stopMember(member);
            case KILL -> group.killMember(member);
            case PAUSE -> group.pauseMember(member);
            case RESUME -> group.resumeMember();
        };
    }
}
