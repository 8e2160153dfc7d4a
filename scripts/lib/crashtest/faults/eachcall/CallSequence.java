package scripts.lib.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import scripts.lib.crashtest.calls.Call;

/** Picks the calls for one record out of an application's traffic. This class is thread-safe. */
final class CallSequence {
    /** One of the record's calls. */
    record Match(Point point, Call call) {}

    private final Background background;
    private final String id;
    private final Predicate<Call> isForOtherRecords;
    private final List<Match> matches = new ArrayList<>();
    private final Set<Object> connectionsInUse = new HashSet<>();
    private final Map<Object, Call> latestCalls = new HashMap<>();

    /** The record's calls that have got their responses, in that order. */
    private final List<Point> answered = new ArrayList<>();

    /** @param isForOtherRecords recognizes late work on earlier records */
    CallSequence(Background background, String id, Predicate<Call> isForOtherRecords) {
        this.background = background;
        this.id = id;
        this.isForOtherRecords = isForOtherRecords;
    }

    /** Returns nothing for a call that doesn't concern the record. */
    synchronized Optional<Point> add(Call call) {
        latestCalls.put(call.connection(), call);
        boolean isOwn = containsId(call.content()) || (!isForOtherRecords.test(call) && seemsOwn(call));
        if (call.endsTransaction()) {
            connectionsInUse.remove(call.connection());
        }
        return isOwn ? Optional.of(append(call)) : Optional.empty();
    }

    /** A poller commits its transactions too, so a COMMIT counts if the statements before it did. */
    private boolean seemsOwn(Call call) {
        return !background.includes(call)
                || (call.endsTransaction() && connectionsInUse.contains(call.connection()))
                || (background.causeOf(call).filter(answered::contains).isPresent() && !hasKindOf(call));
    }

    /** Returns true for a call that the application would make without the record too, and that can't fetch it. */
    synchronized boolean isIdlePoll(Call call) {
        return background.includes(call)
                && !containsId(call.content())
                && !connectionsInUse.contains(call.connection())
                && background.causeOf(call).filter(answered::contains).isEmpty();
    }

    boolean isLateWork(Call call) {
        return isForOtherRecords.test(call);
    }

    private boolean hasKindOf(Call call) {
        return matches.stream().anyMatch(match -> match.call.kind().equals(call.kind()));
    }

    private boolean containsId(String text) {
        return !id.isEmpty() && text.contains(id);
    }

    private Point append(Call call) {
        if (!call.endsTransaction() && !call.beginsTransaction()) {
            connectionsInUse.add(call.connection());
        }

        long earlier =
                matches.stream().filter(match -> match.point.matches(call)).count();
        Point point = new Point(call.target(), call.label(), (int) earlier + 1);
        matches.add(new Match(point, call));
        return point;
    }

    /** A poll looks the same with and without a record. Only its response shows that it has fetched one. */
    synchronized void onResponse(Object connection, String bytes) {
        Call call = latestCalls.get(connection);
        if (call == null) {
            return;
        }

        Optional<Match> own =
                matches.stream().filter(match -> match.call == call).findFirst();
        own.map(Match::point).filter(point -> !answered.contains(point)).ifPresent(answered::add);
        if (own.isEmpty() && containsId(bytes) && !hasKindOf(call)) {
            answered.stream()
                    .filter(point -> point.target().equals(call.target()))
                    .reduce((first, second) -> second)
                    .ifPresent(cause -> {
                        background.addFetchingPoll(call, cause);
                        answered.add(append(call));
                    });
        }
    }

    synchronized List<Match> matches() {
        return List.copyOf(matches);
    }

    List<Point> points() {
        return matches().stream().map(Match::point).toList();
    }

    /** Returns the calls that directly follow another statement of their transaction. */
    synchronized Set<Point> continuations() {
        List<Match> calls =
                matches.stream().filter(match -> !match.point.commitsOffsets()).toList();
        Set<Point> found = new HashSet<>();
        for (int index = calls.size() - 1; index > 0; index--) {
            Match call = calls.get(index);
            Match previous = calls.get(index - 1);
            boolean isInTransaction = call.point.endsTransaction()
                    || (index + 1 < calls.size() && found.contains(calls.get(index + 1).point));
            if (isInTransaction
                    && previous.call.connection().equals(call.call.connection())
                    && !previous.point.endsTransaction()
                    && !previous.point.beginsTransaction()
                    && !call.point.beginsTransaction()) {
                found.add(call.point);
            }
        }
        return found;
    }

    /**
     * Returns the points of both sequences. Each new point comes after the one that it followed in its own sequence.
     */
    static List<Point> merge(List<Point> known, List<Point> further) {
        List<Point> merged = new ArrayList<>(known);
        int position = 0;
        for (Point point : further) {
            if (!merged.contains(point)) {
                merged.add(position, point);
            }
            position = merged.indexOf(point) + 1;
        }
        return merged;
    }
}
