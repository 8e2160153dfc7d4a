package scripts.crashtest.calls;

import java.util.Set;

/**
 * A message from a client that may change something. Only its label may be shown or stored.
 *
 * @param label is empty if the message isn't understood
 * @param words tell requests with the same label apart
 * @param text the decoded message, if the ID of a record may not be visible in the bytes that completed it
 * @param bodyBytes the size of the body that follows, or 0 if that is unknown
 */
record Request(Role role, String label, Set<String> words, String text, long bodyBytes) {
    enum Role {
        /** Joins the call that has just begun, if the server hasn't responded yet. */
        PIPELINED,
        /** Begins a call, even if another one is waiting for its response. */
        INDEPENDENT,
        /** Continues a request that has already been reported. */
        BODY
    }

    static final Request UNKNOWN = of("", Set.of());

    static Request of(String label, Set<String> words) {
        return new Request(Role.PIPELINED, label, words, "", 0);
    }

    /** Concerns a SQL statement. */
    boolean canMeetDeadlock() {
        return !label.matches("BEGIN|ROLLBACK.*|SAVEPOINT|RELEASE|SET.*");
    }

    static Request body(String bytes) {
        return new Request(Role.BODY, "", Words.in(bytes), "", 0);
    }
}
