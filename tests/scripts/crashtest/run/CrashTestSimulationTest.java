package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.run.Design.Bug;
import scripts.crashtest.run.Design.Shape;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.events.Event;
import scripts.lib.core.util.Guarantee;
import support.TestOrder;

/**
 * Takes random applications through random faults, and compares each verdict with what the application really did.
 * KRAFT_LAB_TRIALS sets the number of seeds.
 */
@Order(TestOrder.LONG)
class CrashTestSimulationTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "300"));
    private static final long QUICK_SEEDS = 20;

    private static final List<String> STEPS = List.of(
            "crash app with writes held",
            "crash app before commit",
            "crash app after commit",
            "crash app",
            "stop app",
            "pause app",
            "drop commit after it is written once",
            "refuse produce with INVALID_RECORD once");

    private static final List<Bug> BUGS = List.of(
            Bug.NONE, Bug.NONE, Bug.COMMITS_FIRST, Bug.DOES_NOT_WAIT, Bug.IGNORES_ERRORS, Bug.STALLS_AFTER_RESTART);

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Design randomDesign(SplittableRandom random) {
        Design design = new Design();
        design.bug = pick(random, BUGS);
        design.compare = pick(random, List.of(Compare.IDS, Compare.IDS, Compare.RECORDS));
        design.guarantee = random.nextInt(3) == 0 ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE;
        design.isSink = random.nextInt(4) == 0;
        design.shape = design.isSink
                ? Shape.PLAIN
                : pick(random, List.of(Shape.PLAIN, Shape.PLAIN, Shape.ALERTS, Shape.RETRIES));
        design.sinkNeedsApp = design.isSink && random.nextBoolean();
        design.hasEqualRecords = design.compare == Compare.RECORDS && random.nextBoolean();
        design.rejectsAll = !design.isSink && design.shape == Shape.PLAIN && random.nextInt(8) == 0;
        design.flushesOnlyWhenIdle = random.nextInt(5) == 0;
        design.hasAllLeaders = random.nextInt(3) > 0;
        design.outputDelayMs = pick(random, List.of(0L, 0L, 200L, 4_000L));

        boolean mayKeepOffsets = design.compare == Compare.IDS && design.bug != Bug.COMMITS_FIRST;
        design.commitIntervalMs =
                mayKeepOffsets && random.nextInt(5) == 0 ? -1 : pick(random, List.of(0L, 500L, 5_000L));

        boolean mayVanish =
                design.compare == Compare.IDS && design.shape == Shape.PLAIN && !design.isSink && !design.rejectsAll;
        design.lostByKafka = mayVanish && design.bug == Bug.NONE && random.nextInt(3) == 0 ? 1 + random.nextInt(10) : 0;
        return design;
    }

    @Tag("simulation")
    @Tag("slow")
    @Test
    void theFirstVerdictsMatchTheTruth(@TempDir Path directory) throws Exception {
        checkSeeds(QUICK_SEEDS, directory);
    }

    @Tag("nightly")
    @Tag("simulation")
    @Test
    void everyVerdictMatchesTheTruth(@TempDir Path directory) throws Exception {
        Set<String> verdicts = checkSeeds(SEEDS, directory);

        assertEquals(3 * Shape.values().length, verdicts.size(), "Each shape needs each verdict: " + verdicts);
    }

    /** Returns each combination of a shape and a verdict that has occurred. */
    private static Set<String> checkSeeds(long count, Path directory) throws Exception {
        Set<String> verdicts = new TreeSet<>();
        for (long seed = 0; seed < count; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Design design = randomDesign(random);
            String steps = Stream.generate(() -> pick(random, STEPS))
                    .limit(1 + random.nextInt(3))
                    .collect(Collectors.joining(";"));
            try {
                Simulation run = Simulation.of(design, steps);
                Event verdict = run.verdict();
                assertTruth(design, run, verdict);
                verdicts.add(design.shape + " " + verdict.text("verdict"));
                if (seed % 20 == 0 && run.app.references.isEmpty()) {
                    assertEquals(verdict, judgeFromFile(run.app.entries, directory));
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ", " + design + ", " + steps + ": " + e, e);
            }
        }
        return verdicts;
    }

    private static Event judgeFromFile(List<Entry> entries, Path directory) throws IOException {
        try (HistoryFile file = new HistoryFile(directory, Families.CODEC, new Secrets())) {
            entries.forEach(file);
        }
        return Simulation.toEvent(HistoryFile.read(directory, Families.CODEC));
    }

    /** What the comparison must find in one period. */
    private record Row(long lost, long duplicated) {}

    /** With IDs, a record counts as lost only if it is in neither topic. */
    private static Row truthOf(Design design, Simulation run, int period) {
        long duplicated = run.duplicated(period, "out") + run.duplicated(period, "alerts");
        if (design.shape != Shape.ALERTS) {
            return new Row(run.lost(period, "out"), duplicated);
        }
        return new Row(
                design.compare == Compare.IDS
                        ? run.lostEverywhere(period)
                        : run.lost(period, "out") + run.lost(period, "alerts"),
                duplicated);
    }

    private static void assertTruth(Design design, Simulation run, Event verdict) {
        long starts = run.app.history().all(Entry.Instance.class).stream()
                .filter(change -> change.state().equals("started"))
                .count();
        assertEquals(design.bug == Bug.STALLS_AFTER_RESTART && starts > 1, run.hasStalled, verdict.toString());

        List<Row> rows = IntStream.range(0, run.periodEnds.size())
                .mapToObj(period -> truthOf(design, run, period))
                .toList();
        long lost = rows.stream().mapToLong(Row::lost).sum() + design.lostByKafka;
        long duplicated = rows.stream().mapToLong(Row::duplicated).sum();
        boolean isCompared = design.compare == Compare.IDS || (!run.hasStalled && !design.rejectsAll);
        boolean hasAnomaly = isCompared && (lost > 0 || (design.guarantee.forbidsDuplicates() && duplicated > 0));
        boolean isStallProved = run.hasStalled && design.hasAllLeaders;
        boolean isBlind = design.shape == Shape.ALERTS && design.compare == Compare.IDS;
        boolean hasFault = !run.app.history().all(Entry.Injected.class).isEmpty();

        String unlessFailed = run.hasStalled || design.rejectsAll || isBlind || !hasFault ? "incomplete" : "pass";
        assertEquals(hasAnomaly || isStallProved ? "fail" : unlessFailed, verdict.text("verdict"), verdict.toString());
        if (design.bug == Bug.NONE) {
            assertEquals(design.lostByKafka, lost, "The faults made a correct application lose records.");
        }
        if (isStallProved && !hasAnomaly) {
            String place = " at offset \\d+ of in-\\d \\(ID " + run.firstUnhandledId() + "\\)";
            assertTrue(verdict.text("text").matches("FAIL: .* is stuck" + place + "\\..*"), verdict.toString());
        }
        if (isCompared) {
            assertEquals(new Row(lost, duplicated), new Row(verdict.whole("lost"), verdict.whole("duplicated")));
        }
        if (isBlind && !run.hasStalled && !hasAnomaly && hasFault) {
            assertTrue(verdict.text("text").endsWith("Add --compare records."), verdict.toString());
        }

        if (design.lostByKafka > 0) {
            assertTrue(verdict.text("text").startsWith("FAIL: Kafka lost"), verdict.toString());
        } else if (isCompared && (design.compare == Compare.IDS || design.hasEqualRecords)) {
            List<Row> shown = verdict.objects("faults").stream()
                    .filter(row -> row.has("lost"))
                    .map(row -> new Row(row.whole("lost"), row.whole("duplicated")))
                    .toList();
            assertEquals(rows, shown, verdict.toString());
        }
        if (design.compare == Compare.IDS && design.lostByKafka == 0) {
            assertCauses(design, verdict, lost > 0 && design.commitIntervalMs >= 0, isStallProved);
        }
    }

    /** Every cause must be true, and a cause that the proxy's evidence proves must be given. */
    private static void assertCauses(Design design, Event verdict, boolean isLossProved, boolean isStallProved) {
        String ofBug = switch (design.bug) {
            case COMMITS_FIRST, DOES_NOT_WAIT -> "The application committed the record before";
            case IGNORES_ERRORS -> "Kafka rejected its output";
            default -> "Kafka was healthy";
        };
        Predicate<String> namesBug = cause -> (design.bug != Bug.NONE && cause.contains(ofBug))
                || (design.shape == Shape.RETRIES && cause.contains("to later, which it also reads"));

        List<String> causes =
                verdict.list("causes").stream().map(String::valueOf).toList();
        for (String cause : causes) {
            assertTrue(
                    namesBug.test(cause)
                            || (verdict.whole("duplicated") > 0 && cause.contains("fetched the record again")),
                    cause);
        }
        assertTrue(!(isLossProved || isStallProved) || causes.stream().anyMatch(namesBug), causes.toString());
    }
}
