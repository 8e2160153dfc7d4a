package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.analysis.report.Incident.Phase;
import scripts.lib.analysis.report.Incident.Wait;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.InjectedFault;

/** Builds a run's incidents from the outages of nodes and links, and merges them with the consumer incidents. */
final class Incidents {
    /** Shorter stalls without a fault aren't reported, because a busy machine can cause them. */
    private static final double MIN_UNEXPLAINED_STALL_SECONDS = 5;

    private final RunModel run;
    private final RunProgress progress;
    private final ReportTranslator translator;
    private final WriteEvidence writes;
    private final List<Incident> incidents = new ArrayList<>();

    private Incidents(RunModel run, RunProgress progress, ReportTranslator translator) {
        this.run = run;
        this.progress = progress;
        this.translator = translator;
        writes = new WriteEvidence(run);
    }

    /** Returns all incidents of the run in chronological order. */
    static List<Incident> of(RunModel run, RunProgress progress, ReportTranslator translator) {
        return new Incidents(run, progress, translator).build();
    }

    private List<Incident> build() {
        List<Outage> outages = run.outages();
        outages.forEach(this::addOutage);
        run.analysis().findings.unattributed().stream().findFirst().ifPresent(this::addUnexplainedStall);
        incidents.addAll(new ConsumerIncidents(run, progress, translator).build(outages.size() + 1));

        incidents.sort(Comparator.comparingDouble(Incident::atSeconds));
        return incidents;
    }

    private void addOutage(Outage outage) {
        double faultSeconds = run.seconds(Event.micros(outage.fault().applied()));
        Gap longestGap = outage.worst();
        Wait wait = longestGap == null
                ? new Wait(faultSeconds, List.of(), false)
                : new Wait(
                        run.seconds(Event.micros(longestGap.from())),
                        splitIntoPhases(outage, longestGap),
                        !outage.figure(Figure.STALL).isClose());

        String name = outage.fault().in(translator.messages);
        String state = new FaultSummary(run, translator).describeState(outage);
        boolean isProvisional = isProvisional(outage);
        String remark = isProvisional ? translator.translate("pending.writes") : noWaitRemark(outage);
        var ofWrites = new Incident(outage.number(), name, state, faultSeconds, wait, remark, isProvisional, false);
        incidents.add(ofWrites);
        new ConsumerIncidents(run, progress, translator)
                .afterOutage(outage, ofWrites)
                .ifPresent(incidents::add);
    }

    /**
     * A known stall is the longest only after every partition has accepted a new record. A fault without a known stall
     * can still cause one until it has been reverted.
     */
    private boolean isProvisional(Outage outage) {
        if (progress == RunProgress.ENDED || !writes.isAnyRunning()) {
            return false;
        }

        Instant since = outage.worst() == null
                ? outage.moments().restored()
                : outage.fault().completed();
        return since == null || !writes.areAllWrittenSince(Event.micros(since));
    }

    private List<Phase> splitIntoPhases(Outage outage, Gap gap) {
        List<Phase> phases = new ArrayList<>();
        gap.phases().ms().forEach((phase, durationMs) -> {
            if (durationMs > 0 && phase == Gap.Phase.ACK && outage.hasRemark("note.nobody-watched")) {
                phases.add(new Phase(phase, durationMs / 1000, translator.translate("wait.unwatched"), false));
            } else if (durationMs > 0) {
                phases.add(new Phase(phase, durationMs / 1000, describePhase(phase, outage)));
            }
        });

        return phases;
    }

    private String describePhase(Gap.Phase phase, Outage outage) {
        InjectedFault fault = outage.fault().first();
        return switch (phase) {
            case BEFORE -> translator.translate("phase-name.before");
            case QUORUM ->
                fault.isPartition()
                        ? translator.translate("wait.quorum-until-healed")
                        : translator.translate("wait.quorum-until-restored");
            case ELECT -> translator.translate("wait.election");
            case LEAD -> describeWaitForLeaders(outage.moments(), fault);
            case ACK ->
                outage.isWorstALaterWait()
                        ? translator.translate("wait.later-stall")
                        : translator.translate("wait.first-ack");
            case OPEN, COMMIT, OWNER, RECORD ->
                outage.hasRemark(Outage.Note.NO_QUORUM)
                        ? translator.translate("wait.open-quorum")
                        : translator.translate("wait.open");
        };
    }

    /** Unless the old leader shuts down cleanly or returns, leadership moves only after the controller fences it. */
    private String describeWaitForLeaders(Outage.Moments moments, InjectedFault fault) {
        boolean wasRestoredFirst = moments.restored() != null
                && moments.firstAck() != null
                && moments.restored().isBefore(moments.firstAck());
        if (wasRestoredFirst) {
            return fault.has(Effect.PARTITION)
                    ? translator.translate("wait.links-restored")
                    : translator.translate("wait.leaders-back");
        }

        return fault.effect().flatMap(this::describeFailover).orElse(translator.translate("wait.new-leaders"));
    }

    private Optional<String> describeFailover(Effect effect) {
        return switch (effect) {
            case PARTITION -> Optional.of(translator.translate("wait.left-isr"));
            case CRASH, POWER_LOSS -> Optional.of(translator.translate("wait.dead-fenced"));
            case UNRESPONSIVE -> Optional.of(translator.translate("wait.unresponsive-fenced"));
            case SHUTDOWN, SLOWDOWN, CLIENT -> Optional.empty();
        };
    }

    private String noWaitRemark(Outage outage) {
        if (outage.hasRemark("note.no-effect")) {
            return translator.translate("wait.no-effect");
        }
        if (outage.hasRemark("note.no-producer")) {
            return translator.translate("wait.no-producer");
        }
        if (outage.hasRemark("note.no-writer")) {
            return translator.translate("wait.no-writer");
        }

        return outage.hasRemark("note.no-outage")
                ? translator.translate("wait.no-stall")
                : translator.translate("wait.unproven");
    }

    /** Adds the stall only if it is longer than every stall that a fault caused, because the verdict then cites it. */
    private void addUnexplainedStall(Gap stall) {
        double seconds = stall.ms() / 1000;
        if (seconds < MIN_UNEXPLAINED_STALL_SECONDS
                || incidents.stream()
                        .anyMatch(incident -> !incident.isConsumerStall() && incident.seconds() >= seconds)) {
            return;
        }

        double startSeconds = run.seconds(Event.micros(stall.from()));
        Phase phase = stall.ended()
                ? new Phase(Gap.Phase.ACK, seconds, translator.translate("wait.first-ack"))
                : new Phase(Gap.Phase.OPEN, seconds, translator.translate("wait.open"));
        Wait wait = new Wait(startSeconds, List.of(phase), false);

        String state = translator.translate("wait.unexplained");
        String title = stall.name() + ", " + state;
        incidents.add(new Incident(Incident.NO_FAULT, title, state, startSeconds, wait, "", false, false));
    }
}
