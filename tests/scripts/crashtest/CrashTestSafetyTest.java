package scripts.crashtest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;
import support.TestCluster;

/** crash-test keeps an application away from other clusters, and keeps secrets out of its files. */
@Tag("apps")
class CrashTestSafetyTest {
    @TempDir
    Path directory;

    private List<String> arguments(String steps, List<String> options, String... traits) throws Exception {
        Path scenario = Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\n" + steps);
        List<String> all = new ArrayList<>(List.of("--scenario", scenario.toString(), "--input", "in", "--rate", "20"));
        all.addAll(options);
        all.addAll(List.of("--", "DB_PASSWORD=made-up-secret"));
        all.addAll(ChildArchive.java());
        all.addAll(List.of(SampleApp.class.getName(), "{state}"));
        all.addAll(List.of(traits));
        return all;
    }

    /** Returns a server on one of Kafka's usual ports. */
    private static ServerSocket standInForKafka() throws IOException {
        for (int port = 9093; ; port++) {
            try {
                return new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                assumeTrue(port < 9099, "Kafka's usual ports are all in use");
            }
        }
    }

    @Test
    void anApplicationThatConnectsToAnotherClusterIsKilledAndNotRestarted() throws Exception {
        try (ServerSocket other = standInForKafka()) {
            String address = "127.0.0.1:" + other.getLocalPort();
            CrashTestOutcome run = CrashTestOutcome.run(
                            directory.resolve("run"),
                            arguments("crash app", List.of("--output", "out"), "connects-to-" + address))
                    .exits(Cli.REFUSED);

            assertTrue(run.lastLine().contains(" to " + address + ", which looks like another"), run.text());
            assertFalse(TestCluster.isRunning("connects-to-" + address));

            // Without Linux's filter, the application's own connection is the only one.
            other.setSoTimeout(100);
            if (!run.lastLine().contains("tried to connect")) {
                other.accept().close();
            }
            assertThrows(SocketTimeoutException.class, other::accept);
        }
    }

    @Test
    @Tag("nightly")
    void aSecondClusterThatIsTheSinkIsListedAndNoFileContainsTheSecret() throws Exception {
        try (ServerSocket other = standInForKafka()) {
            String address = "127.0.0.1:" + other.getLocalPort();
            List<String> options = List.of("--output-command", "cat {state}/rows # stands in for kcat -b " + address);
            CrashTestOutcome run = CrashTestOutcome.run(
                            directory.resolve("run"),
                            arguments(
                                    "crash app with writes held\ncrash app after commit",
                                    options,
                                    "sink",
                                    "commits-first",
                                    "announces-start",
                                    "new-protocol",
                                    "prints-password",
                                    "connects-to-" + address))
                    .exits(Cli.ANOMALY);

            assertLostByTheEarlyCommit(run);
            assertTrue(run.text().contains("also connected to " + address), run.text());
            assertTrue(Files.readString(run.out().resolve("app-1.log")).contains("The password is ***"));
            try (Stream<Path> files = Files.walk(run.out())) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertFalse(Files.readString(file, ISO_8859_1).contains("made-up-secret"), file.toString());
                }
            }
        }
    }

    private static void assertLostByTheEarlyCommit(CrashTestOutcome run) throws IOException {
        long rows = Files.readAllLines(run.out().resolve("state-1/rows")).size();
        assertEquals(
                run.verdict().whole("input") - rows,
                run.fault("Crash after a commit").whole("lost"));
        assertEquals("skipped", run.fault("Crash with unacknowledged writes").text("result"));
        assertTrue(run.text().contains("before it had stored it. Wait for the writes"), run.text());
    }

    @Test
    @Tag("nightly")
    void aRunKeepsItsPortsWhileItsOnlyNodeIsDead() throws Exception {
        List<String> options = List.of("--output", "out");
        Path first = directory.resolve("first");
        TestCluster.Child waiting = CrashTestOutcome.start(first, arguments("kill 1 for 10m", options, "plain"));
        try {
            Path events = first.resolve("events.jsonl");
            TestCluster.await(
                    "the node's death",
                    () -> Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
            Path second = directory.resolve("second");
            TestCluster.Child other = CrashTestOutcome.start(second, arguments("pause app for 10m", options, "plain"));
            try {
                TestCluster.await("the second application", () -> Files.exists(second.resolve("app-1.log")));
                assertNotEquals(listeners("cluster-1"), listeners("cluster-2"));
            } finally {
                other.interrupt();
            }
        } finally {
            waiting.interrupt();
        }
    }

    private static List<String> listeners(String cluster) throws IOException {
        Path settings = TestCluster.HOME.resolve("crash-test/" + cluster + "/kafka01/server.properties");
        return Files.readAllLines(settings).stream()
                .filter(line -> line.startsWith("listeners="))
                .toList();
    }
}
