///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS info.picocli:picocli:4.7.7
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/FindMaxRate.sources.java
//DESCRIPTION Finds the highest rate that meets a latency objective

package scripts;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Phrases;
import scripts.lib.options.clients.LoadSeries;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.Formats;
import scripts.lib.steps.perftest.Latencies;
import scripts.lib.steps.perftest.LatencyKind;
import scripts.lib.steps.perftest.LoadListener;
import scripts.lib.steps.perftest.LoadOptions;
import scripts.lib.steps.perftest.LoadResult;
import scripts.lib.steps.perftest.LoadSettings;
import scripts.lib.steps.perftest.LoadSummary;
import scripts.lib.steps.perftest.Objective;
import scripts.lib.steps.perftest.ObjectiveParser;

/**
 * Finds the highest sustainable rate by open-loop steps: records are sent when they are due, however long the answers
 * take.
 *
 * <p>A step holds its rate when the objectives are met and the queue does not grow: in the second half of a step no
 * more records wait for their answer than in the first. A step also misses when the rate is not reached, or when a
 * record is not read back (--e2e). Its first fifth is warm-up. After a miss, the search waits for the cluster to
 * recover: until a low rate is answered about as fast as at the beginning.
 *
 * <p>The search raises the rate until a step misses, then halves the gap until it is within 5 %. A miss is repeated,
 * and near the limit a hold too; the majority of at most three decides. The rate found is then confirmed by three steps
 * of twice the length; where one of them misses, a lower rate is confirmed in the same way. The answer is an interval:
 * that rate, and the lowest rate that most of its steps missed. It is wide where the machine is noisy.
 *
 * <pre>find-max-rate --topic test_topic --record-size 1000 --slo p99=50ms --command-property acks=all</pre>
 */
@Command(
        name = "find-max-rate",
        header = "./jbang find-max-rate --topic test_topic --record-size 1000 --slo p99=50ms",
        customSynopsis = {
            "find-max-rate --topic TOPIC --slo OBJECTIVE",
            "       (--record-size BYTES | --payload-file FILE | --payload-monotonic)",
            "       [OPTION...]"
        },
        description = {
            "Finds the highest send rate that meets your latency SLOs without building up a backlog. It runs a series"
                    + " of short load tests, called steps, at different rates. It then confirms the result with longer"
                    + " steps.",
            "",
            "The exit code is 14 if no rate could be confirmed, and 15 if no rate meets the SLOs."
        })
public class FindMaxRate implements Callable<Integer> {
    private static final double PRECISION = 1.05;
    private static final double RAISE = 2;
    /** A queue that grows by more than this share of the rate is a miss; the longer steps show less. */
    private static final double GROWS = 0.01;

    private static final double GROWS_LONG = 0.005;
    /**
     * The share of the rate that has to be reached. Mostly the queue shows a miss before; but the shortest steps have
     * no time for that, and one of them closes the producer as well.
     */
    private static final double REACHED = 0.9;

    /** A client that is saturated at this multiple of a rate is busy enough to cause a miss at that rate. */
    private static final double NEAR_LIMIT = 1.25;

    private static final int CONFIRMATIONS = 3;
    private static final int STEPS = 90;
    private static final int RECOVERY_PROBES = 10;
    private static final Duration PROBE = Duration.ofMillis(600);

    /** This is enough for the highest latency that perf records, which is an hour. */
    private static final int MIN_VALUE_COLUMNS = 10;

    @HelpLayout.Group("Search options")
    @Option(
            names = "--slo",
            required = true,
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = ObjectiveParser.class,
            description = "A comma-separated list of the SLOs that a rate must meet, such as p99=50ms, avg=10ms, max=1s"
                    + " or failed=0. Latency is measured from when a record is scheduled to be sent until it is"
                    + " acknowledged. With --e2e, you can also limit the end-to-end latency, as in e2e-p99.9=1s.")
    List<Objective> objectives;

