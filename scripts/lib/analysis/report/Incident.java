package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.List;
import scripts.lib.analysis.outage.Gap;

/**
 * A fault and the longest wait that it caused for clients. The HTML report and the terminal summary draw it as a bar.
 *
 * @param number the fault's number in the output of {@code outages}, or {@link #NO_FAULT}; consumer faults are numbered
 *     after all other faults
 * @param title the name of the fault, such as "kill node 3"
 * @param state the state of the cluster or group after the fault, such as "when 1 of 3 nodes was down"
 * @param atSeconds the time of the fault, measured from the start of the run
 * @param longestWait the wait of the partition that waited longest; it has no phases if no client waited
 * @param noWaitRemark the text that replaces the bar if no client waited
 * @param isProvisional true if the run is in progress, and clients may turn out to wait longer than is known so far
 * @param isConsumerStall true if records waited for a consumer rather than for an acknowledgement
 */
public record Incident(
        int number,
        String title,
        String state,
        double atSeconds,
        Wait longestWait,
        String noWaitRemark,
        boolean isProvisional,
        boolean isConsumerStall) {
    /** The number of an incident for a stall that no fault explains. */
    static final int NO_FAULT = 0;

    private static final int MAX_SHOWN = 5;

    /**
     * One part of a wait.
     *
     * @param kind its name is also the phase's CSS class
     * @param isKnown false if no watcher has recorded what the writes were waiting for
     */
    public record Phase(Gap.Phase kind, double seconds, String description, boolean isKnown) {
        Phase(Gap.Phase kind, double seconds, String description) {
            this(kind, seconds, description, true);
        }

        /** Returns the short name for legends and chart labels. */
        String name(ReportTranslator translator) {
            return isKnown ? phaseName(kind, translator) : translator.translate("phase-name.unknown");
        }
    }

    /**
     * The wait of one partition, divided into consecutive phases.
     *
     * @param fromSeconds the start of the wait, measured from the start of the run
     * @param mayBeLonger true if the evidence allows a much longer wait, for example in a partition without records
     */
    record Wait(double fromSeconds, List<Phase> phases, boolean mayBeLonger) {}

    private static String phaseName(Gap.Phase kind, ReportTranslator translator) {
        return switch (kind) {
            case BEFORE -> translator.translate("phase-name.before");
            case QUORUM -> translator.translate("web.phase-name.quorum");
            case ELECT -> translator.translate("phase-name.elect");
            case LEAD -> translator.translate("phase-name.lead");
            case ACK -> translator.translate("phase-name.ack");
            case OWNER -> translator.translate("phase-name.owner");
            case COMMIT -> translator.translate("phase-name.commit");
            case RECORD -> translator.translate("phase-name.record");
            case OPEN -> translator.translate("phase-name.open");
        };
    }

    /** Selects the incidents with the longest waits, and keeps them in their original order. */
    public static List<Incident> worst(List<Incident> incidents) {
        List<Incident> worst = incidents.stream()
                .sorted(Comparator.comparingDouble(Incident::seconds).reversed())
                .limit(MAX_SHOWN)
                .toList();
        return incidents.stream().filter(worst::contains).toList();
    }

    public boolean isFault() {
        return number > NO_FAULT;
    }

    public List<Phase> phases() {
        return longestWait().phases();
    }

    /** Returns the duration of the longest wait. */
    public double seconds() {
        return phases().stream().mapToDouble(Phase::seconds).sum();
    }

    /** Returns true if the duration is only a lower bound. */
    boolean isLowerBound() {
        return !isOver() || (longestWait.mayBeLonger && !isProvisional);
    }

    public boolean isOver() {
        return !hasPhase(Gap.Phase.OPEN);
    }

    public boolean hasPhase(Gap.Phase kind) {
        return phases().stream().anyMatch(phase -> phase.kind() == kind);
    }
}
