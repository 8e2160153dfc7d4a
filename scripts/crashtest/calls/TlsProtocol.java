package scripts.crashtest.calls;

import java.util.List;
import java.util.Optional;

/** Tells the records of a TLS handshake from the encrypted requests, which can arrive together with them. */
final class TlsProtocol extends Protocol {
    /** A record starts with its type, a version of two bytes, and a length of two bytes. */
    private static final int HEADER_BYTES = 5;

    private static final char CHANGE_CIPHER = 20;
    private static final char DATA = 23;
    private static final char MAJOR_VERSION = 3;

    private boolean hasServerSpoken;

    /** TLS 1.3 disguises the last message of its handshake as data. */
    private boolean expectsEndOfHandshake;

    @Override
    boolean readRequest(List<Request> found) {
        String start = fromClient.peek(2);
        char type = start.charAt(0);
        if (type < CHANGE_CIPHER || type > DATA || (start.length() > 1 && start.charAt(1) != MAJOR_VERSION)) {
            switchTo(new OpaqueProtocol());
            return true;
        }

        Optional<String> record =
                fromClient.takeMessage(HEADER_BYTES, header -> StreamBuffer.bigEndian(header, 3, 2), HEADER_BYTES);
        if (record.isEmpty()) {
            return false;
        }

        if (type == DATA && !expectsEndOfHandshake) {
            found.add(Request.UNKNOWN);
        }
        expectsEndOfHandshake = type == CHANGE_CIPHER && hasServerSpoken;
        return true;
    }

    @Override
    boolean readResponse() {
        hasServerSpoken = true;
        return super.readResponse();
    }
}
