package scripts.lib.crashtest.faults.eachcall;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.crashtest.calls.Call;
import scripts.lib.crashtest.calls.Interceptor;
import scripts.lib.crashtest.calls.Treatment;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.crashtest.history.Evidence;

/** Records the calls that the application makes for the record of one cell. This class is thread-safe. */
final class CallTrace implements Interceptor {
    /** A call may be retried in a tight loop. */
    private static final int MAX_FAILED_CALLS = 50;

    private static final int MAX_CALLS = 200;

    private final Stage stage;
    private final int input;
    private final String id;
    private final Trap trap;
    private final Background background;
    private final Set<String> usualNames;

    private final Set<Object> connectionsInUse = new HashSet<>();

    /** The latest poll on each connection. Only its response can show that it concerns the record. */
    private final Map<Object, Call> openPolls = new HashMap<>();

    private final Set<String> omittedNames = new HashSet<>();
    private int calls;
    private int failedCalls;

    /** Call this just before the record is fed. */
    CallTrace(Stage stage, Trap trap, Background background, List<Point> usual) {
        this.stage = stage;
        this.trap = trap;
        this.background = background;
        input = stage.input().progress().fed();
        id = stage.plan().records().id(input);
        usualNames = usual.stream().map(Point::genericName).collect(Collectors.toSet());
        stage.record(new Evidence.Focus(input));
    }

    @Override
    public synchronized Treatment treat(Call call) {
        boolean hadFired = trap.hasFired();
        Treatment treatment = trap.treat(call);
        openPolls.remove(call.connection());

        if (!hadFired && trap.hasFired()) {
            record(call, Evidence.CallResult.HIT);
        } else if (treatment == Treatment.Plain.FORWARD) {
            follow(call, Evidence.CallResult.DONE);
        } else if (treatment instanceof Treatment.Fail && failedCalls++ < MAX_FAILED_CALLS) {
            follow(call, Evidence.CallResult.FAILED);
        }
        if (call.endsTransaction()) {
            connectionsInUse.remove(call.connection());
        }
        return treatment;
    }

    /** The history has the commits to Kafka anyway, and with their offsets. */
    private void follow(Call call, Evidence.CallResult result) {
        Point point = new Point(call.target(), call.label(), 1);
        if (call.inputs().contains(input) || containsId(call.content())) {
            record(call, result);
        } else if (call.endsTransaction()) {
            if (connectionsInUse.contains(call.connection())) {
                record(call, result);
            }
        } else if (background.includes(call)) {
            openPolls.put(call.connection(), call);
        } else if (usualNames.contains(point.genericName())
                && !point.commitsOffsets()
                && !point.beginsTransaction()
                && !hasOtherId(call)) {
            boolean isAlone = stage.input().progress().fed() <= input + 1;
            record(call, isAlone ? result : Evidence.CallResult.AMBIGUOUS);
        }
    }

    private boolean containsId(String text) {
        return !id.isEmpty() && text.contains(id);
    }

    private boolean hasOtherId(Call call) {
        return !call.inputs().isEmpty()
                || stage.plan()
                        .records()
                        .sourcesIn(call.content().getBytes(ISO_8859_1))
                        .findAny()
                        .isPresent();
    }

    @Override
    public synchronized void onResponse(Object connection, String bytes) {
        trap.onResponse(connection, bytes);
        if (openPolls.containsKey(connection) && containsId(bytes)) {
            record(openPolls.remove(connection), Evidence.CallResult.DONE);
        }
    }

    private void record(Call call, Evidence.CallResult result) {
        if (result != Evidence.CallResult.AMBIGUOUS) {
            connectionsInUse.add(call.connection());
        }

        // Beyond the limit, the history says only once for each kind of call that it may be incomplete.
        String name = stage.plan().secrets().hide(new Point(call.target(), call.label(), 1).genericName());
        if (calls++ < MAX_CALLS) {
            stage.record(new Evidence.RecordCall(input, call.instance(), name, result));
        } else if (omittedNames.add(name)) {
            stage.record(new Evidence.RecordCall(input, call.instance(), name, Evidence.CallResult.AMBIGUOUS));
        }
    }
}
