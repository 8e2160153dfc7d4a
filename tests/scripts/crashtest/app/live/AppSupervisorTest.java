package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.Stalled;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;

/** Supervises a real process. A minute passes whenever the supervisor looks at the run's clock. */
@Timeout(60)
class AppSupervisorTest {
    private static final List<String> EXITING = List.of("true");
    private static final List<String> SILENT = List.of("sleep", "600");

    @TempDir
    Path directory;

    private final InputTable inputs = new InputTable();
    private final List<Entry> entries = new ArrayList<>();
    private OfflineSession session;
    private RunState state;
    private long committedOffset;
    private long minutes;

    @AfterEach
    void close() throws Exception {
        session.close();
    }

    private void start(List<String> program, String... options) throws Exception {
        session = new OfflineSession(directory, program, options);
        inputs.put(new Entry.Input(0, "a", "in", 0, 0, 0, Entry.Outcome.ACKNOWLEDGED));
        var progress = InputProgress.ofTopics(
                inputs, partition -> Optional.of(committedOffset), partition -> committedOffset > 0, session.output);
        var input = new RunState.InputSide(null, null, progress);
        state = new RunState(session.setup.run(), null, null, session.traffic, null, input);
        session.instance.start();
        session.instance.traffic.isReady = true;
    }

    private void startWithClosedConsumer(String... options) throws Exception {
        start(SILENT, options);
        session.traffic.joinedGroups.add("shop");
        InstanceTraffic traffic = session.instance.traffic;
        traffic.members.add(new AppMember(AppMember.Protocol.CLASSIC, "shop", "member", null));
        traffic.activeAtNanos = System.nanoTime() - Duration.ofMinutes(1).toNanos();
        traffic.productiveAtNanos = traffic.activeAtNanos;
    }

    private void superviseUntil(BooleanSupplier isDone) throws Exception {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "state" -> state;
            case "record" -> entries.add((Entry) arguments[0]);
            case "hasAllLeaders" -> true;
            case "nanoTime" -> {
                if (isDone.getAsBoolean()) {
                    throw new CancellationException();
                }
                yield Duration.ofMinutes(++minutes).toNanos();
            }
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
        RunningApp app = (RunningApp)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RunningApp.class}, handler);
        try {
            new AppSupervisor(session.instance, session.setup, app).supervise();
        } catch (CancellationException expected) {
            // The supervisor never returns by itself.
        }
    }

    @Test
    void anInstanceThatStoppedConsumingIsRestarted() throws Exception {
        startWithClosedConsumer();

        superviseUntil(() -> minutes > 3);

        assertEquals(
                List.of(new Entry.Note("Instance 1 stopped consuming without exiting, and was restarted.")), entries);
    }

    @Test
    void withMaxStallNoRestartHidesTheStall() throws Exception {
        startWithClosedConsumer("--max-stall", "PT30S");

        superviseUntil(() -> minutes > 3);

        assertEquals(List.of(), entries);
    }

    @Test
    void anExitBeforeReadingAnyInputIsAStartFailure() throws Exception {
        start(EXITING);
        session.instance.traffic.isReady = false;

        assertThrows(AppSupervisor.StartFailure.class, () -> superviseUntil(() -> entries.size() > 5));
    }

    @Tag("slow")
    @Test
    void repeatedExitsWithoutProgressAreACrashLoop() throws Exception {
        start(EXITING);

        assertThrows(Stalled.class, () -> superviseUntil(() -> entries.size() > 5));
    }

    @Test
    void exitsDuringAFaultAreNoCrashLoop() throws Exception {
        start(EXITING);
        state.excuses.excuseWhile(() -> true);

        assertDoesNotThrow(() -> superviseUntil(() -> entries.size() > 5));
    }

    @Test
    void exitsWithoutABacklogAreNoCrashLoop() throws Exception {
        start(EXITING);
        committedOffset = 1;

        assertDoesNotThrow(() -> superviseUntil(() -> entries.size() > 5));
    }
}