    @Option(
            names = "--step",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Run each step for this long (default: ${DEFAULT-VALUE}).")
    Duration duration;

    @Option(
            names = "--from",
            paramLabel = "RATE",
            defaultValue = "1000",
            description = "Start the search at this many records per second (default: ${DEFAULT-VALUE}).")
    double from;

    @Option(
            names = "--max-duration",
            paramLabel = "DURATION",
            description = "Stop searching after this long (default: 90 times the --step duration).")
    Duration maxDuration;

    @Mixin
    LoadOptions load = new LoadOptions();

    @Mixin
    Cli.Common common = new Cli.Common();

    private final LoadSeries series = new LoadSeries(load, common);

    /**
     * A rate tried once.
     *
     * @param growth of its queue, in records per second
     * @param why how it missed; null if it held
     * @param saturated whether the client itself was saturated for most of the step
     */
    record Step(double rate, double reached, double growth, Map<String, Double> values, String why, boolean saturated) {
        boolean held() {
            return why == null;
        }
    }

    /**
     * What was found.
     *
     * @param rate the highest that was confirmed or, if none was, that held; 0: none
     * @param missed the lowest above it that most of its steps missed; 0: none
     */
    record Answer(double rate, double missed, boolean confirmed, boolean gaveUp, List<Step> steps) {
        /** Returns whether steps held and missed between the two rates. */
        boolean isNoisy() {
            return confirmed && missed > 1.15 * rate;
        }

        /** A step far above the result doesn't count, because the cluster can miss an SLO at a much lower rate. */
        boolean isLimitedByClient() {
            return steps.stream()
                    .anyMatch(step ->
                            !step.held() && step.saturated && step.rate >= rate && step.rate <= NEAR_LIMIT * missed);
        }
    }

    /** How many records were due and had no outcome, so many seconds after the start. */
    record Backlog(double seconds, double records) {}

    /** A load: what perf measured, and its backlog over time. */
    record Loaded(LoadSummary all, List<Backlog> backlog, boolean saturated) {
        LoadSummary steady() {
            return all.withoutWarmup();
        }

        /** Returns how many records were not read back; those of the warm-up count as well. */
        long unread() {
            return all.read() == null ? 0 : all.read().missing();
        }

        /**
         * Returns by how much the backlog grew after the first fifth, in records per second: from half to half, by the
         * medians. It is 0 if that is no more than the backlog fluctuates, and NaN if there are too few samples.
         */
        double growth(Duration time) {
            double seconds = time.toMillis() / 1000.0;
            double begin = seconds / 5;
            double middle = (begin + seconds) / 2;
            double[] first = between(begin, middle);
            double[] second = between(middle, seconds);
            if (first.length < 4 || second.length < 4) {
                return Double.NaN;
            }
            double rise = quantile(second, 0.5) - quantile(first, 0.5);
            double fluctuation = (quartileRange(first) + quartileRange(second)) / 2;
            return Math.abs(rise) > fluctuation ? rise / ((seconds - begin) / 2) : 0;
        }

        private double[] between(double begin, double end) {
            return backlog.stream()
                    .filter(sample -> sample.seconds >= begin && sample.seconds < end)
                    .mapToDouble(Backlog::records)
                    .sorted()
                    .toArray();
        }

        private static double quartileRange(double[] sorted) {
            return quantile(sorted, 0.75) - quantile(sorted, 0.25);
        }

        private static double quantile(double[] sorted, double share) {
            return sorted[(int) (share * (sorted.length - 1))];
        }
    }

    private final List<Step> steps = new ArrayList<>();
    /** The rates that the search held. */
    private final NavigableSet<Double> found = new TreeSet<>();
    /** The rates that were missed, and tried once more when the search had come close to them. */
    private final Set<Double> triedAgain = new HashSet<>();
    /** The highest rate that was held and is not known to miss. */
    private double held;
    /** The lowest rate that the search missed. */
    private double missed;

    private double calmMs;
    private boolean interrupted;
    private boolean outOfTime;
    private long began;
    int mostSteps = 150;

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        FindMaxRate script = new FindMaxRate();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        Answer answer = find();
        if (answer.rate == 0 && !answer.gaveUp && !interrupted) {
            String why = answer.steps.get(answer.steps.size() - 1).why;
            throw new Cli.Exit(
                    Cli.MISSED,
                    "No rate down to " + Math.round(answer.missed) + " records/s meets " + wanted() + ". " + why);
        }
        if (!common.json && answer.rate > 0) print(answer);
        explain(answer);
        if (interrupted) return 130;
        return answer.gaveUp ? Cli.INCOMPLETE : 0;
    }

    private String wanted() {
        return objectives.stream().map(Objective::text).collect(Collectors.joining(", "));
    }

    private void print(Answer answer) {
        String sentence = answer.confirmed
                ? "A rate of %.0f records/s meets %s%s.%n"
                : "A rate of %.0f records/s met %s%s. This result is not confirmed.%n";
        String others = "";
        if (answer.isLimitedByClient()) {
            others = ", and the cluster may sustain more than this client can send";
        } else if (answer.missed > 0) {
            String verb = answer.confirmed ? "does not" : "did not";
            others = String.format(Locale.ROOT, ", but %.0f records/s %s", answer.missed, verb);
        }
        common.out.printf(Locale.ROOT, sentence, Math.floor(answer.rate), wanted(), others);
    }

