package scripts.lib.clients.witness;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestHeader;
import scripts.lib.core.util.Daemons;
import scripts.lib.faults.wire.ErrorResponses;
import scripts.lib.faults.wire.InjectedError;
import scripts.lib.faults.wire.RequestAction;
import scripts.lib.faults.wire.RequestTopics;
import scripts.lib.faults.wire.WireApis;
import scripts.lib.faults.wire.WireFault.Kind;
import scripts.lib.faults.wire.WireFaults;
import scripts.lib.faults.wire.WireQueue;
import scripts.lib.faults.wire.WireRequest;

/**
 * Forwards traffic between one client connection and its broker connection. Each direction has a blocking thread, so
 * backpressure works as it would without the proxy. Messages that can't be parsed are forwarded unchanged.
 */
final class ProxyConnection {
    /** A connection that a fault has stalled is closed after this time, because some clients never time out. */
    private static final int STALL_TIMEOUT_SECONDS = 60;

    /** A broker that hasn't responded to a delayed request after this time is assumed to have handled it. */
    private static final int HANDLING_TIMEOUT_SECONDS = 5;

    private static final int MAX_PENDING_REQUESTS = 100_000;
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    // These are byte positions in a frame, which starts with the size prefix.
    private static final int REQUEST_API_KEY_POSITION = 4;
    private static final int REQUEST_VERSION_POSITION = 6;
    private static final int REQUEST_CORRELATION_ID_POSITION = 8;
    private static final int RESPONSE_CORRELATION_ID_POSITION = 4;

    private static final int MIN_REQUEST_FRAME_BYTES = REQUEST_CORRELATION_ID_POSITION + Integer.BYTES;
    private static final int MIN_RESPONSE_FRAME_BYTES = RESPONSE_CORRELATION_ID_POSITION + Integer.BYTES;

    private interface FrameHandler {
        void handle(ByteBuffer frame) throws IOException;
    }

    private final Socket clientSocket;
    private final Socket brokerSocket;
    private final String brokerAddress;
    private final AddressRewriter addressRewriter;
    private final TrafficObserver observer;
    private final WireFaults faults;
    private final ErrorResponses errorResponses = new ErrorResponses();
    private final RequestTopics requestTopics;
    private final WireQueue toBroker;
    private final Queue<PendingRequest> pendingRequests = new ConcurrentLinkedQueue<>();
    private final Map<Integer, CompletableFuture<Void>> responsesToDelayed = new ConcurrentHashMap<>();

    /** Blocks a client that keeps sending requests without reading the responses. */
    private final Semaphore pendingPermits = new Semaphore(MAX_PENDING_REQUESTS);

    private final Set<ApiKeys> usedApis = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Client client = new Client("", "");
    private volatile boolean isClientConnected = true;

    /** When the oldest pending request was sent, or when the one before it got its response. */
    private volatile long waitingSinceNanos;

    /**
     * Set after a version 0 SaslHandshake. Both sides then exchange raw SASL tokens without headers. The number of
     * tokens depends on the mechanism, so the flag stays set until the next regular response.
     */
    private volatile boolean expectsSaslTokens;

    /** Once this is set, new requests are discarded instead of being forwarded to the broker. */
    private boolean discardsRequests;

    ProxyConnection(
            Socket clientSocket,
            Socket brokerSocket,
            AddressRewriter addressRewriter,
            TrafficObserver observer,
            WireFaults faults) {
        this.clientSocket = clientSocket;
        this.brokerSocket = brokerSocket;
        this.addressRewriter = addressRewriter;
        this.observer = observer;
        this.faults = faults;
        this.requestTopics = new RequestTopics(faults::topicName);

        InetSocketAddress address = (InetSocketAddress) brokerSocket.getRemoteSocketAddress();
        this.brokerAddress = address.getHostString() + ":" + address.getPort();
        this.toBroker = new WireQueue(brokerSocket, this::close);
        closed.thenRun(this::closeSockets);
    }

    /** Forwards traffic until both directions have finished. */
    void run() throws InterruptedException {
        Thread responseThread =
                Daemons.start("witness-answers", () -> forward(brokerSocket, this::onResponse, this::onBrokerClosed));

        // When the client closes, the broker connection is only half-closed. An acks=0 producer disconnects right
        // after its last request, and the broker must still be able to read that request.
        forward(clientSocket, this::onRequest, toBroker::shutdownOutput);
        isClientConnected = false;
        markClientGone();

        // The client can no longer receive responses, even if the broker sends them, so it may retry its records.
        abandonRequests();

        responseThread.join();
        close();
    }

