package scripts.lib.analysis.report;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.analysis.report.RunModel.Liveness;
import scripts.lib.checks.verdict.Check;
import scripts.lib.core.events.Event;
import scripts.lib.faults.timeline.InjectedFault;

/** Tells whether more evidence about a run is expected. While it is, the dashboard shows missing results as pending. */
enum RunProgress {
    RUNNING,
    ENDED;

    /** The lab starts its next step at once, so it has ended if no step follows within this time. */
    private static final Duration MAX_PAUSE_BETWEEN_STEPS = Duration.ofMinutes(1);

    /** Determines the progress of a run whose files may still grow. */
    static RunProgress ofFollowedRun(RunModel run, Optional<VerdictFile> verdictFile) {
        if (verdictFile.isPresent()) {
            return ENDED;
        }

        boolean hasEnded = run.isChecked() && (run.steps.isEmpty() ? isFullyChecked(run) : hasFinishedSteps(run));
        return hasEnded ? ENDED : RUNNING;
    }

    /** A page that follows only an event file never sees verdict.json. The replica check is the lab's last check. */
    private static boolean hasFinishedSteps(RunModel run) {
        Long lastStepEndUs = run.steps.getLast().to();
        if (lastStepEndUs == null) {
            return false;
        }

        Instant nextStepDeadline = Event.instant(lastStepEndUs).plus(MAX_PAUSE_BETWEEN_STEPS);
        return (run.verdicts.has(Check.REPLICAS) && !run.lacksObjectiveResults())
                || Instant.now().isAfter(nextStepDeadline);
    }

    /** A run of standalone scripts has ended if all its clients are checked, and no write or failure came later. */
    private static boolean isFullyChecked(RunModel run) {
        long lastCheckUs = run.verdicts.latestTimeUs();
        boolean hasContinued = Stream.concat(
                        Stream.of(
                                run.analysis().writes.all.lastProgress(),
                                run.acks.last().orElse(0L)),
                        run.timeline.nodeFaults().stream().map(InjectedFault::at))
                .anyMatch(timeUs -> timeUs > lastCheckUs);
        boolean hasLostNode = run.nodes.values().stream().anyMatch(node -> hasFailedAfter(node, lastCheckUs));
        return !hasContinued && !hasLostNode && !run.lacksDeliveryCheck() && !run.lacksProcessingCheck();
    }

    /** A node can die without a fault event. One that was already down can still alternate between its bad states. */
    private static boolean hasFailedAfter(StateChanges<Liveness> node, long timeUs) {
        boolean wasBroken = false;
        for (StateChanges.Change<Liveness> change : node.inOrder()) {
            boolean isBroken = change.state() == Liveness.DOWN || change.state() == Liveness.SILENT;
            if (isBroken && !wasBroken && change.time() > timeUs) {
                return true;
            }
            wasBroken = isBroken;
        }
        return false;
    }
}