    private void explain(Answer answer) {
        if (answer.isLimitedByClient()) {
            common.say(
                    "The client itself was saturated near this rate and may have been the limit, so raise --producers"
                            + " if this machine has idle cores, or else search from a larger machine.");
        } else if (answer.isNoisy()) {
            common.say("Results between these two rates were inconsistent, because this machine is noisy. A longer"
                    + " --step may narrow the range.");
        }
        if (answer.gaveUp && outOfTime) {
            common.say(
                    "The search gave up after %s%s. Start closer to the expected rate with --from, or allow more time"
                            + " with --max-duration.",
                    Phrases.countOf(answer.steps.size(), "step"),
                    answer.rate > 0 ? "" : " without finding a sustainable rate");
        } else if (answer.gaveUp && answer.rate == 0) {
            common.say("No rate met %s in the longer confirmation steps. Try again with a longer --step.", wanted());
        }
        if (interrupted) common.say("Interrupted before the result was confirmed.");
    }

    // ---- The search ----

    /** Searches, confirms what was found, and emits {@code rate-step} and {@code max-rate}. */
    Answer find() throws Exception {
        requireSearchable();
        began = System.nanoTime();
        boolean confirmed = false;
        try {
            probe(); // compilers, connections and files are cold
            calmMs = probe();
            search();
            confirmed = held > 0 && missed > 0 && confirm();
        } catch (InterruptedException e) { // Ctrl-C: what was found is the answer
            if (found.isEmpty()) throw e;
            interrupted = true;
        }
        outOfTime = !confirmed && isOver();
        boolean gaveUp = !interrupted && !confirmed && (!found.isEmpty() || outOfTime);
        Answer answer = new Answer(held, missed, confirmed, gaveUp, List.copyOf(steps));
        if (answer.rate > 0) {
            EventFields fields = new EventFields()
                    .with("rate", answer.rate)
                    .with("missed", answer.missed)
                    .with("confirmed", answer.confirmed)
                    .with("gaveUp", answer.gaveUp)
                    .with("clientSaturated", answer.isLimitedByClient())
                    .with("noisy", answer.isNoisy())
                    .with("noiseFrom", answer.rate)
                    .with("noiseTo", Math.max(answer.rate, answer.missed))
                    .with("steps", steps.size());
            common.emit("max-rate", fields.toArray());
        }
        return answer;
    }

    private void requireSearchable() {
        if (from <= 0 || duration.toMillis() < 100) {
            throw new Cli.Exit(2, "--from must be greater than 0, and --step must be at least 100ms.");
        }
        for (Objective objective : objectives) {
            String option = "--slo " + objective.text();
            Cli.require(objective.kind() != LatencyKind.E2E || load.e2e, option + " needs --e2e.");
            Cli.require(
                    !objective.atLeast(),
                    option + " can't be used, because the rate is what this command searches for. Specify a latency"
                            + " SLO, such as p99=50ms.");
        }
        if (maxDuration == null) maxDuration = duration.multipliedBy(STEPS);
    }

    private boolean isOver() {
        return steps.size() >= mostSteps || System.nanoTime() - began > maxDuration.toNanos();
    }

    /** Tries rates until the one that holds and the one that does not are close. */
    private void search() throws Exception {
        for (double rate = from; rate >= 1 && !isOver(); rate = next()) {
            boolean holds = holds(rate);
            if (isOver()) {
                return; // perhaps before it was decided
            }
            if (holds) {
                hold(rate);
            } else {
                missed = rate;
            }
            boolean isClose = held > 0 && missed > 0 && missed / held <= PRECISION;
            if (!isClose) continue;
            // What a cluster missed while it was cold, or busy with something else, it may hold by now: then the search
            // goes on above it.
            if (!triedAgain.add(missed) || !holds(missed)) return;
            hold(missed);
            missed = 0;
        }
    }

    private void hold(double rate) {
        held = rate;
        found.add(rate);
    }

    private double next() {
        if (missed == 0) return held * RAISE;
        return held == 0 ? missed / (RAISE * RAISE) : Math.sqrt(held * missed);
    }

    /** Repeats a miss, and near the limit a hold too; the majority of at most three decides. */
    private boolean holds(double rate) throws Exception {
        int holds = 0;
        int misses = 0;
        int enough = missed > 0 ? 2 : 1;
        while (holds < enough && misses < 2 && !isOver()) {
            if (step(rate, duration, GROWS).held()) {
                holds++;
                continue;
            }
            misses++;
            awaitRecovery();
        }
        return holds >= enough;
    }

    /** Goes down from what was found, in ever wider strides, until a rate holds each of several longer steps. */
    private boolean confirm() throws Exception {
        double candidate = held;
        for (double stride = 1.025; candidate >= 1 && !isOver(); stride = Math.min(1.5, stride * stride)) {
            common.say("Confirming %.0f records/s with longer steps.", candidate);
            if (holdsAgain(candidate)) return true;
            candidate /= stride;
        }
        return false;
    }

