///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS info.picocli:picocli:4.7.7
//DEPS org.apache.commons:commons-statistics-distribution:1.3
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CompareSettings.sources.java
//DESCRIPTION Compares producer settings in interleaved runs, with confidence intervals

package scripts;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.commons.statistics.distribution.TDistribution;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Phrases;
import scripts.lib.core.util.Spread;
import scripts.lib.options.clients.LoadSeries;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.LatencyKind;
import scripts.lib.steps.perftest.LoadOptions;
import scripts.lib.steps.perftest.LoadResult;
import scripts.lib.steps.perftest.LoadSettings;
import scripts.lib.steps.perftest.LoadSummary;

/**
 * Runs the same load with several producer settings, in a balanced order: each setting comes equally often at each
 * place of a round, and equally often after each other one (two: A B, B A, ...; more: Williams' Latin squares), so that
 * what the machine does meanwhile, and what a run leaves behind, affects all settings alike.
 *
 * <p>Each round gives a ratio to A. The mean of their logarithms and Student's t give the 95 % confidence interval. An
 * interval that spans 1 shows no difference. That does not mean that there is none: more rounds make the interval
 * narrower. One of twenty intervals misses the truth.
 *
 * <pre>compare-settings --topic test_topic --record-size 1000 --setting acks=1 --setting 'acks=all linger.ms=5'
 * compare-settings --topic plain --record-size 1000 --setting '' --setting topic=flushed</pre>
 */
@Command(
        name = "compare-settings",
        header = {
            "./jbang compare-settings --topic test_topic --record-size 1000 \\",
            "    --setting acks=1 --setting 'acks=all linger.ms=5'"
        },
        customSynopsis = {
            "compare-settings --topic TOPIC --setting 'NAME=VALUE ...'...",
            "       (--record-size BYTES | --payload-file FILE | --payload-monotonic)",
            "       [OPTION...]"
        },
        description = "Runs the same load test with several producer settings, and compares their throughput and"
                + " latency. The settings are labeled A, B, C and so on. Results are reported as ratios relative to"
                + " setting A, each with a 95%% confidence interval.")
public class CompareSettings implements Callable<Integer> {
    private static final String FIRST = "A";
    private static final int MOST_SETTINGS = 26;

