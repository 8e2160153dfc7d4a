package scripts.crashtest.calls;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Finds the calls on one connection. A call is everything that the client sends until the server responds. */
final class CallReader {
    private static final int MAX_CONTENT_BYTES = 16_384;
    private static final int MAX_WORDS = 256;

    /** A request may never get a response, so a later request begins a new call after this time. */
    private static final Duration MAX_PIPELINE_TIME = Duration.ofMillis(200);

    private final int instance;
    private final String target;
    private final Protocol protocol = new ProtocolDetector();
    private final SortedSet<String> words = new TreeSet<>();
    private String label = "";
    private String content = "";
    private List<String> joinedLabels = List.of();
    private boolean isInCall;
    private long callStartNanos;
    private Optional<Call> endedCall = Optional.empty();

    CallReader(int instance, String target) {
        this.instance = instance;
        this.target = target;
    }

    /** Returns the call that these bytes begin. */
    Optional<Call> onRequest(String bytes) {
        List<Request> requests = protocol.onRequest(bytes);

        // A driver may send BEGIN together with the first statement, which says more.
        Optional<Request> main = requests.stream()
                .filter(this::beginsCall)
                .min(Comparator.comparing(request -> request.label().equals(CallName.BEGIN)));
        joinedLabels = new ArrayList<>(requests.stream()
                .filter(request -> request.role() != Request.Role.BODY)
                .map(Request::label)
                .toList());
        main.ifPresent(request -> joinedLabels.remove(request.label()));
        if (main.isEmpty()) {
            addWords(requests);
            return Optional.empty();
        }

        endCall();
        begin(main.get().label(), bytes, requests);

        // The call must be decided on now. If its body comes later, only the size can tell it from similar calls.
        boolean lacksBody = main.get().bodyBytes() > 0
                && requests.stream().noneMatch(request -> request.role() == Request.Role.BODY);
        return Optional.of(currentCall(lacksBody ? "\n" + main.get().bodyBytes() : ""));
    }

    /** Returns the requests in the latest bytes that didn't begin a call. */
    List<String> joinedLabels() {
        return joinedLabels;
    }

    /** Returns a way to give the latest call an error. The bytes are those that began it. */
    Optional<Refusal> refuse(String bytes) {
        return protocol.refuse(bytes);
    }

    /** Returns a test of whether the client has since cancelled the call that is now the latest. */
    BooleanSupplier watchCancellation() {
        return protocol.watchCancellation();
    }

    private boolean beginsCall(Request request) {
        return switch (request.role()) {
            // pgjdbc sends its first statement directly after BEGIN, and that statement must not be hidden.
            case PIPELINED ->
                !isInCall
                        || label.equals(CallName.BEGIN)
                        || System.nanoTime() - callStartNanos > MAX_PIPELINE_TIME.toNanos();
            case INDEPENDENT -> true;
            case BODY -> false;
        };
    }

    private void begin(String newLabel, String bytes, List<Request> requests) {
        // All commits look alike, so each one keeps the words of the call before it.
        if (!CallName.endsTransaction(newLabel) || CallName.endsTransaction(label)) {
            words.clear();
        }
        isInCall = true;
        callStartNanos = System.nanoTime();
        label = newLabel;
        content = shorten(bytes) + shorten(requests.stream().map(Request::text).collect(Collectors.joining()));
        addWords(requests);
    }

    private void addWords(List<Request> requests) {
        if (isInCall) {
            // A statement must have the same words whether or not its BEGIN has arrived together with it.
            requests.stream()
                    .filter(request -> !request.label().equals(CallName.BEGIN))
                    .forEach(request -> words.addAll(request.words()));
            while (words.size() > MAX_WORDS) {
                words.remove(words.last());
            }
        }
    }

    /** Returns false if the server only asks for the rest of the call, or sends something unrelated. */
    boolean onResponse(String bytes) {
        boolean responds = protocol.onResponse(bytes);
        if (responds) {
            endCall();
        }
        return responds;
    }

    /** Returns a call once, with all of its words, after its response or the next call has begun. */
    Optional<Call> takeEndedCall() {
        Optional<Call> call = endedCall;
        endedCall = Optional.empty();
        return call;
    }

    private void endCall() {
        if (isInCall) {
            endedCall = Optional.of(currentCall(""));
            isInCall = false;
        }
    }

    private Call currentCall(String furtherDetail) {
        Optional<String> knownLabel = Optional.of(label).filter(text -> !text.isEmpty());
        String detail = String.join("\n", words) + furtherDetail;
        return new Call(instance, target, knownLabel, detail, this, content, List.of(), List.of());
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CONTENT_BYTES));
    }
}
