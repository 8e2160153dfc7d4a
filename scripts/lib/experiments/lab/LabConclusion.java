package scripts.lib.experiments.lab;

import java.util.*;
import java.util.stream.*;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;

/** Says what a run's faults cost its writes, what they mostly waited for, and what would shorten that. */
final class LabConclusion {
    /** Faults that are told of, those with the longest gaps. */
    private static final int FAULTS = 5;

    /** Milliseconds, below which a gap is no reason to change a setting. */
    private static final int WORTH_CHANGING = 1000;

    /** What has other reasons where a link is cut: its nodes are up, and the leader mostly stays. */
    private static final Map<Gap.Phase, String> OF_A_CUT =
            Map.of(Gap.Phase.QUORUM, "cut-quorum", Gap.Phase.LEAD, "cut-lead", Gap.Phase.ACK, "cut-ack");

    /** After these, a quorum needs nodes that start, which takes longer than their election. */
    private static final Set<String> ENDED = Set.of("kill", "stop", "power-off");

    private final Messages words;

    LabConclusion(Messages words) {
        this.words = words;
    }

    /** Returns Markdown; empty if no fault made a partition wait. */
    String of(List<Outage> outages) {
        List<Outage> longest = longest(outages, FAULTS);
        if (longest.isEmpty()) {
            return "";
        }
        String faults = longest.stream().map(this::fault).collect(Collectors.joining("\n"));
        return Stream.concat(
                        Stream.of(faults),
                        longest.stream()
                                .filter(outage -> outage.worst().ms() >= WORTH_CHANGING)
                                .map(LabConclusion::mainPhase)
                                .distinct()
                                .map(phase -> Markdown.sentence(words.text("change." + phase))))
                .collect(Collectors.joining("\n\n"));
    }

    private String fault(Outage outage) {
        Gap gap = outage.worst();
        Gap.Phase phase = longestPhase(gap);
        return "- "
                + Markdown.sentence(words.text(
                        "conclusion.fault",
                        outage.number(),
                        outage.fault().in(words),
                        gap.name(),
                        gap.ms() / 1e3,
                        gap.phases().ms().get(phase) / 1e3,
                        words.text("conclusion." + mainPhase(outage))));
    }

    /** Returns what its worst gap mostly waited for, as the messages name it: a cut link has its own. */
    private static String mainPhase(Outage outage) {
        Gap.Phase phase = longestPhase(outage.worst());
        if (outage.isWorstALaterWait()) {
            return "later";
        }
        if (phase == Gap.Phase.OPEN && outage.hasRemark(Outage.Note.NO_QUORUM)) {
            return "open-quorum";
        }
        boolean hadNoQuorum = outage.worst().phases().ms().getOrDefault(Gap.Phase.QUORUM, 0.0) > 0;
        if (phase == Gap.Phase.ELECT
                && hadNoQuorum
                && ENDED.contains(outage.fault().mode())) {
            return "start";
        }
        String usual = phase.toString();
        return outage.fault().mode().equals("cut") ? OF_A_CUT.getOrDefault(phase, usual) : usual;
    }

    private static Gap.Phase longestPhase(Gap gap) {
        return Collections.max(gap.phases().ms().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }

    /** Returns those with the longest gaps of a partition, in their order. */
    static List<Outage> longest(List<Outage> outages, int most) {
        return outages.stream()
                .filter(outage -> outage.worst() != null)
                .sorted(Comparator.comparing((Outage outage) -> -outage.worst().ms()))
                .limit(most)
                .sorted(Comparator.comparing(Outage::number))
                .toList();
    }
}
