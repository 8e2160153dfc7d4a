package scripts.lib.teaching.grade;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.core.cli.Messages;

/**
 * Compares the write stalls that the same fault caused in several runs, and explains the difference.
 *
 * @param costs the stall in each run, longest first
 */
record FaultComparison(List<RunCost> costs) {
    /** Stalls that differ by less than this are reported as similar. */
    private static final double MIN_EXPLAINED_DIFFERENCE_SECONDS = 1;

    /** These phases have a different explanation if the fault affected links instead of nodes. */
    private static final Set<Gap.Phase> LINK_DEPENDENT_PHASES = Set.of(Gap.Phase.QUORUM, Gap.Phase.LEAD);

    /** The impact of the fault on one run. */
    record RunCost(Grades.Entry entry, FaultCost fault) {
        private String scenario() {
            return Assignment.withoutDirectory(entry.setting("scenario"));
        }

        private String timeouts() {
            return entry.setting("timeouts");
        }

        /** Returns a key that is equal for the same fault in different runs, whatever their language or release. */
        private List<Object> faultKey() {
            return List.of(scenario(), fault.number(), fault.mode());
        }
    }

    /** The shortest and the longest of several durations, in seconds. */
    private record Range(double min, double max) {
        static Range of(List<RunCost> costs, ToDoubleFunction<RunCost> seconds) {
            DoubleSummaryStatistics statistics =
                    costs.stream().mapToDouble(seconds).summaryStatistics();
            return new Range(statistics.getMin(), statistics.getMax());
        }

        static Range forPhase(List<RunCost> costs, Gap.Phase phase) {
            return of(costs, cost -> cost.fault.secondsIn(phase));
        }

        double width() {
            return max - min;
        }
    }

    /** Returns a comparison for each fault that stalled writes, ordered by scenario and then by injection order. */
    static List<FaultComparison> compare(List<Grades.Entry> entries) {
        Map<List<Object>, List<RunCost>> costsByFault = entries.stream()
                .flatMap(entry -> entry.run().faultCosts().stream().map(fault -> new RunCost(entry, fault)))
                .filter(cost -> cost.fault.seconds() > 0)
                .sorted(Comparator.comparing(RunCost::scenario).thenComparing(cost -> cost.fault.number()))
                .collect(Collectors.groupingBy(RunCost::faultKey, LinkedHashMap::new, Collectors.toList()));

        return costsByFault.values().stream()
                .map(costs -> new FaultComparison(longestFirst(costs)))
                .toList();
    }

    /** Returns the title of the fault's step, preferably from a run in the language of the report. */
    String heading(Messages messages) {
        RunCost titled = costs.stream()
                .filter(cost -> cost.entry.run().language().equals(messages.language))
                .findFirst()
                .orElse(costs.get(0));

        // Different mysteries can use the same mode, so the title of one run would be wrong for the others.
        return titled.scenario().equals("mystery")
                ? messages.text("mystery.title") + " (" + titled.fault.mode() + ")"
                : titled.fault.step();
    }

    private static List<RunCost> longestFirst(List<RunCost> costs) {
        return costs.stream()
                .sorted(Comparator.comparing((RunCost cost) -> -cost.fault.seconds()))
                .toList();
    }

    /**
     * Describes how much the stalls differ, which phase differs most, and the usual cause of that phase's length.
     * A stall that didn't end has no known length, so it isn't compared.
     */
    String explain(Messages messages) {
        List<RunCost> ended =
                costs.stream().filter(cost -> cost.fault.hasEnded()).toList();
        String unended = costs.stream()
                .filter(cost -> !cost.fault.hasEnded())
                .map(cost -> cost.entry.submitter().name())
                .collect(Collectors.joining(", "));

        String difference = new FaultComparison(ended).explainDifference(messages);
        return unended.isEmpty()
                ? difference
                : (difference + " " + messages.text("why-differ.unended", unended)).strip();
    }

    private String explainDifference(Messages messages) {
        if (costs.size() < 2) {
            return "";
        }
        Range total = Range.of(costs, cost -> cost.fault.seconds());
        if (total.width() < MIN_EXPLAINED_DIFFERENCE_SECONDS) {
            return messages.text("why-differ.alike", total.min, total.max);
        }

        Gap.Phase phase = mostVariablePhase();
        Range phaseRange = Range.forPhase(costs, phase);
        String phaseName = messages.text("phase." + phase);
        String difference =
                messages.text("why-differ.most", total.min, total.max, phaseName, phaseRange.min, phaseRange.max);

        boolean isCausedByLinks = costs.get(0).fault.isLinkFault() && LINK_DEPENDENT_PHASES.contains(phase);
        String cause = messages.text("why-differ." + (isCausedByLinks ? "links-" : "") + phase);

        return Stream.of(difference, cause, describeTimeouts(phase, messages), describeBusyMachines(messages))
                .filter(sentence -> !sentence.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private Gap.Phase mostVariablePhase() {
        return Stream.of(Gap.Phase.values())
                .max(Comparator.comparing(phase -> Range.forPhase(costs, phase).width()))
                .orElseThrow();
    }

    /**
     * Gives the phase's range for each timeout setting. Returns an empty string if the ranges overlap, because the
     * setting then doesn't explain the difference.
     */
    private String describeTimeouts(Gap.Phase phase, Messages messages) {
        Map<String, List<RunCost>> costsByTimeouts = costs.stream()
                .filter(cost -> !cost.timeouts().isEmpty())
                .collect(Collectors.groupingBy(RunCost::timeouts, TreeMap::new, Collectors.toList()));
        if (costsByTimeouts.size() < 2) {
            return "";
        }

        List<Map.Entry<String, Range>> ranges = costsByTimeouts.entrySet().stream()
                .map(group -> Map.entry(group.getKey(), Range.forPhase(group.getValue(), phase)))
                .sorted(Comparator.comparing(range -> range.getValue().min))
                .toList();
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).getValue().min <= ranges.get(i - 1).getValue().max) {
                return "";
            }
        }

        return ranges.stream()
                .map(range -> messages.text(
                        "why-differ.timeouts", range.getKey(), range.getValue().min, range.getValue().max))
                .collect(Collectors.joining(" "));
    }

    private String describeBusyMachines(Messages messages) {
        String names = costs.stream()
                .filter(cost -> cost.entry.run().busyMs() > 0)
                .map(cost -> cost.entry.submitter().name())
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : messages.text("why-differ.busy", names);
    }
}
