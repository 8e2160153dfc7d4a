package scripts.crashtest.story;

import java.util.Locale;
import java.util.Optional;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Entry;

/** Something that happened to one input record. */
public sealed interface TraceEvent {
    /** Returns the instance that had the record at this event, or 0. */
    default int instance() {
        return 0;
    }

    /** After such an event, neither Kafka nor a client will send the record again. */
    default boolean commitsRecord() {
        return false;
    }

    record Delivery(int instance) implements TraceEvent {}

    /** A new process began to fetch after the record, although no commit covered it. */
    record PassedOver(boolean isFirstFetch) implements TraceEvent {}

    /** The HTTP request that carried the record has ended. */
    record Response(Entry.Outcome outcome) implements TraceEvent {
        @Override
        public boolean commitsRecord() {
            return outcome == Entry.Outcome.ACKNOWLEDGED;
        }
    }

    /**
     * @param isHit true if a cell's fault was aimed at this attempt
     * @param connection is known only for a call to a dependency
     */
    record Attempt(
            int instance,
            CallName name,
            Optional<UsualCall> usual,
            Outcome outcome,
            boolean isHit,
            Optional<Integer> connection)
            implements TraceEvent {
        @Override
        public boolean commitsRecord() {
            return name.commitsOffsets() && outcome.reachedServer && outcome != Outcome.DELAYED;
        }

        boolean isAt(UsualCall call) {
            return usual.equals(Optional.of(call));
        }

        Attempt withOutcome(Outcome other) {
            return new Attempt(instance, name, usual, other, isHit, connection);
        }

        Attempt withoutConnection() {
            return new Attempt(instance, name, usual, outcome, isHit, Optional.empty());
        }
    }

    enum Outcome {
        DONE(true, "done"),
        FAILED(false, "failed"),
        /** The proxy held the call until its instance was killed. */
        DISCARDED(false, "held, and never delivered"),
        /** The proxy held the call until the application gave up on it. */
        ABANDONED(false, "held until the application gave up"),
        DELAYED(true, "held, and then done"),
        RESPONSE_LOST(true, "done, but the response was lost"),
        UNACKNOWLEDGED(false, "never acknowledged"),
        REJECTED(false, "rejected"),
        SENT_WITHOUT_ACKS(true, "sent with acks=0"),
        IN_TRANSACTION(true, "done in a transaction"),
        LEADER_ONLY(true, "acknowledged only by the leader");

        final boolean reachedServer;
        final String text;

        Outcome(boolean reachedServer, String text) {
            this.reachedServer = reachedServer;
            this.text = text;
        }

        boolean isHeld() {
            return this == DISCARDED || this == ABANDONED || this == DELAYED;
        }

        /** Returns true if the application has seen an error. */
        boolean isError() {
            return this == FAILED || this == REJECTED || this == RESPONSE_LOST || this == ABANDONED;
        }
    }

    /**
     * The application has closed or cancelled the held call, which then counts as having no effect. In HTTP/2, a server
     * can still get the call, directly followed by its cancellation.
     */
    record GaveUp(int instance, long waitedMs) implements TraceEvent {
        /** A timeout is usually a round number, and the proxy's measurement is a few milliseconds off. */
        public String describeWait() {
            long tens = Math.round(waitedMs / 10.0);
            return waitedMs < 995 ? tens * 10 + " ms" : String.format(Locale.ROOT, "%.1f s", waitedMs / 1e3);
        }
    }

    /**
     * The threads were dumped during the hold. This doesn't get a line in the story.
     *
     * @param line where a thread waited for the held call, or nothing if none did
     */
    record ThreadDump(Optional<String> line) implements TraceEvent {}

    record Sigterm(int instance) implements TraceEvent {}

    record Restart(int instance, Ending ending) implements TraceEvent {}

    /** The ways in which a process can end. */
    enum Ending {
        CRASHED("was killed"),
        STOPPED("was stopped"),
        EXITED("exited"),
        UNRESPONSIVE("stopped working");

        final String text;

        Ending(String text) {
            this.text = text;
        }
    }

    /** An output is read only now and then, so the record may have arrived some events earlier. */
    record Arrival(String output, boolean isTombstone) implements TraceEvent {}

    record Disappearance(String output) implements TraceEvent {}

    /** These divide a trace, and don't appear in its story. */
    enum Boundary implements TraceEvent {
        /** The fault that was aimed at the record is over. */
        FAULT_END,
        /** The record's period has ended, or the fault of the next cell has hit. */
        NEXT_FAULT
    }
}
