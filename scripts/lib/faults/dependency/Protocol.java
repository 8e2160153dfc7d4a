package scripts.lib.faults.dependency;

import java.util.Optional;

/** Reads the traffic of one connection. Its bytes arrive as Latin-1 text, in pieces of any size. */
interface Protocol {
    /** The label of a call whose protocol is unknown or encrypted. */
    String UNKNOWN = "";

    /**
     * Returns the label of the call that these bytes begin. The result is empty for the messages that only set up,
     * check or close a connection.
     */
    Optional<String> onRequest(String bytes);

    default void onResponse(String bytes) {}

    /** The records of a TLS handshake, and an alert, start with a type from 20 to 22 and the major version 3. */
    static Optional<String> labelUnknown(String bytes) {
        boolean isHandshake =
                bytes.length() > 1 && bytes.charAt(0) >= 20 && bytes.charAt(0) <= 22 && bytes.charAt(1) == 3;
        return isHandshake ? Optional.empty() : Optional.of(UNKNOWN);
    }
}
