package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;
import static support.TestCluster.cluster;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.CheckTopic;
import scripts.ConsumerPerf;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ProbeCluster;
import scripts.ResilientConsumer;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.WatchLeaders;
import scripts.Witness;
import scripts.lib.cluster.embedded.NodeSpec;
import support.ChildArchive;
import support.OwnCluster;
import support.TestCluster;

/** Tests a cluster with TLS and SASL: every script works there, and says in a sentence why it may not. */
@Tag("shapes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecurityTest {
    private static final String TOPIC = "secured";
    private static final String LOAD = "--topic " + TOPIC + " --num-records 5 --record-size 10 --throughput -1";

    private static final String[] EXTERNAL = {"1", "--dry-run", "--runtime=external"};

    private final Path data = TestCluster.HOME.resolve("secured");
    private final OwnCluster cluster = new OwnCluster(data);

    @BeforeAll
    void secured() throws Exception {
        cluster.up("--timeouts", "fast", "--security", "sasl-tls");
        assertSucceeds(CreateTopic::run, as("client", TOPIC));
        assertSucceeds(PerfTest::run, as("producer", LOAD.split(" ")));
    }

    @AfterAll
    void end() {
        cluster(data, "down");
    }

    private static TestCluster.Run assertSucceeds(TestCluster.Script script, String... args) {
        TestCluster.Run run = TestCluster.run(script, args).exits(0);
        return run;
    }

    /** Returns the arguments of a script that a user runs, whose client properties are in the data directory. */
    private String[] as(String user, String... args) {
        String config = data.resolve(user + ".properties").toString();
        return TestCluster.with(args, "-b", cluster.bootstrap(), "--command-config", config);
    }

    /** A script, how it says that a right is missing, and its arguments. */
    record Attempt(String name, TestCluster.Script script, String refusal, String... args) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Attempt> attempts() {
        return Stream.of(
                new Attempt("create-topic", CreateTopic::run, "Grant it CREATE on the topic", "other"),
                new Attempt("perf", PerfTest::run, "ClusterAuthorizationException", LOAD.split(" ")),
                new Attempt("find-controller", FindController::run, "Grant it DESCRIBE on the cluster"),
                new Attempt("kill-node", KillNode::run, "the principal needs DESCRIBE on the cluster", EXTERNAL),
                new Attempt("watch-isr", WatchIsr::run, "the principal needs DESCRIBE on the cluster", "--once"),
                new Attempt(
                        "resilient-producer",
                        ResilientProducer::run,
                        "the principal needs WRITE on topic secured",
                        "--topic=" + TOPIC,
                        "--duration=500ms"),
                new Attempt(
                        "resilient-consumer",
                        ResilientConsumer::run,
                        "The cluster denied the request: ",
                        "--topic=" + TOPIC,
                        "--duration=500ms"),
                new Attempt(
                        "consumer-perf",
                        ConsumerPerf::run,
                        "The cluster denied the request: Not authorized to access group",
                        "--topic=" + TOPIC,
                        "--num-records=1"),
                new Attempt(
                        "check-topic",
                        CheckTopic::run,
                        "The cluster denied the request: Not authorized to access topics: [secured]",
                        "--topic=" + TOPIC),
                new Attempt(
                        "watch-leaders",
                        WatchLeaders::run,
                        "Grant your principal the DESCRIBE permission on the cluster"),
                new Attempt("probe", ProbeCluster::run, "ClusterAuthorizationException"));
    }

    @ParameterizedTest
    @MethodSource("attempts")
    void aWrongPasswordIsNamed(Attempt attempt) throws Exception {
        String text = Files.readString(data.resolve("client.properties"));
        String wrong = text.replaceFirst("password\\\\=\"[^\"]*\"", "password\\\\=\"wrong\"");
        assertNotEquals(text, wrong);
        Files.writeString(data.resolve("wrong.properties"), wrong);
        assertRefused(TestCluster.run(attempt.script, as("wrong", attempt.args)), "invalid credentials");
    }

    static void assertRefused(TestCluster.Run run, String reason) {
        assertEquals(List.of(10, ""), List.of(run.code(), run.out()), run.toString());
        assertTrue(
                run.err()
                        .matches("Cannot connect to Kafka at [\\w:,]+ with the settings in \\S+: [^\n]*" + reason
                                + "[^\n]*\\.\n"),
                run.toString());
        assertFalse(run.err().contains("Exception"), run.toString());
    }

    @ParameterizedTest
    @MethodSource("attempts")
    void aMissingRightIsNamed(Attempt attempt) {
        boolean reads = attempt.name.matches("resilient-consumer|consumer-perf|check-topic");
        TestCluster.Run run = TestCluster.run(attempt.script, as(reads ? "producer" : "consumer", attempt.args));
        assertTrue((run.err() + run.out()).contains(attempt.refusal), run.toString());
        assertFalse(run.err().contains("\tat "), run.toString());
    }

    @Test
    void producersAndConsumersMayDoWhatTheyAreFor() {
        assertSucceeds(ResilientProducer::run, as("producer", "--topic=" + TOPIC, "--duration=500ms"));
        assertSucceeds(ConsumerPerf::run, as("consumer", "--topic=" + TOPIC, "--num-records=5"));
        assertSucceeds(CheckTopic::run, as("consumer", "--topic=" + TOPIC));
    }

    /** The witness speaks TLS to the cluster, and the client logs in through it, in plain text. */
    @Test
    void aWitnessPassesALoginOnAndWritesNoPasswordDown(@TempDir Path folder) throws Exception {
        String properties = Files.readString(data.resolve("producer.properties"));
        Path plain = Files.writeString(folder.resolve("plain"), properties.replace("SASL_SSL", "SASL_PLAINTEXT"));
        Path ledger = folder.resolve("ledger");
        Path events = folder.resolve("events");
        String[] options = as("client", "--ledger", "" + ledger, "--events", "" + events);
        List<String> args = new ArrayList<>(List.of(options));
        args.add("--");
        args.addAll(ChildArchive.java());
        args.addAll(List.of(ResilientProducer.class.getName(), "--topic", TOPIC, "--count", "5", "-b", "{bootstrap}"));
        args.addAll(List.of("--command-config", plain.toString()));
        TestCluster.Run run = assertSucceeds(Witness::run, args.toArray(String[]::new));
        assertTrue(
                run.out().matches("(?s).*PASS: [^\n]+ had 5 records acknowledged in " + TOPIC + ".*"), run.toString());
        String written = Files.readString(ledger) + Files.readString(events) + run;
        for (String secret : secrets())
            assertFalse(!secret.isBlank() && written.contains(secret), "a password is written down");
    }

    /** Keys and passwords are in files that only their owner reads, and nowhere else. */
    @Test
    void noSecretIsInALogOrACommandLine() throws Exception {
        List<String> values = secrets();
        assertEquals(5, values.size());
        StringBuilder seen = new StringBuilder();
        for (int id : NodeSpec.IDS) {
            seen.append(Files.readString(data.resolve(NodeSpec.name(id) + "/server.log")));
            seen.append(Files.readString(data.resolve(NodeSpec.name(id) + "/node.json")));
        }
        for (ProcessHandle process : TestCluster.processesOf(data)) {
            seen.append(Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")));
        }
        assertTrue(seen.length() > 10_000);
        for (String value : values)
            assertFalse(value.isBlank() || seen.toString().contains(value));
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                boolean hasSecret = file.toString().endsWith(".properties") && contains(file, values);
                String permissions =
                        java.nio.file.attribute.PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                assertTrue(!hasSecret || permissions.equals("rw-------"), file + " " + permissions);
            }
        }
    }

    /** Returns the passwords, and a line of each key. */
    private List<String> secrets() throws IOException {
        Properties secrets = new Properties();
        try (var reader = Files.newBufferedReader(data.resolve("security.properties"))) {
            secrets.load(reader);
        }
        return secrets.stringPropertyNames().stream()
                .filter(name -> name.endsWith(".password") || name.endsWith(".key"))
                .map(name -> secrets.getProperty(name).lines().skip(name.endsWith(".key") ? 1 : 0))
                .map(lines -> lines.findFirst().orElse(""))
                .toList();
    }

    private static boolean contains(Path file, List<String> values) throws Exception {
        String text = Files.readString(file);
        return values.stream().anyMatch(text::contains);
    }
}
