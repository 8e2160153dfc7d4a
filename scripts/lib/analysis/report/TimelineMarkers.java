package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;

/**
 * What was done in a run, for the marks of its timeline: each fault under the name that it has everywhere, and the
 * repairs. What was done at once is one mark.
 */
final class TimelineMarkers {
    private static final long TOGETHER_US = 1_000_000;

    private final RunModel run;
    private final ReportTranslator words;
    private final List<Map<String, Object>> deeds = new ArrayList<>();

    private TimelineMarkers(RunModel run, ReportTranslator words) {
        this.run = run;
        this.words = words;
    }

    /** Returns them in the order of time. */
    static List<Map<String, Object>> of(RunModel run, List<Incident> incidents, ReportTranslator words) {
        TimelineMarkers all = new TimelineMarkers(run, words);
        incidents.stream().filter(Incident::isFault).forEach(fault -> all.add(fault.at(), fault.what(), false));
        all.addStarts(run.restorations);
        run.costs.outages().forEach(all::addHealing);
        all.deeds.sort(Comparator.comparing(deed -> (Double) deed.get("t")));
        return all.deeds;
    }

    private void add(double at, String text, boolean isRepair) {
        deeds.add(Map.of("t", at, "text", text, "isRepair", isRepair));
    }

    /** @param starts of nodes, in the order of time */
    private void addStarts(List<RunModel.Mark> starts) {
        for (int from = 0, to = 0; from < starts.size(); from = to) {
            long first = starts.get(from).time();
            while (to < starts.size() && starts.get(to).time() - first <= TOGETHER_US) {
                to++;
            }
            List<RunModel.Mark> together = starts.subList(from, to);
            String nodes = together.stream()
                    .map(RunModel.Mark::node)
                    .distinct()
                    .sorted()
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            String text = together.stream().allMatch(this::wasPaused)
                    ? words.say("resume {0|node|nodes} {1}", to - from, nodes)
                    : words.say("start {0|node|nodes} {1}", to - from, nodes);
            add(run.seconds(first), text, true);
        }
    }

    private boolean wasPaused(RunModel.Mark start) {
        return run.faults.stream()
                .filter(fault -> fault.node() == start.node() && fault.time() <= start.time())
                .reduce((earlier, later) -> later)
                .filter(fault -> fault.mode().equals("pause"))
                .isPresent();
    }

    private void addHealing(Outage outage) {
        boolean isHealed = outage.moments().restored() != null;
        outage.fault().links().filter(links -> isHealed).ifPresent(links -> {
            long at = Event.micros(outage.moments().restored());
            add(run.seconds(at), words.say("heal {0}", links), true);
        });
    }
}