    /** Returns whether a rate holds each of several longer steps. If one misses, no rate from there on is held. */
    private boolean holdsAgain(double rate) throws Exception {
        for (int again = 0; again < CONFIRMATIONS; again++) {
            if (isOver()) return false;
            if (!step(rate, duration.multipliedBy(2), GROWS_LONG).held()) {
                held = Objects.requireNonNullElse(found.lower(rate), 0.0);
                awaitRecovery();
                return false;
            }
            held = rate;
        }
        return true;
    }

    /** Waits, but not for ever, until what an overload left behind is over: perf itself awaits outstanding records. */
    private void awaitRecovery() throws Exception {
        for (int probes = 0; probes < RECOVERY_PROBES && !isOver(); probes++) {
            if (probe() <= Math.max(2 * calmMs, calmMs + 5)) return;
        }
        common.say("The cluster hasn't recovered from the overload, so the search may underestimate the maximum rate.");
    }

    /** Returns the 75th percentile of the response time at a low rate. */
    private double probe() throws Exception {
        return Latencies.ms(load(Math.min(from, 100), PROBE).steady().response(), "p75");
    }

    // ---- A step ----

    private Step step(double rate, Duration time, double grows) throws Exception {
        Loaded loaded = load(rate, time);
        LoadSummary steady = loaded.steady();
        double growth = loaded.growth(time);
        Map<String, Double> values = new LinkedHashMap<>();
        for (Objective objective : objectives) {
            double value = objective.value(objective.limitsFailures() ? loaded.all() : steady);
            values.put(objective.text(), Double.isFinite(value) ? value : null);
        }
        Step step = new Step(
                rate, steady.recordsPerSec(), growth, values, whyMissed(loaded, rate, growth, grows), loaded.saturated);
        say(step);
        steps.add(step);
        EventFields fields = new EventFields()
                .with("rate", rate)
                .with("reached", step.reached)
                .with("growth", Double.isNaN(growth) ? 0 : growth)
                .with("held", step.held())
                .with("clientSaturated", step.saturated)
                .with("values", values);
        common.emit("rate-step", fields.toArray());
        return step;
    }

    private void say(Step step) {
        StringBuilder names = new StringBuilder();
        StringBuilder values = new StringBuilder();
        step.values.forEach((name, value) -> {
            String cell = " %" + Math.max(MIN_VALUE_COLUMNS, name.length()) + "s";
            String figure = value == null ? "-" : String.format(Locale.ROOT, "%.2f", value);
            names.append(String.format(Locale.ROOT, cell, name));
            values.append(String.format(Locale.ROOT, cell, figure));
        });

        if (steps.isEmpty()) {
            common.say("%10s %10s %12s%s", "records/s", "reached", "queue grows", names);
        }
        String growth = Double.isNaN(step.growth) ? "-" : Math.round(step.growth) + "/s";
        common.say(
                "%10.0f %10.0f %12s%s  %s", step.rate, step.reached, growth, values, step.held() ? "held" : "missed");
    }

    /** Returns how a step missed; null if it held. */
    private String whyMissed(Loaded loaded, double rate, double growth, double grows) {
        LoadSummary steady = loaded.steady();
        List<String> missed = Objective.missed(objectives, loaded.all());
        if (!missed.isEmpty()) {
            return missed.get(0);
        }
        if (growth > grows * rate) return String.format(Locale.ROOT, "The backlog grew by %.0f records/s.", growth);
        if (steady.reached() < REACHED * rate) {
            return String.format(Locale.ROOT, "The step reached only %.0f records/s.", steady.recordsPerSec());
        }
        return loaded.unread() > 0 ? Phrases.countOf(loaded.unread(), "record") + " couldn't be read back." : null;
    }

    /** Runs a load. Tests override it. */
    Loaded load(double rate, Duration time) throws Exception {
        List<Backlog> backlog = new ArrayList<>();
        Consumer<LoadListener.Progress> sampler = progress -> {
            if (progress.share() < 1) {
                backlog.add(new Backlog(progress.seconds(), progress.backlog()));
            }
        };
        long warmup = (long) (rate * time.toMillis() / 1000 / 5);
        var pace = new LoadSettings.Pace(rate, Long.MAX_VALUE, time, warmup, Optional.empty());

        LoadResult result = series.run(connector(), new LoadSeries.Load(pace, Optional.empty(), Map.of()), sampler);
        if (result.summary().records() == 0) {
            throw new Cli.Exit(Cli.ALL_FAILED, "Every send failed (" + Formats.errors(result) + ").");
        }
        return new Loaded(result.summary(), backlog, result.wasSaturated());
    }

    /** Tests substitute a producer with known behavior. */
    Connector connector() {
        return new Connector();
    }
}