    @HelpLayout.Group("Comparison options")
    @Option(
            names = "--setting",
            paramLabel = "'NAME=VALUE ...'",
            description = "Add a setting to the comparison. A setting is a space-separated list of producer"
                    + " properties. Use this option once per setting (at least 2, at most 26). Use an empty string ('')"
                    + " for a setting that doesn't change any properties. To send a setting's records to a different"
                    + " topic, include topic=TOPIC.")
    List<String> settings = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "6",
            description = "Run each setting this many times (default: ${DEFAULT-VALUE}). The order of the settings"
                    + " changes from round to round. The number of rounds is increased if necessary, so that every"
                    + " setting runs first, second and so on equally often.")
    int rounds;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Send records for this long in each run (default: ${DEFAULT-VALUE}).")
    Duration duration;

    @Option(
            names = "--throughput",
            paramLabel = "RATE",
            defaultValue = "-1",
            description = "The target rate in records per second, or -1 for no limit (default: ${DEFAULT-VALUE}).")
    double throughput;

    @Mixin
    LoadOptions load = new LoadOptions();

    @Mixin
    Cli.Common common = new Cli.Common();

    private final LoadSeries series = new LoadSeries(load, common);

    /** A ratio to A with its 95 % confidence interval. */
    record Ratio(double mean, double low, double high) {
        /** Returns the geometric mean of at least two ratios, and its interval. */
        static Ratio of(double... ratios) {
            int n = ratios.length;
            double mean = Arrays.stream(ratios).map(Math::log).average().orElseThrow();
            double squares = Arrays.stream(ratios)
                    .map(ratio -> Math.pow(Math.log(ratio) - mean, 2))
                    .sum();
            double t = TDistribution.of(n - 1).inverseSurvivalProbability(0.025);
            double half = t * Math.sqrt(squares / (n - 1) / n);
            return new Ratio(Math.exp(mean), Math.exp(mean - half), Math.exp(mean + half));
        }

        boolean shown() {
            return low > 1 || high < 1;
        }

        @Override
        public String toString() {
            String remark = shown() ? "" : ", no difference shown";
            return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)%s", mean, low, high, remark);
        }
    }

    /** @param ratio to the first setting; null for that one itself */
    record Row(String setting, String figure, double median, Ratio ratio) {}

    /** How often the client was the limit with each setting, after the warm-up. */
    private final Map<String, Integer> saturatedRuns = new HashMap<>();

    /** The complete rounds before Ctrl-C; 0 without it. */
    private int roundsBeforeInterrupt;

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CompareSettings script = new CompareSettings();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        List<Row> rows = compare();
        if (!common.json) print(rows);
        return roundsBeforeInterrupt > 0 ? 130 : 0;
    }

    private void print(List<Row> rows) {
        byLetter().forEach((letter, setting) -> {
            String properties = setting.isBlank() ? "(no properties)" : Cli.printable(setting);
            common.out.printf(Locale.ROOT, "%s: %s%n", letter, properties);
        });

        List<List<String>> table = new ArrayList<>();
        table.add(List.of("FIGURE", "", "MEDIAN", "RATIO TO A (95% CONFIDENCE INTERVAL)"));
        for (Row row : rows) {
            String median = String.format(Locale.ROOT, "%.2f", row.median);
            table.add(List.of(row.figure, row.setting, median, Objects.toString(row.ratio, "")));
        }
        int medianColumn = table.get(0).indexOf("MEDIAN");
        TextTable.of(table, column -> column != medianColumn).lines().forEach(common.out::println);

        long intervals = rows.stream().filter(row -> row.ratio != null).count();
        common.say(
                "Expect about one in 20 confidence intervals to miss the true ratio by chance. This table has %d"
                        + " intervals.",
                intervals);
        if (throughput < 0) {
            common.say(
                    "With --throughput -1, the latencies include the time spent in the producers' buffers. To compare"
                            + " how fast the brokers respond, specify a rate that every setting can sustain.");
        }
    }

    /** Runs all rounds and emits {@code comparison} for each row with a ratio. */
    List<Row> compare() throws Exception {
        Cli.require(rounds >= 2, "--rounds must be at least 2, because one round gives no confidence interval.");
        Map<String, String> compared = byLetter();
        compared.values().forEach(CompareSettings::properties);
        Map<String, List<LoadSummary>> runs = runAll(compared);
        int compares = runs.get(FIRST).size();
        List<Row> rows = rows(runs);
        rows.stream().filter(row -> row.ratio != null).forEach(row -> emit(row, compared, compares));

        List<String> saturated = compared.keySet().stream()
                .filter(letter -> saturatedRuns.getOrDefault(compared.get(letter), 0) > compares / 2)
                .toList();
        if (!saturated.isEmpty()) {
            common.say(
                    "The client itself was saturated in most rounds of %s, so those figures may show its limit"
                            + " instead of the cluster's.",
                    String.join(", ", saturated));
        }
        return rows;
    }

    private void emit(Row row, Map<String, String> compared, int roundsCompared) {
        EventFields fields = new EventFields()
                .with("setting", compared.get(row.setting))
                .with("to", compared.get(FIRST))
                .with("figure", row.figure)
                .with("ratio", row.ratio.mean)
                .with("low", row.ratio.low)
                .with("high", row.ratio.high)
                .with("shown", row.ratio.shown())
                .with("rounds", roundsCompared);
        common.emit("comparison", fields.toArray());
    }

    // ---- The settings ----

    /** Returns the settings by their letters, in the order of these. */
    private Map<String, String> byLetter() {
        Cli.require(
                settings.size() >= 2 && settings.size() <= MOST_SETTINGS,
                "Specify 2 to 26 settings to compare. Use --setting 'NAME=VALUE ...' for each.");

        Map<String, String> byLetter = new TreeMap<>();
        for (int i = 0; i < settings.size(); i++) {
            byLetter.put("" + (char) ('A' + i), settings.get(i));
        }
        return byLetter;
    }

    private static Map<String, String> properties(String setting) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String pair : setting.isBlank() ? new String[0] : setting.trim().split("\\s+")) {
            int equals = pair.indexOf('=');
            Cli.require(equals >= 1, "'" + pair + "' in '" + setting + "' must have the form NAME=VALUE.");
            properties.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return properties;
    }

    // ---- The rounds ----

    /**
     * Returns rounds of n settings in which each comes equally often at each place, and equally often after each other
     * one: Williams' design, for an odd number with its mirror.
     */
    static List<int[]> square(int n) {
        List<int[]> rounds = new ArrayList<>();
        for (int shift = 0; shift < n; shift++) {
            int[] round = new int[n];
            for (int place = 0; place < n; place++) {
                int zigzag = place % 2 == 1 ? (place + 1) / 2 : n - place / 2; // 0, 1, n - 1, 2, n - 2, ...
                round[place] = (zigzag + shift) % n;
            }
            rounds.add(round);
            if (n % 2 == 1) {
                rounds.add(
                        IntStream.range(0, n).map(place -> round[n - 1 - place]).toArray());
            }
        }
        return rounds;
    }

    /** Returns the runs of each setting, in the order of the rounds. */
    private Map<String, List<LoadSummary>> runAll(Map<String, String> compared) throws Exception {
        List<int[]> square = square(compared.size());
        int balanced = (rounds + square.size() - 1) / square.size() * square.size();
        if (balanced > rounds) {
            common.say(
                    "Running %d rounds, so that every setting runs equally often in each position and after each of"
                            + " the other settings.",
                    balanced);
        }
        Map<String, List<LoadSummary>> runs = new TreeMap<>();
        for (String letter : compared.keySet()) {
            runs.put(letter, new ArrayList<>());
            load(compared.get(letter)); // warms it up, and is not compared
        }
        saturatedRuns.clear();
        try {
            for (int round = 0; round < balanced; round++) {
                runRound(round + 1, square.get(round % square.size()), compared, runs);
            }
        } catch (InterruptedException interrupt) {
            roundsBeforeInterrupt =
                    runs.values().stream().mapToInt(List::size).min().orElse(0);
            if (roundsBeforeInterrupt < 2) throw interrupt;
            int kept = balancedRounds(roundsBeforeInterrupt, square.size(), balanced);
            runs.replaceAll((letter, all) -> all.subList(0, kept));
        }
        return runs;
    }

    private void runRound(int number, int[] order, Map<String, String> compared, Map<String, List<LoadSummary>> runs)
            throws Exception {
        List<String> letters = List.copyOf(runs.keySet());
        for (int at : order) {
            String letter = letters.get(at);
            LoadSummary run = load(compared.get(letter));
            runs.get(letter).add(run);
            common.say(
                    "round %d, %s: %.0f records/s, p50 %.2f ms, p99 %.2f ms",
                    number, letter, run.recordsPerSec(), latencyMs(run, 50), latencyMs(run, 99));
        }
    }

    /** Returns how many of the complete rounds before Ctrl-C are compared: as far as their order is balanced. */
    private int balancedRounds(int complete, int square, int planned) {
        int balanced = complete < square ? complete : complete / square * square;
        String only = balanced < complete
                ? " Only the first " + balanced + " rounds are compared, to keep the order of the settings balanced."
                : "";
        common.say("Interrupted after %d of %d rounds.%s", complete, planned, only);
        if (balanced < square) {
            common.say(
                    "With only %d rounds, the order of the settings isn't balanced. Other activity on this machine may"
                            + " have skewed the ratios.",
                    balanced);
        }
        return balanced;
    }

    /** Runs the load with a setting. Tests override it. */
    LoadSummary load(String setting) throws Exception {
        Map<String, String> properties = properties(setting);
        Optional<String> topic = Optional.ofNullable(properties.remove("topic"));
        var pace = new LoadSettings.Pace(throughput, Long.MAX_VALUE, duration, 0, Optional.empty());

        LoadResult result = series.run(connector(), new LoadSeries.Load(pace, topic, properties), progress -> {});
        requireComparable(setting, result.summary());
        if (result.wasLimitedByClient(throughput)) {
            saturatedRuns.merge(setting, 1, Integer::sum);
        }
        return result.summary();
    }

    /** Tests substitute a producer with known behavior. */
    Connector connector() {
        return new Connector();
    }

    private static void requireComparable(String setting, LoadSummary run) {
        String with = "With the setting '" + setting + "', ";
        if (run.records() == 0 || run.failed() > 0) {
            int code = run.records() == 0 ? Cli.ALL_FAILED : 1;
            String failed = Phrases.countOf(run.failed(), "send");
            throw new Cli.Exit(code, with + failed + " failed, so the settings can't be compared.");
        }
        LoadSummary.ReadBack read = run.read();
        if (read != null && read.missing() > 0) {
            String missing = Phrases.countOf(read.missing(), "acknowledged record");
            throw new Cli.Exit(Cli.INCOMPLETE, with + missing + " couldn't be read back within --timeout.");
        }
    }

    // ---- The figures ----

    private List<Row> rows(Map<String, List<LoadSummary>> runs) {
        List<Row> rows = new ArrayList<>();
        figures().forEach((figure, of) -> {
            double[] first = valuesOf(runs.get(FIRST), of);
            runs.forEach((letter, its) -> rows.add(row(letter, figure, valuesOf(its, of), first)));
        });
        return rows;
    }

    private static double[] valuesOf(List<LoadSummary> runs, ToDoubleFunction<LoadSummary> figure) {
        return runs.stream().mapToDouble(figure).toArray();
    }

    private static Row row(String letter, String figure, double[] values, double[] first) {
        double median = Spread.of(Arrays.stream(values)).orElseThrow().median();
        if (letter.equals(FIRST)) return new Row(letter, figure, median, null);
        double[] ratios = IntStream.range(0, values.length)
                .mapToDouble(round -> values[round] / first[round])
                .toArray();
        return new Row(letter, figure, median, Ratio.of(ratios));
    }

    private Map<String, ToDoubleFunction<LoadSummary>> figures() {
        Map<String, ToDoubleFunction<LoadSummary>> figures = new LinkedHashMap<>();
        figures.put("records/s", this::recordsPerSec);
        figures.put("p50 ms", run -> latencyMs(run, 50));
        figures.put("p99 ms", run -> latencyMs(run, 99));
        figures.put("p99.9 ms", run -> latencyMs(run, 99.9));
        if (load.e2e) figures.put("e2e p99 ms", run -> latencyMs(run.latencies().get(LatencyKind.E2E), 99));
        return figures;
    }

    /** Returns the requested rate where it was reached: the wait for the last answer does not make it lower. */
    private double recordsPerSec(LoadSummary run) {
        return throughput > 0 && run.reached(throughput) ? throughput : run.recordsPerSec();
    }

    private static double latencyMs(LoadSummary run, double percentile) {
        return latencyMs(run.response(), percentile);
    }

    private static double latencyMs(Histogram us, double percentile) {
        return Math.max(us.getValueAtPercentile(percentile), 1) / 1000.0;
    }
}
