package scripts.lib.faults.dependency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** Finds the calls on one connection. A call is everything that the client sends until the server responds. */
final class CallReader {
    private static final int MAX_CONTENT_BYTES = 4_096;

    /** An unknown protocol may have no responses, so its calls also end after this time. */
    private static final Duration MAX_UNKNOWN_CALL_TIME = Duration.ofMillis(200);

    private final String target;
    private Protocol protocol;
    private boolean isInCall;
    private long callStartNanos;
    private String previousLabel = "";

    CallReader(String target) {
        this.target = target;
    }

    /** Returns the call that these bytes begin. */
    Optional<Call> onRequest(ByteBuffer buffer) {
        String bytes = ISO_8859_1.decode(buffer).toString();
        if (protocol == null) {
            protocol = recognize(bytes, false);
        }
        return protocol.onRequest(bytes).filter(this::beginsCall).map(label -> begin(label, bytes));
    }

    private boolean beginsCall(String label) {
        return !isInCall
                || (label.equals(Protocol.UNKNOWN)
                        && System.nanoTime() - callStartNanos > MAX_UNKNOWN_CALL_TIME.toNanos());
    }

    private Call begin(String label, String bytes) {
        String content = bytes.substring(0, Math.min(bytes.length(), MAX_CONTENT_BYTES));
        String detail = Call.endsTransaction(label) ? previousLabel : TextProtocols.redisKeyPrefix(content);
        isInCall = true;
        callStartNanos = System.nanoTime();
        previousLabel = label;
        return new Call(
                target, Optional.of(label).filter(words -> !words.equals(Protocol.UNKNOWN)), detail, this, content);
    }

    /** Returns false if the server only asks for the rest of the call. */
    boolean onResponse(ByteBuffer buffer) {
        String start = ISO_8859_1
                .decode(buffer.limit(Math.min(buffer.limit(), MAX_CONTENT_BYTES)))
                .toString();
        if (protocol == null) {
            protocol = recognize(start, true);
        }
        protocol.onResponse(start);

        boolean asksForRest = isInCall
                && (start.startsWith("HTTP/1.1 100") || (previousLabel.equals("COPY") && start.startsWith("G")));
        isInCall = asksForRest;
        return !asksForRest;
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
