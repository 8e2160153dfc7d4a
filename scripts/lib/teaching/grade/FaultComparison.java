package scripts.lib.teaching.grade;

import java.util.*;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.core.cli.Messages;

/**
 * The same fault in several runs, and why it cost them differently much.
 *
 * @param step of the lab, or what was done
 * @param costs the longest first
 */
record FaultComparison(String step, List<Cost> costs) {
    /** Seconds, below which a difference needs no reason. */
    private static final double WORTH_A_REASON = 1;

    /** What it cost one run. */
    record Cost(Grades.Entry entry, FaultCost fault) {
        private double of(Gap.Phase phase) {
            return fault.secondsOf(phase);
        }
    }

    private record Range(double least, double most) {
        static Range of(List<Cost> costs, ToDoubleFunction<Cost> seconds) {
            DoubleSummaryStatistics all = costs.stream().mapToDouble(seconds).summaryStatistics();
            return new Range(all.getMin(), all.getMax());
        }

        double width() {
            return most - least;
        }
    }

    /** Returns the faults that somebody had to wait for, in the order in which they were done. */
    static List<FaultComparison> of(List<Grades.Entry> entries) {
        Map<String, List<Cost>> bySteps = new LinkedHashMap<>();
        entries.stream()
                .flatMap(entry -> entry.run().outages().stream().map(fault -> new Cost(entry, fault)))
                .filter(cost -> cost.fault.seconds() > 0)
                .sorted(Comparator.comparing((Cost cost) -> cost.entry.setting("scenario"))
                        .thenComparing(cost -> cost.fault.number()))
                .forEach(cost -> bySteps.computeIfAbsent(
                                cost.entry.setting("scenario") + cost.fault.number() + cost.fault.step(),
                                k -> new ArrayList<>())
                        .add(cost));
        return bySteps.values().stream()
                .map(costs -> new FaultComparison(costs.get(0).fault.step(), longestFirst(costs)))
                .toList();
    }

    private static List<Cost> longestFirst(List<Cost> costs) {
        return costs.stream()
                .sorted(Comparator.comparing((Cost cost) -> -cost.fault.seconds()))
                .toList();
    }

    /** Says how much they differ, in which phase most, and what decides how long that takes. */
    String why(Messages words) {
        Range all = Range.of(costs, cost -> cost.fault.seconds());
        if (costs.size() < 2) {
            return "";
        }
        if (all.width() < WORTH_A_REASON) {
            return words.text("why-differ.alike", all.least, all.most);
        }
        Gap.Phase phase = Stream.of(Gap.Phase.values())
                .max(Comparator.comparing(
                        each -> Range.of(costs, cost -> cost.of(each)).width()))
                .orElseThrow();
        Range ofPhase = Range.of(costs, cost -> cost.of(phase));
        String most = words.text(
                "why-differ.most", all.least, all.most, words.text("phase." + phase), ofPhase.least, ofPhase.most);
        boolean isOfLinks = costs.get(0).fault.isOfLinks()
                && Set.of(Gap.Phase.QUORUM, Gap.Phase.LEAD).contains(phase);
        String decides = words.text("why-differ." + (isOfLinks ? "links-" : "") + phase);
        return Stream.of(most, decides, ofTimeouts(phase, words), ofBusy(words))
                .filter(sentence -> !sentence.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Says which part the timeouts have, where all runs with some took less than all with others. */
    private String ofTimeouts(Gap.Phase phase, Messages words) {
        Map<String, List<Cost>> byTimeouts = costs.stream()
                .filter(cost -> !cost.entry.setting("timeouts").isEmpty())
                .collect(Collectors.groupingBy(
                        cost -> cost.entry.setting("timeouts"), TreeMap::new, Collectors.toList()));
        if (byTimeouts.size() < 2) {
            return "";
        }
        List<Map.Entry<String, Range>> ranges = byTimeouts.entrySet().stream()
                .map(same -> Map.entry(same.getKey(), Range.of(same.getValue(), cost -> cost.of(phase))))
                .sorted(Comparator.comparing(range -> range.getValue().least))
                .toList();
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).getValue().least <= ranges.get(i - 1).getValue().most) {
                return "";
            }
        }
        return ranges.stream()
                .map(range -> words.text(
                        "why-differ.timeouts", range.getKey(), range.getValue().least, range.getValue().most))
                .collect(Collectors.joining(" "));
    }

    private String ofBusy(Messages words) {
        String busy = costs.stream()
                .filter(cost -> cost.entry.run().busyMs() > 0)
                .map(cost -> cost.entry.name())
                .collect(Collectors.joining(", "));
        return busy.isEmpty() ? "" : words.text("why-differ.busy", busy);
    }
}
