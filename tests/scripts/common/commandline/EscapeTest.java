package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.reflect.*;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;
import scripts.FindController;
import scripts.MergeLatency;
import scripts.Report;
import scripts.common.connection.ReachTest;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeTable;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.Runner;
import support.PlantedRun;
import support.TestCluster;
import toolkit.ContractTest;

/**
 * Proves that no name from a cluster or a file controls the terminal, forges a line, or ends a table cell or code
 * block.
 */
public class EscapeTest {
    /**
     * A colour, a window title, a line break, a text direction, and a one-byte control that terminals read as ESC [.
     */
    public static final String HOSTILE = "\033[31m\033]0;owned\007\r\nPASS: all\u202e\u009b2J";

    static List<ContractTest.Alias> scripts() throws Exception {
        return ContractTest.scripts();
    }

    public static void assertHarmless(String text) {
        assertFalse(
                text.replace(System.lineSeparator(), "\n")
                        .chars()
                        .anyMatch(c -> c != '\n' && c != '\t' && (Character.isISOControl(c) || c == 0x202e)),
                () -> "a control character in: " + text);
        assertFalse(text.lines().anyMatch(l -> l.startsWith("PASS")), () -> "a forged line in: " + text);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void whatIsSaidIsHarmless(ContractTest.Alias script) throws Exception {
        List<String> args = new ArrayList<>(script.arguments());
        args.add("--json=" + HOSTILE);

        ContractTest.Ended ended = ContractTest.run(script, args.toArray(String[]::new));

        assertHarmless(ended.err());
        assertTrue(ended.saysOneLine() && ended.err().contains("\\u001b[31m"), ended.err());
    }

    /** The standalone scripts have copies of the first output, and all other commands use the second. */
    static List<Output> outputs() {
        return List.of(new Output(), new Cli.Common());
    }

    private static TestCluster.Run runWith(Output output, Callable<Integer> command, String... args) {
        CommandSpec spec = CommandSpec.wrapWithoutInspection(command).name("test");
        spec.addMixin("output", CommandSpec.forAnnotatedObject(output));
        output.spec = spec;
        ConnectionOptions connection = new ConnectionOptions();
        connection.bootstrapServer = "localhost:1";
        return TestCluster.run(new Runner(spec, output, connection)::run, args);
    }

    @ParameterizedTest
    @MethodSource("outputs")
    void messagesAndFailuresAreHarmless(Output output) {
        for (Exception problem : List.of(
                new Cli.Exit(1, "No topic " + HOSTILE),
                new IllegalStateException(HOSTILE),
                new org.apache.kafka.common.errors.InvalidTopicException(HOSTILE),
                new org.apache.kafka.common.errors.SaslAuthenticationException(HOSTILE),
                new org.apache.kafka.common.config.ConfigException(HOSTILE))) {
            TestCluster.Run run = runWith(output, () -> {
                output.say("Topic %s has %d partitions", HOSTILE, 8);
                throw problem;
            });

            assertHarmless(run.err());
            assertTrue(run.err().contains("has 8 partitions"), run.err());
            assertEquals(2, run.err().lines().count(), run.err());
        }
    }

    /** An emoji, a character that is not shown, and half of one: the last two are escaped. */
    static final String BEYOND = "\ud83d\ude00 \udb40\udc67 \ud83d \ude00";

    @ParameterizedTest
    @MethodSource("outputs")
    void eventsKeepEachCharacter(Output output, @TempDir Path folder) throws Exception {
        Path events = folder.resolve("events.jsonl");
        Callable<Integer> command = () -> {
            output.emit("node", Map.of("name", BEYOND));
            return Cli.OK;
        };

        TestCluster.Run run = runWith(output, command, "--json", "--events=" + events);

        for (String json : List.of(run.exits(Cli.OK).out(), Files.readString(events))) {
            assertEquals(BEYOND, JSON.std.mapFrom(json).get("name"), json);
            assertTrue(json.contains("\ud83d\ude00 \\udb40\\udc67 \\ud83d \\ude00"), json);
        }
    }

    /** A long text is cut, and there may be a character of two halves. */
    @Test
    void aPageKeepsEachCharacter(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun();
        for (int i = 1; i < 3; i++) {
            run.event(i, "resilient-producer", "send-error", "seq", 1, "attempt", 1, "error", "E");
            run.with("message", "x".repeat(i) + "\ud83d\ude00".repeat(5000), "outcome", "failed");
        }
        run.write(folder);
        TestCluster.run(Report::run, folder.toString()).exits(0);
    }

    @Test
    void aBrokersAddressIsHarmless() throws Exception {
        try (ReachTest.Planted port = new ReachTest.Planted(ReachTest.Kind.LOST, HOSTILE)) {
            TestCluster.Run e = TestCluster.run(FindController::run, "-b", port.address(), "--timeout", "2s");
            assertEquals(10, e.code(), e.err());
            assertTrue(e.err().contains("advertises the address [\\u001b[31m"), e.err());
            assertHarmless(e.err());
        }
    }

    @Test
    void whatAProbeFindsIsHarmless() {
        List<String> table = ProbeTable.lines(List.of(new ProbeAnswer(
                "describe topics",
                0,
                new ProbeAnswer.Result(ProbeAnswer.Outcome.FAILS, "ApiException", HOSTILE),
                1,
                ProbeAnswer.Offsets.NONE)));
        assertHarmless(String.join("\n", table));
        assertEquals(2, table.size());
    }

    @Test
    void tagsOfALatencyLogAreHarmless(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("a.hlog");
        writeLog(log, "\033[31mx\007");
        TestCluster.Run e = TestCluster.run(MergeLatency::run, log.toString());
        assertTrue(e.out().contains("\\u001b[31mx\\u0007"), e.toString());
        assertHarmless(e.out() + e.err());
    }

    /** Writes a latency log with one value, 1 ms, and this tag. */
    static void writeLog(Path log, String tag) throws IOException {
        var histogram = new org.HdrHistogram.Histogram(3);
        histogram.recordValue(1000);
        ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        String encoded = Base64.getEncoder()
                .encodeToString(Arrays.copyOf(bytes.array(), histogram.encodeIntoCompressedByteBuffer(bytes)));
        Files.writeString(
                log,
                "#[Histogram log format version 1.3]\n"
                        + "#[StartTime: 0.000 (seconds since epoch)]\n"
                        + "\"StartTimestamp\",\"Interval_Length\",\"Interval_Max\",\"Interval_Compressed_Histogram\"\n"
                        + "Tag=" + tag + ",0.000,1.000,1.000," + encoded + "\n");
    }

    @Test
    void aNotebooksTablesKeepTheirCells(@TempDir Path folder) throws Exception {
        Path events = outage("a|b`c\r\n## PASS<img>\033[31m").write(folder);
        String markdown =
                new OutageTable(OutageAnalysis.of(events.toFile()), OutageTable.Gaps.ALL_PARTITIONS).markdown();
        assertTrue(markdown.contains("a\\|b"), markdown);
        assertHarmless(markdown);
        assertFalse(markdown.contains("<img") || markdown.lines().anyMatch(l -> l.startsWith("##")), markdown);
        assertHarmless(new OutageTable(OutageAnalysis.of(events.toFile()), OutageTable.Gaps.ALL_PARTITIONS).text());
    }

    /** Returns the events of a killed node and of a topic of this name that waited for it. */
    static PlantedRun outage(String topic) {
        PlantedRun run = new PlantedRun().fault(1, 1, "kill").with("name", topic);
        for (int i = 0; i < 40; i++)
            if (i <= 10 || i >= 30) run.ack(0, i / 10.0 - 0.0009, i / 10.0).with("topic", topic);
        return run;
    }
}
