package scripts.lib.faults.wire;

import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Describes how the proxy produces an error response for a client.
 *
 * @param brokerRequest replaces the client's request and uses the same API; null if the proxy doesn't need the broker
 * @param version the API version of both {@code brokerRequest} and the error response
 * @param responseMapper turns the broker's response into the error response; it ignores its argument if
 *     {@code brokerRequest} is null
 */
public record InjectedError(ApiMessage brokerRequest, short version, UnaryOperator<ApiMessage> responseMapper) {
    /** Each frame starts with the size of the rest of the frame. */
    static final int SIZE_PREFIX_BYTES = Integer.BYTES;

    static InjectedError withoutBroker(short version, ApiMessage response) {
        return new InjectedError(null, version, ignored -> response);
    }

    public boolean needsBroker() {
        return brokerRequest != null;
    }

    /** Returns a frame with the header of the client's request and with {@code brokerRequest} as its body. */
    ByteBuffer replaceBody(ByteBuffer clientFrame) {
        // Parsing the header advances the position to the start of the body.
        ByteBuffer cursor = clientFrame.duplicate().position(SIZE_PREFIX_BYTES);
        RequestHeader.parse(cursor);

        return toFrame(clientFrame.slice(0, cursor.position()), brokerRequest, version);
    }

    /**
     * Serializes a message into a frame.
     *
     * @param header a size prefix, whose value is ignored, followed by a request header or a response header
     */
    public static ByteBuffer toFrame(ByteBuffer header, ApiMessage message, short version) {
        ByteBuffer body = MessageUtil.toByteBufferAccessor(message, version).buffer();
        int frameBytes = header.remaining() + body.remaining();

        ByteBuffer frame = ByteBuffer.allocate(frameBytes).put(header).put(body).flip();
        return frame.putInt(0, frameBytes - SIZE_PREFIX_BYTES);
    }
}
