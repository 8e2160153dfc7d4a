package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CrashTest;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalMachine;
import support.TestCluster;

/** crash-test reports bad input before it starts or writes anything. */
class CrashTestUsageTest {
    @TempDir
    Path directory;

    private void assertRefused(String options, String message) {
        Path out = directory.resolve("run");
        List<String> arguments = new ArrayList<>(List.of("--out", out.toString()));
        if (!options.startsWith("--input-url")) {
            arguments.addAll(List.of("--input", "in"));
        }
        arguments.addAll(List.of(options.split(" +")));

        TestCluster.Run run = TestCluster.run(CrashTest::run, arguments.toArray(String[]::new))
                .exits(Cli.USAGE);
        assertTrue(run.err().contains(message), run.err());
        assertFalse(Files.exists(out));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        --output out | Specify the application's command
        --output out -- no-such-program | 'no-such-program' wasn't found
        --output out no-such-program -u | 'no-such-program' wasn't found
        -- sh | Specify where the application writes
        --output in -- sh | appears twice
            --output out --create-topic out -- sh | appears twice
        --output out --producer-config p.properties -- sh | reads its own client settings
        --output out --slo stall=10s -- sh | --max-stall
        --output out --broker-config missing.properties -- sh | missing.properties
        --output out --seed 1 -- sh | Add --explore
        --output out --explore 1m --keep -- sh | Remove either --explore or --keep
        --explore 1m -- sh | Specify where the application writes
        --output a,b -- sh | Repeat the option
        --output out --guarantee once -- sh | expected one of [at-least-once, exactly-once]
        --output a/b -- sh | isn't a valid topic name
        --output out --instances 0 -- sh | --instances must be between
        --output out --instances 2 --listen 19092 -- sh | only with one instance
        --output out --listen 70000 -- sh | Cannot listen on port 70000
        --output out --allow-address db -- sh | Write HOST:PORT
        --output out --dependency localhost:5432 -- sh | needs NAME=HOST:PORT
        --output out --dependency state=localhost:5432 -- sh | isn't a valid name
        --output out --dependency a.b=localhost:5432 -- sh | isn't a valid name
        --output out --dependency db=localhost -- sh | Write HOST:PORT
        --output out --dependency db=127.0.0.1:1 --dependency db=127.0.0.1:1 -- sh | declared twice
        --output out --dependency db=127.0.0.1:1 -- sh | Cannot reach the dependency db
        --output out --scenario dependencies -- sh | needs a dependency
        --output out --scenario crashpoints -- sh | Did you mean 'crash-points'?
        --output out --keyed-table -- sh | --keyed-table needs an --output-command
        --output out --keys 0 -- sh | --keys must be between
        --output out --ignore-field time -- sh | Add --compare records
        --output out --max-stall 0s -- sh | must be greater than 0
        --output out --input-value x -- sh | must contain {id}
        --output out --input-file absent.txt -- sh | Cannot read absent.txt
        --output out --id-in-value id -- sh | needs a capturing group
        --output out --broker-property log.dirs=/ -- sh | sets log.dirs itself
        --output out -b localhost:1 -- sh | always starts its own cluster
        --output out --input in -- sh | appears twice
        --output out --input-value a{id} --input-value b{id} -- sh | Put each one after its own --input
        --output out --input-url http://localhost:1/ -- sh | Use either --input or --input-url
        --input-url localhost:1 --output out -- sh | needs a URL without TLS
        --input-url http://[2001:db8::1]/ --output out -- sh | isn't this machine
        --input-url http://localhost:1/ --output out --instances 2 -- sh | Put {instance} into --input-url
        --input-url http://localhost:1/ --output out --compare final-values -- sh | doesn't work with --input-url
        --input-url http://localhost:1/ --input-header Host:a --output out -- sh | Cannot send such a request
        --output out --input-header id -- sh | needs NAME:VALUE
        --output out --preload customers -- sh | needs TOPIC=FILE
        --output out --preload customers=absent.txt -- sh | Cannot read absent.txt
        --output out --input-schema absent.avsc -- sh | Cannot read absent.avsc
        --output out --registry localhost:8081 -- sh | needs built-in, none, or a URL
        --output out --registry none -- sh {registry} | has no value
        --output out --companion no-such-program -- sh | 'no-such-program' wasn't found
        --output out --output-delay 0s -- sh | must be greater than 0
        --output out @absent.args -- sh | Cannot read absent.args
        --output-command ls --compare records -- sh | needs an empty sink
        """)
    void refusesBadOptions(String options, String message) {
        assertRefused(options, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        crash app before comit | 'before comit' isn't expected here
        crash 1 | Use 'app'
        crash app for 2s | 'for' isn't expected here
        crash app 2 | Instance 2 isn't running here
        add app;remove app;stop app 2 | line 3: Instance 2 isn't running here
        remove app | would remove the last instance
        crash app;probe | line 2: Only 'lab' supports this step
        down db for 3s | 'db' isn't a dependency
        hang db | needs 'for' here
        drop db response | as in 'drop NAME responses'
        feed garbage | 'feed tombstone'
        inject eror at call 1 | Did you mean 'error'?
        inject error at call 0 | 'at' must be followed by 'each call'
        inject error at db: COMMIT | 'db' is neither Kafka nor a dependency
        crash app at every call | as in 'crash app at each call'
        kill 4 | has no node 4
        drop join topic in | only with produce, fetch and commit
        """)
    void refusesBadScenarios(String steps, String message) throws Exception {
        Path scenario = Files.writeString(directory.resolve("s.txt"), steps.replace(';', '\n'));

        assertRefused("--output out --scenario " + scenario + " -- sh", message);
    }

