package scripts.lib.faults.model;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Asks the application's workload to inject a fault.
 *
 * @param instance empty to let the workload choose one
 * @param duration how long a pause lasts or writes are held; empty to derive it from the application's traffic
 */
public record AppChange(Kind kind, OptionalInt instance, Optional<Duration> duration) {
    /** In a scenario, the keyword and the aim surround the target, as in "crash app before commit". */
    public enum Kind {
        CRASH("crash", ""),
        CRASH_WITH_WRITES_HELD("crash", "with writes held"),
        CRASH_BEFORE_COMMIT("crash", "before commit"),
        CRASH_AFTER_COMMIT("crash", "after commit"),
        CRASH_WHILE_BUSY("crash", "while busy"),
        STOP("stop", ""),
        PAUSE("pause", ""),
        ADD("add", ""),
        REMOVE("remove", "");

        public final String keyword;
        public final String aim;

        Kind(String keyword, String aim) {
            this.keyword = keyword;
            this.aim = aim;
        }

        public boolean acceptsDuration() {
            return this == PAUSE || this == CRASH_WITH_WRITES_HELD;
        }
    }
}
