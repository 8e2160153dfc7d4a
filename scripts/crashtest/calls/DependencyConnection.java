package scripts.crashtest.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import scripts.lib.cluster.network.Tap;

/** Follows one connection to a dependency, and treats each call as the faults demand. It runs on the proxy's thread. */
final class DependencyConnection implements Tap {
    private final CallReader calls;
    private final TrafficRule rule;
    private final Interceptor interceptor;
    private Wire wire;

    /** Is present while a call is held, and collects everything that the client sends. */
    private Optional<StringBuilder> held = Optional.empty();

    /** Is present while the client still waits for the held call, and says whether it has sent a cancellation. */
    private Optional<BooleanSupplier> cancellation = Optional.empty();

    private Optional<Refusal> refusal = Optional.empty();
    private Optional<Treatment.LoseResponse> loss = Optional.empty();

    DependencyConnection(CallReader calls, TrafficRule rule, Interceptor interceptor) {
        this.calls = calls;
        this.rule = rule;
        this.interceptor = interceptor;
    }

    @Override
    public void onOpen(Wire newWire) {
        wire = newWire;
    }

    @Override
    public Action onRequest(ByteBuffer buffer) {
        String bytes = toText(buffer);
        Action action = onRequest(bytes, calls.onRequest(bytes));
        calls.joinedLabels().forEach(label -> interceptor.onJoined(calls, label));
        return action;
    }

    /** A charset's decoder would read the native buffer one byte at a time, which is several times slower. */
    private static String toText(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private Action onRequest(String bytes, Optional<Call> call) {
        if (held.isPresent()) {
            call.ifPresent(
                    waiting -> interceptor.onJoined(calls, waiting.label().orElse("")));
            held.get().append(bytes);
            if (cancellation.filter(BooleanSupplier::getAsBoolean).isPresent()) {
                reportAbandonedCall();
            }
            return Action.WITHHOLD;
        }
        if (refusal.isPresent()) {
            return send(refusal.get().onRequest(bytes));
        }
        if (call.isEmpty()) {
            return Action.FORWARD;
        }

        loss = Optional.empty();

        // If the client hasn't waited for the previous response, that response may never come.
        return dropsResponse() || !rule.forwards(call.get())
                ? Action.RESET
                : apply(interceptor.treat(call.get()), bytes);
    }

    private Action apply(Treatment treatment, String bytes) {
        if (treatment instanceof Treatment.Fail fail) {
            refusal = calls.refuse(bytes);
            return refusal.isPresent()
                    ? send(refusal.get().start())
                    : apply(fail.otherwise().get(), bytes);
        }
        if (treatment instanceof Treatment.Hold hold) {
            held = Optional.of(new StringBuilder(bytes));
            cancellation = Optional.of(calls.watchCancellation());
            hold.release().thenRun(() -> wire.execute(this::release));
            return Action.WITHHOLD;
        }

        if (treatment instanceof Treatment.LoseResponse lose) {
            loss = Optional.of(lose);
        }
        return treatment == Treatment.Plain.DISCARD ? Action.RESET : Action.FORWARD;
    }

    private void release() {
        wire.toServer(ISO_8859_1.encode(held.orElseThrow().toString()));
        held = Optional.empty();
        cancellation = Optional.empty();
    }

    @Override
    public void onClientEnd() {
        if (cancellation.isPresent()) {
            reportAbandonedCall();
        }
    }

    private void reportAbandonedCall() {
        cancellation = Optional.empty();
        interceptor.onAbandoned(calls);
    }

    @Override
    public Action onResponse(ByteBuffer buffer) {
        String bytes = toText(buffer);
        if (refusal.isPresent()) {
            return send(refusal.get().onResponse(bytes));
        }
        return mayDeliver(bytes) ? Action.FORWARD : Action.RESET;
    }

    /** The reader of the calls sees what the client sees. */
    private Action send(Refusal.Output output) {
        refusal = refusal.filter(active -> !active.isOver);
        if (!output.toServer().isEmpty()) {
            wire.toServer(ISO_8859_1.encode(output.toServer()));
        }
        if (!output.toClient().isEmpty()) {
            if (!mayDeliver(output.toClient())) {
                return Action.RESET;
            }
            wire.toClient(ISO_8859_1.encode(output.toClient()));
        }
        return Action.WITHHOLD;
    }

    private boolean mayDeliver(String response) {
        if (!calls.onResponse(response)) {
            return true;
        }

        interceptor.onResponse(calls, response);
        loss.ifPresent(lose -> lose.onLoss().run());
        return !dropsResponse() && loss.isEmpty();
    }

    private boolean dropsResponse() {
        return calls.takeEndedCall().filter(rule::dropsResponse).isPresent();
    }
}
