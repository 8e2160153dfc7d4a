package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.analysis.report.ConsumerGroups.Fault;
import scripts.lib.analysis.report.Incident.Phase;
import scripts.lib.core.events.Event;

/** Builds the incidents for killed and paused consumers, and for faults that stalled consumers more than writes. */
final class ConsumerIncidents {
    /** Events that are at most this far apart are treated as simultaneous. */
    private static final long SIMULTANEOUS_US = 1_000_000;

    private static final long NO_NEXT_FAULT = Long.MAX_VALUE;

    private final RunModel run;
    private final RunProgress progress;
    private final ReportTranslator translator;

    ConsumerIncidents(RunModel run, RunProgress progress, ReportTranslator translator) {
        this.run = run;
        this.progress = progress;
        this.translator = translator;
    }

    /** Returns one incident for each batch of simultaneous faults, numbered consecutively from {@code firstNumber}. */
    List<Incident> build(int firstNumber) {
        List<List<Fault>> batches = batchSimultaneous(run.consumers.faults());
        List<Incident> incidents = new ArrayList<>();
        for (int i = 0; i < batches.size(); i++) {
            long nextFaultUs =
                    i + 1 < batches.size() ? batches.get(i + 1).get(0).time() : NO_NEXT_FAULT;
            incidents.add(toIncident(firstNumber + i, batches.get(i), nextFaultUs));
        }
        return incidents;
    }

    /** Returns the consumers' stall after a fault of the cluster, unless they have only waited for the late writes. */
    Optional<Incident> afterOutage(Outage outage, Incident ofWrites) {
        return outage.consumers().stream()
                .flatMap(group -> group.worst().stream())
                .max(Comparator.comparing(Gap::ms))
                .filter(stall -> stall.ms() / 1e3 - ofWrites.seconds() >= SIMULTANEOUS_US / 1e6)
                .map(stall -> new Incident(
                        ofWrites.number(),
                        translator.translate("wait.of-consumers", ofWrites.title()),
                        ofWrites.state(),
                        ofWrites.atSeconds(),
                        new Incident.Wait(
                                run.seconds(Event.micros(stall.from())),
                                phasesOf(stall),
                                !outage.consumerStall().isClose()),
                        "",
                        ofWrites.isProvisional(),
                        true));
    }

    private List<Phase> phasesOf(Gap stall) {
        List<Phase> phases = new ArrayList<>();
        stall.phases().ms().forEach((phase, ms) -> {
            if (ms > 0) {
                phases.add(new Phase(phase, ms / 1e3, describe(phase)));
            }
        });
        return phases;
    }

    private String describe(Gap.Phase phase) {
        return switch (phase) {
            case BEFORE -> translator.translate("phase-name.before");
            case QUORUM, ELECT, LEAD -> translator.translate("wait.new-leaders");
            case COMMIT -> translator.translate("wait.commit");
            case OWNER -> translator.translate("wait.new-owner");
            case ACK, RECORD -> translator.translate("wait.processing-resumed");
            case OPEN -> translator.translate("wait.consumers-open");
        };
    }

    /** A kill and a pause never share a batch, even if they are simultaneous. */
    private static List<List<Fault>> batchSimultaneous(List<Fault> faults) {
        List<List<Fault>> batches = new ArrayList<>();
        List<Fault> batch = null;
        for (Fault fault : faults) {
            boolean joinsBatch = batch != null
                    && fault.state().equals(batch.get(0).state())
                    && fault.time() - batch.get(0).time() <= SIMULTANEOUS_US;
            if (!joinsBatch) {
                batch = new ArrayList<>();
                batches.add(batch);
            }
            batch.add(fault);
        }
        return batches;
    }

    private Incident toIncident(int number, List<Fault> batch, long nextFaultUs) {
        Fault first = batch.get(0);
        double faultSeconds = run.seconds(first.time());

        var wait = new Incident.Wait(faultSeconds, List.of(), false);
        int faultedMembers = batch.size();
        Optional<Wait> longestStall = findLongestStall(first.time(), nextFaultUs);
        if (longestStall.isPresent()) {
            Wait stall = longestStall.get();
            wait = new Incident.Wait(
                    run.seconds(stall.from()), splitIntoPhases(stall, first.time(), nextFaultUs), false);
            faultedMembers += countEarlierFaults(stall.from(), first);
        }

        String members = translator.list(batch.stream().map(Fault::member).toList());
        String name = first.kind().text(translator.messages, "outage", members);
        String state = first.kind().text(translator.messages, "state", faultedMembers);

        // A consumer can report its last batch shortly after the fault, which doesn't prove a recovery.
        if (progress == RunProgress.RUNNING && first.time() + SIMULTANEOUS_US > run.consumers.processedUntil()) {
            String remark = translator.translate("pending.consumers");
            return new Incident(number, name, state, faultSeconds, wait, remark, true, true);
        }

        String noWaitRemark = first.time() > run.consumers.processedUntil()
                ? translator.translate("wait.nothing-processed")
                : translator.translate("wait.no-consumer-stall");
        return new Incident(number, name, state, faultSeconds, wait, noWaitRemark, false, true);
    }

    /** Finds the stall that lasts longest after the fault, ignoring stalls that start closer to the next fault. */
    private Optional<Wait> findLongestStall(long faultUs, long nextFaultUs) {
        return run.analysis().consumerStalls().values().stream()
                .flatMap(partitions -> partitions.values().stream())
                .flatMap(ConsumerGroups::drawnStalls)
                .filter(stall -> stall.to() > faultUs && stall.from() - faultUs < nextFaultUs - stall.from())
                .max(Comparator.comparingLong(stall -> stall.to() - Math.max(stall.from(), faultUs)));
    }

    /** Counts the faults of the same kind that occurred between the start of a stall and the given fault. */
    private int countEarlierFaults(long stallStartUs, Fault fault) {
        return (int) run.consumers.faults().stream()
                .filter(other -> other.state().equals(fault.state()) && other.time() < fault.time())
                .filter(other -> other.time() >= stallStartUs - SIMULTANEOUS_US)
                .count();
    }

    /**
     * A stall can start before its fault, because a member's death is detected with a delay. If the stall continues
     * well past the next fault, the remainder is attributed to that fault.
     */
    private List<Phase> splitIntoPhases(Wait stall, long faultUs, long nextFaultUs) {
        double secondsBeforeFault = Math.max(0, faultUs - stall.from()) / 1e6;
        boolean outlastsNextFault = stall.to() - nextFaultUs > SIMULTANEOUS_US;
        long endUs = outlastsNextFault ? nextFaultUs : stall.to();
        String description = outlastsNextFault
                ? translator.translate("wait.next-fault")
                : translator.translate("wait.processing-resumed");
        double seconds = (endUs - stall.from()) / 1e6 - secondsBeforeFault;
        Phase afterFault = stall.ended() || outlastsNextFault
                ? new Phase(Gap.Phase.OWNER, seconds, description)
                : new Phase(Gap.Phase.OPEN, seconds, translator.translate("wait.consumers-open"));

        if (secondsBeforeFault == 0) {
            return List.of(afterFault);
        }
        return List.of(
                new Phase(Gap.Phase.BEFORE, secondsBeforeFault, translator.translate("phase-name.before")), afterFault);
    }
}
