package scripts.lib.faults.dependency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Optional;

/** Finds the calls on one connection. A call is everything that the client sends until the server responds. */
final class CallReader {
    private static final int MAX_CONTENT_BYTES = 4_096;

    private final String target;
    private Protocol protocol;
    private boolean isInCall;

    CallReader(String target) {
        this.target = target;
    }

    /** Returns the call that these bytes begin. */
    Optional<Call> onRequest(ByteBuffer buffer) {
        String bytes = ISO_8859_1.decode(buffer).toString();
        if (protocol == null) {
            protocol = recognize(bytes, false);
        }

        Optional<String> label = protocol.onRequest(bytes).filter(text -> !isInCall);
        isInCall |= label.isPresent();
        return label.map(text -> new Call(
                target,
                Optional.of(text).filter(words -> !words.equals(Protocol.UNKNOWN)),
                this,
                bytes.substring(0, Math.min(bytes.length(), MAX_CONTENT_BYTES))));
    }

    void onResponse(ByteBuffer buffer) {
        String start = ISO_8859_1
                .decode(buffer.limit(Math.min(buffer.limit(), MAX_CONTENT_BYTES)))
                .toString();
        if (protocol == null) {
            protocol = recognize(start, true);
        }
        protocol.onResponse(start);
        isInCall = false;
    }

    /** Chooses the protocol from the first bytes of a connection, which either side may have sent. */
    private static Protocol recognize(String bytes, boolean isFromServer) {
        if (isFromServer) {
            return MySqlProtocol.isGreeting(bytes) ? new MySqlProtocol() : Protocol::labelUnknown;
        }
        if (PostgresProtocol.isStartup(bytes)) {
            return new PostgresProtocol();
        }
        if (TextProtocols.isRedis(bytes)) {
            return TextProtocols::labelRedis;
        }
        return TextProtocols.labelHttp(bytes).isPresent() ? TextProtocols::labelHttp : Protocol::labelUnknown;
    }
}
