package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.history.InputTable;

/** Waits for a server that starts listening at the third poll. */
class AppServicesTest {
    private static final int POLLS_UNTIL_START = 3;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"--dependency, db=127.0.0.1:", "--registry, http://127.0.0.1:"})
    void aServerThatTheSetupCommandStartsIsAwaited(String option, String host) throws Exception {
        // A socket that is bound but doesn't listen keeps other tests from taking the port.
        Socket reservation = new Socket();
        reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), reservation.getLocalPort());

        var session = new OfflineSession(directory, "--setup", "true", option, host + address.getPort());
        var progress = InputProgress.ofTopics(new InputTable(), _ -> Optional.empty(), _ -> false, session.output);
        var input = new RunState.InputSide(null, null, progress);
        var state = new RunState(session.setup.run(), null, null, session.traffic, null, input);
        AtomicInteger polls = new AtomicInteger();
        try (reservation;
                ServerSocket server = new ServerSocket()) {
            InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
                case "state" -> state;
                case "nanoTime" -> System.nanoTime();
                case "sleep" -> {
                    if (polls.incrementAndGet() == POLLS_UNTIL_START) {
                        reservation.close();
                        server.bind(address);
                    }
                    yield null;
                }
                default -> InvocationHandler.invokeDefault(proxy, method, arguments);
            };

            session.services.start(directory.resolve("state"), session.guard);
            session.services.awaitServers((RunningApp)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RunningApp.class}, handler));
        } finally {
            session.close();
        }

        assertEquals(POLLS_UNTIL_START, polls.get());
    }
}
