package scripts.lib.clients.witness;

import java.io.*;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestHeader;
import scripts.lib.faults.wire.ErrorResponses;
import scripts.lib.faults.wire.InjectedError;
import scripts.lib.faults.wire.RequestAction;
import scripts.lib.faults.wire.WireApis;
import scripts.lib.faults.wire.WireFault.Kind;
import scripts.lib.faults.wire.WireFaults;
import scripts.lib.faults.wire.WireQueue;
import scripts.lib.faults.wire.WireRequest;

/**
 * One connection of a client, and ours to the broker: a thread for each direction, so that either side can hold up the
 * other as it would without a witness. What cannot be read is passed on as it is.
 */
final class ProxyConnection {
    /** How long a connection stays silent before it ends: some clients never leave one by themselves. */
    private static final int SILENT_SECONDS = 60;

    private static final int MOST_UNANSWERED = 100_000;

    private final Socket near;
    private final Socket far;
    private final AddressRewriter addresses;
    private final RequestDispatcher exchanges;
    private final WireFaults faults;
    private final ErrorResponses refusals = new ErrorResponses();
    private final WireQueue requests;
    private final String broker;
    private final Queue<PendingRequest> unanswered = new ConcurrentLinkedQueue<>();
    /** Holds up a client that asks and asks, and does not read its answers. */
    private final Semaphore places = new Semaphore(MOST_UNANSWERED);

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Client client = new Client("", "");
    /** Whether an answer belonged to no request, so that nothing can be read any more. */
    private volatile boolean isOpaque;
    /**
     * Whether an old client logs in: the tokens of both sides have no headers then, and how many there are depends on
     * the mechanism. It is over with the first answer to a request.
     */
    private volatile boolean hasTokens;
    /** Whether the broker gets nothing more, and the client no answer to what it still asks. */
    private boolean isCut;

    /**
     * @param near the client's connection to us
     * @param far ours to the broker
     */
    ProxyConnection(
            Socket near, Socket far, AddressRewriter addresses, RequestDispatcher exchanges, WireFaults faults) {
        this.near = near;
        this.far = far;
        this.addresses = addresses;
        this.exchanges = exchanges;
        this.faults = faults;
        InetSocketAddress address = (InetSocketAddress) far.getRemoteSocketAddress();
        this.broker = address.getHostString() + ":" + address.getPort();
        this.requests = new WireQueue(far, this::close);
        closed.thenRun(this::closeSockets);
    }

    /** Forwards what both sides say until they are done. */
    void run() throws InterruptedException {
        Thread answers = new Thread(() -> forward(far, this::answer, this::endAnswers), "witness-answers");
        answers.setDaemon(true);
        answers.start();
        // The broker may still have to read: with acks=0, a producer closes right after its last record.
        forward(near, this::request, requests::end);
        // A client that has closed hears no answer, even if the broker gives one: it may send its records again.
        cut();
        answers.join();
        close();
    }

    void close() {
        closed.complete(null);
    }

    private void closeSockets() {
        requests.close();
        for (Socket socket : List.of(near, far)) {
            try {
                socket.close();
            } catch (IOException e) {
                // It is closed as far as it can be.
            }
        }
    }

    private interface Handler {
        void handle(ByteBuffer message) throws IOException;
    }

    private interface End {
        void run() throws IOException;
    }

    private void forward(Socket from, Handler handler, End end) {
        try {
            Frames frames = new Frames(from.getInputStream());
            boolean isOpen = true;
            while (isOpen) {
                isOpen = forwardNext(frames, handler);
            }
            end.run();
        } catch (IOException | RuntimeException e) {
            cut();
            close(); // either side may end at any time, or say what is no message of Kafka's
        }
    }

    /** Forwards a message. While the next one is awaited, nothing holds its memory: it may be large. */
    private static boolean forwardNext(Frames frames, Handler handler) throws IOException {
        ByteBuffer frame = frames.next();
        if (frame != null) {
            handler.handle(frame);
        }
        return frame != null;
    }

    /** Notes what the client will not hear. It comes before the client can know, and send its records again. */
    private synchronized void cut() {
        isCut = true;
        for (PendingRequest question = next(); question != null; question = next()) {
            question.end();
        }
    }

    /** Returns the request that is answered next, or null. */
    private PendingRequest next() {
        PendingRequest question = unanswered.poll();
        if (question != null) {
            places.release();
        }
        return question;
    }

    private void endAnswers() throws IOException {
        cut();
        near.shutdownOutput();
    }

    // ---- What the client asks ----

    private void request(ByteBuffer frame) throws IOException {
        boolean isRead = !isOpaque && (!hasTokens || isRequest(frame));
        if (isRead) {
            places.acquireUninterruptibly();
        }
        RequestAction fate = isRead ? note(frame) : silence();
        if (fate != null) {
            requests.send(fate.request(frame), fate.time());
        }
    }

    /** Returns whether this is no token: those of Kafka's mechanisms have text where a request has its version. */
    private static boolean isRequest(ByteBuffer frame) {
        return frame.remaining() >= 12
                && ApiKeys.hasId(frame.getShort(4))
                && ApiKeys.forId(frame.getShort(4)).isVersionSupported(frame.getShort(6));
    }

