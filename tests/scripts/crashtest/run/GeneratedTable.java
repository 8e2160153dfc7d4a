package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.lib.core.events.Event;

/**
 * A generated service that keeps one row for each key, with the scenario that tests it. It counts its own lost and
 * stale updates, without the history and without knowing when crash-test looks.
 */
final class GeneratedTable {
    private static final List<Integer> KEY_COUNTS = List.of(1, 3, 12, 1_000);
    private static final List<String> SCENARIOS = List.of("default", "bad-records", "calls");

    /** The probes before the first fault reach the last of 25 templates, but not always the last of 150. */
    private static final List<Integer> TEMPLATE_COUNTS = List.of(1, 2, 25, 150);

    private static final int KEYS_FOR_EVERY_FAULT = 12;
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

    /** A replay brings back old records too, but no generated service needs this long to get past them. */
    private static final int SAMPLES_OF_A_STALE_ROW = 20;

    private static final String EXPLAINED_DOUBT =
            ".*(had no row|several rows|kept an older record|hides duplicates|may delete its row).*";

    private final Blueprint blueprint;
    private final int keys;
    private final String scenario;
    private final TableFlaw flaw;
    private final boolean comparesVersions;
    private final Map<Integer, RecordFacts> facts = new HashMap<>();

    /** For how many samples each record has been the newest of its key, was stored, and wasn't in the table. */
    private final Map<Integer, Integer> staleSamples = new HashMap<>();

    private final Design design;
    private List<Entry> entries;

    GeneratedTable(Blueprint blueprint) {
        this.blueprint = blueprint;
        SplittableRandom random = new SplittableRandom(~blueprint.seed());
        keys = KEY_COUNTS.get(random.nextInt(KEY_COUNTS.size()));
        scenario = SCENARIOS.get(random.nextInt(SCENARIOS.size()));
        comparesVersions = random.nextBoolean();

        // Another mistake would hide whether the flaw is found.
        boolean hasFlaw = !blueprint.mayDropRecords() && !blueprint.commitsHighest() && random.nextInt(3) > 0;
        flaw = hasFlaw ? TableFlaw.values()[1 + random.nextInt(TableFlaw.values().length - 1)] : TableFlaw.NONE;

        // Half of the tables are plain, and half of those have one template.
        boolean isPlain = random.nextBoolean();
        TableShape shape =
                isPlain ? TableShape.PLAIN : TableShape.values()[1 + random.nextInt(TableShape.values().length - 1)];
        int templates =
                isPlain && random.nextBoolean() ? 1 : TEMPLATE_COUNTS.get(random.nextInt(TEMPLATE_COUNTS.size()));
        boolean needsOtherTemplate = shape == TableShape.DELETES || shape == TableShape.IGNORES;

        design = Design.ofKeyedTable(keys, needsOtherTemplate ? templates + 1 : templates, this::upsert);
        design.tableShape = shape;
        design.service = (number, world) -> {
            if (number == 1) {
                sample(world);
            }
            return new GeneratedService(number, blueprint, world, facts).with(flaw);
        };
        design.guarantee = blueprint.guarantee();
        design.hasDatabase = true;
        design.deadLettersAfterErrors = blueprint.onError() == Blueprint.OnError.DEAD_LETTER;
        design.instances = blueprint.instances();
        design.rate = new InputThrottle.Rate(5, false);
    }

    Optional<String> findDisagreement() {
        try {
            AppTraits sink = new AppTraits(design.toPlan(), false, Optional.empty(), false, false, true);
            Simulation run = new Simulation(
                    design, BuiltInScenario.of(scenario).orElseThrow().steps(sink));
            entries = run.app.entries;
            if (design.tableShape.isKeyed()) {
                check(run.verdict(), run.app.output.table);
            } else {
                checkNearlyKeyed(run.verdict());
            }
            return Optional.empty();
        } catch (Exception | AssertionError e) {
            return Optional.of(blueprint + "\n  Table:    " + keys + " keys, " + flaw + ", versions " + comparesVersions
                    + ", " + design.tableShape + ", " + design.input.templates() + " templates, scenario " + scenario
                    + "\n" + e);
        }
    }

    /** The next record of the key may be fed before a sample has seen this one. */
    private int upsert(int row, int record) {
        staleSamples.remove(record);
        return comparesVersions ? Math.max(row, record) : record;
    }

    private void sample(SimulatedService.Surroundings world) {
        for (int newest : world.kafka().newestByKey.values()) {
            boolean wasStored = facts.containsKey(newest) && facts.get(newest).copies > 0;
            if (wasStored && world.output().table.hasLost(newest)) {
                staleSamples.merge(newest, 1, Integer::sum);
            }
        }
        world.state().clock.schedule(SAMPLE_INTERVAL, () -> sample(world));
    }

    private List<Integer> findLost() {
        return facts.keySet().stream()
                .filter(index -> facts.get(index).copies + facts.get(index).deadLetters == 0)
                .filter(index -> !design.input.isAltered(index) && !isUpdatedInItsCell(index))
                .sorted()
                .toList();
    }

    private boolean isWrong() {
        return staleSamples.values().stream().anyMatch(count -> count >= SAMPLES_OF_A_STALE_ROW)
                || !findLost().isEmpty();
    }