    /** A paused broker keeps its end open for long, and the client's next connection must not look like a rival. */
    private void markClientGone() {
        try {
            clientSocket.shutdownInput();
        } catch (IOException e) {
            // The socket is already closed.
        }
    }

    int brokerPort() {
        return brokerSocket.getPort();
    }

    boolean isClientConnected() {
        return isClientConnected;
    }

    boolean hasUsedAny(Set<ApiKeys> apis) {
        return !Collections.disjoint(usedApis, apis);
    }

    void close() {
        closed.complete(null);
    }

    private void closeSockets() {
        toBroker.close();
        responsesToDelayed.values().forEach(response -> response.complete(null));
        for (Socket socket : List.of(clientSocket, brokerSocket)) {
            try {
                socket.close();
            } catch (IOException e) {
                // The other socket still has to be closed.
            }
        }
    }

    private void forward(Socket source, FrameHandler handler, Closeable destination) {
        try {
            Frames frames = new Frames(source.getInputStream());
            boolean isOpen = true;
            while (isOpen) {
                isOpen = forwardNext(frames, handler);
            }
            destination.close();
        } catch (IOException | RuntimeException e) {
            // Either side may disconnect at any time, or send data that doesn't follow the Kafka protocol.
            abandonRequests();
            close();
        }
    }

    /**
     * Forwards one frame, and returns false at the end of the stream. This is a separate method so that no local
     * variable keeps a large frame alive while the thread waits for the next frame.
     */
    private static boolean forwardNext(Frames frames, FrameHandler handler) throws IOException {
        ByteBuffer frame = frames.next();
        if (frame != null) {
            handler.handle(frame);
        }
        return frame != null;
    }

    /**
     * Records that pending and future requests get no response. Call this before disconnecting the client, so that the
     * ledger knows about the failure before the client retries on another connection.
     */
    private synchronized void abandonRequests() {
        discardsRequests = true;
        for (PendingRequest request = pollPending(); request != null; request = pollPending()) {
            request.abandon();
        }
    }

    /** Removes and returns the oldest pending request, or returns null if no request is pending. */
    private PendingRequest pollPending() {
        PendingRequest request = pendingRequests.poll();
        if (request != null) {
            pendingPermits.release();
            Duration wait = Duration.ofNanos(System.nanoTime() - waitingSinceNanos);
            waitingSinceNanos = System.nanoTime();
            if (wait.compareTo(LONG_WAIT) > 0 && request.api() != null) {
                observer.onLongWait(client, request.api(), wait);
            }
        }
        return request;
    }

    private void onBrokerClosed() throws IOException {
        abandonRequests();
        clientSocket.shutdownOutput();
    }

    private void onRequest(ByteBuffer frame) throws IOException {
        boolean shouldParse = !expectsSaslTokens || looksLikeRequest(frame);
        RequestAction action;
        if (shouldParse) {
            pendingPermits.acquireUninterruptibly();
            action = registerRequest(frame);
        } else {
            action = silenceAction();
        }

        if (action == null) {
            return;
        }

        if (action.kind() == Kind.DELAY) {
            sendDelayed(frame, action);
        } else {
            toBroker.send(action.frameForBroker(frame), action.release());
        }
    }

