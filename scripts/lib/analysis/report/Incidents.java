package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.report.Incident.Phase;
import scripts.lib.analysis.report.Incident.Wait;
import scripts.lib.core.events.Event;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.InjectedFault;

/** Builds a run's incidents from the outages of nodes and links, and merges them with the consumer incidents. */
final class Incidents {
    /** An ongoing stall is attributed to a fault if the last acknowledgement was this close to the fault. */
    private static final double MAX_ACK_DISTANCE_SECONDS = 1;

    private static final double MIN_ONGOING_STALL_SECONDS = 1;

    /** Shorter stalls without a fault aren't reported, because a busy machine can cause them. */
    private static final double MIN_UNEXPLAINED_STALL_SECONDS = 5;

    private final RunModel run;
    private final RunProgress progress;
    private final ReportTranslator translator;
    private final Optional<Double> lastAckSeconds;
    private final List<Incident> incidents = new ArrayList<>();

    private Incidents(RunModel run, RunProgress progress, ReportTranslator translator) {
        this.run = run;
        this.progress = progress;
        this.translator = translator;
        lastAckSeconds = run.acks.last().map(run::seconds);
    }

    /** Returns all incidents of the run in chronological order. */
    static List<Incident> of(RunModel run, RunProgress progress, ReportTranslator translator) {
        return new Incidents(run, progress, translator).build();
    }

    private List<Incident> build() {
        List<Outage> outages = run.costs.outages();
        outages.forEach(this::addOutage);
        run.costs.unexplained().ifPresent(this::addUnexplainedStall);
        incidents.addAll(new ConsumerIncidents(run, progress, translator).build(outages.size() + 1));

        incidents.sort(Comparator.comparingDouble(Incident::atSeconds));
        return incidents;
    }

    private void addOutage(Outage outage) {
        double faultSeconds = run.seconds(Event.micros(outage.fault().applied()));
        Gap longestGap = outage.worst();
        Wait wait = longestGap == null
                ? ongoingWait(outage, faultSeconds)
                : new Wait(run.seconds(Event.micros(longestGap.from())), splitIntoPhases(outage, longestGap));

        String name = outage.fault().in(translator.messages);
        String state = new FaultSummary(run, translator).describeState(outage);
        boolean isProvisional = isProvisional(outage);
        String remark = isProvisional ? translator.translate("pending.writes") : noWaitRemark(outage, faultSeconds);
        incidents.add(new Incident(outage.number(), name, state, faultSeconds, wait, remark, isProvisional));
    }

    /**
     * A producer reports a stall only when it ends, so a known stall is the longest only after every partition has
     * accepted a new record. A fault without a known stall can still cause one until it has been reverted.
     */
    private boolean isProvisional(Outage outage) {
        if (progress == RunProgress.ENDED || !run.producers.isAnyRunning()) {
            return false;
        }

        Instant since = outage.worst() == null
                ? outage.moments().restored()
                : outage.fault().completed();
        if (since == null) {
            return true;
        }

        long recovered = run.partitions.countWrittenSince(Event.micros(since));
        return recovered == 0 || recovered < run.partitions.countWritten();
    }

    /** Returns the wait of a running producer that has been stalled since the fault, or a wait without phases. */
    private Wait ongoingWait(Outage outage, double faultSeconds) {
        double stallSeconds = run.producers.silence(run.to) / 1e6;
        boolean isStalledSinceFault = lastAckSeconds.isPresent()
                && stallSeconds > MIN_ONGOING_STALL_SECONDS
                && Math.abs(lastAckSeconds.get() - faultSeconds) < MAX_ACK_DISTANCE_SECONDS;
        if (!isStalledSinceFault) {
            return new Wait(faultSeconds, List.of());
        }

        String description = outage.hasRemark(Outage.Note.NO_QUORUM)
                ? translator.translate("wait.open-quorum")
                : translator.translate("wait.no-ack-yet");
        return new Wait(lastAckSeconds.get(), List.of(new Phase(Gap.Phase.OPEN, stallSeconds, description)));
    }

    private List<Phase> splitIntoPhases(Outage outage, Gap gap) {
        List<Phase> phases = new ArrayList<>();
        gap.phases().ms().forEach((phase, durationMs) -> {
            if (durationMs > 0) {
                phases.add(new Phase(phase, durationMs / 1000, describePhase(phase, outage)));
            }
        });

        if (phases.isEmpty() && gap.ms() > 0) {
            return List.of(new Phase(Gap.Phase.LEAD, gap.ms() / 1000, ""));
        }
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

    private String noWaitRemark(Outage outage, double faultSeconds) {
        if (outage.hasRemark("note.no-writer")) {
            return translator.translate("wait.no-writer");
        }

        boolean isSeenByLoad = outage.hasRemark("note.no-outage") && run.windows.recordsStalls();
        if (!isSeenByLoad && lastAckSeconds.isEmpty()) {
            return translator.translate("wait.no-producer");
        }
        if (!isSeenByLoad && lastAckSeconds.get() < faultSeconds) {
            return translator.translate("wait.no-ack-after");
        }
        if (progress == RunProgress.RUNNING) {
            // The live analysis sees only the stalls that producers report.
            return translator.translate("pending.no-long-stall", run.leastGap());
        }
        return outage.hasRemark("note.only-back")
                ? translator.translate("wait.stall-after-revert")
                : translator.translate("wait.no-stall");
    }

    /** Adds the stall only if it is longer than every stall that a fault caused, because the verdict then cites it. */
    private void addUnexplainedStall(Gap stall) {
        double seconds = stall.ms() / 1000;
        if (seconds < MIN_UNEXPLAINED_STALL_SECONDS
                || incidents.stream().anyMatch(incident -> incident.seconds() >= seconds)) {
            return;
        }

        double startSeconds = run.seconds(Event.micros(stall.from()));
        Phase phase = stall.ended()
                ? new Phase(Gap.Phase.ACK, seconds, translator.translate("wait.first-ack"))
                : new Phase(Gap.Phase.OPEN, seconds, translator.translate("wait.open"));
        Wait wait = new Wait(startSeconds, List.of(phase));

        String state = translator.translate("wait.unexplained");
        String title = stall.name() + ", " + state;
        incidents.add(new Incident(Incident.NO_FAULT, title, state, startSeconds, wait, "", false));
    }
}
