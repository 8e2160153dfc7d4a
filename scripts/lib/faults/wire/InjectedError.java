package scripts.lib.faults.wire;

import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * How a client is told an error.
 *
 * @param question what the broker gets in place of the request, of the same kind and version; null: it need not answer
 * @param version of both, and of what the client is told
 * @param answer makes what the client is told of the broker's answer; of null, if the broker was not asked
 */
public record InjectedError(ApiMessage question, short version, UnaryOperator<ApiMessage> answer) {
    /** Returns one that the broker has no part in. */
    static InjectedError of(short version, ApiMessage answer) {
        return new InjectedError(null, version, nothing -> answer);
    }

    public boolean needsBroker() {
        return question != null;
    }

    /** Returns the question with the header of the client's request. */
    ByteBuffer request(ByteBuffer frame) {
        ByteBuffer message = frame.duplicate().position(4);
        RequestHeader.parse(message);
        return framed(frame.slice(0, message.position()), question, version);
    }

    /** Returns a message with the header of another, and its own body. */
    public static ByteBuffer framed(ByteBuffer header, ApiMessage message, short version) {
        ByteBuffer body = MessageUtil.toByteBufferAccessor(message, version).buffer();
        int size = header.remaining() + body.remaining();
        return ByteBuffer.allocate(size).put(header).put(body).flip().putInt(0, size - 4);
    }
}
