package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongToDoubleFunction;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageStream;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/**
 * Gives the report the analysis of {@code outages}. While a run is followed, or if it has too many acknowledgements,
 * the analysis uses only the stalls that the writers have reported. Stored {@code outage} events take precedence.
 */
final class FaultCosts {
    private static final Set<String> TYPES = Set.of(
            "experiment",
            "phase",
            "fault",
            "power-cut",
            "restored",
            "voter-back",
            "link",
            "controller",
            "leader",
            "isr",
            "node",
            "perf-window",
            "stall");

    private static final Set<String> SEND_TYPES = Set.of("ack", "send-error", "producer");

    /** Each of them takes 32 bytes. */
    private static final int MAX_SENDS = 1_000_000;

    private static final int MAX_FAULTS_OF_FINISHED_RUN = 2_000;
    private static final int MOST_EVENTS = 100_000;
    private static final int MOST_FAULTS = 100;
    private static final int MOST_REPORTED = 500;
    /** Whether every event counts, until somebody asks. */
    private final boolean isWhole;

    private OutageStream stream = new OutageStream();
    private final List<Outage> reported = new ArrayList<>();
    /** The longest wait of writes that belongs to no fault, as outages has reported it. */
    private Optional<Gap> unexplained = Optional.empty();

    private int events;
    private int sends;
    private boolean isFinished;
    private List<Gap> unattributed = List.of();
    private List<Outage> outages = List.of();
    private int eventsOfOutages;

    /** What every event came to; null before. */
    private OutageFindings findings;
    /** When nodes came back after that: a lab that ends leaves the cluster of others repaired. */
    private final FaultTimeline restoredLater = new FaultTimeline();

    FaultCosts(boolean isWhole) {
        this.isWhole = isWhole;
    }

    /** Call this before the first event, if the analysis will run only once. */
    void expectFinishedRun() {
        isFinished = true;
    }

    void accept(Event event) {
        if (findings != null && event.type().equals("restored")) {
            restoredLater.accept(event);
        }

        boolean isSend = isFinished && SEND_TYPES.contains(event.type());
        if (isSend && !isWhole && sends <= MAX_SENDS && ++sends > MAX_SENDS) {
            stream.forgetSends();
        }
        boolean isWanted = isSend ? sends <= MAX_SENDS : TYPES.contains(event.type());
        if (isWhole ? findings != null : !isWanted || isFull()) {
            return;
        }

        try {
            stream.add(event);
            events++;
        } catch (IllegalArgumentException incomplete) {
            // the page draws what the event has
        }
    }

    /** Returns whether there was more than is kept. */
    boolean isFull() {
        int maxEvents = isFinished ? 2 * MAX_SENDS : MOST_EVENTS;
        return !isWhole
                && (events >= maxEvents
                        || stream.countFaults() >= (isFinished ? MAX_FAULTS_OF_FINISHED_RUN : MOST_FAULTS));
    }

    /** Takes what outages found out with every acknowledgement. */
    void reported(Event event) {
        Outage outage = Outage.of(event);
        if (reported.size() < MOST_REPORTED) reported.add(outage);
    }

    /** Takes a wait that outages connects with no fault. */
    void reportedWait(Event event) {
        if (event.has("group")) return;
        Gap wait = Gap.of(event, event.time());
        unexplained = unexplained.filter(longest -> longest.ms() >= wait.ms()).or(() -> Optional.of(wait));
    }

    /** Returns the longest wait of writes that belongs to no fault. */
    Optional<Gap> unexplained() {
        if (isWhole) {
            return findings().unattributed().stream().findFirst();
        }

        outages();
        return unexplained.or(
                () -> unattributed.stream().filter(stall -> isFinished).findFirst());
    }

    /** Returns all that a run comes to that has ended: what comes later does not change it. */
    OutageFindings findings() {
        if (findings == null) {
            findings = OutageAnalysis.of(stream);
            stream = new OutageStream(); // the other one may have millions of times
        }
        return findings;
    }

    /** Returns what each fault cost, in the order of time. */
    List<Outage> outages() {
        if (isWhole)
            return findings().outages().stream()
                    .map(outage -> outage.restoredBy(restoredLater))
                    .toList();
        if (eventsOfOutages != events) {
            OutageFindings found = OutageAnalysis.of(stream);
            outages = found.outages();
            unattributed = found.unattributed();
            eventsOfOutages = events;
        }
        return outages.stream().map(this::asReported).toList();
    }

    /** Of a step that earlier releases took for several faults, the one that clients waited for longest counts. */
    private Outage asReported(Outage outage) {
        return reported.stream()
                .filter(other -> outage.fault().includes(other.fault()))
                .max(Comparator.comparing(
                        other -> other.worst() == null ? 0 : other.worst().ms()))
                .map(outage::with)
                .orElse(outage);
    }

    // ---- The page ----

    /** Returns a map for each fault. What did not happen, or cannot be seen, is absent. */
    List<Map<String, Object>> forPage(ReportTranslator words, LongToDoubleFunction seconds) {
        return outages().stream().map(outage -> forPage(outage, words, seconds)).toList();
    }

    private static Map<String, Object> forPage(Outage outage, ReportTranslator words, LongToDoubleFunction seconds) {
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
        return page;
    }

    /** Returns the fault's mode in the report's data. */
    static String modeOf(InjectedFault fault) {
        return fault.kind().equals(Optional.of(PowerFault.POWER_OFF)) ? "power cut" : fault.mode();
    }
}
