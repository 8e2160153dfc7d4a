package scripts.lib.experiments.lab;

import java.util.*;
import java.util.regex.*;
import java.util.stream.Collectors;
import scripts.WatchIsr;
import scripts.lib.core.cli.Messages;

/** The state of the cluster in two lines of the lab's screen: the quorum and the nodes, and the replicas. */
final class LabClusterState {
    private static final String BETWEEN = " | ";
    private static final String RED = "\033[31m", GREEN = "\033[32m", YELLOW = "\033[33m", PLAIN = "\033[m";

    private final Messages words;
    /** Colours of the parts of a line, by how they begin. */
    private final Map<Pattern, String> colours = new LinkedHashMap<>();

    private WatchIsr.Snapshot snapshot;

    LabClusterState(Messages words) {
        this.words = words;
        for (String state : List.of("refuses", "silent-node", "fenced", "no-controller")) {
            colours.put(begin(words.text("screen." + state, ""), ""), RED);
        }
        colours.put(begin(words.text("screen.up", ""), ""), GREEN);
        colours.put(begin(words.text("screen.controller", 0, 0), " \\d+"), GREEN);
        colours.put(begin(words.text("screen.frozen", ""), ""), YELLOW);
        String[] counts = words.text("screen.isr", 0, 0, 0, 0, 0).split(Pattern.quote(BETWEEN));
        colours.put(begin(counts[1], " [1-9]\\d*"), YELLOW);
        colours.put(begin(counts[2], " [1-9]\\d*"), RED);
    }

    private static Pattern begin(String text, String number) {
        return Pattern.compile("^" + Pattern.quote(text.split("[\\d:]")[0].strip()) + number);
    }

    void seen(WatchIsr.Snapshot now) {
        snapshot = now;
    }

    /** Returns that the quorum is lost, if it is. */
    Optional<String> alarm() {
        boolean isLost = snapshot != null && snapshot.controller() < 0 && !snapshot.alive();
        return isLost ? Optional.of(words.text("screen.quorum-lost", leaderless())) : Optional.empty();
    }

    List<String> lines() {
        if (snapshot == null) {
            return List.of();
        }
        List<String> nodes = new ArrayList<>();
        if (alarm().isEmpty()) {
            nodes.add(controller());
        }
        nodes.addAll(nodes());
        var all = snapshot.total();
        int offline = all.partitions() - all.online();
        String replicas = words.text(
                "screen.isr", all.inSync(), all.replicas(), all.underReplicated(), offline, all.partitions());
        return List.of(
                String.join(BETWEEN, nodes), snapshot.alive() ? replicas : words.text("screen.frozen", replicas));
    }

    private String controller() {
        WatchIsr.Quorum quorum = snapshot.quorum();
        if (quorum.controller() >= 0) {
            return words.text("screen.controller", quorum.controller(), quorum.epoch());
        }
        if (quorum.leaderless() != null) {
            return words.text("screen.no-controller", leaderless());
        }
        return words.text("screen.controller-unknown");
    }

    private String leaderless() {
        return WatchIsr.Snapshot.withoutDates(snapshot.quorum().leaderless()).split(" ")[0]; // it may be "or before"
    }

    /** Returns the nodes of each state, those that are up first. */
    private List<String> nodes() {
        Map<String, List<Integer>> nodes = new LinkedHashMap<>();
        for (String state : List.of("up", "silent-node", "refuses", "fenced")) {
            nodes.put(state, new ArrayList<>());
        }
        snapshot.nodes().forEach((id, port) -> nodes.get(state(id, port)).add(id));
        nodes.values().removeIf(List::isEmpty);
        return nodes.entrySet().stream()
                .map(state -> words.text("screen." + state.getKey(), commas(state.getValue())))
                .toList();
    }

    private String state(int id, String port) {
        return switch (port) {
            case "answers" ->
                snapshot.brokers().contains(id) || snapshot.controllers().contains(id) ? "up" : "fenced";
            case "silent" -> "silent-node";
            default -> port;
        };
    }

    private static String commas(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Colours what a line says of the cluster: what is wrong red, what is old or has too few copies yellow. */
    String paint(String line) {
        return Arrays.stream(line.split("(?<= \\| )")).map(this::paintPart).collect(Collectors.joining());
    }

    private String paintPart(String part) {
        for (Map.Entry<Pattern, String> colour : colours.entrySet()) {
            Matcher begin = colour.getKey().matcher(part);
            if (begin.find()) {
                return begin.replaceFirst(colour.getValue() + "$0" + PLAIN);
            }
        }
        return part;
    }
}
