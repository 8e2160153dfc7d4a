package scripts.lib.faults.wire;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.faults.wire.WireFault.Kind;

/**
 * Describes how the proxy treats one request and its response.
 *
 * @param fault the fault that hit the request, or null if no fault hit it
 * @param release completes when the request may be sent to the broker
 * @param injectedError the error for the client, or null if the request isn't rejected
 */
public record RequestAction(ActiveWireFault fault, CompletableFuture<Void> release, InjectedError injectedError) {
    public static final RequestAction NONE = new RequestAction(null, WireQueue.IMMEDIATELY, null);

    /** In a request frame, the correlation ID follows the size prefix, the API key and the API version. */
    private static final int CORRELATION_ID_OFFSET = 8;

    /** The size of a request header with a null client ID. An ApiVersions v0 request has no body. */
    private static final int PLACEHOLDER_REQUEST_BYTES = 10;

    private static final short PLACEHOLDER_VERSION = 0;
    private static final short NULL_CLIENT_ID = -1;

    /** @param errorFactory builds the error response; called only if the fault rejects the request */
    public static RequestAction of(ActiveWireFault activeFault, Function<Errors, InjectedError> errorFactory) {
        WireFault fault = activeFault.fault();
        return switch (fault.kind()) {
            case DELAY ->
                new RequestAction(activeFault, completeAfter(fault.delay().toMillis()), null);
            case SILENCE -> new RequestAction(activeFault, activeFault.whenStopped(), null);
            case REFUSE -> new RequestAction(activeFault, WireQueue.IMMEDIATELY, errorFactory.apply(fault.error()));
            default -> new RequestAction(activeFault, WireQueue.IMMEDIATELY, null);
        };
    }

    private static CompletableFuture<Void> completeAfter(long delayMs) {
        return new CompletableFuture<Void>().completeOnTimeout(null, delayMs, TimeUnit.MILLISECONDS);
    }

    /** Returns the kind of fault that hit the request, or null if no fault hit it. */
    public Kind kind() {
        return fault == null ? null : fault.fault().kind();
    }

    /** Returns true if the proxy forwards nothing on the connection after this request. */
    public boolean endsConnection() {
        return fault != null && kind().endsConnection();
    }

    /** Returns the frame that the proxy sends to the broker for the client's frame. */
    public ByteBuffer frameForBroker(ByteBuffer clientFrame) {
        if (kind() != Kind.DROP && kind() != Kind.REFUSE) {
            return clientFrame;
        }
        if (injectedError != null && injectedError.needsBroker()) {
            return injectedError.replaceBody(clientFrame);
        }
        return placeholderRequest(clientFrame.getInt(CORRELATION_ID_OFFSET));
    }

    /**
     * Builds an ApiVersions request as a substitute for a request that the broker must not receive. The broker
     * responds to it in order, so the proxy can replace that response without reordering the others.
     */
    private static ByteBuffer placeholderRequest(int correlationId) {
        return ByteBuffer.allocate(InjectedError.SIZE_PREFIX_BYTES + PLACEHOLDER_REQUEST_BYTES)
                .putInt(PLACEHOLDER_REQUEST_BYTES)
                .putShort(ApiKeys.API_VERSIONS.id)
                .putShort(PLACEHOLDER_VERSION)
                .putInt(correlationId)
                .putShort(NULL_CLIENT_ID)
                .flip();
    }
}