    /** The request counts as delivered once the broker has handled it, even if the client has disconnected by then. */
    private void sendDelayed(ByteBuffer frame, RequestAction action) throws IOException {
        int correlationId = frame.getInt(REQUEST_CORRELATION_ID_POSITION);
        CompletableFuture<Void> response = new CompletableFuture<>();
        responsesToDelayed.put(correlationId, response);

        // A broker may never respond, for example with acks=0.
        CompletableFuture<Boolean> isDelivered = toBroker.send(frame, action.release())
                .thenCompose(written -> response.completeOnTimeout(null, HANDLING_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .handle((handled, failure) -> failure == null);
        isDelivered.thenRun(() -> responsesToDelayed.remove(correlationId));
        action.fault().delayedRequests().track(isDelivered);
    }

    /** Distinguishes a request from a raw SASL token, which contains text in place of a valid API key and version. */
    private static boolean looksLikeRequest(ByteBuffer frame) {
        if (frame.remaining() < MIN_REQUEST_FRAME_BYTES) {
            return false;
        }

        short apiId = frame.getShort(REQUEST_API_KEY_POSITION);
        short version = frame.getShort(REQUEST_VERSION_POSITION);
        return ApiKeys.hasId(apiId) && ApiKeys.forId(apiId).isVersionSupported(version);
    }

    /** Records a request, and returns how to forward it. Returns null if the request must be discarded. */
    private synchronized RequestAction registerRequest(ByteBuffer frame) {
        PendingRequest request;
        try {
            request = parseRequest(sliceFrom(frame, Frames.SIZE_PREFIX_BYTES));
        } catch (RuntimeException unparsable) {
            short apiId = frame.getShort(REQUEST_API_KEY_POSITION);
            short version = frame.getShort(REQUEST_VERSION_POSITION);
            observer.onUnparsable(client, apiId, version);
            request = PendingRequest.unparsable(frame.getInt(REQUEST_CORRELATION_ID_POSITION));
        }

        // A dropped request is queued even with acks=0. The broker receives a substitute request, and the response to
        // that substitute triggers the disconnect.
        boolean brokerResponds = request.expectsResponse() || request.action().endsConnection();
        if (discardsRequests || !brokerResponds) {
            request.abandon();
            pendingPermits.release();
        } else {
            if (pendingRequests.isEmpty()) {
                waitingSinceNanos = System.nanoTime();
            }
            pendingRequests.add(request);
        }

        if (discardsRequests) {
            return null;
        }
        discardsRequests = request.action().endsConnection();
        return request.action();
    }

    private PendingRequest parseRequest(ByteBuffer message) {
        RequestHeader header = RequestHeader.parse(message);
        ApiKeys api = header.apiKey();
        short version = header.apiVersion();
        ByteBuffer bodyBytes = message.slice();
        Supplier<Readable> body = () -> new ByteBufferAccessor(bodyBytes.duplicate());

        identifyClient(header, body);
        usedApis.add(api);
        ResponseHandler handler = observer.dispatch(client, api, version, body.get());
        errorResponses.onRequest(api, version, body.get());
        requestTopics.onRequest(api, version, body.get());
        discardsRequests |= handler != null && handler.holdsRequest();

        boolean expectsResponse = handler == null || handler.expectsResponse();
        RequestAction action = discardsRequests ? RequestAction.NONE : faultAction(api, version, body, expectsResponse);

        // An injected Metadata error doesn't describe the real topics, so the ledger must not learn from it.
        if (action.injectedError() != null && api == ApiKeys.METADATA) {
            handler = null;
        }
        return new PendingRequest(api, version, header.correlationId(), handler, action);
    }

    Client client() {
        return client;
    }

    private void identifyClient(RequestHeader header, Supplier<Readable> body) {
        if (header.clientId() != null && !header.clientId().equals(client.id())) {
            client = new Client(header.clientId(), client.software());
        }

        if (header.apiKey() == ApiKeys.API_VERSIONS) {
            var request = new ApiVersionsRequestData(body.get(), header.apiVersion());
            String software = request.clientSoftwareName() + " " + request.clientSoftwareVersion();
            client = new Client(client.id(), software.strip());
        }
    }

    /** Returns the action of the first fault that matches the request. */
    private RequestAction faultAction(ApiKeys api, short version, Supplier<Readable> body, boolean expectsResponse) {
        Predicate<Errors> canReturnError = error -> ErrorResponses.canCarryError(error, api, version, body.get());
        Predicate<String> concernsTopic =
                topic -> requestTopics.of(api, version, body.get()).contains(topic);
        return faults.tryHit(new WireRequest(
                        api, client.id(), brokerAddress, expectsResponse, canReturnError, concernsTopic))
                .map(fault -> RequestAction.of(fault, error -> errorResponses.reject(error, api, version, body.get())))
                .orElse(RequestAction.NONE);
    }

    /** Returns the action for a response or an unparsed frame. Only a {@code silence} fault applies to them. */
    private RequestAction silenceAction() {
        return faults.trySilence(
                        new WireRequest(null, client.id(), brokerAddress, true, error -> false, topic -> false))
                .map(fault -> RequestAction.of(fault, error -> null))
                .orElse(RequestAction.NONE);
    }

    private void onResponse(ByteBuffer frame) throws IOException {
        if (!responsesToDelayed.isEmpty() && frame.remaining() >= MIN_RESPONSE_FRAME_BYTES) {
            Optional.ofNullable(responsesToDelayed.get(frame.getInt(RESPONSE_CORRELATION_ID_POSITION)))
                    .ifPresent(response -> response.complete(null));
        }
        waitWhileSilenced();

        boolean isSaslToken = expectsSaslTokens && !isResponseTo(pendingRequests.peek(), frame);
        if (isSaslToken) {
            sendToClient(frame);
            return;
        }

        PendingRequest request = pollPending();
        if (!isResponseTo(request, frame)) {
            if (request != null) {
                request.abandon();
            }
            sendToClient(frame);

            // Any further traffic on this connection would be missing from the ledger.
            throw new EOFException("a response matches no request");
        } else if (request.action().endsConnection()) {
            withholdResponse(request);
        } else {
            sendToClient(processResponse(request, frame));
        }
    }

    private void waitWhileSilenced() throws IOException {
        RequestAction action = silenceAction();
        if (action == RequestAction.NONE) {
            return;
        }

        try {
            CompletableFuture.anyOf(action.release(), closed).get(STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IOException(e);
        }
    }

    private static boolean isResponseTo(PendingRequest request, ByteBuffer frame) {
        return request != null
                && frame.remaining() >= MIN_RESPONSE_FRAME_BYTES
                && frame.getInt(RESPONSE_CORRELATION_ID_POSITION) == request.correlationId();
    }

    /** A {@code drop} fault closes the connection immediately. A {@code swallow} fault leaves it open but stalled. */
    private void withholdResponse(PendingRequest request) throws EOFException {
        request.abandon();
        if (request.action().kind() != Kind.SWALLOW) {
            throw new EOFException("a fault breaks the connection");
        }
        closed.completeOnTimeout(null, STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void sendToClient(ByteBuffer frame) throws IOException {
        WireQueue.write(clientSocket.getOutputStream(), frame);
    }

    /** Records and rewrites a response as needed, and returns the frame to send to the client. */
    private ByteBuffer processResponse(PendingRequest request, ByteBuffer frame) {
        expectsSaslTokens = request.api() == ApiKeys.SASL_HANDSHAKE && request.version() == 0;
        if (!needsParsedResponse(request)) {
            return frame;
        }

        InjectedError injectedError = request.action().injectedError();
        int bodyPosition = responseBodyPosition(request);
        boolean usesBrokerResponse = injectedError == null || injectedError.needsBroker();
        ApiMessage response = request.api().messageType.newResponse();
        try {
            if (usesBrokerResponse) {
                response.read(new ByteBufferAccessor(sliceFrom(frame, bodyPosition)), request.version());
            }
        } catch (RuntimeException unparsable) {
            request.abandon();
            return frame;
        }

        if (response instanceof MetadataResponseData metadata) {
            faults.recordMetadata(metadata);
        }
        if (injectedError != null) {
            response = injectedError.responseMapper().apply(response);
        }
        if (request.handler() != null) {
            request.handler().onResponse(response);
        }

        boolean isRewritten = response instanceof ApiVersionsResponseData versions
                ? WireApis.limitVersions(versions)
                : addressRewriter.rewrite(response);
        if (injectedError == null && !isRewritten) {
            return frame;
        }

        ByteBuffer header = ByteBuffer.allocate(bodyPosition);
        header.putInt(RESPONSE_CORRELATION_ID_POSITION, request.correlationId());
        short version = injectedError == null ? request.version() : injectedError.version();
        return InjectedError.toFrame(header, response, version);
    }

    private static boolean needsParsedResponse(PendingRequest request) {
        return request.handler() != null
                || request.action().injectedError() != null
                || request.api() == ApiKeys.API_VERSIONS
                || (request.api() != null && AddressRewriter.mayContainAddresses(request.api(), request.version()));
    }

    /** A flexible header ends with tagged fields. Brokers never send any, so that section is a single zero byte. */
    private static int responseBodyPosition(PendingRequest request) {
        boolean isFlexible = request.api().responseHeaderVersion(request.version()) >= 1;
        return isFlexible ? MIN_RESPONSE_FRAME_BYTES + 1 : MIN_RESPONSE_FRAME_BYTES;
    }

    private static ByteBuffer sliceFrom(ByteBuffer frame, int position) {
        return frame.slice(position, frame.remaining() - position);
    }
}
