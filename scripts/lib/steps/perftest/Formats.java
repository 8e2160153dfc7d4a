package scripts.lib.steps.perftest;

import static java.util.stream.Collectors.joining;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import scripts.lib.core.cli.Output;
import scripts.lib.core.util.Phrases;

/** Turns measurements into text, and into the fields of events. */
public final class Formats {
    private static final List<String> FIGURES = List.of("avg", "p50", "p95", "p99", "p99.9", "p99.99", "max");

    /** The table fits in 80 columns. A latency that is too long for its cell loses its decimals. */
    private static final int CELL_WIDTH = 7;

    private static final String ROW = "%-11s %11s" + (" %" + CELL_WIDTH + "s").repeat(FIGURES.size());

    /** Returns the line that kafka-producer-perf-test prints at the end. */
    public static String summaryLine(LoadSummary run, String phase) {
        String line = "%d" + phase + " records sent, %f records/sec (%.2f MB/sec), %.2f ms avg latency,"
                + " %.2f ms max latency, %.0f ms 50th, %.0f ms 95th, %.0f ms 99th, %.0f ms 99.9th.";
        return Phrases.fill(line, apacheFigures(run));
    }

    static String intervalLine(LoadSummary interval) {
        String line = "%d records sent, %.1f records/sec (%.2f MB/sec), %.1f ms avg latency, %.1f ms max latency.";
        return Phrases.fill(line, apacheFigures(interval));
    }

    private static Object[] apacheFigures(LoadSummary run) {
        List<Object> figures = new ArrayList<>(List.of(run.records(), run.recordsPerSec(), run.mbPerSec()));
        for (String figure : List.of("avg", "max", "p50", "p95", "p99", "p99.9")) {
            figures.add(Latencies.ms(run.service(), figure));
        }
        return figures.toArray();
    }

    public static List<String> table(Latencies latencies) {
        List<String> rows = new ArrayList<>(List.of(row("latency, ms", "count", figure -> figure)));
        latencies.forEach((kind, us) -> rows.add(row(kind.tag, us.getTotalCount(), figure -> cell(us, figure))));
        return rows;
    }

    private static String row(String label, Object count, UnaryOperator<String> cell) {
        var cells = Stream.concat(Stream.of(label, count), FIGURES.stream().map(cell));
        return Phrases.fill(ROW, cells.toArray());
    }

    private static String cell(Histogram us, String figure) {
        double ms = Latencies.ms(us, figure);
        String exact = us.getTotalCount() == 0 ? "-" : Phrases.fill("%.2f", ms);
        return exact.length() <= CELL_WIDTH ? exact : Phrases.fill("%.0f", ms);
    }

    public static String errors(LoadResult result) {
        return result.errors().entrySet().stream()
                .map(error -> error.getValue() + " with " + error.getKey())
                .collect(joining(", "));
    }

    /** Prints metrics in the layout of Apache's tools. */
    public static void printMetrics(PrintWriter out, Map<MetricName, Metric> metrics) {
        Map<String, Object> values = new TreeMap<>();
        metrics.forEach((id, metric) ->
                values.put(Output.printable(id.group() + ":" + id.name() + ":" + id.tags()), metric.metricValue()));

        String column = "%-" + values.keySet().stream().mapToInt(String::length).reduce(1, Math::max) + "s";
        out.println(Phrases.fill("%n" + column + "   Value", "Metric Name"));
        values.forEach((name, value) -> out.println(Phrases.fill(column + " : %s", name, plain(value))));
    }

    private static String plain(Object value) {
        return Phrases.fill(value instanceof Double ? "%.3f" : "%s", value);
    }

    public static Map<String, Object> fields(LoadSummary run) {
        var fields = Output.ordered("records", run.records(), "recordsPerSec", run.recordsPerSec());
        fields.putAll(Output.ordered("mbPerSec", run.mbPerSec(), "failed", run.failed()));
        fields.putAll(fields(run.latencies()));
        if (run.latencies().containsKey(LatencyKind.COMMIT)) {
            fields.put("commits", run.latencies().count(LatencyKind.COMMIT));
        }
        if (run.latencies().containsKey(LatencyKind.UNANSWERED)) {
            fields.put("outstanding", run.latencies().count(LatencyKind.UNANSWERED));
        }

        LoadSummary.ReadBack read = run.read();
        if (read != null) {
            fields.putAll(Output.ordered(
                    "read", read.records(), "readPerSec", read.perSec(), "readMbPerSec", read.mbPerSec()));
            fields.putAll(
                    Output.ordered("missing", read.missing(), "unread", read.unread(), "readTwice", read.twice()));
        }
        return fields;
    }

    /** The fields have names such as p999Ms for the service time, and responseP999Ms for another kind. */
    public static Map<String, Object> fields(Latencies latencies) {
        Map<String, Object> fields = new LinkedHashMap<>();
        latencies.forEach((kind, us) -> {
            for (String figure : kind == LatencyKind.UNANSWERED ? List.<String>of() : FIGURES) {
                String name = figure.replace(".", "") + "Ms";
                String prefixed = kind.tag + Character.toUpperCase(name.charAt(0)) + name.substring(1);
                fields.put(kind == LatencyKind.SERVICE ? name : prefixed, Latencies.ms(us, figure));
            }
        });
        return fields;
    }
}
