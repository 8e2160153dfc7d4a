package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.FaultTimeline.NodeTime;

/**
 * Builds the timeline's markers for faults and recoveries. Faults have the same names as elsewhere in the report, and
 * simultaneous actions share one marker.
 */
final class TimelineMarkers {
    private static final long SIMULTANEOUS_US = 1_000_000;

    private record Marker(double seconds, String text, boolean isRecovery, boolean isWorst) {
        Map<String, Object> toReportJson() {
            return Map.of("t", seconds, "text", text, "isRepair", isRecovery, "isWorst", isWorst);
        }
    }

    private final RunModel run;
    private final ReportTranslator translator;
    private final List<Marker> markers = new ArrayList<>();

    private TimelineMarkers(RunModel run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
    }

    /** Returns the markers in chronological order, as JSON objects for markers.js. */
    static List<Map<String, Object>> of(RunModel run, List<Incident> incidents, ReportTranslator translator) {
        TimelineMarkers timeline = new TimelineMarkers(run, translator);
        List<Incident> worst = Incident.worst(incidents);
        // A fault has a second incident if it has stalled the consumers for longer.
        Set<Integer> marked = new HashSet<>();
        for (Incident incident : incidents) {
            if (incident.isFault() && marked.add(incident.number())) {
                timeline.addFault(incident, worst);
            }
        }
        timeline.addNodeRecoveries();
        run.outages().forEach(timeline::addLinkRecovery);

        return timeline.markers.stream()
                .sorted(Comparator.comparingDouble(Marker::seconds))
                .map(Marker::toReportJson)
                .toList();
    }

    private void addFault(Incident fault, List<Incident> worst) {
        markers.add(new Marker(
                fault.atSeconds(),
                fault.title(),
                false,
                worst.stream().anyMatch(other -> other.number() == fault.number())));
    }

    private void addRecovery(long timeUs, String text) {
        markers.add(new Marker(run.seconds(timeUs), text, true, false));
    }

    private void addNodeRecoveries() {
        List<NodeTime> restorations = run.timeline.restorations();
        int start = 0;
        while (start < restorations.size()) {
            long startUs = restorations.get(start).at();
            int end = start + 1;
            while (end < restorations.size() && restorations.get(end).at() - startUs <= SIMULTANEOUS_US) {
                end++;
            }

            addRecovery(startUs, describeRestorations(restorations.subList(start, end)));
            start = end;
        }
    }

    private String describeRestorations(List<NodeTime> restorations) {
        String nodeIds = restorations.stream()
                .map(NodeTime::node)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        return restorations.stream().allMatch(this::followsPause)
                ? translator.translate("marker.resume", restorations.size(), nodeIds)
                : translator.translate("marker.start", restorations.size(), nodeIds);
    }

    /** Returns true if the node's latest fault before the restoration suspended its process. */
    private boolean followsPause(NodeTime restoration) {
        return run.timeline
                .latestFault(restoration)
                .filter(fault -> fault.has(Effect.UNRESPONSIVE) && !fault.usesLinks())
                .isPresent();
    }

    private void addLinkRecovery(Outage outage) {
        if (outage.moments().restored() == null) {
            return;
        }

        long healedUs = Event.micros(outage.moments().restored());
        outage.fault().links().ifPresent(links -> addRecovery(healedUs, translator.translate("marker.heal", links)));
    }
}
