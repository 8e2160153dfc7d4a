package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Simulates the connections between clients and nodes, and passes their traffic to a real {@link RequestDispatcher}.
 * Each connection returns its responses in order. If a client disconnects, the node still handles the outstanding
 * requests, and the proxy may notice the disconnect only later.
 */
final class SimulatedNetwork {
    /**
     * One request and the state of its response.
     *
     * @param <R> the result of handling the request, from which the response is built
     */
    final class Exchange<R> {
        private final Object client;
        private final Object node;
        private final SimulatedRequest<R> request;
        private final Supplier<R> nodeLogic;
        private final BiConsumer<R, Boolean> onResponse;
        private final ResponseHandler proxyHandler;

        /** This is null until the node has handled the request. */
        private R result;

        private boolean isClientDisconnected;

        /** Whether the response has passed through the proxy, or the proxy has stopped waiting for it. */
        private boolean isFinished;

        private Exchange(
                Object client,
                Object node,
                SimulatedRequest<R> request,
                Supplier<R> nodeLogic,
                BiConsumer<R, Boolean> onResponse,
                ResponseHandler proxyHandler) {
            this.client = client;
            this.node = node;
            this.request = request;
            this.nodeLogic = nodeLogic;
            this.onResponse = onResponse;
            this.proxyHandler = proxyHandler;
        }

        /** Returns true if the client is still waiting for the response. */
        boolean isAwaited() {
            return !isClientDisconnected && !isFinished;
        }

        private boolean sharesConnectionWith(Exchange<?> other) {
            return client == other.client && node == other.node && isClientDisconnected == other.isClientDisconnected;
        }

        private void handle() {
            result = nodeLogic.get();
        }

        private void deliverResponse() {
            ApiMessage response = result == null ? null : request.toResponse().apply(result);
            if (response == null) {
                return;
            }

            isFinished = true;
            clockUs.addAndGet(TICK_US);
            trace.accept(node, isClientDisconnected ? List.of(result, "not received") : result);
            proxyHandler.onResponse(roundTrip(response));
            onResponse.accept(result, !isClientDisconnected);
        }

        private void abandon() {
            if (!isFinished) {
                proxyHandler.onNoResponse();
            }
            isClientDisconnected = true;
            isFinished = true;
        }
    }

    private static final long TICK_US = 1000;
    private static final long REQUEST_TIMEOUT_US = 30_000_000;

    // These request versions identify topics by name.
    private static final int OLD_VERSION = 7;
    private static final int OLD_TXN_OFFSET_COMMIT_VERSION = 5;

    final RequestDispatcher dispatcher;

    private final boolean usesOldProtocol;
    private final BiConsumer<Object, Object> trace;
    private final AtomicLong clockUs;
    private final List<Exchange<?>> exchanges = new ArrayList<>();

    SimulatedNetwork(
            WitnessLedger ledger, AtomicLong clockUs, boolean usesOldProtocol, BiConsumer<Object, Object> trace) {
        dispatcher = new RequestDispatcher(ledger);
        this.clockUs = clockUs;
        this.usesOldProtocol = usesOldProtocol;
        this.trace = trace;
    }

    long nowMs() {
        return clockUs.get() / 1000;
    }

    /** Returns the request version that the clients use. */
    short version(ApiKeys api) {
        if (!usesOldProtocol) {
            return api.latestVersion();
        }

        int oldVersion = api == ApiKeys.TXN_OFFSET_COMMIT ? OLD_TXN_OFFSET_COMMIT_VERSION : OLD_VERSION;
        return (short) Math.min(api.latestVersion(), oldVersion);
    }

    /** Serializes and parses a response, so that it keeps only the topic names or IDs that its version supports. */
    private ApiMessage roundTrip(ApiMessage response) {
        ApiKeys api = ApiKeys.forId(response.apiKey());
        ApiMessage parsed = api.messageType.newResponse();
        parsed.read(MessageUtil.toByteBufferAccessor(response, version(api)), version(api));
        return parsed;
    }

    /**
     * Sends a request through the proxy. Later steps decide when the node handles it and when the response returns.
     *
     * @param nodeLogic handles the request on the node, and returns the result
     * @param onResponse receives the result when it passes through the proxy, and whether it reaches the client
     */
    <R> Exchange<R> send(
            Object client,
            Object node,
            SimulatedRequest<R> request,
            Supplier<R> nodeLogic,
            BiConsumer<R, Boolean> onResponse) {
        clockUs.addAndGet(TICK_US);
        trace.accept(client, request.message());

        ApiKeys api = ApiKeys.forId(request.message().apiKey());
        var body = MessageUtil.toByteBufferAccessor(request.message(), version(api));
        ResponseHandler proxyHandler = dispatcher.dispatch(new Client("" + client, ""), api, version(api), body);

        Exchange<R> exchange = new Exchange<>(client, node, request, nodeLogic, onResponse, proxyHandler);
        if (!proxyHandler.expectsResponse()) {
            exchange.abandon();
        }
        exchanges.add(exchange);
        return exchange;
    }

    /** Returns true if the client isn't waiting for any response from the node. */
    boolean isIdle(Object client, Object node) {
        return exchanges.stream()
                .noneMatch(exchange -> exchange.client == client && exchange.node == node && exchange.isAwaited());
    }

    /** Lets a node handle the next request on one of the client's connections. */
    void handleRequest(Object client, int roll) {
        exchanges.removeIf(exchange -> exchange.isFinished && exchange.result != null);
        pickOldest(client, roll, exchange -> exchange.result == null).ifPresent(Exchange::handle);
    }

    /** Passes the next response on one of the client's connections through the proxy, if that response is ready. */
    void deliverResponse(Object client, int roll) {
        pickOldest(client, roll, exchange -> !exchange.isFinished).ifPresent(Exchange::deliverResponse);
    }

    /** Disconnects one connection with outstanding requests. If it was already disconnected, the proxy now notices. */
    void disconnect(Object client, int roll, boolean isNoticedAtOnce) {
        pickOldest(client, roll, exchange -> !exchange.isFinished).ifPresent(oldest -> {
            clockUs.addAndGet(isNoticedAtOnce ? TICK_US : REQUEST_TIMEOUT_US);

            List<Exchange<?>> affected =
                    exchanges.stream().filter(oldest::sharesConnectionWith).toList();
            if (isNoticedAtOnce || oldest.isClientDisconnected) {
                affected.forEach(Exchange::abandon);
            }
            affected.forEach(exchange -> exchange.isClientDisconnected = true);
        });
    }

    /** Closes all connections of a client or a node. The proxy notices immediately. */
    void closeConnections(Object clientOrNode) {
        exchanges.stream()
                .filter(exchange -> exchange.client == clientOrNode || exchange.node == clientOrNode)
                .forEach(Exchange::abandon);
    }

    /** Makes the proxy notice all of the client's earlier disconnects. */
    void noticeDisconnects(Object client) {
        exchanges.stream()
                .filter(exchange -> exchange.client == client && exchange.isClientDisconnected)
                .forEach(Exchange::abandon);
    }

    /** Uses the roll to pick one of the client's connections, and returns its oldest matching exchange. */
    private Optional<Exchange<?>> pickOldest(Object client, int roll, Predicate<Exchange<?>> filter) {
        List<Exchange<?>> candidates = exchanges.stream()
                .filter(exchange -> exchange.client == client)
                .filter(filter)
                .toList();
        return candidates.stream()
                .filter(exchange -> exchange.sharesConnectionWith(candidates.get(roll % candidates.size())))
                .findFirst();
    }
}
