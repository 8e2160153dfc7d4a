package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.RunState;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.calls.Dependency;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.RunClock;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.cli.Cli;

/** A run ends early if the application's log or its requests show that it will never handle a record. */
@Timeout(20)
class AppDiagnosisTest {
    private final InputTable inputs = new InputTable();
    private OfflineSession session;
    private Runnable duringWait = () -> {};

    /** On this clock, the wait for the first result is already over. */
    private final class LateClock implements RunClock {
        @Override
        public long nanoTime() {
            duringWait.run();
            return System.nanoTime() + Duration.ofSeconds(11).toNanos();
        }

        @Override
        public Instant now() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sleep(Duration time) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        session = new OfflineSession(directory, "--startup-timeout", "PT0.000001S");
    }

    @AfterEach
    void close() throws Exception {
        session.close();
    }

    private void feed() {
        inputs.put(new Entry.Input(0, "a", "in", 0, 0, 0, Entry.Outcome.ACKNOWLEDGED));
    }

    private AppDiagnosis assertEndsWith(String reason) {
        InputProgress progress =
                InputProgress.ofTopics(inputs, partition -> Optional.of(0L), partition -> false, session.output);
        var input = new RunState.InputSide(null, null, progress);
        var state = new RunState(session.setup.run(), new LateClock(), null, session.traffic, null, input);
        var diagnosis = new AppDiagnosis(session.setup, state, session.traffic, session.topics, session.instance);

        Cli.Exit exit = assertThrows(Cli.Exit.class, diagnosis::watch);

        assertEquals(Cli.INCOMPLETE, exit.code);
        assertTrue(exit.getMessage().contains(reason), exit.getMessage());
        return diagnosis;
    }

    @Test
    void onlyADependencyThatTheCommandLacksIsCalledUnused(@TempDir Path directory) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 10, loopback)) {
            String address = "127.0.0.1:" + server.getLocalPort();
            session.close();
            session = new OfflineSession(
                    directory,
                    List.of("true", "{api}", "{cache.port}"),
                    Stream.of("api", "cache", "db")
                            .map(name -> "--dependency=" + name + "=" + address)
                            .toArray(String[]::new));
            Calls calls = new Calls(null);
            for (String name : session.setup.run().servers().dependencies()) {
                calls.add(new Dependency(
                        name, ProxyAccess.LOOPBACK, new InetSocketAddress(loopback, server.getLocalPort()), calls));
            }
            var progress = InputProgress.ofTopics(new InputTable(), _ -> Optional.empty(), _ -> false, session.output);
            var input = new RunState.InputSide(null, null, progress);
            var state = new RunState(session.setup.run(), new LateClock(), null, session.traffic, calls, input);

            var diagnosis = new AppDiagnosis(session.setup, state, session.traffic, session.topics, session.instance);

            assertEquals(List.of("db"), diagnosis.describe().unusedDependencies());
        }
    }

    @Test
    void aFailedStartIsNoticedEvenIfTheProcessLivesOn() throws Exception {
        Files.writeString(session.instance.log.original(), "ERROR java.net.BindException: Address already in use\n");

        assertEndsWith("logged that it failed to start, but it didn't exit");
    }

    @Test
    void aSubscriptionToAnotherTopicIsNamed() {
        session.request(new JoinGroupRequestData().setGroupId("shop").setProtocolType("consumer"));
        session.fetch("orders", 0);

        assertEndsWith("asks for another topic than in. If orders is its input, pass --input orders.");
    }

    @Test
    void anErrorForEveryRecordEndsTheRun() throws Exception {
        feed();
        Files.writeString(session.instance.log.original(), "ERROR The order 7 has no amount.\n".repeat(20));

        assertEndsWith("neither wrote nor committed any record within 10 s. If it rejects the records");
        assertTrue(session.instance.describeLog().toString().contains("has no amount."));
    }

    @Test
    void repeatedRequestsForAMissingTopicEndTheRun() throws Exception {
        var topic = new MetadataRequestData.MetadataRequestTopic().setName("prices");
        var response = new MetadataResponseData();
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("prices")
                        .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()));
        ResponseHandler handler = session.request(new MetadataRequestData().setTopics(List.of(topic)));
        duringWait = () -> Collections.nCopies(3, response).forEach(handler::onResponse);
        feed();

        AppDiagnosis diagnosis = assertEndsWith("It asks for a topic that doesn't exist.");

        assertEquals(List.of("prices"), diagnosis.describe().missingTopics());
    }
}
