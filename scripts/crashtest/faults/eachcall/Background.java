package scripts.crashtest.faults.eachcall;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scripts.crashtest.calls.Call;

/** The calls that the application also makes without input, such as polls. This class is thread-safe. */
final class Background {
    private final Map<String, Call> callsByKind = new ConcurrentHashMap<>();

    /** For each kind of poll that has fetched a record, the record's call that had made it available. */
    private final Map<String, Point> causesByKind = new ConcurrentHashMap<>();

    /** A commit of new offsets is late work on earlier input, and not a poll. */
    void add(Call call) {
        if (!call.genericName().commitsOffsets()) {
            callsByKind.put(call.kind(), call);
        }
    }

    boolean includes(Call call) {
        return callsByKind.containsKey(call.kind());
    }

    void addFetchingPoll(Call poll, Point cause) {
        causesByKind.putIfAbsent(poll.kind(), cause);
    }

    /** Returns the call after which the next poll of this kind fetches the record. */
    Optional<Point> causeOf(Call poll) {
        return Optional.ofNullable(causesByKind.get(poll.kind()));
    }

    Stream<Call> calls() {
        return callsByKind.values().stream();
    }
}
