package scripts.crashtest.faults.eachcall;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;

/**
 * Passes each call to the trap of the current cell, and records it if it concerns the record of any cell so far. This
 * class is thread-safe.
 */
final class CallRecorder implements Interceptor {
    /** These apply to each cell, because a call may be retried in a tight loop. */
    private static final int MAX_FAILED_CALLS = 50;

    private static final int MAX_CALLS = 400;

    private final Stage stage;
    private final Set<CallName> usualNames;
    private final Set<Integer> followed = new HashSet<>();

    /** The records that the next COMMIT on each connection may concern. */
    private final Map<Object, Set<Integer>> inputsByConnection = new HashMap<>();

    /** The latest poll on each connection. Only its response can show that it concerns the record. */
    private final Map<Object, Call> openPolls = new HashMap<>();

    /** The keys are weak, so that the buffers of a closed connection are freed. */
    private final Map<Object, Integer> connectionNumbers = new WeakHashMap<>();

    private final Set<Entry> omissions = new HashSet<>();
    private int connections;
    private Trap trap;
    private int input;
    private int calls;
    private int failedCalls;

    CallRecorder(Stage stage, List<Point> usual) {
        this.stage = stage;
        usualNames = usual.stream().map(Point::genericName).collect(Collectors.toSet());
    }

    /** Call this just before the cell's record is fed, and before the recorder sees its first call. */
    synchronized void beginCell(Trap cellTrap) {
        trap = cellTrap;
        input = stage.progress.fed();
        calls = 0;
        failedCalls = 0;
        inputsByConnection.clear();
        followed.add(input);
        stage.record(new Evidence.Focus(input));
    }

    @Override
    public synchronized Treatment treat(Call call) {
        boolean hadFired = trap.hasFired();
        Treatment treatment = trap.treat(call);
        openPolls.remove(call.connection());

        if (!hadFired && trap.hasFired()) {
            followEarlierRecords(call, treatment);
            record(input, call, Evidence.CallResult.HIT);
        } else if (treatment == Treatment.Plain.FORWARD) {
            follow(call, Evidence.CallResult.DONE);
        } else if (treatment instanceof Treatment.Fail && call.genericName().commitsOffsets()) {
            // The history has every commit with its offsets, so it must also say which of them have failed.
            stage.record(describe(input, call, Evidence.CallResult.FAILED));
        } else if (treatment instanceof Treatment.Fail && failedCalls++ < MAX_FAILED_CALLS) {
            follow(call, Evidence.CallResult.FAILED);
        } else if (treatment instanceof Treatment.Hold) {
            follow(call, Evidence.CallResult.HELD);
        }

        if (call.genericName().endsTransaction()) {
            inputsByConnection.remove(call.connection());
        }
        return treatment;
    }

    /** A batch can also contain the record of an earlier cell, whose trace would otherwise lack this attempt. */
    private void followEarlierRecords(Call hit, Treatment treatment) {
        List<Integer> earlier = inputsOf(hit).stream()
                .filter(index -> index != input && followed.contains(index))
                .toList();
        if (treatment instanceof Treatment.Hold hold) {
            hold.release().thenRun(() -> recordAll(earlier, hit, Evidence.CallResult.DONE));
        } else if (treatment instanceof Treatment.LoseResponse) {
            recordAll(earlier, hit, Evidence.CallResult.DONE);
        } else {
            recordAll(
                    earlier,
                    hit,
                    treatment instanceof Treatment.Fail ? Evidence.CallResult.FAILED : Evidence.CallResult.HELD);
        }
    }

    private synchronized void recordAll(List<Integer> inputs, Call call, Evidence.CallResult result) {
        inputs.forEach(index -> record(index, call, result));
    }

    private Set<Integer> inputsOf(Call call) {
        Set<Integer> inputs = new HashSet<>(call.inputs());
        if (call.genericName().endsTransaction()) {
            inputs.addAll(inputsByConnection.getOrDefault(call.connection(), Set.of()));
        } else if (!trap.sequence.background.includes(call)) {
            stage.plan.records().sourcesIn(call.content().getBytes(ISO_8859_1)).forEach(inputs::add);
        }
        if (trap.sequence.containsId(call.content())) {
            inputs.add(input);
        }
        return inputs;
    }

    private void follow(Call call, Evidence.CallResult result) {
        Set<Integer> inputs = inputsOf(call);
        if (!inputs.isEmpty()) {
            inputs.stream().filter(followed::contains).forEach(index -> record(index, call, result));
        } else if (trap.sequence.background.includes(call)) {
            openPolls.put(call.connection(), call);
        } else if (usualNames.contains(call.genericName()) && call.genericName().doesWork()) {
            boolean isAlone = stage.progress.fed() <= input + 1;
            record(input, call, isAlone ? result : Evidence.CallResult.AMBIGUOUS);
        }
    }

    @Override
    public synchronized void onResponse(Object connection, String bytes) {
        trap.onResponse(connection, bytes);
        if (openPolls.containsKey(connection) && trap.sequence.containsId(bytes)) {
            record(input, openPolls.remove(connection), Evidence.CallResult.DONE);
        }
    }

    @Override
    public synchronized void onJoined(Object connection, String label) {
        trap.onJoined(connection, label);
    }

    @Override
    public synchronized void onAbandoned(Object connection) {
        trap.describeAbandoned(connection, input).ifPresent(stage::record);
    }

    /** Beyond the limit, the history says only once for each kind of call that it may be incomplete. */
    private void record(int index, Call call, Evidence.CallResult result) {
        Entry omission = describe(index, call, Evidence.CallResult.AMBIGUOUS);
        if (result != Evidence.CallResult.AMBIGUOUS && calls++ < MAX_CALLS) {
            inputsByConnection
                    .computeIfAbsent(call.connection(), unused -> new HashSet<>())
                    .add(index);
            stage.record(describe(index, call, result));
        } else if (omissions.add(omission)) {
            stage.record(omission);
        }
    }

    private Entry describe(int index, Call call, Evidence.CallResult result) {
        String name = stage.plan.secrets().hide(call.genericName().toString());
        Optional<Integer> connection = call.genericName().goesToKafka() || result == Evidence.CallResult.AMBIGUOUS
                ? Optional.empty()
                : Optional.of(connectionNumbers.computeIfAbsent(call.connection(), unused -> ++connections));
        return new Evidence.RecordCall(index, call.instance(), name, result, connection);
    }
}
