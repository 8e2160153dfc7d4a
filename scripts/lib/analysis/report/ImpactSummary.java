package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import scripts.lib.core.writes.Stall;

/** Summarizes how long a run's faults stalled producers and consumers, in one sentence for each. */
final class ImpactSummary {
    private static final double MIN_WRITE_STALL_SECONDS = Stall.MIN_MS / 1e3;
    private static final double MIN_CONSUMER_STALL_SECONDS = 1;

    private final List<Incident> incidents;
    private final boolean hasOtherStalls;
    private final ReportTranslator translator;

    /** @param hasOtherStalls whether writes also stalled at times that no fault explains */
    ImpactSummary(List<Incident> incidents, boolean hasOtherStalls, ReportTranslator translator) {
        this.incidents = incidents;
        this.hasOtherStalls = hasOtherStalls;
        this.translator = translator;
    }

    /** Returns an empty list if the run had no faults, or if their impact is unknown. */
    List<String> sentences() {
        List<Incident> stalls = incidents.stream()
                .filter(incident -> incident.seconds()
                        >= (incident.isConsumerStall() ? MIN_CONSUMER_STALL_SECONDS : MIN_WRITE_STALL_SECONDS))
                .toList();
        if (stalls.isEmpty()) {
            return explainAbsenceOfStalls();
        }

        List<Incident> writeStalls =
                stalls.stream().filter(stall -> !stall.isConsumerStall()).toList();
        List<Incident> consumerStalls =
                stalls.stream().filter(Incident::isConsumerStall).toList();

        List<String> sentences = new ArrayList<>();
        if (!writeStalls.isEmpty()) {
            sentences.add(translator.translate("impact.writes", describeStalls(distinct(writeStalls))));
        }
        if (!consumerStalls.isEmpty()) {
            sentences.add(translator.translate("impact.consumers", describeStalls(consumerStalls)));
        }
        return sentences;
    }

    /** Returns a sentence only if no fault caused any wait, and the same remark applies to all faults. */
    private List<String> explainAbsenceOfStalls() {
        if (hasOtherStalls
                || incidents.stream().anyMatch(incident -> !incident.phases().isEmpty())) {
            return List.of();
        }

        List<String> remarks =
                incidents.stream().map(Incident::noWaitRemark).distinct().toList();
        return remarks.size() == 1 ? List.of(ReportTranslator.capitalize(remarks.get(0)) + ".") : List.of();
    }

    /** Faults that are injected during one stall share it, so the longest of overlapping stalls stands for all. */
    private static List<Incident> distinct(List<Incident> stalls) {
        List<Incident> distinct = new ArrayList<>();
        for (Incident stall : stalls) {
            Incident previous = distinct.isEmpty() ? null : distinct.getLast();
            if (previous == null
                    || stall.longestWait().fromSeconds()
                            >= previous.longestWait().fromSeconds() + previous.seconds()) {
                distinct.add(stall);
            } else if (stall.seconds() >= previous.seconds()) {
                distinct.set(distinct.size() - 1, stall);
            }
        }

        return distinct;
    }

    private String describeStalls(List<Incident> stalls) {
        if (stalls.size() == 1) {
            return describeStall(stalls.get(0));
        }
        if (stalls.size() == 2) {
            return translator.translate("impact.twice", describeStall(stalls.get(0)), describeStall(stalls.get(1)));
        }

        Incident longest = stalls.stream()
                .max(Comparator.comparingDouble(Incident::seconds))
                .orElseThrow();
        return translator.translate("impact.times", stalls.size(), describeStall(longest));
    }

    private String describeStall(Incident stall) {
        String duration = translator.duration(stall.seconds());
        return !stall.isLowerBound()
                ? translator.translate("impact.up-to", duration, stall.state())
                : translator.translate("impact.at-least", duration, stall.state());
    }
}
