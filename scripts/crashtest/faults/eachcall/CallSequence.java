package scripts.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Treatment;

/** Picks the calls for one record out of an application's traffic. This class is thread-safe. */
final class CallSequence implements Interceptor {
    private static final int UNIQUE_ID_LENGTH = 10;

    /** One of the record's calls, with the labels of the requests that were sent together with it. */
    record Match(Point point, Call call, Set<String> batch) {}

    final Background background;
    private final String id;
    private final Predicate<Call> isForOtherRecords;
    private final List<Match> matches = new ArrayList<>();
    private final Set<Object> connectionsInUse = new HashSet<>();
    private final Set<Object> connectionsWithLateWork = new HashSet<>();
    private final Map<Object, Call> latestCalls = new HashMap<>();

    /** The record's calls that have got their responses, in that order. */
    private final List<Point> answered = new ArrayList<>();

    /** @param isForOtherRecords recognizes late work on earlier records */
    CallSequence(Background background, String id, Predicate<Call> isForOtherRecords) {
        this.background = background;
        this.id = id;
        this.isForOtherRecords = isForOtherRecords;
    }

    @Override
    public Treatment treat(Call call) {
        add(call);
        return Treatment.Plain.FORWARD;
    }

    /** Returns nothing for a call that doesn't concern the record. */
    synchronized Optional<Point> add(Call call) {
        latestCalls.put(call.connection(), call);
        boolean isLate = isForOtherRecords.test(call) || endsLateWork(call);
        boolean isOwn = containsId(call.content()) || (!isLate && seemsOwn(call));
        if (call.genericName().endsTransaction()) {
            connectionsInUse.remove(call.connection());
            connectionsWithLateWork.remove(call.connection());
        } else if (isLate && !call.genericName().goesToKafka()) {
            connectionsWithLateWork.add(call.connection());
        }
        return isOwn ? Optional.of(append(call)) : Optional.empty();
    }

    /** A COMMIT has no ID, so it belongs to the records of the statements before it. */
    private boolean endsLateWork(Call call) {
        return call.genericName().endsTransaction()
                && connectionsWithLateWork.contains(call.connection())
                && !connectionsInUse.contains(call.connection());
    }

    /** A poller commits its transactions too, so a COMMIT counts if the statements before it did. */
    private boolean seemsOwn(Call call) {
        return !background.includes(call)
                || (call.genericName().endsTransaction() && connectionsInUse.contains(call.connection()))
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

    /** A short ID from a file can also be a part of another number. */
    boolean containsId(String text) {
        return !id.isEmpty()
                && text.contains(id)
                && (id.length() >= UNIQUE_ID_LENGTH
                        || Pattern.compile("(?<!\\d)" + Pattern.quote(id) + "(?!\\d)")
                                .matcher(text)
                                .find());
    }

    private Point append(Call call) {
        if (!call.genericName().delimitsTransaction()) {
            connectionsInUse.add(call.connection());
        }

        long earlier =
                matches.stream().filter(match -> match.point.matches(call)).count();
        Point point = new Point(call.target(), call.label(), (int) earlier + 1);
        matches.add(new Match(point, call, new LinkedHashSet<>()));
        return point;
    }

    /** A poll looks the same with and without a record. Only its response shows that it has fetched one. */
    @Override
    public synchronized void onResponse(Object connection, String bytes) {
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

    @Override
    public synchronized void onJoined(Object connection, String label) {
        matches.stream()
                .filter(match -> match.call == latestCalls.get(connection))
                .forEach(match -> match.batch.add(label));
    }

    synchronized List<Match> matches() {
        return List.copyOf(matches);
    }

    List<Point> points() {
        return matches().stream().map(Match::point).toList();
    }

    /** Maps each statement in a transaction to the call that ends that transaction. */
    synchronized Map<Point, Point> transactions() {
        Map<Point, Point> ends = new HashMap<>();
        Map<Object, Point> nextEnds = new HashMap<>();
        for (int index = matches.size() - 1; index >= 0; index--) {
            Match match = matches.get(index);
            Object connection = match.call.connection();
            if (match.call.genericName().endsTransaction()) {
                nextEnds.put(connection, match.point);
            } else if (nextEnds.containsKey(connection)
                    && !match.call.genericName().beginsTransaction()) {
                ends.put(match.point, nextEnds.get(connection));
            }
            if (match.call.genericName().beginsTransaction() || match.batch.contains(CallName.BEGIN)) {
                nextEnds.remove(connection);
            }
        }
        return ends;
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
