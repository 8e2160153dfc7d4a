package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.PlantedBrokers;
import support.TestCluster.Run;

/** Shows the intended differences that need only mock brokers. These start with the topic "t". */
@Tag("releases")
class MockCompatibilityTest {
    private static final Pattern PAGE_ADDRESS = Pattern.compile("http:\\S+:\\d+/");

    @TempDir
    Path directory;

    private PlantedBrokers brokers;
    private String connection;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.takesTopics = true;
        connection = " -b " + brokers.address();
    }

    @AfterEach
    void stopBrokers() throws Exception {
        System.clearProperty("KAFKA_BOOTSTRAP");
        brokers.close();
    }

    @Change
    void aUsageErrorMasksAPassword(Version version) throws Exception {
        Run run = version.run("health ssl.key.password=made-up-7" + connection).exits(Cli.USAGE);

        assertTrue(run.err().contains(version.expects("password=made-up-7", "password=***")), run.err());
    }

    @Change
    void twoAtSignsNameAnArgumentFile(Version version) throws Exception {
        Path file = Files.writeString(directory.resolve("options"), "--version");

        version.run("find-controller" + connection, "@@" + file).exits(version.expects(Cli.USAGE, Cli.OK));
    }

    @Change
    void killNodeLooksForEvidence(Version version) throws Exception {
        Run run = version.run("kill-node 3 --kill-command true --start-command true --for 300ms --json" + connection);

        assertEquals(
                version.expects(null, false), run.exits(Cli.OK).event("fault").get("confirmed"));
    }

    /** The missing scenario stops the release after it has accepted the cluster. */
    @Change
    void theLabRefusesAClusterInAVariable(Version version) throws Exception {
        // Picocli reads a system property as it reads the environment.
        System.setProperty("KAFKA_BOOTSTRAP", brokers.address());

        String err = version.run("lab --scenario no-such-file").exits(Cli.USAGE).err();

        assertTrue(err.contains(version.expects("no-such-file", "KAFKA_BOOTSTRAP names the cluster")), err);

        Run embedded = version.run("lab --scenario no-such-file --runtime embedded");
        assertTrue(embedded.exits(Cli.USAGE).err().contains("no-such-file"), embedded.err());
    }

    @Change
    void watchIsrStartsWithAHeadlineAndNamesFiveTopics(Version version) throws Exception {
        List<String> topics =
                Stream.of(1, 2, 3, 4, 5, 6, 7).map(n -> "orders" + n).toList();
        brokers.topics.addAll(topics);
        brokers.isr = List.of(1, 2);

        String out = version.run("watch-isr --once" + connection).exits(Cli.OK).out();

        assertEquals(version.expects(true, false), out.startsWith("controller 2"), out);
        assertEquals(
                version.expects(7L, 5L), topics.stream().filter(out::contains).count(), out);

        Run json = version.run("watch-isr --once --json" + connection).exits(Cli.OK);
        assertTrue(topics.stream().allMatch(json.out()::contains), json.out());
    }

    @Change
    void theDashboardDoesNotCountAReplicaThatIsBeingAdded(Version version) throws Exception {
        brokers.isr = List.of(1, 2);
        brokers.adding = List.of(3);
        List<Event> overviews = new ArrayList<>();

        version.release().run(Version.words("dashboard --port 0" + connection), output -> {
            readOverview(output).ifPresent(overviews::add);
            return !overviews.isEmpty();
        });

        Event total = overviews.get(0).object("total").orElseThrow();
        assertEquals(version.expects(3L, 0L), total.whole("underReplicated"));
    }

    private static Optional<Event> readOverview(String output) {
        Matcher address = PAGE_ADDRESS.matcher(output);
        if (!address.find()) {
            return Optional.empty();
        }

        try (var data =
                new GZIPInputStream(URI.create(address.group() + "data").toURL().openStream())) {
            Event run = new Event(JSON.std.mapFrom(data)).objects("runs").get(0);
            return run.object("cluster").flatMap(cluster -> cluster.object("overview"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Change
    void acksOfMinusOneMeansAll(Version version) throws Exception {
        Map<String, Object> header = ledgerHeader(version, "--acks -1");

        assertEquals(version.expects("-1", "all"), header.get("acks"));
        assertEquals(version.expects(false, true), header.get("idempotent"));
    }

    @Change
    void theLedgerRecordsTheEffectiveAcks(Version version) throws Exception {
        Map<String, Object> header = ledgerHeader(version, "--acks 1 --command-property acks=-1");

        assertEquals(version.expects("1", "all"), header.get("acks"));
    }

    private Map<String, Object> ledgerHeader(Version version, String options) throws Exception {
        Path ledger = directory.resolve("ledger.jsonl");
        version.run("resilient-producer --topic t --count 0 " + options + connection, "--ledger", ledger)
                .exits(Cli.OK);
        return JSON.std.mapFrom(Files.readAllLines(ledger).get(0));
    }

    @Change
    void aNegativeCountIsRejected(Version version) throws Exception {
        version.run("resilient-producer --topic t --count -1" + connection).exits(version.expects(Cli.OK, Cli.USAGE));
    }

    @Change
    void aDashReadsTheTopicsFromStdin(Version version) throws Exception {
        createFromStdin(version, "a\nb\n").exits(Cli.OK);

        assertEquals(version.expects(Set.of("t", "-"), Set.of("t", "a", "b")), brokers.topics);
    }

    @Change
    void anEmptyStdinCreatesNoTopic(Version version) throws Exception {
        createFromStdin(version, "").exits(version.expects(Cli.OK, Cli.USAGE));

        assertEquals(version.expects(Set.of("t", "-"), Set.of("t")), brokers.topics);
    }

    private Run createFromStdin(Version version, String names) throws Exception {
        InputStream stdin = System.in;
        System.setIn(new ByteArrayInputStream(names.getBytes(UTF_8)));
        try {
            return version.run("create-topic - --partitions 3" + connection);
        } finally {
            System.setIn(stdin);
        }
    }

    @Change
    void anEmptyFileCreatesNoTopic(Version version) throws Exception {
        Path empty = Files.createFile(directory.resolve("topics"));

        version.run("create-topic --partitions 3" + connection, "@" + empty).exits(version.expects(Cli.OK, Cli.USAGE));

        assertEquals(version.expects(Set.of("t", "test_topic"), Set.of("t")), brokers.topics);
    }

    @Change
    void anUnfinishedHandshakeIsNotALostQuorum(Version version) throws Exception {
        brokers.handshakeDelayMs = 60_000;

        version.run("find-controller --timeout 1s" + connection)
                .exits(version.expects(Cli.NO_CONTROLLER, Cli.UNREACHABLE));
    }

    @Tag("nightly")
    @Change
    void findControllerWaitsForASilentCluster(Version version) throws Exception {
        assertWaitsForASilentCluster(version, "find-controller");
    }

    @Tag("nightly")
    @Change
    void createTopicWaitsForASilentCluster(Version version) throws Exception {
        assertWaitsForASilentCluster(version, "create-topic orders");
    }

    /** The release ends long before an hour has passed. The working tree skips only a last probe that is too short. */
    private static void assertWaitsForASilentCluster(Version version, String command) throws Exception {
        Duration timeout = version.expects(Duration.ofHours(1), Duration.ofSeconds(30));
        try (var silent = new ReachTest.Planted(ReachTest.Kind.MUTE)) {
            long startNanos = System.nanoTime();

            version.run(command + " -b " + silent.address() + " --timeout " + timeout.toSeconds() + "s")
                    .exits(Cli.UNREACHABLE);

            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            assertEquals(version.expects(false, true), waited.compareTo(timeout.minusSeconds(5)) > 0, "" + waited);
        }
    }
}
