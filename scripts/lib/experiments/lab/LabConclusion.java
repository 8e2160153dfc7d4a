package scripts.lib.experiments.lab;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;

/**
 * Writes the notebook's conclusion. It lists the longest write stalls, names the phase that dominated each one, and
 * suggests how to shorten that phase.
 */
final class LabConclusion {
    private static final int MAX_LISTED_FAULTS = 5;

    /** A shorter stall doesn't justify a configuration change. */
    private static final int MIN_STALL_FOR_ADVICE_MS = 1000;

    private static final double MS_PER_SECOND = 1e3;

    /** A network partition needs different explanations, because the nodes keep running and the leader rarely moves. */
    private static final Map<Gap.Phase, String> NETWORK_PARTITION_KEYS =
            Map.of(Gap.Phase.QUORUM, "cut-quorum", Gap.Phase.LEAD, "cut-lead", Gap.Phase.ACK, "cut-ack");

    /** If one of these faults breaks the quorum, nodes must restart first, which takes longer than the election. */
    private static final Set<String> MODES_REQUIRING_RESTART = Set.of("kill", "stop", "power-off");

    private final Messages messages;

    LabConclusion(Messages messages) {
        this.messages = messages;
    }

    /** Returns the conclusion as Markdown, or an empty string if no fault stalled a partition. */
    String toMarkdown(List<Outage> outages) {
        List<Outage> listed = longestOutages(outages, MAX_LISTED_FAULTS);
        if (listed.isEmpty()) {
            return "";
        }

        String faultList = listed.stream().map(this::listItem).collect(Collectors.joining("\n"));
        Stream<String> advice = listed.stream()
                .filter(outage -> outage.worst().ms() >= MIN_STALL_FOR_ADVICE_MS)
                .map(LabConclusion::mainPhaseKey)
                .distinct()
                .map(phaseKey -> Markdown.sentence(messages.text("change." + phaseKey)));

        return Stream.concat(Stream.of(faultList), advice).collect(Collectors.joining("\n\n"));
    }

    private String listItem(Outage outage) {
        Gap gap = outage.worst();
        double mainPhaseMs = gap.phases().ms().get(longestPhase(gap));
        String description = messages.text(
                "conclusion.fault",
                outage.number(),
                outage.fault().in(messages),
                gap.name(),
                gap.ms() / MS_PER_SECOND,
                mainPhaseMs / MS_PER_SECOND,
                messages.text("conclusion." + mainPhaseKey(outage)));
        return "- " + Markdown.sentence(description);
    }

    /** Returns the message key suffix for the phase that dominated the outage's longest stall. */
    private static String mainPhaseKey(Outage outage) {
        Gap.Phase phase = longestPhase(outage.worst());
        if (outage.isWorstALaterWait()) {
            return "later";
        }
        if (phase == Gap.Phase.OPEN && outage.hasRemark(Outage.Note.NO_QUORUM)) {
            return "open-quorum";
        }

        String mode = outage.fault().mode();
        boolean lostQuorum = outage.worst().phases().ms().getOrDefault(Gap.Phase.QUORUM, 0.0) > 0;
        if (phase == Gap.Phase.ELECT && lostQuorum && MODES_REQUIRING_RESTART.contains(mode)) {
            return "start";
        }

        String defaultKey = phase.toString();
        return mode.equals("cut") ? NETWORK_PARTITION_KEYS.getOrDefault(phase, defaultKey) : defaultKey;
    }

    private static Gap.Phase longestPhase(Gap gap) {
        return Collections.max(gap.phases().ms().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }

    /** Returns the {@code max} outages with the longest partition stalls, in chronological order. */
    static List<Outage> longestOutages(List<Outage> outages, int max) {
        return outages.stream()
                .filter(outage -> outage.worst() != null)
                .sorted(Comparator.comparing((Outage outage) -> -outage.worst().ms()))
                .limit(max)
                .sorted(Comparator.comparing(Outage::number))
                .toList();
    }
}