    /** The verdict may be incomplete, or the input may never reach the template or the key that differs. */
    private void checkNearlyKeyed(Event verdict) {
        String text = verdict.value("text").toString();
        String evidence = "Lost " + findLost() + ", stale " + staleSamples + ". " + text + verdict.list("causes");
        switch (verdict.text("verdict")) {
            case "fail" -> assertTrue((isWrong() && !isSafe()) || mayFailOtherwise(), evidence);
            case "pass" -> assertFalse(isWrong(), evidence);
            default -> assertTrue(text.matches(EXPLAINED_DOUBT) || printsNothing(), text);
        }
    }

    private boolean printsNothing() {
        return entries.stream().noneMatch(Entry.SinkChange.class::isInstance);
    }

    private void check(Event verdict, SimulatedRows table) {
        List<Integer> lost = findLost();
        boolean isWrong = isWrong();
        if (table.destroyedRows > 0 && !isWrong) {
            // The pending records may have repaired every row, or the run may have noticed a missing one in time.
            assertTrue(
                    !verdict.text("verdict").equals("pass")
                            || verdict.list("untested").toString().contains("A restart that loses rows"),
                    verdict.fields().toString());
            return;
        }
        if (!isWrong && verdict.text("verdict").equals("fail") && mayFailOtherwise()) {
            return;
        }

        String clean = blueprint.guarantee().forbidsDuplicates() ? "incomplete" : "pass";
        assertEquals(
                isWrong ? "fail" : clean,
                verdict.text("verdict"),
                "Lost " + lost + ", stale " + staleSamples + ". " + verdict.text("text") + verdict.list("causes"));
        assertTrue(isWrong || verdict.text("text").matches("(?is).*duplicates.*n't checked.*"), verdict.text("text"));

        checkCounts(verdict);
        assertFalse(isWrong && isSafe(), "A safe design has failed: " + verdict.list("causes"));
        assertTrue(isWrong || !mustGoWrong(), "The faults have missed an error that the design allows.");
        if (keys >= KEYS_FOR_EVERY_FAULT && verdict.has("untested")) {
            for (Event fault : verdict.objects("faults")) {
                assertFalse(
                        verdict.list("untested").toString().contains("'" + fault.text("fault") + "'"),
                        verdict.list("untested").toString());
            }
        }
    }

    /**
     * Dead letters can be repeated. Also, a service that commits a record's own offset before its work seems to have
     * finished it, and may store it only after a restart, long after --output-delay.
     */
    private boolean mayFailOtherwise() {
        boolean repeatsDeadLetter = facts.values().stream().anyMatch(record -> record.deadLetters > 1);
        return (repeatsDeadLetter && blueprint.guarantee().forbidsDuplicates())
                || (blueprint.commitStyle().usesLastOffset()
                        && blueprint.mayDropRecords()
                        && blueprint.onError() == Blueprint.OnError.STOP_WORKING);
    }

    /** Such a cell tests the order of two updates. Its twin with a single record looks for a loss. */
    private boolean isUpdatedInItsCell(int index) {
        return entries.contains(new Evidence.Focus(index)) && entries.contains(new Entry.SameKey(index + 1, index));
    }

    private void checkCounts(Event verdict) {
        Event counts = verdict.object("records").orElseThrow();
        long stored = facts.values().stream()
                .filter(record -> record.copies + record.deadLetters > 0)
                .count();
        assertTrue(counts.whole("arrived") <= stored, stored + " records were stored: " + counts);
        assertEquals(
                verdict.whole("input"),
                counts.fields().keySet().stream().mapToLong(counts::whole).sum());
    }

    private boolean hasWorkers() {
        return blueprint.threads() == Blueprint.Threads.WORKERS;
    }

    private boolean isSafe() {
        boolean keepsOrder = comparesVersions || (!hasWorkers() && blueprint.instances() == 1);
        return flaw == TableFlaw.NONE
                && design.tableShape != TableShape.EMPTIED
                && keepsOrder
                && !blueprint.mayDropRecords()
                && !blueprint.commitsHighest();
    }

    /** Works out from the design alone whether the scenario has a fault that must expose it. */
    private boolean mustGoWrong() {
        boolean hasTable = !scenario.equals("bad-records");
        boolean reorders = (hasWorkers() && blueprint.timeoutMs() == 0)
                || (flaw == TableFlaw.RETRIES_AFTER_BATCH && blueprint.threads() != Blueprint.Threads.BATCHES);
        boolean loses = blueprint.losesInTable()
                && flaw == TableFlaw.NONE
                && (keys >= KEYS_FOR_EVERY_FAULT || !blueprint.commitsHighest());
        if (hasTable && (loses || (reorders && !comparesVersions))) {
            return true;
        }

        return switch (flaw) {
            case ROLLS_BACK_AT_BAD_RECORD, DROPS_BATCH_AFTER_BAD_RECORD -> !hasTable && keys >= KEYS_FOR_EVERY_FAULT;
            case SKIPS_ONE_AFTER_RESTART -> hasTable && !blueprint.commitStyle().usesLastOffset();
            default -> false;
        };
    }
}
