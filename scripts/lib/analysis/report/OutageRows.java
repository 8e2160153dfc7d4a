package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongToDoubleFunction;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.analysis.outage.Range;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.timeline.InjectedFault;

/** Converts outages for the page's table of faults. */
final class OutageRows {
    private static final Map<String, Figure> FIGURES_BY_MOMENT = Map.of(
            "elected", Figure.CONTROLLER,
            "firstAck", Figure.FIRST_WRITABLE,
            "allAck", Figure.ALL_WRITABLE,
            "inSync", Figure.IN_SYNC);

    private OutageRows() {}

    /** A moment that didn't happen, or wasn't seen, is absent. */
    static Map<String, Object> of(Outage outage, ReportTranslator words, LongToDoubleFunction seconds) {
        Outage.Fault fault = outage.fault();
        Outage.Moments moments = outage.moments();
        Map<String, Instant> known = new LinkedHashMap<>();
        known.put("at", fault.applied());
        known.put("restored", moments.restored());
        known.put(
                "elected", moments.elected() == null ? null : moments.elected().at());
        known.put("firstAck", moments.firstAck());
        known.put("allAck", moments.lastAck());
        known.put("inSync", moments.inSync());
        known.values().removeIf(Objects::isNull);

        Map<String, Object> page = new LinkedHashMap<>();
        page.put("node", fault.links().<Object>map(links -> links).orElse(fault.node()));
        page.put("name", fault.in(words.messages));
        page.put("mode", modeOf(fault.first()).replace('-', ' '));
        page.put("hasReplicas", fault.hasReplicas());
        page.put("notes", outage.remarks().stream().map(Outage.Note::key).toList());
        known.forEach((moment, time) -> page.put(moment, seconds.applyAsDouble(Event.micros(time))));
        page.put("gap", outage.worst() == null ? null : outage.worst().fields().asMap());

        if (!outage.consumers().isEmpty()) {
            page.put("consumerStall", outage.consumerStall().least() / 1e6);
        }

        Map<String, Object> ranges = new LinkedHashMap<>();
        FIGURES_BY_MOMENT.forEach((moment, figure) -> {
            Range range = outage.figure(figure);
            if (!range.isClose() && (range.isBounded() || known.containsKey(moment))) {
                ranges.put(moment, range.fields().asMap());
            }
        });
        page.put("ranges", ranges);
        return page;
    }

    /** Returns the fault's mode in the report's data. */
    static String modeOf(InjectedFault fault) {
        return fault.kind().equals(Optional.of(PowerFault.POWER_OFF)) ? "power cut" : fault.mode();
    }
}