    /** A build that has lost its --input must not succeed without a test. */
    @ParameterizedTest
    @CsvSource({"--output, out", "--scenario, none", "--guarantee, exactly-once"})
    void anOptionOfATestNeedsAnInput(String option, String value) {
        TestCluster.Run run =
                TestCluster.run(CrashTest::run, option, value, "--", "sh").exits(Cli.USAGE);

        assertTrue(run.err().contains("Specify the application's input"), run.err());
    }

    @Test
    void refusesAFileOfOptionsThatIsTooLarge(@TempDir Path options) throws Exception {
        Path file = Files.writeString(options.resolve("large.args"), "\n".repeat(5 << 20));

        assertRefused("--output out @" + file + " --scenario absent -- sh", "larger than 4 MB");
    }

    @Test
    void refusesAFileThatCannotShowALoss() throws Exception {
        Path file = Files.writeString(directory.resolve("input.txt"), "a:1\na:2\n");

        assertRefused("--output out --compare ids --input-file " + file + " -- sh", "have the ID 'a'");
        assertRefused("--output out --input-file " + file + " -- sh", "needs at least 22 input records");
    }

    @Test
    void sendsNoRequestToAServerThatIsAlreadyRunning() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(
                    "--input-url http://127.0.0.1:" + server.getLocalPort() + "/ --output out -- sh",
                    "already running");
        }
    }

    /** Docker's proxy does this while another container is still starting. */
    @Test
    void aPortIsTakenEvenIfItsServerClosesEachConnection() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Thread(new FutureTask<>(() -> {
                        server.accept().close();
                        return null;
                    }))
                    .start();

            assertRefused(
                    "--input-url http://127.0.0.1:" + server.getLocalPort() + "/ --output out -- sh",
                    "already running");
        }
    }

    @Test
    void leavesADirectoryWithOtherFilesAlone() throws Exception {
        Path own = Files.writeString(directory.resolve("app-1.log"), "mine");

        TestCluster.run(CrashTest::run, "--out", directory.toString(), "--input", "in", "--output", "out", "--", "sh")
                .exits(Cli.REFUSED);
        assertEquals("mine", Files.readString(own));
    }

    @Test
    void theLabRefusesAFaultOnAnApplication() throws Exception {
        Path scenario = Files.writeString(directory.resolve("s.txt"), "stop app\n");

        TestCluster.Run run =
                TestCluster.run(Lab::run, "--scenario", scenario.toString()).exits(Cli.USAGE);
        assertTrue(run.err().contains("crash-test"), run.err());
    }

    @Test
    void refusesAPortOnWhichAnIpv6ServerAnswers() throws Exception {
        InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
        assumeTrue(LocalMachine.hasAddress(ipv6), "this machine has no IPv6 loopback address");

        try (ServerSocket server = new ServerSocket(0, 1, ipv6)) {
            assertRefused("--output out --listen " + server.getLocalPort() + " -- sh", "already in use");
        }
    }
}
