package scripts.crashtest.calls;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Reads the frames of HTTP/2, which gRPC uses too. Each stream is a call, and so is each later message on a stream. */
final class Http2Protocol extends Protocol {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    /** A frame starts with a length of three bytes, its type, its flags, and a stream ID of four bytes. */
    private static final int HEADER_BYTES = 9;

    private static final int PRIORITY_BYTES = 5;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET_STREAM = 3;
    private static final int CONTINUATION = 9;

    /** These are PRIORITY, SETTINGS, PING, GOAWAY, WINDOW_UPDATE and PRIORITY_UPDATE. */
    private static final Set<Integer> CONTROL_TYPES = Set.of(2, 4, 6, 7, 8, 16);

    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;
    private static final int HAS_PRIORITY = 0x20;

    private record Frame(int type, int flags, int stream, String bytes) {
        static Optional<Frame> take(StreamBuffer buffer, int keptBytes) {
            return buffer.takeMessage(HEADER_BYTES, header -> StreamBuffer.bigEndian(header, 0, 3), keptBytes)
                    .map(bytes -> new Frame(
                            bytes.charAt(3), bytes.charAt(4), (int) StreamBuffer.bigEndian(bytes, 5, 4), bytes));
        }

        boolean has(int flag) {
            return (flags & flag) != 0;
        }

        String payload() {
            boolean isPadded = type != CONTINUATION && has(PADDED);
            int start = HEADER_BYTES + (isPadded ? 1 : 0) + (type == HEADERS && has(HAS_PRIORITY) ? PRIORITY_BYTES : 0);
            int end = bytes.length() - (isPadded ? (int) StreamBuffer.bigEndian(bytes, HEADER_BYTES, 1) : 0);
            return start < end ? bytes.substring(start, end) : "";
        }
    }

    private final HeaderDecoder decoder = new HeaderDecoder();
    private final Map<Integer, HttpHead> unfinishedRequests = new HashMap<>();
    private final StringBuilder headerBlock = new StringBuilder();
    private boolean headersEndStream;
    private boolean hasReadPreface;

    /** The request that asked for an upgrade gets its response on the first stream. */
    private int latestStream = 1;

    private boolean awaitsResponse = true;

    /** The stream of a held call, until the client resets it. No call has the stream 0. */
    private int watchedStream;

    @Override
    BooleanSupplier watchCancellation() {
        watchedStream = latestStream;
        return () -> watchedStream == 0;
    }

    @Override
    boolean readRequest(List<Request> found) {
        if (!hasReadPreface) {
            if (!PREFACE.startsWith(fromClient.peek(PREFACE.length()))) {
                switchTo(new OpaqueProtocol());
                return true;
            }
            hasReadPreface =
                    fromClient.takeStart(PREFACE.length(), PREFACE.length()).isPresent();
            return hasReadPreface;
        }

        Optional<Frame> frame = Frame.take(fromClient, StreamBuffer.MAX_WAITING_BYTES);
        frame.ifPresent(next -> readFrame(next, found));
        return frame.isPresent();
    }

    private void readFrame(Frame frame, List<Request> found) {
        switch (frame.type()) {
            case HEADERS, CONTINUATION -> readHeaders(frame, found);
            case DATA -> readData(frame, found);
            case RESET_STREAM -> {
                unfinishedRequests.remove(frame.stream());
                if (frame.stream() == watchedStream) {
                    watchedStream = 0;
                }
            }
            default -> {
                if (!CONTROL_TYPES.contains(frame.type())) {
                    found.add(Request.UNKNOWN);
                }
            }
        }
    }

    private void readHeaders(Frame frame, List<Request> found) {
        headerBlock.append(frame.payload());
        if (frame.type() == HEADERS) {
            headersEndStream = frame.has(END_STREAM);
        }
        if (frame.bytes().length() + headerBlock.length() >= StreamBuffer.MAX_WAITING_BYTES) {
            found.add(Request.UNKNOWN);
            switchTo(new OpaqueProtocol());
            return;
        }
        if (!frame.has(END_HEADERS)) {
            return;
        }

        Map<String, String> headers = decoder.decode(headerBlock.toString());
        headerBlock.setLength(0);
        boolean areTrailers = unfinishedRequests.remove(frame.stream()) != null;
        if (!areTrailers) {
            var head = new HttpHead(headers.getOrDefault(":method", ""), headers.getOrDefault(":path", ""), headers);
            report(frame, head.toRequest(Request.Role.INDEPENDENT), found);
            if (!headersEndStream) {
                unfinishedRequests.put(frame.stream(), head);
            }
        }
    }

    private void readData(Frame frame, List<Request> found) {
        HttpHead head = unfinishedRequests.get(frame.stream());
        if (head == null) {
            report(frame, Request.UNKNOWN, found);
            return;
        }

        // Without a length, the body may be a stream of messages. Its end can make the server store them.
        if (head.bodyBytes() == 0 && (awaitsResponse || !frame.payload().isEmpty())) {
            report(frame, head.toRequest(Request.Role.PIPELINED), found);
        }
        // A gRPC message has only values, because the path names the operation.
        if (frame.stream() == latestStream && !head.isGrpc()) {
            found.add(Request.body(frame.payload()));
        }
        if (frame.has(END_STREAM)) {
            unfinishedRequests.remove(frame.stream());
        }
    }

    private void report(Frame frame, Request request, List<Request> found) {
        latestStream = frame.stream();
        awaitsResponse = true;
        found.add(request);
    }

    @Override
    boolean readResponse() {
        boolean responds = false;
        Optional<Frame> frame = Frame.take(fromServer, HEADER_BYTES);
        while (frame.isPresent()) {
            responds |= frame.get().stream() == latestStream
                    && !CONTROL_TYPES.contains(frame.get().type());
            frame = Frame.take(fromServer, HEADER_BYTES);
        }
        awaitsResponse &= !responds;
        return responds;
    }
}
