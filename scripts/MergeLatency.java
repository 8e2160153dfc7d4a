///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//DEPS org.hdrhistogram:HdrHistogram:2.2.2
//SOURCES sources/MergeLatency.sources.java
//DESCRIPTION Merges the latency logs of several load tests into one set of percentiles

package scripts;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.analysis.report.LatencyFile;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.cli.WithoutConnection;
import scripts.lib.core.connection.Failures;

/**
 * Adds the histograms of {@code perf --hdr-log} of several machines, each tag (service time, response time, end to end)
 * separately, and prints the percentiles of all records.
 *
 * <p>Percentiles of several runs cannot be averaged; histograms can be added, and the sum is what one recorder of all
 * records would have had. Start the machines together; logs whose times do not overlap are
 * pointed out. No cluster is asked.
 *
 * <pre>merge-latency a.hlog b.hlog c.hlog</pre>
 */
@Command(
        modelTransformer = WithoutConnection.class,
        name = "merge-latency",
        header = {"./jbang merge-latency a.hlog b.hlog", "./jbang merge-latency a.hlog b.hlog --percentiles total.hgrm"
        },
        description = "Merges the latency histograms of several load tests, and prints the combined percentiles in"
                + " milliseconds. Use this command when you run perf on several machines at once, because averaging"
                + " their percentiles gives the wrong result.")
