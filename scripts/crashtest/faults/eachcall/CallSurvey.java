package scripts.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;

/** Observes which calls the application makes for one record. */
final class CallSurvey {
    /** The calls may vary from record to record, so several are observed. */
    static final int PROBES = 3;

    private static final Duration BACKGROUND_TIME = Duration.ofMillis(1_500);

    /** These repeat their label for each piece of their data. */
    private static final Pattern STREAMED = Pattern.compile("COPY|[A-Z]+ /.*");

    private final Stage stage;
    private final SingleRecords records;
    private final Set<String> kindsWithPoints = new HashSet<>();
    private final Map<Point, Point> transactions = new HashMap<>();
    private final Map<Point, Set<String>> batches = new HashMap<>();
    private final Set<Point> ofPollers = new HashSet<>();
    private List<Point> points = List.of();

    CallSurvey(Stage stage, SingleRecords records) {
        this.stage = stage;
        this.records = records;
    }

    List<Point> run() throws Exception {
        try (Hook listener = stage.calls.intercept(call -> {
            records.background.add(call);
            return Treatment.Plain.FORWARD;
        })) {
            stage.waits.watchFor(BACKGROUND_TIME);
        }

        for (int probe = 0; probe < PROBES && records.hasSpare(1); probe++) {
            probe();
        }
        explainOmissions();
        return points;
    }

    /** Returns the call that ends this call's transaction, or else the call itself. */
    Point committedBy(Point point) {
        return transactions.getOrDefault(point, point);
    }

    /** Returns true if the call directly follows another statement of its transaction. */
    boolean continuesTransaction(Point point) {
        int index = points.indexOf(point);
        return index > 0 && committedBy(points.get(index - 1)).equals(committedBy(point));
    }

    /** Returns true if neither the call nor its transaction writes anything. */
    boolean onlyReads(Point point) {
        return !point.genericName().commitsOffsets()
                && !point.genericName().beginsTransaction()
                && points.stream()
                        .noneMatch(other -> committedBy(other).equals(committedBy(point))
                                && other.genericName().mayWrite());
    }

    /** Returns the other statements that are sent together with the call. */
    Stream<String> batchOf(Point point) {
        return batches.get(point).stream()
                .filter(label -> !label.isEmpty() && !label.equals(CallName.BEGIN))
                .filter(label -> !label.equals(point.describe())
                        || !STREAMED.matcher(label).matches());
    }

    /** Returns true if the call comes after a poll has fetched the record. */
    boolean belongsToPoller(Point point) {
        return ofPollers.contains(point);
    }

    private void probe() throws Exception {
        CallSequence sequence = records.nextSequence();
        try (Hook observer = stage.calls.intercept(sequence)) {
            records.feedAndMeasure();
        }

        // This may feed further records, whose calls must not be taken for those of the probe.
        records.settle();

        points = CallSequence.merge(points, sequence.points());
        sequence.matches().stream()
                .dropWhile(match -> records.background.causeOf(match.call()).isEmpty())
                .forEach(match -> ofPollers.add(match.point()));
        transactions.putAll(sequence.transactions());
        for (CallSequence.Match match : sequence.matches()) {
            kindsWithPoints.add(match.call().kind());
            batches.computeIfAbsent(match.point(), unused -> new LinkedHashSet<>())
                    .addAll(match.batch());
        }
    }

    private void explainOmissions() {
        List<String> ignored = records.background
                .calls()
                .filter(call -> !call.genericName().delimitsTransaction())
                .filter(call -> !kindsWithPoints.contains(call.kind()))
                .map(call -> stage.plan.secrets().hide("'" + call.name() + "'"))
                .distinct()
                .sorted()
                .toList();
        if (!ignored.isEmpty()) {
            stage.note("These calls got no fault, because they also occur without input, and neither they nor their"
                    + " responses contained the record's ID: " + String.join(", ", ignored) + ".");
        }

        for (String dependency : stage.plan.servers().dependencies()) {
            List<Point> own = points.stream()
                    .filter(point -> point.target().equals(dependency))
                    .toList();
            if (own.isEmpty()) {
                stage.note("No call to " + dependency + " got a fault, because a single record caused none.");
            } else if (own.stream().allMatch(point -> point.label().isEmpty())) {
                stage.note("The calls to " + dependency
                        + " are numbered, because they are encrypted or their protocol is unknown. To see"
                        + " their names, turn off TLS for this test, as with PostgreSQL's sslmode=disable.");
            }
        }
    }
}
