package scripts.lib.clients.witness;

import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.*;
import org.apache.kafka.common.protocol.*;

/**
 * The connections between clients and nodes, with the witness between them: it gets requests as bytes, and answers as
 * messages, in the order in which they pass. A connection answers in order. A client may leave one before it has all
 * answers; what is on it goes on without the client, and the witness may notice late.
 */
final class ModelledNetwork {
    /** @param <A> what its node answers */
    final class Request<A> {
        private final Object client;
        private final Object node;
        private final Supplier<A> work;
        private final ModelledQuestion<A> question;
        private final BiConsumer<A, Boolean> passes;
        private final ResponseHandler exchange;
        /** What the node answers; null: it has not handled the request. */
        private A answer;

        private boolean isLeft;
        /** Whether no answer will pass any more. */
        private boolean isOver;

        private Request(
                Object client,
                Object node,
                ModelledQuestion<A> question,
                Supplier<A> work,
                BiConsumer<A, Boolean> passes,
                ResponseHandler exchange) {
            this.client = client;
            this.node = node;
            this.question = question;
            this.work = work;
            this.passes = passes;
            this.exchange = exchange;
        }

        /** Returns whether its client waits for the answer. */
        boolean isAwaited() {
            return !isLeft && !isOver;
        }

        /** Returns whether it is on the same connection. */
        private boolean isWith(Request<?> other) {
            return client == other.client && node == other.node && isLeft == other.isLeft;
        }

        private void handle() {
            answer = work.get();
        }

        private void answer() {
            ApiMessage message = answer == null ? null : question.inWords().apply(answer);
            if (message == null) {
                return;
            }
            isOver = true;
            clock.addAndGet(1000);
            story.accept(node, isLeft ? List.of(answer, "unheard") : answer);
            exchange.answered(asSent(message));
            passes.accept(answer, !isLeft);
        }

        private void end() {
            if (!isOver) {
                exchange.unanswered();
            }
            isLeft = true;
            isOver = true;
        }
    }

    private static final long TIMEOUT_US = 30_000_000;

    final RequestDispatcher exchanges;
    private final boolean isOld;
    /** Takes who does what. */
    private final BiConsumer<Object, Object> story;
    /** In microseconds since 1970. */
    private final AtomicLong clock;

    private final List<Request<?>> requests = new ArrayList<>();

    /** @param isOld whether clients name topics, and know no ids */
    ModelledNetwork(WitnessLedger ledger, AtomicLong clock, boolean isOld, BiConsumer<Object, Object> story) {
        exchanges = new RequestDispatcher(ledger);
        this.clock = clock;
        this.isOld = isOld;
        this.story = story;
    }

    /** Returns the time in milliseconds. */
    long now() {
        return clock.get() / 1000;
    }

    /** Returns the version of a request. In old ones, topics have no ids. */
    short version(ApiKeys api) {
        int old = api == ApiKeys.TXN_OFFSET_COMMIT ? 5 : 7;
        return (short) Math.min(api.latestVersion(), isOld ? old : Short.MAX_VALUE);
    }

    /** Returns an answer as it is read from its bytes: with names or ids, as its version has it. */
    private ApiMessage asSent(ApiMessage answer) {
        ApiKeys api = ApiKeys.forId(answer.apiKey());
        ApiMessage sent = api.messageType.newResponse();
        sent.read(MessageUtil.toByteBufferAccessor(answer, version(api)), version(api));
        return sent;
    }

    /**
     * Sends a request.
     *
     * @param work what the node does, and answers
     * @param passes takes an answer that passes the witness, and whether the client hears it
     */
    <A> Request<A> ask(
            Object client, Object node, ModelledQuestion<A> question, Supplier<A> work, BiConsumer<A, Boolean> passes) {
        clock.addAndGet(1000);
        story.accept(client, question.message());
        ApiKeys api = ApiKeys.forId(question.message().apiKey());
        var bytes = MessageUtil.toByteBufferAccessor(question.message(), version(api));
        ResponseHandler exchange = exchanges.begin(new Client("" + client, ""), api, version(api), bytes);
        Request<A> request = new Request<>(client, node, question, work, passes, exchange);
        if (!exchange.isAnswered()) {
            request.end();
        }
        requests.add(request);
        return request;
    }

    /** Returns whether a client waits for no answer of a node. */
    boolean isIdle(Object client, Object node) {
        return requests.stream().noneMatch(r -> r.client == client && r.node == node && r.isAwaited());
    }

    /** Returns the first request on one of a client's connections, if there is one. @param turn chooses it */
    private Optional<Request<?>> next(Object client, int turn, Predicate<Request<?>> isMeant) {
        List<Request<?>> meant = requests.stream()
                .filter(r -> r.client == client)
                .filter(isMeant)
                .toList();
        return meant.stream()
                .filter(request -> request.isWith(meant.get(turn % meant.size())))
                .findFirst();
    }

    // ---- What happens to requests, also after their client has left the connection ----

    /** A node handles the next request of a client. */
    void handle(Object client, int turn) {
        requests.removeIf(request -> request.isOver && request.answer != null);
        next(client, turn, request -> request.answer == null).ifPresent(Request::handle);
    }

    /** An answer passes the witness. */
    void answer(Object client, int turn) {
        next(client, turn, request -> !request.isOver).ifPresent(Request::answer);
    }

    /** A client leaves a connection that it waits on. @param isNoticed whether the witness hears of it at once */
    void leave(Object client, int turn, boolean isNoticed) {
        next(client, turn, request -> !request.isOver).ifPresent(left -> {
            clock.addAndGet(isNoticed ? 1000 : TIMEOUT_US);
            List<Request<?>> with = requests.stream().filter(left::isWith).toList();
            if (isNoticed || left.isLeft) {
                with.forEach(Request::end);
            }
            with.forEach(request -> request.isLeft = true);
        });
    }

    /** The witness hears that a client has ended, or a node. */
    void end(Object clientOrNode) {
        requests.stream()
                .filter(request -> request.client == clientOrNode || request.node == clientOrNode)
                .forEach(Request::end);
    }

    /** The witness hears of all connections that a client has left. */
    void notice(Object client) {
        requests.stream()
                .filter(request -> request.client == client && request.isLeft)
                .forEach(Request::end);
    }
}