    /** Notes a request. Returns what becomes of it, or null if the broker does not get it. */
    private synchronized RequestAction note(ByteBuffer frame) {
        ByteBuffer message = frame.slice(4, frame.remaining() - 4);
        PendingRequest question;
        try {
            question = question(message.duplicate());
        } catch (RuntimeException unreadable) {
            exchanges.visitors().asked(message.getShort(0), message.getShort(2));
            question = new PendingRequest(null, (short) 0, message.getInt(4), null, RequestAction.NONE);
        }
        // Also for a dropped request that has no answer: what the broker gets instead has one, which breaks the
        // connection.
        boolean isAwaited = question.isAnswered() || question.fate().isLast();
        if (isCut || !isAwaited) {
            question.end();
            places.release();
        } else {
            unanswered.add(question);
        }
        if (isCut) {
            return null;
        }
        isCut = question.fate().isLast();
        return question.fate();
    }

    private PendingRequest question(ByteBuffer message) {
        RequestHeader header = RequestHeader.parse(message);
        ByteBuffer bytes = message.slice();
        Readable body = new ByteBufferAccessor(message);
        short version = header.apiVersion();
        if (header.clientId() != null && !header.clientId().equals(client.id())) {
            client = new Client(header.clientId(), client.software());
        }
        if (header.apiKey() == ApiKeys.API_VERSIONS) {
            var data = new ApiVersionsRequestData(body, version);
            String software = data.clientSoftwareName() + " " + data.clientSoftwareVersion();
            client = new Client(client.id(), software.strip());
        }
        ResponseHandler exchange = exchanges.begin(client, header.apiKey(), version, body);
        refusals.note(header.apiKey(), version, new ByteBufferAccessor(bytes.duplicate()));
        RequestAction fate =
                isCut ? RequestAction.NONE : fate(header, bytes, exchange == null || exchange.isAnswered());
        // What a fault says of topics is not so: nothing is learned from it.
        if (fate.refusal() != null && header.apiKey() == ApiKeys.METADATA) {
            exchange = null;
        }
        return new PendingRequest(header.apiKey(), version, header.correlationId(), exchange, fate);
    }

    private RequestAction fate(RequestHeader header, ByteBuffer bytes, boolean isAnswered) {
        ApiKeys api = header.apiKey();
        short version = header.apiVersion();
        Supplier<Readable> body = () -> new ByteBufferAccessor(bytes.duplicate());
        Predicate<Errors> isRefusable = error -> ErrorResponses.isPossible(error, api, version, body.get());
        return faults.hitting(new WireRequest(api, client.id(), broker, isAnswered, isRefusable))
                .map(effect -> RequestAction.of(effect, error -> refusals.refuse(error, api, version, body.get())))
                .orElse(RequestAction.NONE);
    }

    // ---- What the broker answers ----

    private void answer(ByteBuffer frame) throws IOException {
        awaitSilence();
        if (hasTokens && !isAnswer(frame)) {
            WireQueue.write(near.getOutputStream(), frame);
            return;
        }
        PendingRequest question = isOpaque ? null : next();
        if (question == null || question.correlation() != frame.getInt(4)) {
            if (!isOpaque) {
                places.release(MOST_UNANSWERED);
            }
            isOpaque = true;
            WireQueue.write(near.getOutputStream(), frame);
        } else if (question.fate().isLast()) {
            question.end();
            if (question.fate().kind() != Kind.SWALLOW) {
                throw new EOFException("a fault breaks the connection");
            }
            closed.completeOnTimeout(null, SILENT_SECONDS, TimeUnit.SECONDS);
        } else {
            WireQueue.write(near.getOutputStream(), answer(question, frame));
        }
    }

    private boolean isAnswer(ByteBuffer frame) {
        PendingRequest next = unanswered.peek();
        return next != null && frame.remaining() >= 8 && frame.getInt(4) == next.correlation();
    }

    /** Returns what a fault that silences the client makes of a message that cannot be read, or is an answer. */
    private RequestAction silence() {
        return faults.silencing(new WireRequest(null, client.id(), broker, true, error -> false))
                .map(effect -> RequestAction.of(effect, error -> null))
                .orElse(RequestAction.NONE);
    }

    private void awaitSilence() throws IOException {
        RequestAction silence = silence();
        if (silence == RequestAction.NONE) {
            return;
        }
        try {
            CompletableFuture.anyOf(silence.time(), closed).get(SILENT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IOException(e);
        }
    }

    /** Returns what the client is told. */
    private ByteBuffer answer(PendingRequest question, ByteBuffer frame) {
        hasTokens = question.api() == ApiKeys.SASL_HANDSHAKE && question.version() == 0;
        InjectedError refusal = question.fate().refusal();
        boolean isRead = question.exchange() != null
                || refusal != null
                || question.api() == ApiKeys.API_VERSIONS
                || question.api() != null && AddressRewriter.areIn(question.api(), question.version());
        if (!isRead) {
            return frame;
        }
        int begin = question.api().responseHeaderVersion(question.version()) >= 1 ? 9 : 8; // brokers send no tags there
        boolean isOfBroker = refusal == null || refusal.needsBroker();
        ApiMessage answer = question.api().messageType.newResponse();
        try {
            if (isOfBroker) {
                answer.read(new ByteBufferAccessor(frame.slice(begin, frame.remaining() - begin)), question.version());
            }
        } catch (RuntimeException unreadable) {
            question.end();
            return frame;
        }
        if (answer instanceof MetadataResponseData metadata) {
            faults.learn(metadata);
        }
        if (refusal != null) {
            answer = refusal.answer().apply(answer);
        }
        if (question.exchange() != null) {
            question.exchange().answered(answer);
        }
        boolean isChanged =
                answer instanceof ApiVersionsResponseData offer ? WireApis.limit(offer) : addresses.replace(answer);
        if (refusal == null && !isChanged) {
            return frame;
        }
        ByteBuffer header = ByteBuffer.allocate(begin).putInt(4, question.correlation());
        return InjectedError.framed(header, answer, refusal == null ? question.version() : refusal.version());
    }
}
