package scripts.lib.steps.perftest;

import static scripts.lib.core.util.ExitCodes.USAGE;

import scripts.lib.core.util.ExitCodes.Exit;

/** Rejects invalid settings with the exit code for a usage error. */
final class Usage {
    private Usage() {}

    static void requirePositive(String option, Number value) {
        refuse(value != null && value.longValue() <= 0, option + " must be greater than zero.");
    }

    static void refuse(boolean isInvalid, String message) {
        if (isInvalid) {
            throw new Exit(USAGE, message);
        }
    }
}
