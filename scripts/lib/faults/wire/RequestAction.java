package scripts.lib.faults.wire;

import java.nio.ByteBuffer;
import java.util.concurrent.*;
import java.util.function.Function;
import org.apache.kafka.common.protocol.*;
import scripts.lib.faults.wire.WireFault.Kind;

/**
 * What becomes of a request and its answer.
 *
 * @param kind of the fault that hit it; null: none did
 * @param time when the broker may have it
 * @param refusal how the client is told an error, or null
 */
public record RequestAction(Kind kind, CompletableFuture<Void> time, InjectedError refusal) {
    public static final RequestAction NONE = new RequestAction(null, WireQueue.NOW, null);

    public static RequestAction of(ActiveWireFault effect, Function<Errors, InjectedError> refusal) {
        WireFault fault = effect.fault();
        return switch (fault.kind()) {
            case DELAY -> new RequestAction(fault.kind(), after(fault.delay().toMillis()), null);
            case SILENCE -> new RequestAction(fault.kind(), effect.ended(), null);
            case REFUSE -> new RequestAction(fault.kind(), WireQueue.NOW, refusal.apply(fault.error()));
            default -> new RequestAction(fault.kind(), WireQueue.NOW, null);
        };
    }

    private static CompletableFuture<Void> after(long ms) {
        return new CompletableFuture<Void>().completeOnTimeout(null, ms, TimeUnit.MILLISECONDS);
    }

    public boolean isLast() {
        return kind != null && kind.isLast();
    }

    /**
     * Returns what the broker gets. In place of a request that it is not to have, it is asked for its versions: so it
     * answers in the order in which the client waits, and the answer is replaced.
     */
    public ByteBuffer request(ByteBuffer frame) {
        if (kind != Kind.DROP && kind != Kind.REFUSE) {
            return frame;
        }
        if (refusal != null && refusal.needsBroker()) {
            return refusal.request(frame);
        }
        int correlation = frame.getInt(8);
        ByteBuffer instead = ByteBuffer.allocate(14).putInt(10).putShort(ApiKeys.API_VERSIONS.id);
        return instead.putShort((short) 0)
                .putInt(correlation)
                .putShort((short) -1)
                .flip();
    }
}
