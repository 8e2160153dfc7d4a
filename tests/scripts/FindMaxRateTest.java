package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import java.util.function.DoubleSupplier;
import java.util.regex.*;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.Latencies;
import scripts.lib.steps.perftest.LatencyKind;
import scripts.lib.steps.perftest.LoadSummary;
import scripts.lib.steps.perftest.ObjectiveParser;
import scripts.lib.steps.perftest.PerfVerdictTest;
import scripts.lib.steps.perftest.TestLoads;
import support.Inconclusive;
import support.TestCluster;
import toolkit.EventSchema;

/** Checks find-max-rate with computed loads, and with a perf that has a mock producer. */
@Tag("slow")
class FindMaxRateTest {
    private static final String[] LOAD = {"--topic", "t", "--record-size", "10"};
    private static final String[] SEARCH = TestCluster.with(LOAD, "--slo", "p99=50ms");
    private static final Duration FIVE_SECONDS = Duration.ofSeconds(5);

    /** A search with its output and events. */
    record Searched(TestCluster.Run run, List<Map<String, Object>> events) {
        static Searched search(FindMaxRate find, String... more) {
            List<Map<String, Object>> events = new ArrayList<>();
            find.common.listener = events::add;
            TestCluster.Run run = TestCluster.run(
                    (out, err, args) -> find.common.run(find, out, err, args), TestCluster.with(SEARCH, more));
            return new Searched(run, events);
        }

        List<Map<String, Object>> steps() {
            return TestCluster.ofType(events, "rate-step");
        }

        Map<String, Object> last() {
            return events.get(events.size() - 1);
        }
    }

    private static FindMaxRate configured(FindMaxRate find, String... args) {
        return find.common.configure(find, TestCluster.quiet(), event -> {}, List.of(args));
    }

    // ---- The rate and the backlog ----

