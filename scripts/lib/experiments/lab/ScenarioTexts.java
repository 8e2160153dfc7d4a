package scripts.lib.experiments.lab;

import java.util.*;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.scenario.LinkTarget;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;

/** What the notebook calls the actions of a scenario, and what one would type for them. */
final class ScenarioTexts {
    private static final String IN_SYNC = "; watch-isr --until in-sync";
    /** Scenarios name the lab's group so, also where another program uses that name. */
    private static final String COORDINATOR = "coordinator:" + LabConsumers.GROUP;

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final LabConsumers consumers;
    private final Faults faults;
    private final Map<String, List<Integer>> named;
    private final Supplier<String> probeOptions;

    /** @param named the ids of nodes by the names that the scenario gives them */
    ScenarioTexts(
            ExperimentCluster cluster,
            LabJournal journal,
            LabConsumers consumers,
            Faults faults,
            Map<String, List<Integer>> named,
            Supplier<String> probeOptions) {
        this.cluster = cluster;
        this.journal = journal;
        this.consumers = consumers;
        this.faults = faults;
        this.named = named;
        this.probeOptions = probeOptions;
    }

    static String partition(String target) {
        return target.substring(target.indexOf(':') + 1);
    }

    String title(ScenarioAction a) {
        String title = switch (a.word()) {
            case "probe" -> {
                int all = cluster.roles().nodes().size();
                yield journal.text("title.probe", all - faults.broken().size(), all);
            }
            case "await" -> journal.text("title.await", a.target());
            case "wait", "means", "add-member", "stop-member", "kill-member", "pause-member", "add-controller" ->
                journal.text("title." + a.word());
            case "upgrade-features" -> journal.text("title.upgrade-features");
            case "power-off" ->
                journal.text("title.power-off", a.target().equals("all") ? journal.text("who.every") : who(a.target()));
            case "cut", "slow-link", "heal" -> linkTitle(a);
            case "delay", "drop", "swallow", "refuse", "silence" -> journal.text("title.wire", a.text());
            default -> journal.text("title." + a.word(), who(a.target()));
        };
        if (a.beginsStep() && a.time() != null && !a.word().startsWith("slow")) {
            title = journal.text("title.lasting", title, seconds(a));
        }
        return inTurn(a, title);
    }

    private String linkTitle(ScenarioAction a) {
        if (a.target() == null) {
            return journal.text("title.heal");
        }
        LinkTarget link = LinkTarget.of(a.target());
        String word = link.isOneWay() && a.word().equals("cut") ? "cut-one-way" : a.word();
        long delay = a.word().equals("slow-link") ? a.time().toMillis() : 0;
        return journal.text("title." + word, who(link.node()), who(link.other()), delay);
    }

    private String who(String target) {
        if (named.containsKey(target)) {
            boolean isOne = named.get(target).size() == 1;
            return journal.text(isOne ? "who.node" : "who.nodes", named(target).replace(" ", ", "));
        }
        if (List.of("controller", "majority", "random", "all", "others", "controllers")
                .contains(target)) {
            return journal.text("who." + target);
        }
        if (target.contains(":")) {
            return journal.text("who." + target.substring(0, target.indexOf(':')), partition(named(target)));
        }
        return journal.text("who.node", target.replaceFirst("kafka0*", ""));
    }

    String inTurn(ScenarioAction a, String title) {
        ScenarioAction.Place place = a.place();
        return place.turns() == 0 ? title : journal.text("title.round", title, place.turn(), place.turns());
    }

    /** Returns the key of the question that a step answers; nothing for one that only waits. */
    static Optional<String> question(ScenarioAction a) {
        if (!a.beginsStep()) {
            return Optional.empty();
        }
        String about = a.word();
        if (ScenarioAction.OF_WIRE.contains(about)) {
            about = "wire";
        }
        if (ScenarioAction.OF_MEMBERS.contains(about)) {
            about = "member";
        }
        if (ScenarioAction.OF_CLUSTER.contains(about)) {
            about = "cluster";
        }
        return Optional.of("question." + ("majority".equals(a.target()) ? a.target() : about));
    }

    private static String seconds(ScenarioAction a) {
        return LabJournal.plain(LabJournal.seconds(a.time()));
    }

    /** Returns what one would type for it. */
    String command(ScenarioAction a, List<ScenarioAction> following) {
        return switch (a.word()) {
            case "power-off" -> "power-off " + named(a.target()) + (a.isTorn() ? " --torn" : "") + " --force";
            case "slow" -> journal.text("slow.command");
            case "cut", "slow-link", "heal" -> journal.text("links.command");
            case "delay", "drop", "swallow", "refuse", "silence" -> "witness --fault '" + a.text() + "'";
            case "add-controller", "upgrade-features" -> "cluster " + a.word();
            case "remove-controller", "replace-controller", "upgrade" ->
                "cluster " + a.word() + " " + named(a.target());
            case "start" -> "start-node " + named(a.target()) + (awaitsInSync(following) ? IN_SYNC : "");
            case "probe" -> "probe " + probeOptions.get();
            case "add-member" ->
                "resilient-consumer --group " + consumers.name() + " --members 1 --ledger consumers.jsonl";
            case "stop-member", "kill-member", "pause-member" -> journal.text("member.command." + a.word());
            default -> a.isFault() ? faultCommand(a) : "watch-isr";
        };
    }

    private static boolean awaitsInSync(List<ScenarioAction> following) {
        return following.stream()
                .takeWhile(next -> !next.beginsStep() && !next.isHeading())
                .anyMatch(next -> "in-sync".equals(next.target()));
    }

    private String faultCommand(ScenarioAction a) {
        StringBuilder command = new StringBuilder(a.fault().orElseThrow().command + " ");
        command.append(a.target().equals("majority") ? "controller" : named(a.target()));
        if (a.time() != null) {
            command.append(" --for ").append(seconds(a)).append('s');
        }
        if (losesQuorum(a.target())) {
            command.append(" --force");
        }
        int times = a.target().equals("majority") ? faults.votersToLose() : 1;
        return times < 2 ? command.toString() : journal.text("command.times", command, times);
    }

    /** Returns whether there is no quorum without the target, with which kill-node refuses to break it. */
    private boolean losesQuorum(String target) {
        boolean isVoter = cluster.roles().isCombined() || target.equals("controller");
        return target.equals("majority") || !faults.hasMajority() || isVoter && faults.votersToLose() == 1;
    }

    String named(String target) {
        if (target.equals(COORDINATOR)) {
            return "coordinator:" + consumers.name();
        }
        return named.containsKey(target)
                ? named.get(target).stream().map(String::valueOf).collect(Collectors.joining(" "))
                : target;
    }
}
