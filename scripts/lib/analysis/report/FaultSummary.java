package scripts.lib.analysis.report;

import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;

/** What was broken in a run: how much of the cluster at a time, how often in all, and whether it is back. */
final class FaultSummary {
    private static final long TOGETHER_US = 1_000_000;

    private final RunModel run;
    private final ReportTranslator words;

    FaultSummary(RunModel run, ReportTranslator words) {
        this.run = run;
        this.words = words;
    }

    // ---- At a time ----

    /** Returns how the cluster was after a fault. */
    String stateAfter(Outage.Fault fault) {
        String mode = FaultCosts.modeOf(fault);
        if (mode.startsWith("cut")) {
            return words.say("when links between nodes were cut");
        }
        if (mode.equals("slow")) {
            return words.say("when links between nodes were slow by {0} ms", fault.delayMs());
        }
        long broken = countBroken(Event.micros(fault.completed()) + TOGETHER_US);
        if (!(run.setup.get("nodes") instanceof Number all)) {
            return words.say("when {0} {0|node was|nodes were} broken", broken);
        }
        boolean isSilent = mode.equals("pause") || mode.equals("disconnect");
        return isSilent
                ? words.say("when {0} of {1} {1|node|nodes} did not answer", broken, all)
                : words.say("when {0} of {1} {1|node|nodes} {0|was|were} down", broken, all);
    }

    private long countBroken(long time) {
        return run.faults.stream()
                .map(RunModel.Mark::node)
                .distinct()
                .filter(node -> lastOf(run.faults, node, time) > lastOf(run.restorations, node, time))
                .count();
    }

    /** Returns when something was last done to a node, up to a time; 0 if nothing was. */
    private static long lastOf(List<RunModel.Mark> marks, long node, long time) {
        return marks.stream()
                .filter(mark -> mark.node() == node && mark.time() <= time)
                .mapToLong(RunModel.Mark::time)
                .max()
                .orElse(0);
    }

    static String stateOfMembers(int members, String mode, ReportTranslator words) {
        return mode.equals("kill")
                ? words.say("when {0} {0|consumer was|consumers were} killed", members)
                : words.say("when {0} {0|consumer was|consumers were} paused", members);
    }

    // ---- In all ----

    /** Returns what was broken, if anything was, and whether it is back. */
    Optional<StatusLine> check() {
        List<Outage> outages = run.costs.outages();
        if (!run.faults.isEmpty()) {
            return Optional.of(ofNodes(outages));
        }
        if (!outages.isEmpty()) {
            return Optional.of(new StatusLine(Severity.NONE, ofLinks(outages)));
        }
        return Optional.of(run.consumers.faults())
                .filter(faults -> !faults.isEmpty())
                .map(faults -> new StatusLine(Severity.NONE, ofMembers(faults)));
    }

    private String ofMembers(List<ConsumerGroups.Fault> faults) {
        int all = faults.size();
        long killed =
                faults.stream().filter(fault -> fault.state().equals("killed")).count();
        String label = words.say("{0|consumer|consumers} killed or paused", all);
        if (killed == all) {
            label = words.say("{0|consumer|consumers} killed", all);
        }
        if (killed == 0) {
            label = words.say("{0|consumer|consumers} paused", all);
        }
        return words.number(all) + " " + label;
    }

    private String ofLinks(List<Outage> outages) {
        int all = outages.size();
        if (all > 1) {
            return words.number(all) + " " + words.say("{0|fault|faults} of links between nodes", all);
        }
        return all + " "
                + switch (FaultCosts.modeOf(outages.get(0).fault())) {
                    case "cut off" -> words.say("node cut off from the others");
                    case "cut" -> words.say("cut of links between nodes");
                    default -> words.say("slow link between nodes");
                };
    }

    private StatusLine ofNodes(List<Outage> outages) {
        long nodes = run.faults.stream().map(RunModel.Mark::node).distinct().count();
        boolean isAllBack = countBack() == nodes;
        boolean isInSync = isAllBack
                && !outages.isEmpty()
                && outages.stream().allMatch(outage -> outage.moments().inSync() != null);
        String sync = isInSync ? words.say(" in sync") : "";
        return new StatusLine(
                isInSync ? Severity.PASS : Severity.NONE, whatWasDone(nodes) + back(nodes, isAllBack) + sync);
    }

    private String whatWasDone(long nodes) {
        int faults = run.faults.size();
        boolean areControllers =
                run.faults.stream().allMatch(fault -> run.controllersOnly.contains((int) fault.node()));
        if (faults > nodes) {
            return words.number(faults) + " "
                    + (areControllers
                            ? words.say("{0|fault|faults} of {1} {1|controller|controllers}", faults, nodes)
                            : words.say("{0|fault|faults} of {1} {1|node|nodes}", faults, nodes));
        }
        String noun =
                areControllers ? words.say("{0|controller|controllers}", nodes) : words.say("{0|node|nodes}", nodes);
        return words.number(nodes) + " " + done(nodes, noun);
    }

    /** Returns what has happened to nodes. The number is for languages in which it changes the word. */
    private String done(long nodes, String noun) {
        List<String> modes =
                run.faults.stream().map(RunModel.Mark::mode).distinct().toList();
        return switch (modes.size() == 1 ? modes.get(0) : "several") {
            case "kill" -> words.say("{1} killed", nodes, noun);
            case "stop" -> words.say("{1} stopped", nodes, noun);
            case "pause" -> words.say("{1} paused", nodes, noun);
            case "disconnect" -> words.say("{1} disconnected", nodes, noun);
            case RunModel.POWER_CUT -> words.say("{1} without power", nodes, noun);
            default -> words.say("{1} broken", nodes, noun);
        };
    }

    private long countBack() {
        return run.faults.stream()
                .map(RunModel.Mark::node)
                .distinct()
                .filter(node ->
                        lastOf(run.restorations, node, Long.MAX_VALUE) >= lastOf(run.faults, node, Long.MAX_VALUE))
                .count();
    }

    private String back(long nodes, boolean isAllBack) {
        long back = countBack();
        if (back == 0) {
            return words.say(", not back", nodes);
        }
        if (!isAllBack) {
            return words.say(", {0} of them back", back);
        }
        if (nodes == 1) {
            return words.say(", back");
        }
        return nodes == 2 ? words.say(", both back") : words.say(", all back");
    }
}
