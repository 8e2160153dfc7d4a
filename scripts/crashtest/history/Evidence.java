package scripts.crashtest.history;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The entries that explain a verdict, but never change it. They follow the rules of {@link Entry}. */
public final class Evidence {
    private Evidence() {}

    /** A fetch response has carried these offsets of an input partition to an instance. */
    @Op("delivery")
    public record Delivery(int instance, String topic, int partition, long first, long last) implements Entry {}

    /**
     * One of the calls that the application makes for a record without a fault.
     *
     * @param continuesTransaction true if the call directly follows another statement of its transaction
     * @param background true if the call comes after a poll has fetched the record from a dependency
     * @param committedBy the number of the call that ends its transaction, or else its own
     * @param batch the labels of the other requests that are sent together with it
     */
    @Op("usual-call")
    public record UsualCall(
            int number,
            String name,
            boolean continuesTransaction,
            boolean background,
            Optional<Integer> committedBy,
            List<String> batch)
            implements Entry {}

    /** The record of a cell is fed. Its calls are recorded until the table ends. */
    @Op("focus")
    public record Focus(int input) implements Entry {}

    /** An instance has stopped, and is about to be started again. The coordinator has these offsets. */
    @Op("restart")
    public record Restart(Map<String, Long> committed) implements Entry {}

    /** A cell is about to send SIGTERM to an instance. */
    @Op("sigterm")
    public record Sigterm(int instance) implements Entry {}

    public enum CallResult {
        /** The call went to the server. */
        DONE,
        FAILED,
        /** A crash's hold has kept this later call from the server too. */
        HELD,
        /** The fault was aimed at this call. */
        HIT,
        /** The call may belong to this record or to a later one. */
        AMBIGUOUS
    }

    /** @param connection numbers the connections to dependencies, and is missing in earlier histories */
    @Op("record-call")
    public record RecordCall(int input, int instance, String name, CallResult result, Optional<Integer> connection)
            implements Entry {}

    /** The application has closed or cancelled the call that a cell was holding for this record. */
    @Op("gave-up")
    public record GaveUp(int input, int instance, long waitedMs) implements Entry {}

    /**
     * The application has caught up, and no fault is active. These records are fed to see whether it still repeats its
     * work.
     *
     * @param end is the index after the last of the records
     * @param generated false if they come from a file, whose records may differ from those before the first fault
     */
    @Op("after-recovery")
    public record AfterRecovery(int first, int end, boolean generated) implements Entry {}

    /** @param line is empty if a thread dump has shown that no thread was waiting for the call with this number */
    @Op("call-site")
    public record CallSite(int number, Optional<String> line) implements Entry {}

    /** Says why the failure of a node stalled the application for too long in these periods. */
    @Op("stall-advice")
    public record StallAdvice(List<Integer> periods, String text) implements Entry {}

    /** The application's log lines that contain a record's ID, and the first error after the record's fault. */
    @Op("log-excerpt")
    public record LogExcerpt(int input, List<String> lines, Optional<String> error) implements Entry {}

    /**
     * What may have kept the application from working.
     *
     * @param missingTopics the topics that it asked for, and that don't exist
     * @param askedForInput false if it never named its input topic in a request
     * @param foundNoBroker true if its log says so, and it never connected to the proxy
     * @param closedKafkaPorts the local ports on which its log says that no broker answered
     * @param closedPorts the same for other servers
     */
    @Op("symptoms")
    public record Symptoms(
            List<String> missingTopics,
            boolean askedForInput,
            List<String> unusedDependencies,
            boolean foundNoBroker,
            List<Integer> closedKafkaPorts,
            List<Integer> closedPorts,
            boolean loggedErrors)
            implements Entry {}
}