    /** Returns a perf whose producer acknowledges this many records at once, and the others only after the load. */
    private static Connector acknowledgingOnly(int count) {
        PerfVerdictTest.OnePartition producer = new PerfVerdictTest.OnePartition() {
            private final List<Callback> pending = new ArrayList<>();

            @Override
            public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                if (records.size() < count) {
                    return super.send(record, callback);
                }
                pending.add(callback);
                return null;
            }

            @Override
            public void flush() {
                super.flush();
                pending.forEach(callback -> callback.onCompletion(null, null));
            }
        };
        return TestLoads.stubbed(producer, null);
    }

    @Test
    void theBacklogCountsRecordsThatAreDueButNotAcknowledged() throws Exception {
        int rate = 1000;
        int acknowledged = 100;
        FindMaxRate find = new FindMaxRate() {
            @Override
            Connector connector() {
                return acknowledgingOnly(acknowledged);
            }
        };
        configured(find, SEARCH);

        Inconclusive.ask("a sample of the growing backlog", () -> {
            FindMaxRate.Loaded loaded = find.load(rate, Duration.ofSeconds(1));
            assertEquals(800, loaded.steady().response().getTotalCount(), "The first fifth is the warm-up.");

            // The difference between the due records and the backlog is the number of acknowledged ones.
            var finished = loaded.backlog().stream()
                    .mapToDouble(sample -> sample.seconds() * rate - sample.records())
                    .summaryStatistics();
            assertTrue(finished.getMin() >= -1 && finished.getMax() <= acknowledged + 1, finished.toString());
            if (finished.getMax() < acknowledged - 1) {
                throw new Inconclusive("the machine took no sample after the acknowledgments");
            }
            return loaded;
        });
    }

    /**
     * A latency within the objective does not mean that the server is too slow; a growing queue does, although its wait
     * becomes the latency of most records.
     */
    @Test
    void aLongAnswerIsNoMissedRateAndAGrowingQueueIsOne() {
        Duration time = Duration.ofMillis(2500);

        FindMaxRate.Loaded below = queue(3000, 2700, time, 300);
        assertTrue(below.steady().reached(2700), "seconds " + below.steady().seconds());
        assertEquals(0, below.growth(time), 5);

        FindMaxRate.Loaded above = queue(3000, 3450, time, 300);
        assertFalse(above.steady().reached(3450), "seconds " + above.steady().seconds());
        assertEquals(450, above.growth(time), 10);
    }

    @Test
    void anObjectiveThatNoRateKeepsIsExit15() {
        FindMaxRate find = queueing(3000);
        TestCluster.Run run = TestCluster.run(
                (out, err, args) -> find.common.run(find, out, err, args),
                TestCluster.with(LOAD, "--slo", "p50=1us", "--from", "5"));
        assertEquals(15, run.code(), run.toString());
    }

    // ---- A queue of known capacity ----

    /** Computes a load on a queue that serves records in order, so that the machine has no influence. */
    private static FindMaxRate.Loaded queue(double capacity, double rate, Duration time, double delayMs) {
        int n = (int) (rate * time.toMillis() / 1000);
        double[] served = new double[n];
        Latencies all = latencies();
        Latencies steady = latencies();
        double free = 0;
        for (int i = 0; i < n; i++) {
            free = Math.max(free, i / rate) + 1 / capacity;
            served[i] = free + delayMs / 1000;
            long us = 1 + (long) ((free - i / rate) * 1e6 + delayMs * 1000);
            all.get(LatencyKind.SERVICE).recordValue(us);
            if (i >= n / 5) steady.get(LatencyKind.SERVICE).recordValue(us);
        }
        double end = free + delayMs / 1000;
        LoadSummary rest = new LoadSummary(end - n / 5.0 / rate, 1, steady, null, false, null);
        LoadSummary summary = new LoadSummary(end, 1, all, null, false, rest);
        return new FindMaxRate.Loaded(summary, backlog(served, rate, time.toMillis() / 1000.0), false);
    }

    private static Latencies latencies() {
        Latencies latencies = new Latencies();
        latencies.put(LatencyKind.SERVICE, new Histogram(1, 3_600_000_000L, 3));
        return latencies;
    }

    private static List<FindMaxRate.Backlog> backlog(double[] served, double rate, double seconds) {
        List<FindMaxRate.Backlog> backlog = new ArrayList<>();
        int ended = 0;
        for (double t = 0.02; t < seconds; t += 0.02) {
            while (ended < served.length && served[ended] <= t) ended++;
            backlog.add(new FindMaxRate.Backlog(t, Math.min(served.length, Math.floor(t * rate)) - ended));
        }
        return backlog;
    }

    private static FindMaxRate queueing(double capacity) {
        return new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                return queue(capacity, rate, time, 0);
            }
        };
    }

    private static String missed(String objective, LoadSummary summary) {
        return new ObjectiveParser().convert(objective).missed(summary).orElse(null);
    }

    /** A growing queue meets this objective only for as long as one step lasts. */
    @Test
    void aRateIsFoundThatCanBeHeld() throws Exception {
        for (double capacity : new double[] {3000, 700, 11_000}) {
            String[] args = TestCluster.with(LOAD, "--slo", "p99=400ms", "--step", "3s");
            FindMaxRate.Answer answer = configured(queueing(capacity), args).find();
            String what = capacity + ": " + answer;
            assertTrue(answer.confirmed(), what);
            assertTrue(answer.rate() <= 1.005 * capacity && answer.rate() >= 0.95 * capacity, what);
            assertTrue(answer.missed() > capacity && answer.missed() / answer.rate() <= 1.08, what);
            LoadSummary again =
                    queue(capacity, answer.rate(), Duration.ofSeconds(20), 0).all();
            assertNull(missed("p99=400ms", again), what);
        }
    }

    @Test
    void aQueueThatGrowsIsAMissThoughTheObjectiveIsKept() {
        for (double rate : new double[] {2700, 2999, 3112, 3500}) {
            FindMaxRate.Loaded loaded = queue(3000, rate, FIVE_SECONDS, 0);
            assertNull(missed("p99=900ms", loaded.steady()), "" + rate);
            assertEquals(Math.max(0, rate - 3000), loaded.growth(FIVE_SECONDS), 5, "" + rate);
        }
    }

    @Test
    void aBacklogThatFluctuatesDoesNotGrow() {
        Random random = new Random(5);
        int grew = 0;
        int ramps = 0;
        for (int run = 0; run < 200; run++) {
            grew += fluctuating(random, 0) > 0 ? 1 : 0;
            ramps += fluctuating(random, 100) > 60 ? 1 : 0;
        }
        assertEquals(0, grew, "of 200 that only fluctuate");
        assertTrue(ramps >= 195, "of 200 that grow: " + ramps);
    }

    private static double fluctuating(Random random, double slope) {
        List<FindMaxRate.Backlog> backlog = new ArrayList<>();
        for (double t = 0.02; t < 5; t += 0.02) {
            double noise = 40 * random.nextGaussian() + (random.nextInt(20) == 0 ? 2000 : 0);
            backlog.add(new FindMaxRate.Backlog(t, 200 + slope * t + noise));
        }
        return new FindMaxRate.Loaded(null, backlog, false).growth(FIVE_SECONDS);
    }

    /** The backlog of an overload lasts for some loads, and the search waits until it is gone. */
    @Test
    void anOverloadDoesNotSpoilTheNextStep() throws Exception {
        FindMaxRate find = new FindMaxRate() {
            private int spoiled;

            @Override
            Loaded load(double rate, Duration time) {
                if (rate > 3000) {
                    spoiled = 4;
                } else if (spoiled-- > 0) {
                    return queue(3000, rate, time, 300);
                }
                return queue(3000, rate, time, 0);
            }
        };
        FindMaxRate.Answer answer = configured(find, SEARCH).find();
        assertTrue(answer.confirmed() && answer.rate() > 2850 && answer.rate() <= 3015, answer.toString());
    }

    // ---- Computed latencies ----

    private static FindMaxRate.Loaded loaded(double rate, boolean holds) {
        return new FindMaxRate.Loaded(TestLoads.summary(rate, 10, holds ? 10 : 500), List.of(), false);
    }

    /** Returns a search with computed loads: above the capacity, read anew for each, the objective is missed. */
    private static FindMaxRate computed(DoubleSupplier capacity) {
        return new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                return loaded(rate, rate <= capacity.getAsDouble());
            }
        };
    }

    /** The SLO is missed above 15,000 records/s. The client is saturated from the given rate on. */
    @ParameterizedTest
    @CsvSource({"14000, 1000, true", "20000, 14000, false", "500000, 1000000, false"})
    void theClientsOwnLimitIsNotPresentedAsTheClusters(double saturatedFrom, String firstRate, boolean isClientsLimit) {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                return new Loaded(loaded(rate, rate <= 15_000).all(), List.of(), rate >= saturatedFrom);
            }
        };

        Searched searched = Searched.search(find, "--from", firstRate);

        TestCluster.Run run = searched.run().exits(0);
        assertEquals(isClientsLimit, searched.last().get("clientSaturated"));
        assertEquals(isClientsLimit, run.out().contains("the cluster may sustain more"), run.out());
        assertEquals(!isClientsLimit, run.out().contains("records/s does not"), run.out());
        assertEquals(isClientsLimit, run.err().contains("The client itself was saturated"), run.err());
    }

    /** Returns a capacity that changes with each step, or drifts, so that steps close in time are alike. */
    private static DoubleSupplier noisy(double noise, boolean wanders, Random random) {
        double[] now = {random.nextGaussian()};
        return () -> {
            double next = random.nextGaussian();
            now[0] = wanders ? 0.95 * now[0] + Math.sqrt(1 - 0.95 * 0.95) * next : next;
            return 15_000 * Math.exp(noise * now[0]);
        };
    }

    /** Noisy machines get an answer too, and a later run at that rate meets the objective. */
    @Tag("soak") // Repeats the search 800 times.
    @Test
    void anAnswerIsConfirmedByALaterRun() throws Exception {
        Random random = new Random(11);
        for (double noise : new double[] {0, 0.01, 0.05, 0.1, 0.4}) {
            for (boolean wanders : List.of(false, true)) assertConfirmed(noise, wanders, random);
        }
    }

    @Test
    void anAnswerOnANoisyMachineIsConfirmedByALaterRun() throws Exception {
        assertConfirmed(0.05, true, new Random(11));
    }

    private static void assertConfirmed(double noise, boolean wanders, Random random) throws Exception {
        int searches = noise == 0.01 ? 200 : 50;
        int answered = 0;
        int kept = 0;
        double width = 0;
        for (int search = 0; search < searches; search++) {
            DoubleSupplier capacity = noisy(noise, wanders, random);
            FindMaxRate.Answer answer = configured(computed(capacity), SEARCH).find();
            if (answer.confirmed()) {
                answered++;
                kept += answer.rate() <= capacity.getAsDouble() ? 1 : 0;
                width += answer.missed() / answer.rate();
            }
        }
        String what = "noise " + noise + (wanders ? ", wandering" : "") + ": of " + searches + " searches " + answered
                + " answered, of which " + kept + " were confirmed by a later run, mean width " + width / answered;
        assertTrue(answered >= 0.95 * searches, what);
        double share = Map.of(0.0, 1.0, 0.01, 0.95).getOrDefault(noise, 0.75);
        assertTrue(kept >= share * answered, what);
        assertTrue(noise > 0.01 || width / answered < 1.08, what);
    }

    @Test
    void aCapacityThatChangesMeanwhileIsFollowed() {
        int[] loads = {0};
        for (boolean changes : List.of(true, false)) {
            Searched searched = Searched.search(computed(() -> changes && loads[0]++ > 15 ? 4000 : 6000));
            TestCluster.Run run = searched.run;
            assertEquals(0, run.code(), run.toString());
            assertTrue(
                    run.out().matches("A rate of \\d+ records/s meets p99=50ms, but \\d+ records/s does not\\.\n"),
                    run.toString());
            for (Map<String, Object> event : searched.events) assertDoesNotThrow(() -> EventSchema.validate(event));
            Map<String, Object> answer = searched.last();
            assertEquals(
                    List.of("max-rate", true, false),
                    List.of(answer.get("type"), answer.get("confirmed"), answer.get("gaveUp")));
            double rate = (double) answer.get("rate");
            assertTrue(rate <= (changes ? 4000 : 6000) && rate > (changes ? 2600 : 5600), answer.toString());
            assertEquals(changes, run.err().contains("this machine is noisy"), run.toString());
            assertEquals(List.of(changes, rate), List.of(answer.get("noisy"), answer.get("noiseFrom")));
        }
    }

    /** Two probes and the first steps run on a cold cluster; rates that they missed are tried again. */
    @Test
    void whatAColdClusterMissedIsNoBound() {
        int[] loads = {0};
        Searched searched = Searched.search(computed(() -> loads[0]++ < 6 ? 400 : 6000));
        assertEquals(0, searched.run.code(), searched.toString());
        assertTrue(
                searched.steps().stream()
                        .anyMatch(step -> step.get("held").equals(false) && (double) step.get("rate") < 5600),
                searched.toString());
        double rate = (double) searched.last().get("rate");
        assertTrue(rate > 5600 && rate <= 6000, searched.toString());
    }

    // ---- Without a confirmed answer ----

    @Test
    void whatIsNeverConfirmedIsExit14() {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                return loaded(rate, time.toMillis() <= 5000 && rate <= 3000);
            }
        };
        TestCluster.Run run = Searched.search(find).run;
        assertEquals(14, run.code(), run.toString());
        assertEquals("", run.out(), "no rate held the longer steps, down to none");
        String last = "No rate met p99=50ms in the longer confirmation steps. Try again with a longer --step.";
        assertTrue(run.err().endsWith(last + System.lineSeparator()), run.toString());
        assertFalse(run.err().contains("gave up"), run.toString());
    }

    /**
     * Time runs out, or Ctrl-C comes, during the confirmation: a rate is reported only if it was held, and neither it
     * nor a lower one was missed.
     */
    @Test
    void theRateThatIsGivenUnconfirmedIsOneThatHeld() {
        int given = 0;
        int none = 0;
        for (boolean interrupted : List.of(false, true)) {
            for (double longer : new double[] {2700, 1700, 700}) {
                for (int after = 1; after <= 12; after++) {
                    String what = longer + ", " + after + ": ";
                    Searched searched = Searched.search(endingInConfirmation(interrupted, longer, after));
                    if (searched.run.code() == 0) {
                        continue; // confirmed before
                    }
                    assertEquals(interrupted ? 130 : 14, searched.run.code(), what + searched);
                    assertEquals(!interrupted, searched.run.err().contains("gave up after "), what + searched);
                    if (TestCluster.ofType(searched.events, "max-rate").isEmpty()) {
                        none++;
                        assertEquals("", searched.run.out(), what);
                    } else {
                        given++;
                        assertWasHeld(searched, what + searched);
                    }
                }
            }
        }
        assertTrue(given > 20 && none > 0, given + " rates given, " + none + " times none");
    }

    /** Returns a search that holds 3000, and in two of three longer steps another rate, until it ends. */
    private static FindMaxRate endingInConfirmation(boolean interrupted, double longer, int after) {
        return new FindMaxRate() {
            private int longSteps;

            @Override
            Loaded load(double rate, Duration time) throws InterruptedException {
                if (time.toMillis() <= 5000) return loaded(rate, rate <= 3000);
                longSteps++;
                if (interrupted && longSteps > after) throw new InterruptedException();
                if (!interrupted && longSteps == after) mostSteps = 0;
                return loaded(rate, rate <= 3000 && rate <= longer && longSteps % 3 != 0);
            }
        };
    }

    private static void assertWasHeld(Searched searched, String what) {
        double rate =
                (double) TestCluster.ofType(searched.events, "max-rate").get(0).get("rate");
        Matcher printed = Pattern.compile("A rate of (\\d+) records/s met p99=50ms, but \\d+ records/s did not\\."
                        + " This result is not confirmed\\.\\s+")
                .matcher(searched.run.out());
        assertTrue(printed.matches() && Integer.parseInt(printed.group(1)) == (int) rate, what);
        assertTrue(
                searched.steps().stream()
                        .anyMatch(step -> step.get("rate").equals(rate)
                                && step.get("held").equals(true)),
                what);
        assertTrue(
                searched.steps().stream()
                        .noneMatch(step -> (double) step.get("rate") <= rate
                                && step.get("held").equals(false)),
                what);
    }

    @Test
    void aSearchWithoutALimitGivesUpAndReportsIt() {
        FindMaxRate find = computed(() -> Double.MAX_VALUE);
        find.mostSteps = 10;
        TestCluster.Run run = Searched.search(find).run;
        assertEquals(14, run.code(), run.toString());
        assertTrue(run.err().contains("gave up after ") && !run.out().contains("does not"), run.toString());
    }

    @Test
    void theWholeIsBounded() {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                Utils.sleep(100);
                boolean holds = (int) (rate / 1000 % 2) == 0; // never converges
                return new Loaded(TestLoads.summary(rate, 10, holds ? 0 : 500), List.of(), false);
            }
        };

        Searched searched = Searched.search(find, "--max-duration", "300ms");

        assertTrue(searched.run.exits(14).err().contains("gave up after "), searched.toString());
        assertTrue(searched.steps().size() <= 4, "At most four steps of 100 ms start within 300 ms: " + searched);
    }

    @Test
    void whatWasFoundBeforeCtrlCIsPrinted() {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) throws InterruptedException {
                if (time.toMillis() > 5000) {
                    throw new InterruptedException(); // during the confirmation
                }
                return loaded(rate, rate <= 2000);
            }
        };
        TestCluster.Run run = Searched.search(find).run;
        assertEquals(130, run.code(), run.toString());
        assertTrue(
                run.out()
                        .matches("A rate of (1[5-9]|20)\\d\\d records/s met p99=50ms, but \\d+ records/s did not\\."
                                + " This result is not confirmed\\.\\s+"),
                run.toString());
        assertTrue(run.err().contains("Interrupted before the result was confirmed."), run.toString());
    }

    // ---- Reading back ----

    @Test
    void whatIsNotReadBackIsAMissAtAnyRate() throws Exception {
        LoadSummary.ReadBack read = new LoadSummary.ReadBack(999, 100, 1, 1, 0, 0);
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                LoadSummary steady = TestLoads.summary(rate, 8, 10);
                return new Loaded(TestLoads.summary(rate, 10, 10, read, steady), List.of(), false);
            }
        };
        FindMaxRate.Answer answer =
                configured(find, TestCluster.with(SEARCH, "--e2e")).find();
        assertEquals(0, answer.rate());
        assertEquals("1 record couldn't be read back.", answer.steps().get(0).why());
    }

    @Test
    void aRunWhoseReadingFindsNothingMissesAllRecords() throws Exception {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Connector connector() {
                return TestLoads.stubbed(new PerfVerdictTest.OnePartition(), PerfVerdictTest.consumer());
            }
        };
        LoadSummary all = configured(find, TestCluster.with(SEARCH, "--e2e", "--timeout", "500ms"))
                .load(100, Duration.ofSeconds(1))
                .all();
        assertTrue(all.records() > 0, "records were sent");
        assertEquals(all.records(), all.read().missing(), "nothing was read");
    }

    // ---- The command ----

    @Test
    void usageShowsTheRequiredOptions() {
        CompareSettingsTest.assertUsage(FindMaxRate::run, "Usage: find-max-rate --topic TOPIC --slo OBJECTIVE");
    }

    @Test
    void wrongUsageIsExitTwo() {
        for (String bad : List.of(
                "--step 5s",
                "--slo p99",
                "--slo p99=5",
                "--slo e2e-p99=5ms",
                "--slo p99=5ms --from 0",
                "--slo p99=5ms,throughput=10",
                "--slo mb=1")) {
            TestCluster.Run run = TestCluster.run(FindMaxRate::run, TestCluster.with(LOAD, bad.split(" +")));
            assertEquals(2, run.code(), bad + run);
        }
    }

    @Test
    void theTableStaysAlignedAndInventsNoGrowth() {
        FindMaxRate find = new FindMaxRate() {
            @Override
            Loaded load(double rate, Duration time) {
                return new Loaded(TestLoads.summary(rate, 5, 10_000), List.of(), false);
            }
        };
        find.mostSteps = 1;

        Searched searched = Searched.search(find, "--slo", "max=1s");

        List<String> lines = searched.run.err().lines().toList();
        assertTrue(lines.get(1).matches(" +\\d+ +\\d+ +-( +\\d{5}\\.\\d\\d)+  missed"), lines.get(1));
        assertEquals(lines.get(0).length(), lines.get(1).indexOf("  missed"));
        assertEquals(0.0, searched.steps().get(0).get("growth"), "The event keeps its number.");
    }
}