public class MergeLatency implements Callable<Integer> {
    private static final String SERVICE = "service";
    private static final String HOW_TO_CREATE_LOG = "To create one, run './jbang perf' with --hdr-log.";
    private static final List<String> PERCENTILES = List.of("50", "95", "99", "99.9", "99.99");

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description = "The HdrHistogram logs (.hlog files) to merge. They can come from perf --hdr-log or from"
                    + " another tool.")
    List<File> files;

    @Option(
            names = "--percentiles",
            paramLabel = "FILE",
            description = "Write the combined distribution to this .hgrm file for plotting. The values are in"
                    + " milliseconds.")
    Path percentiles;

    @Option(
            names = "--unit",
            paramLabel = "ns|us|ms|s",
            description = "Assume this time unit for logs that don't declare one.")
    String unit;

    private final List<String> remarks = new ArrayList<>();
    /** That of a file which does not say its own; null if each does. */
    private String assumedUnit;

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process and returns the exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        MergeLatency script = new MergeLatency();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() {
        LatencyFile.requireUnit(unit);
        Map<String, Histogram> merged = merge();
        if (!common.json) print(merged);
        merged.forEach(this::emit);
        if (percentiles != null) merged.forEach(this::write);
        return 0;
    }

    // ---- Reading ----

    /** Returns the sums by tag, in microseconds; what has no tag is the service time. */
    Map<String, Histogram> merge() {
        Map<String, Histogram> merged =
                new TreeMap<>(Comparator.comparing((String tag) -> tag.equals(SERVICE) ? "" : tag));
        double latestBegin = 0;
        double earliestEnd = Double.MAX_VALUE;
        File last = null;
        File first = null;
        for (File file : files) {
            LatencyFile log = read(file);
            log.byTag()
                    .forEach((tag, histogram) ->
                            merged.computeIfAbsent(tag, t -> new Histogram(3)).add(histogram));
            if (log.fromMs() > latestBegin) {
                latestBegin = log.fromMs();
                last = file;
            }
            if (log.toMs() < earliestEnd) {
                earliestEnd = log.toMs();
                first = file;
            }
        }
        if (latestBegin >= earliestEnd) {
            double seconds = (latestBegin - earliestEnd) / 1000;
            common.say("%s starts %.1f s after %s ends, so these load tests didn't overlap.", last, seconds, first);
        }
        return merged;
    }

    /** Reads a log, or says why it cannot: what it lacks would be missing in the percentiles. */
    private LatencyFile read(File file) {
        String name = Cli.printable(file);
        LatencyFile log;
        try {
            log = LatencyFile.read(file.toPath(), unit);
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read " + name + ": " + TextFile.describeError(e) + ".");
        }
        switch (log.state()) {
            case FOREIGN -> throw new Cli.Exit(2, name + " is not a histogram log. " + HOW_TO_CREATE_LOG);
            case DAMAGED ->
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        name + " is damaged or truncated, so the merged percentiles would be incomplete.");
            case NO_UNIT ->
                throw new Cli.Exit(
                        2, name + " doesn't declare the unit of its values. Specify --unit ns, us, ms or s.");
            default -> {}
        }
        if (log.byTag().isEmpty()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE, name + " contains no intervals. Check whether the load test sent any records.");
        }
        log.assumedUnit().ifPresent(assumed -> assumedUnit = assumed);
        log.remark().ifPresent(remark -> remarks.add(name + ": " + remark + "."));
        return log;
    }

    // ---- Answers ----

    private void emit(String tag, Histogram us) {
        List<Object> fields = new ArrayList<>();
        fields.addAll(List.of("tag", tag, "files", files.size(), "records", us.getTotalCount()));
        fields.addAll(List.of("avgMs", us.getMean() / 1000, "maxMs", us.getMaxValue() / 1000.0));
        if (assumedUnit != null) fields.addAll(List.of("assumedUnit", assumedUnit));
        for (String percentile : PERCENTILES) {
            fields.addAll(List.of("p" + percentile.replace(".", "") + "Ms", ms(us, percentile)));
        }
        common.emit("latency", fields.toArray());
    }

    private void print(Map<String, Histogram> merged) {
        List<String> header = new ArrayList<>(List.of("LATENCY, MS", "COUNT", "AVG"));
        PERCENTILES.forEach(percentile -> header.add("P" + percentile));
        header.add("MAX");

        List<List<String>> rows = new ArrayList<>(List.of(header));
        merged.forEach((tag, us) -> rows.add(row(tag, us)));
        String table = TextTable.of(rows, 1, TerminalWidth.of(common.out));
        Stream.concat(table.lines(), remarks.stream()).forEach(common.out::println);
    }

    /** A histogram without records has no latencies, although it reports zeros. */
    private static List<String> row(String tag, Histogram us) {
        List<Double> figuresMs = new ArrayList<>(List.of(us.getMean() / 1000));
        PERCENTILES.forEach(percentile -> figuresMs.add(ms(us, percentile)));
        figuresMs.add(us.getMaxValue() / 1000.0);

        List<String> row = new ArrayList<>(List.of(Cli.printable(tag), String.valueOf(us.getTotalCount())));
        figuresMs.forEach(ms -> row.add(us.getTotalCount() == 0 ? "-" : String.format(Locale.ROOT, "%.2f", ms)));
        return row;
    }

    private static double ms(Histogram us, String percentile) {
        return us.getValueAtPercentile(Double.parseDouble(percentile)) / 1000.0;
    }

    /**
     * Writes a tag's percentiles as perf does: the service time's into the file, the others' beside it
     * (x.response.hgrm).
     */
    private void write(String tag, Histogram us) {
        Path file = tag.equals(SERVICE) ? percentiles : beside(percentiles, inFileName(tag));
        try {
            requireReplaceable(file, "Value", "--percentiles");
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read the existing --percentiles file " + file + ": " + e.getMessage() + ".");
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        us.outputPercentileDistribution(new PrintStream(text, false, StandardCharsets.UTF_8), 5, 1000.0);
        try {
            write(file, text.toByteArray());
        } catch (IOException e) {
            throw new Cli.Exit(2, Failures.notWritten("--percentiles " + file, e));
        }
    }

    /** Writes a file beside the old one and then puts it in its place: a full disk leaves the old one whole. */
    private static void write(Path file, byte[] text) throws IOException {
        boolean isPipeOrDevice = Files.exists(file) && !Files.isRegularFile(file);
        if (isPipeOrDevice || Files.isSymbolicLink(file)) { // a link that the user has named
            Files.write(file, text);
            return;
        }
        Path fresh = Path.of(file + ".new-" + UUID.randomUUID());
        try {
            Files.write(fresh, text);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    private static Path beside(Path file, String word) {
        String name = file.getFileName().toString();
        return file.resolveSibling(name.replaceFirst("(\\.\\w+)?$", "." + word + "$1"));
    }

    /** Replaces all but letters, digits and hyphens by their numbers, so that a tag never names a file elsewhere. */
    static String inFileName(String tag) {
        StringBuilder name = new StringBuilder();
        for (char c : tag.toCharArray()) {
            boolean isHarmless = c < 128 && (Character.isLetterOrDigit(c) || c == '-');
            name.append(isHarmless ? "" + c : String.format(Locale.ROOT, "_%x_", (int) c));
        }
        return name.toString();
    }

    /** Refuses to replace a file of another kind: it is somebody else's, or the name is a typing error. */
    static void requireReplaceable(Path file, String beginning, String option) throws IOException {
        boolean isPipeOrDevice = Files.exists(file) && !Files.isRegularFile(file);
        if (isPipeOrDevice) return;
        if (!Files.exists(file) || Files.size(file) == 0) return;
        try (InputStream in = Files.newInputStream(file)) {
            String head = new String(in.readNBytes(100), StandardCharsets.UTF_8);
            if (!head.stripLeading().startsWith(beginning)) {
                String advice = ", so it won't be overwritten. Choose another file.";
                throw new Cli.Exit(2, file + " wasn't written by " + option + advice);
            }
        }
    }
}
