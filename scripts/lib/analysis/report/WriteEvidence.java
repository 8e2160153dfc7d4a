package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongToDoubleFunction;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;

/**
 * Counts the partitions that are known to accept writes despite the current disruption. Only a record that was sent
 * after the disruption proves that, because an earlier one may have been replicated before it.
 *
 * @param sinceUs the start of the latest disruption that still lasts
 * @param confirmed the partitions that have acknowledged a record that was sent after that time
 * @param total the partitions that have acknowledged any record
 */
record WriteEvidence(long sinceUs, long confirmed, long total) {
    /** Returns empty if all faults are reverted and the cluster has an active controller. */
    static Optional<WriteEvidence> of(RunModel run) {
        List<Long> disruptionsUs = new ArrayList<>();
        for (Outage outage : run.costs.outages()) {
            if (outage.moments().restored() == null) {
                disruptionsUs.add(Event.micros(outage.fault().completed()));
            }
        }
        findControllerLossUs(run).ifPresent(disruptionsUs::add);

        return disruptionsUs.stream()
                .max(Long::compare)
                .map(sinceUs -> new WriteEvidence(
                        sinceUs, run.partitions.countWrittenSince(sinceUs), run.partitions.countWritten()));
    }

    /** Returns the time since which no controller has been active. Several watchers may report the same loss. */
    private static Optional<Long> findControllerLossUs(RunModel run) {
        Optional<Long> lossUs = Optional.empty();
        for (StateChanges.Change<RunModel.Controller> change : run.controllers.inOrder()) {
            if (change.state().node() >= 0) {
                lossUs = Optional.empty();
            } else if (lossUs.isEmpty()) {
                lossUs = Optional.of(change.time());
            }
        }
        return lossUs;
    }

    Map<String, Object> toReportJson(LongToDoubleFunction toRunSeconds) {
        return Map.of("since", toRunSeconds.applyAsDouble(sinceUs), "confirmed", confirmed, "total", total);
    }
}
