package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.*;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.*;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import scripts.Outages;
import scripts.Report;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import support.PlantedEvents;
import support.PlantedRun;
import support.TestCluster;

/** Tests what report draws of a run and works out from it, and that it agrees with outages. */
@Isolated("It replaces System.in.")
public class ReportTest {
    @TempDir
    Path folder;

    private Path write(String name, List<String> lines) throws IOException {
        return write(folder.resolve(name), lines);
    }

    public static Path write(Path file, List<String> lines) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.write(file, lines);
    }

    public static TestCluster.Run report(Object... args) {
        return TestCluster.run(Report::run, Stream.of(args).map(String::valueOf).toArray(String[]::new));
    }

    /** Returns the data of the page that report makes of a run. */
    public static Map<?, ?> page(PlantedEvents<?> run, Path folder) throws IOException {
        run.write(folder);
        report(folder).exits(0);
        return data(folder.resolve("report.html"));
    }

    /** Returns the data that the page was given. */
    public static Map<?, ?> data(Path page) throws IOException {
        String html = Files.readString(page), from = "<script type=\"application/json\" id=\"data\">";
        int at = html.indexOf(from) + from.length();
        return (Map<?, ?>) ((List<?>) JSON.std
                        .mapFrom(html.substring(at, html.indexOf("</script>", at)))
                        .get("runs"))
                .get(0);
    }

    public static Map<?, ?> map(Object o) {
        return (Map<?, ?>) o;
    }

    public static List<?> list(Object o) {
        return (List<?>) o;
    }

    static double sum(Object list) {
        return list(list).stream().mapToDouble(n -> ((Number) n).doubleValue()).sum();
    }

    // ---- What is drawn ----

    @Test
    void aFolderBecomesAPageInIt() throws Exception {
        PlantedRun planted = PlantedRun.controllerKilled();
        planted.write(folder.resolve("run"));
        write("run/ledger.jsonl", List.of("{\"ledger\":1}"));
        TestCluster.Run made = report(folder.resolve("run"), "--json").exits(0);
        Path page = folder.resolve("run/report.html");
        assertEquals(page.toString(), made.events().get(0).get("at"));
        String html = Files.readString(page);
        assertFalse(html.matches("(?s).*(src|href)=\"(?!data:|#).*"), "refers to another file");
        assertTrue(
                html.contains("default-src 'none'") && html.contains("Copyright (c) 2022 Leon Sorokin"),
                "says that nothing is fetched, and whose uPlot is");
        Map<?, ?> run = data(page);
        long acks =
                planted.events.stream().filter(e -> e.get("type").equals("ack")).count();
        assertEquals(List.of("run", (int) acks, (int) acks), List.of(run.get("name"), run.get("acks"), (int)
                sum(map(run.get("rate")).get("n"))));
        assertEquals(List.of(1, -1, 2), map(run.get("controller")).get("node"));
        assertEquals(List.of(3, -1, 4), map(run.get("controller")).get("epoch"));
        assertEquals(List.of(6, 4, 6), map(run.get("isr")).get("inSync"));
        assertEquals(List.of(List.of(9.85, 15.45)), run.get("gaps"));
        assertEquals(
                List.of(Map.of("t", 10.0, "node", 1, "mode", "kill", "isRunning", false, "isPowerLoss", false)),
                run.get("faults"));
        assertEquals("pass", map(run.get("verdict")).get("verdict"));
        assertEquals(
                List.of(3.0, 2.0, 1000.0),
                Stream.of("x", "from", "rate")
                        .map(f -> list(map(run.get("windows")).get(f)).get(0))
                        .toList());
        assertEquals(List.of(), run.get("summed"));
    }

    @Test
    void whatEachFaultCostIsWorkedOut() throws Exception {
        Map<?, ?> o = map(
                list(page(PlantedRun.controllerKilled(), folder).get("outages")).get(0));
        assertEquals(
                Map.of(
                        "at",
                        10.0,
                        "elected",
                        12.0,
                        "firstAck",
                        15.45,
                        "allAck",
                        15.5,
                        "restored",
                        20.0,
                        "inSync",
                        22.0),
                o.entrySet().stream()
                        .filter(e -> !List.of("node", "name", "mode", "notes", "gap", "ranges", "hasReplicas")
                                .contains(e.getKey()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        assertEquals(5600, ((Number) map(o.get("gap")).get("ms")).intValue());
    }

    /**
     * The lab's stream ends with the results of outages, and the page shows those. Without them, report comes to the
     * same results for what both see.
     */
    @Test
    void itAgreesWithOutages() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        Map<?, ?> own = map(list(page(run, folder).get("outages")).get(0));
        Path events = folder.resolve("events.jsonl");
        Outage o = OutageAnalysis.of(events.toFile()).outages().get(0);
        double at = ((Number) own.get("at")).doubleValue();
        Map<String, Double> theirs = Map.of(
                "elected",
                o.since(o.moments().elected().at()),
                "firstAck",
                o.since(o.moments().firstAck()),
                "allAck",
                o.since(o.moments().lastAck()),
                "inSync",
                o.since(o.moments().inSync()));
        theirs.forEach((key, ms) -> assertEquals(
                ms / 1000, ((Number) own.get(key)).doubleValue() - at, 0.1, key + " of " + own + " and " + o));

        TestCluster.Run outages = TestCluster.run(Outages::run, events.toString(), "--json");
        List<String> lines = run.lines();
        lines.addAll(outages.out()
                .lines()
                .map(l -> l.replaceFirst("\"electedMs\":[\\d.]+", "\"electedMs\":1234.0")
                        .replaceFirst("\"inSyncMs\":[\\d.]+", "\"inSyncMs\":null"))
                .toList());
        assertTrue(lines.stream().anyMatch(l -> l.contains("\"electedMs\":1234.0,")), outages.toString());
        lines.add(lines.get(lines.size() - 2)
                .replaceFirst("\"at\":\"[^\"]*", "\"at\":\"" + run.ts(11))); // of another fault
        write("told/events.jsonl", lines);
        assertEquals(0, report(folder.resolve("told")).code());
        Map<?, ?> page = data(folder.resolve("told/report.html")),
                told = map(list(page.get("outages")).get(0));
        assertEquals(own, told, "A stored outage is derived again.");
        assertEquals(o.worst().ms(), map(told.get("gap")).get("ms"));
        assertEquals(Map.of(), page.get("undrawn"));
        assertEquals(0, page.get("damaged"));
    }

    @Test
    void aBatchCountsAsItsRecords() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int second = 0; second < 3; second++)
            run.ack(0, second, second + 0.1).with("seq", second, "records", 7);
        Map<?, ?> rate = map(page(run, folder).get("rate"));
        assertEquals(List.of(7, 7, 7), rate.get("n"));
    }

    @Test
    void leadersAreThoseOfTheStreamAndNotGuessed() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().led(17, 0, 3, 5, 3, 2);
        run.event(16, "watch-isr", "offline", "topic", "critical_data", "partition", 1);
        List<?> parts = list(page(run.inOrder(), folder).get("partitions"));
        assertEquals(
                List.of(1, -2, 3),
                map(parts.get(0)).get("leader"),
                "node 1 leaves the brokers at 13 s, and who leads is not known until it is said");
        assertEquals(List.of(2.0, 13.0, 17.0), map(parts.get(0)).get("x"));
        assertEquals(List.of(2, -1, -2), map(parts.get(1)).get("leader"));
    }

    @Test
    void aWatchedPartitionKeepsItsLeaderIfOnlyAPauseMadeItOffline() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().led(17, 0, 3, 5, 3, 2);
        run.event(18, "watch-isr", "offline", "topic", "critical_data", "partition", 0);

        List<?> parts = list(page(run.inOrder(), folder).get("partitions"));

        assertEquals(List.of(1, -2, 3), map(parts.get(0)).get("leader"));
    }

    @Test
    void aStreamOnStdinInAnyOrderIsTheSameRun() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        Map<?, ?> a = page(run, folder.resolve("a"));
        List<String> shuffled = run.lines();
        Collections.shuffle(shuffled, new Random(6));
        shuffled.add(1, "{\"seq\":1,\"attempt\":1,\"outcome\":\"acknowledged\"}"); // a ledger's, of cat *.jsonl
        InputStream before = System.in;
        try {
            System.setIn(new ByteArrayInputStream(
                    String.join("\n", shuffled).getBytes(StandardCharsets.UTF_8))); // the last line has no end
            TestCluster.Run made = report("--out", folder.resolve("b.html")).exits(0);
            assertEquals(
                    "Nothing was lost. All 388 acknowledged records are in the log. The check covered critical_data.\n",
                    made.err());
        } finally {
            System.setIn(before);
        }
        Map<?, ?> b = data(folder.resolve("b.html"));
        for (String same : List.of(
                "t0",
                "end",
                "events",
                "damaged",
                "acks",
                "rate",
                "controller",
                "isr",
                "gaps",
                "faults",
                "phases",
                "outages",
                "windows",
                "partitions")) assertEquals(a.get(same), b.get(same), same);
    }

    @Test
    void theLatencyLogIsDrawn() throws Exception {
        try (PrintStream out = new PrintStream(folder.resolve("perf.hlog").toFile())) {
            HistogramLogWriter log = new HistogramLogWriter(out);
            log.outputLogFormatVersion();
            for (String tag : new String[] {null, "response"}) {
                Histogram h = new Histogram(3);
                for (long i = 1; i <= 10_000; i++) h.recordValue(i * (tag == null ? 1 : 10));
                h.setTag(tag);
                log.outputIntervalHistogram(0, 1, h, 1000);
            }
        }
        Map<?, ?> curves = map(page(PlantedRun.controllerKilled(), folder).get("curves"));
        assertEquals(Set.of("service", "response", "acknowledgements"), curves.keySet());
        assertEquals(5.0, ((Number) map(curves.get("service")).get("p50")).doubleValue(), 0.01);
        assertEquals(99.0, ((Number) map(curves.get("response")).get("p99")).doubleValue(), 0.1);
        Files.writeString(folder.resolve("perf.hlog"), "nonsense\n1,2\n");
        TestCluster.Run damaged = report(folder).exits(0);
        assertTrue(damaged.err().contains("perf.hlog is damaged"), damaged.err());
    }

    /** Two labs in one stream: the second one's verdict does not hide the first one's. A second check of one does. */
    @Test
    void ofSeveralRunsTheWorstVerdictCounts() throws Exception {
        PlantedRun run = new PlantedRun();
        run.delivery("fail", 5, 0).with("producers", List.of("run-1"));
        run.delivery("pass", 5, 0).with("producers", List.of("run-2"));
        Map<?, ?> two = map(page(run, folder).get("verdict"));
        assertEquals("fail", two.get("verdict"));
        assertEquals(10, two.get("acknowledged"), "the sum of both");
        run.delivery("pass", 5, 0).with("producers", List.of("run-1"));
        assertEquals("pass", map(page(run, folder).get("verdict")).get("verdict"));
    }

    @Test
    void severalRunsAreOnePage() throws Exception {
        List<String> lines = PlantedRun.controllerKilled().lines();
        write("a/events.jsonl", lines);
        write("b/events.jsonl", lines.subList(0, 30));
        TestCluster.Run made =
                report(folder.resolve("a"), folder.resolve("b"), "--out", folder.resolve("both.html"), "--json");
        assertEquals(0, made.code(), made.toString());
        assertEquals(2, made.events().get(0).get("runs"));
    }

    private static final long BASE = Instant.parse("2026-11-23T12:00:00Z").getEpochSecond() * 1_000_000;

    static String fast(long us) {
        long s = (BASE + us) / 1_000_000 % 86_400,
                day = 23 + ((BASE + us) / 1_000_000 - BASE / 1_000_000 + 43_200) / 86_400;
        return new StringBuilder(27)
                .append("2026-11-")
                .append(day)
                .append('T')
                .append(two(s / 3600))
                .append(':')
                .append(two(s / 60 % 60))
                .append(':')
                .append(two(s % 60))
                .append('.')
                .append(String.valueOf(1_000_000 + us % 1_000_000), 1, 7)
                .append('Z')
                .toString();
    }

    private static String two(long n) {
        return n < 10 ? "0" + n : "" + n;
    }

    /** Returns a stream that is generated while it is read. */
    static InputStream lines(long n, LongFunction<String> line) {
        return new InputStream() {
            private byte[] chunk = {};
            private int at;
            private long i;

            @Override
            public int read() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int read(byte[] to, int offset, int length) {
                if (at == chunk.length) {
                    if (i == n) return -1;
                    StringBuilder text = new StringBuilder();
                    for (long end = Math.min(n, i + 200); i < end; i++) text.append(line.apply(i));
                    chunk = text.toString().getBytes(StandardCharsets.UTF_8);
                    at = 0;
                }
                int some = Math.min(length, chunk.length - at);
                System.arraycopy(chunk, at, to, offset, some);
                at += some;
                return some;
            }
        };
    }
}
