package scripts.lib.experiments.explore;

import java.util.function.Consumer;
import java.util.function.Predicate;

/** Removes faults from a failing schedule for as long as the failure stays the same. */
final class Shrinker {
    /** A schedule doesn't fail every time, so a candidate gets a second chance. */
    private static final int ATTEMPTS_PER_CANDIDATE = 2;

    interface Trial {
        TrialResult run(Schedule candidate) throws Exception;
    }

    private Shrinker() {}

    /**
     * Returns the smallest schedule that still fails.
     *
     * @param isSameFailure compares a result with the original one, so that the failure can't drift in small steps
     * @param onSmaller receives each accepted schedule, so that an interrupt doesn't lose the progress
     */
    static Schedule shrink(
            Schedule schedule, Predicate<TrialResult> isSameFailure, Trial trial, Consumer<Schedule> onSmaller)
            throws Exception {
        Schedule smallest = schedule;
        for (Schedule.Fault fault : schedule.faults()) {
            Schedule candidate = smallest.without(fault);
            if (!candidate.faults().isEmpty() && reproduces(candidate, isSameFailure, trial)) {
                smallest = candidate;
                onSmaller.accept(smallest);
            }
        }
        return smallest;
    }

    private static boolean reproduces(Schedule candidate, Predicate<TrialResult> isSameFailure, Trial trial)
            throws Exception {
        for (int attempt = 0; attempt < ATTEMPTS_PER_CANDIDATE; attempt++) {
            if (isSameFailure.test(trial.run(candidate))) {
                return true;
            }
        }
        return false;
    }
}
