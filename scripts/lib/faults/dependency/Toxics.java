package scripts.lib.faults.dependency;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The effects of the faults on a dependency. */
final class Toxics {
    private Toxics() {}

    /** Resets the open connections, and every new one. */
    static final class Down extends Toxic {
        Down(Dependency dependency, Duration duration) {
            super(dependency, duration);
        }

        @Override
        void start() {
            super.start();
            dependency.proxy.resetConnections();
        }

        @Override
        public boolean acceptsConnection() {
            hit();
            return false;
        }
    }

    /** Resets all connections at the next call, so that at least one of them is in use. */
    static final class Reset extends Toxic {
        Reset(Dependency dependency) {
            super(dependency, Duration.ZERO);
        }

        @Override
        public Treatment onCall(Call call) {
            if (!hit()) {
                return Treatment.FORWARD;
            }

            dependency.proxy.resetConnections();
            return Treatment.RESET;
        }
    }

    static final class Latency extends Toxic {
        private final Duration delay;

        Latency(Dependency dependency, Duration duration, Duration delay) {
            super(dependency, duration);
            this.delay = delay;
        }

        @Override
        public Duration delay() {
            return delay;
        }

        @Override
        public Treatment onCall(Call call) {
            hit();
            return Treatment.FORWARD;
        }
    }

    static final class Hang extends Toxic {
        Hang(Dependency dependency, Duration duration) {
            super(dependency, duration);
        }

        @Override
        public boolean discardsTraffic() {
            return true;
        }
    }

    /**
     * Drops the response to one call of each kind. A single lost response would usually be that of a harmless call,
     * such as BEGIN instead of COMMIT.
     */
    static final class LostResponses extends Toxic {
        private static final int MAX_KINDS = 8;

        /** The fault ends once the application has worked for this long without a call of a new kind. */
        private static final Duration QUIET_TIME = Duration.ofSeconds(1);

        private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);

        private final BooleanSupplier isAppStarting;
        private final Set<String> kinds = new HashSet<>();
        private boolean isRecovering;

        LostResponses(Dependency dependency, BooleanSupplier isAppStarting) {
            super(dependency, RECOVERY_TIMEOUT);
            this.isAppStarting = isAppStarting;
        }

        @Override
        public synchronized Treatment onCall(Call call) {
            // The calls of a restart, such as migrations, have nothing to do with the records.
            if (isAppStarting.getAsBoolean()) {
                return Treatment.FORWARD;
            }

            if (kinds.size() < MAX_KINDS && kinds.add(call.kind())) {
                hit();
                endAfter(RECOVERY_TIMEOUT);
                isRecovering = true;
                return Treatment.DROP_RESPONSE;
            }
            if (isRecovering) {
                isRecovering = false;
                endAfter(QUIET_TIME);
            }
            return Treatment.FORWARD;
        }
    }
}
