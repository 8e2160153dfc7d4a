package scripts.lib.experiments.lab;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.analysis.report.ClusterOverview;
import scripts.lib.core.cli.Messages;
import scripts.lib.steps.watchisr.Findings;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * Formats the cluster's state as two lines of the lab's status area. The first line shows the controller and the nodes,
 * and the second line shows the replica counts. A broker that is catching up adds a line.
 */
final class LabClusterState {
    private static final String SEPARATOR = " | ";
    private static final String AFTER_SEPARATOR_REGEX = "(?<= \\| )";
    private static final String NUMBER_REGEX = " \\d+";
    private static final String POSITIVE_NUMBER_REGEX = " [1-9]\\d*";

    private static final String RED = "\033[31m";
    private static final String GREEN = "\033[32m";
    private static final String YELLOW = "\033[33m";
    private static final String RESET = "\033[m";

    private final Messages messages;
    private final Messages findings;

    /** The patterns are derived from the translated messages, so that they match in every language. */
    private final Map<Pattern, String> colorsByLabel = new LinkedHashMap<>();

    private Snapshot snapshot;

    LabClusterState(Messages messages) {
        this.messages = messages;
        findings = Messages.of(messages.language, "report-messages");

        for (String state : List.of("refuses", "silent-node", "fenced", "no-controller")) {
            colorsByLabel.put(labelPattern(messages.text("screen." + state, "", 0), ""), RED);
        }
        colorsByLabel.put(labelPattern(messages.text("screen.up", "", 0), ""), GREEN);
        colorsByLabel.put(labelPattern(messages.text("screen.controller", 0, 0), NUMBER_REGEX), GREEN);

        String[] replicaSegments = messages.text("screen.isr", 0, 0, 0, 0, 0).split(Pattern.quote(SEPARATOR));
        String underReplicated = replicaSegments[1];
        String offline = replicaSegments[2];
        colorsByLabel.put(labelPattern(underReplicated, POSITIVE_NUMBER_REGEX), YELLOW);
        colorsByLabel.put(labelPattern(offline, POSITIVE_NUMBER_REGEX), RED);
    }

    /** Returns a pattern for the start of a segment. The label is the sample's text before any digit or colon. */
    private static Pattern labelPattern(String sample, String suffixRegex) {
        String label = sample.split("[\\d:]")[0].strip();
        return Pattern.compile("^" + Pattern.quote(label) + suffixRegex);
    }

    void onSnapshot(Snapshot latest) {
        snapshot = latest;
    }

    /** Returns a warning if the quorum is lost. */
    Optional<String> quorumAlarm() {
        boolean isQuorumLost = snapshot != null && snapshot.controller() < 0 && !snapshot.alive();
        return isQuorumLost ? Optional.of(messages.text("screen.quorum-lost", leaderlessSince())) : Optional.empty();
    }

    /** Returns the lines, or an empty list before the first snapshot. */
    List<String> lines() {
        if (snapshot == null) {
            return List.of();
        }

        List<String> segments = new ArrayList<>();
        if (quorumAlarm().isEmpty()) {
            segments.add(describeController());
        }
        segments.addAll(describeNodes());

        List<String> lines = new ArrayList<>(List.of(String.join(SEPARATOR, segments), describeReplicas()));
        for (ClusterOverview.Message progress : ClusterOverview.Message.of(new Findings(snapshot).progress())) {
            lines.add(findings.text(progress.key(), progress.arguments().toArray()));
        }
        return lines;
    }

    private String describeController() {
        Snapshot.Quorum quorum = snapshot.quorum();
        if (quorum.controller() >= 0) {
            return messages.text("screen.controller", quorum.controller(), quorum.epoch());
        }
        if (quorum.isLeaderless()) {
            return messages.text("screen.no-controller", leaderlessSince());
        }
        return messages.text("screen.controller-unknown");
    }

    private String leaderlessSince() {
        return DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT)
                .format(snapshot.quorum().since().atOffset(ZoneOffset.UTC));
    }

    /** Groups the nodes by state, starting with the running nodes. */
    private List<String> describeNodes() {
        Map<String, List<Integer>> idsByState = new LinkedHashMap<>();
        for (String state : List.of("up", "silent-node", "refuses", "fenced")) {
            idsByState.put(state, new ArrayList<>());
        }
        snapshot.nodes()
                .forEach((id, portState) ->
                        idsByState.get(nodeState(id, portState)).add(id));
        idsByState.values().removeIf(List::isEmpty);

        return idsByState.entrySet().stream()
                .map(entry -> messages.text(
                        "screen." + entry.getKey(),
                        joinIds(entry.getValue()),
                        entry.getValue().size()))
                .toList();
    }

    private String nodeState(int id, Snapshot.Port portState) {
        return switch (portState) {
            case ANSWERS ->
                snapshot.brokers().contains(id) || snapshot.controllers().contains(id) ? "up" : "fenced";
            case SILENT -> "silent-node";
            case REFUSES -> "refuses";
        };
    }

    private static String joinIds(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private String describeReplicas() {
        var total = snapshot.total();
        int offline = total.partitions() - total.online();
        return messages.text(
                "screen.isr", total.inSync(), total.replicas(), total.underReplicated(), offline, total.partitions());
    }

    /** Colors the labels in a line. Failures are red, and under-replication is yellow. */
    String colorize(String line) {
        return Arrays.stream(line.split(AFTER_SEPARATOR_REGEX))
                .map(this::colorizeSegment)
                .collect(Collectors.joining());
    }

    private String colorizeSegment(String segment) {
        for (Map.Entry<Pattern, String> color : colorsByLabel.entrySet()) {
            Matcher label = color.getKey().matcher(segment);
            if (label.find()) {
                return label.replaceFirst(color.getValue() + "$0" + RESET);
            }
        }
        return segment;
    }
}
