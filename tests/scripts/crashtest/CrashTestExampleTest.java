package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Report;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.CrashTestOutcome;
import support.Repository;
import support.TestCluster;

/** Runs the example of "Test your application", with and without its bug. */
@Tag("apps")
class CrashTestExampleTest {
    private static final String JBANG = Repository.ROOT.resolve("jbang").toString();
    private static final String EXAMPLE =
            Repository.ROOT.resolve("examples/your-application/Invoicer.java").toString();

    @TempDir
    Path directory;

    private CrashTestOutcome run(List<String> options, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(options);
        all.addAll(
                List.of("--input", "orders", "--output", "invoices", "--startup-timeout", "3m", "--", JBANG, EXAMPLE));
        all.addAll(List.of(arguments));
        return CrashTestOutcome.run(directory.resolve("run"), all);
    }

    @Test
    void findsTheBugAndCountsWhatTheTopicsShow() throws Exception {
        Path scenario = Files.writeString(
                directory.resolve("scenario.txt"), "set nodes 1\npause app\ncrash app with writes held\n");
        CrashTestOutcome run = run(
                List.of("--scenario", scenario.toString(), "--keep", "--rate", "50", "--output-delay", "3s"), "--bug");
        Matcher kept = Pattern.compile("still running at (\\S+)\\. .* --data-dir (\\S+)")
                .matcher(run.text());
        assertTrue(kept.find(), run.text());

        try {
            run.exits(Cli.ANOMALY);
            List<String> invoices = readKeys(kept.group(1), "invoices");
            Set<String> missing = new HashSet<>(readKeys(kept.group(1), "orders"));
            assertEquals(missing.size(), run.verdict().whole("input"));

            invoices.forEach(missing::remove);
            assertEquals(missing.size(), run.verdict().whole("lost"));
            assertEquals(
                    invoices.size() - Set.copyOf(invoices).size(), run.verdict().whole("duplicated"));
            assertEquals(
                    missing,
                    Files.readAllLines(run.out().resolve("missing.txt")).stream()
                            .map(line -> line.replaceFirst("\t.*", ""))
                            .collect(Collectors.toSet()));
            assertTrue(missing.containsAll(run.verdict().list("firstLost")));
        } finally {
            TestCluster.cluster(kept.group(2), "delete").exits(Cli.OK);
        }

        assertEquals(0, run.fault("No fault").whole("lost"));
        assertTrue(run.fault("Crash with unacknowledged writes").whole("lost") > 0, run.text());
        assertTrue(run.text().contains("before Kafka had acknowledged its output"), run.text());
        assertTrue(
                run.lastLine().matches("FAIL: [\\d,]+ of [\\d,]+ input records never reached invoices\\."), run.text());
        assertEquals(Files.readString(scenario), Files.readString(run.out().resolve("failure.txt")));
        assertTrue(run.report().contains(run.verdict().list("firstLost").get(0).toString()));
        assertReportFollowsTheHistory(run);
    }

    /** The example keeps Kafka's request timeout of 30 s, and the brokers fail over within 5 s. */
    @Tag("nightly")
    @Test
    void theDrillFailsOnlyTheSilentNodesOfAServiceWithKafkasDefaults() throws Exception {
        Path junit = directory.resolve("junit.xml");
        Path brokers = Repository.ROOT.resolve("examples/failover/broker.properties");
        List<String> options = List.of(
                "--scenario", "failover", "--max-stall", "20s", "--broker-config", "" + brokers, "--junit", "" + junit);

        CrashTestOutcome run = run(options);

        run.exits(Cli.ANOMALY);
        assertEquals(0, run.verdict().whole("lost"));
        assertEquals(
                "pass pass fail ".repeat(3).strip(),
                run.verdict().objects("nodeFailures").stream()
                        .map(fault -> fault.text("result"))
                        .collect(Collectors.joining(" ")),
                run.text());
        assertTrue(run.text().contains("`request.timeout.ms`"), run.text());
        assertTrue(Files.readString(junit).contains("stall=20s, service (Pause the active controller)"));
    }

    @Tag("nightly")
    @Test
    void passesTheCorrectVersionThroughCrashesAndRebalances() throws Exception {
        Path junit = directory.resolve("junit.xml");
        Path scenario = Files.writeString(directory.resolve("scenario.txt"), """
            set nodes 1
            crash app with writes held for 1s
            crash app before commit
            add app
            remove app
            """);
        List<String> options = List.of("--scenario", scenario.toString(), "--rate", "50", "--junit", junit.toString());

        CrashTestOutcome run = run(options).exits(Cli.OK);

        List<Event> faults = run.verdict().objects("faults");
        assertEquals(
                List.of("pass"),
                faults.stream().map(row -> row.text("result")).distinct().toList());
        assertEquals(5, faults.size());
        assertTrue(run.fault("Crash before a commit").whole("duplicated") > 0, run.text());
        assertTrue(run.lastLine().startsWith("PASS: "), run.text());
        assertTrue(run.report().contains("Instance 2: started"));
        assertTrue(Files.readString(junit).contains("tests=\"6\" failures=\"0\" errors=\"0\""));
        assertFalse(TestCluster.isRunning("Invoicer"));
    }

    private static void assertReportFollowsTheHistory(CrashTestOutcome run) throws Exception {
        String original = run.report();
        TestCluster.run(Report::run, run.out().toString()).exits(Cli.OK);
        assertEquals(original, run.report());

        Path history = run.out().resolve("history.jsonl");
        String firstId = "\"reread\":true,.*\"input\":0,";
        Files.write(
                history,
                Files.readAllLines(history).stream()
                        .filter(Pattern.compile(firstId).asPredicate().negate())
                        .toList());
        String messages =
                TestCluster.run(Report::run, run.out().toString()).exits(Cli.OK).err();
        assertTrue(messages.contains("another result than the stored one"), messages);
        assertTrue(run.report()
                .contains(
                        String.format(Locale.ROOT, "FAIL: %,d of", run.verdict().whole("lost") + 1)));
    }

    private static List<String> readKeys(String bootstrap, String topic) {
        List<String> keys = new ArrayList<>();
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            }
        }
        return keys;
    }
}
