package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Server;
import scripts.crashtest.history.RunClock;

/** The effects of the faults on a dependency. */
final class Toxics {
    private Toxics() {}

    /** Resets the open connections, and every new one. */
    static class Down extends Toxic {
        private static final Duration BUSY_TIME = Duration.ofSeconds(3);
        private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(20);

        Down(Server dependency, RunClock clock, Duration duration) {
            super(dependency, clock, duration);
        }

        @Override
        void start() {
            super.start();

            // An application whose busy connection breaks may hang, and never try to connect again.
            if (dependency.isBusy(BUSY_TIME)) {
                takeEffect(RECONNECT_TIMEOUT);
            }
            dependency.resetConnections();
        }

        @Override
        public boolean acceptsConnection() {
            hit();
            return false;
        }
    }

    /** Resets all connections at the next call, so that at least one of them is in use. */
    static final class Reset extends Toxic {
        Reset(Server dependency, RunClock clock) {
            super(dependency, clock, Duration.ZERO);
        }

        @Override
        public boolean forwards(Call call) {
            if (!hit()) {
                return true;
            }

            dependency.resetConnections();
            return false;
        }
    }

    static final class Latency extends Toxic {
        private final Duration delay;

        Latency(Server dependency, RunClock clock, Duration duration, Duration delay) {
            super(dependency, clock, duration);
            this.delay = delay;
        }

        @Override
        public Duration delay() {
            return delay;
        }

        @Override
        public boolean forwards(Call call) {
            hit();
            return true;
        }
    }

    static final class Hang extends Toxic {
        Hang(Server dependency, RunClock clock, Duration duration) {
            super(dependency, clock, duration);
        }

        @Override
        void onPoll() {
            if (dependency.isDiscardingTraffic()) {
                hit();
            }
        }

        @Override
        public boolean discardsTraffic() {
            return true;
        }
    }

    /**
     * The application's progress. The suppliers must be thread-safe.
     *
     * @param handledRecords how many of the first input records have been committed, or have their output
     */
    record Dependent(BooleanSupplier isStarting, IntSupplier fedRecords, IntSupplier handledRecords) {}

    /**
     * Drops the response to one call of each kind. A single lost response would usually be that of a harmless call,
     * such as BEGIN instead of COMMIT.
     */
    static final class LostResponses extends Toxic {
        private static final int MAX_NAMES = 12;

        /** A field with a few values, such as a status, makes one operation look like many kinds. */
        private static final int MAX_KINDS_PER_NAME = 4;

        /** After the application has caught up, the fault waits this long for a call of a new kind. */
        private static final Duration QUIET_TIME = Duration.ofSeconds(1);

        private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);

        private final Dependent app;
        private final List<Call> hits = new ArrayList<>();

        /** Is present until the application has handled the records that it had been fed at the latest drop. */
        private OptionalInt pendingRecords = OptionalInt.empty();

        LostResponses(Server dependency, RunClock clock, Dependent app) {
            super(dependency, clock, RECOVERY_TIMEOUT);
            this.app = app;
        }

        @Override
        public synchronized boolean dropsResponse(Call call) {
            // The calls of a restart, such as migrations, have nothing to do with the records.
            if (app.isStarting.getAsBoolean() || !isNewKind(call)) {
                return false;
            }

            hits.add(call);
            hit();
            endAfter(RECOVERY_TIMEOUT);
            pendingRecords = OptionalInt.of(app.fedRecords.getAsInt());
            return true;
        }

        private boolean isNewKind(Call call) {
            List<Call> namesakes = hits.stream()
                    .filter(earlier -> earlier.name().equals(call.name()))
                    .toList();
            if (namesakes.isEmpty()) {
                return hits.stream().map(Call::name).distinct().count() < MAX_NAMES;
            }
            return namesakes.size() < MAX_KINDS_PER_NAME
                    && namesakes.stream().noneMatch(earlier -> dependency.areAlike(earlier, call));
        }

        /** Further calls don't show a recovery, because a health check goes on while the application backs off. */
        @Override
        synchronized void onPoll() {
            if (pendingRecords.isPresent() && app.handledRecords.getAsInt() >= pendingRecords.getAsInt()) {
                pendingRecords = OptionalInt.empty();
                endAfter(QUIET_TIME);
            }
        }
    }
}
