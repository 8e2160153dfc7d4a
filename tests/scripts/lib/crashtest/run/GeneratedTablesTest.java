package scripts.lib.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.events.Event;
import scripts.lib.crashtest.app.InputThrottle;
import scripts.lib.crashtest.input.TemplateInput;
import support.Inputs;

/** Crash-tests generated services that keep one row for each key, and compares the verdicts with their real tables. */
class GeneratedTablesTest {
    private static final BinaryOperator<Integer> LAST_WRITE_WINS = (row, written) -> written;
    private static final int MAX_SHOWN_FAILURES = 5;

    @Tag("slow")
    @Test
    void twoHundredTablesAgreeWithTheirOwnRows() {
        checkSeeds(200);
    }

    @Tag("soak")
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void tenThousandTablesAgreeWithTheirOwnRows() {
        checkSeeds(10_000);
    }

    @ParameterizedTest
    @CsvSource({"last, false, pass", "last, true, fail", "first, false, incomplete", "even, false, incomplete"})
    void onlyASinkThatStoresEveryUpdateIsAKeyedTable(String kept, boolean comparesIds, String verdict)
            throws Exception {
        Map<String, BinaryOperator<Integer>> upserts = Map.of(
                "last",
                LAST_WRITE_WINS,
                "first",
                (row, written) -> row,
                "even",
                (row, written) -> written % 2 == 0 ? written : row);
        Design design = keyedDesign(3, upserts.get(kept));
        design.isCompareChosen = comparesIds;

        Event result = Simulation.of(design, "crash app").verdict();
        assertEquals(verdict, result.text("verdict"), result.text("text"));
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, crash app after commit, pass",
        "COMMITS_FIRST, crash app after commit, fail",
        "RESTARTS_AT_END, feed backlog, fail"
    })
    void theNextUpdateDoesNotHideALossOutsideTheTableOfCalls(Design.Bug bug, String step, String verdict)
            throws Exception {
        Design design = keyedDesign(3, LAST_WRITE_WINS);
        design.bug = bug;

        Event result = Simulation.of(design, step).verdict();
        assertEquals(verdict, result.text("verdict"), result.text("text"));
    }

    private static Design keyedDesign(int keys, BinaryOperator<Integer> upsert) {
        TemplateInput input = Inputs.generated("{id}");
        input.spreadOver(keys);

        Design design = new Design();
        design.input = input;
        design.keys = Optional.of(keys);
        design.isSink = true;
        design.upsert = Optional.of(upsert);
        return design;
    }

    private static void checkSeeds(int count) {
        List<String> failures = LongStream.iterate(0, seed -> seed + 1)
                .mapToObj(Blueprint::generate)
                .filter(blueprint ->
                        blueprint.hasSink() && !blueprint.guarantee().forbidsDuplicates())
                .limit(count)
                .flatMap(blueprint -> new Table(blueprint).findDisagreement().stream())
                .limit(MAX_SHOWN_FAILURES)
                .toList();

        assertTrue(failures.isEmpty(), String.join("\n\n", failures));
    }

    /** Watches the real rows, without the history and without knowing when crash-test looks. */
    private static final class Table {
        private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

        /** No generated service needs this long for a record that it has committed, unless a fault holds its call. */
        private static final int SAMPLES_OF_A_LASTING_ERROR = 20;

        private final Blueprint blueprint;
        private final int keys;
        private final boolean comparesVersions;
        private final Map<Integer, RecordFacts> facts = new HashMap<>();

        /** For how many samples each record has been the newest of its key, and not in the table. */
        private final Map<Integer, Integer> missedSamples = new HashMap<>();

        private IntSupplier fedRecords;

        Table(Blueprint blueprint) {
            this.blueprint = blueprint;
            keys = SimulatedKafka.PARTITIONS * (blueprint.seed() % 3 == 0 ? 1 : 2);
            comparesVersions = blueprint.seed() % 2 == 0;
        }

        Optional<String> findDisagreement() {
            Design design = keyedDesign(keys, this::upsert);
            design.service = (number, world) -> {
                if (number == 1) {
                    fedRecords = world.kafka().inputs::count;
                    sample(world);
                }
                return new GeneratedService(number, blueprint, world, facts);
            };
            design.hasDatabase = true;
            design.deadLettersAfterErrors = blueprint.onError() == Blueprint.OnError.DEAD_LETTER;
            design.instances = blueprint.instances();
            design.rate = new InputThrottle.Rate(5, false);

            try {
                check(Simulation.of(design, "inject every fault at each call;stop app")
                        .verdict());
                return Optional.empty();
            } catch (Exception | AssertionError e) {
                return Optional.of(blueprint + "\n  " + keys + " keys, versions " + comparesVersions + "\n" + e);
            }
        }

        /** The next record of the key may be fed before a sample has seen this one. */
        private int upsert(int row, int written) {
            if (written >= fedRecords.getAsInt() - keys) {
                missedSamples.remove(written);
            }
            return comparesVersions ? Math.max(row, written) : written;
        }

        private void sample(SimulatedService.Surroundings world) {
            int fed = world.kafka().inputs.count();
            for (int newest = Math.max(0, fed - keys); newest < fed; newest++) {
                boolean isDeadLetter = facts.containsKey(newest) && facts.get(newest).deadLetters > 0;
                if (isDeadLetter || world.output().rowsByKey.containsValue(newest)) {
                    missedSamples.remove(newest);
                } else {
                    missedSamples.merge(newest, 1, Integer::sum);
                }
            }
            world.state().clock.schedule(SAMPLE_INTERVAL, () -> sample(world));
        }

        private void check(Event verdict) {
            boolean hasStayedWrong =
                    missedSamples.values().stream().anyMatch(count -> count >= SAMPLES_OF_A_LASTING_ERROR);
            assertEquals(
                    hasStayedWrong ? "fail" : "pass",
                    verdict.text("verdict"),
                    verdict.text("text") + verdict.list("causes"));

            boolean hasWorkers = blueprint.threads() == Blueprint.Threads.WORKERS;
            boolean keepsOrder = comparesVersions || (!hasWorkers && blueprint.instances() == 1);
            assertFalse(
                    hasStayedWrong && blueprint.isSafe() && keepsOrder,
                    "A safe design has failed: " + verdict.list("causes"));

            boolean reorders = hasWorkers && !comparesVersions && blueprint.timeoutMs() == 0;
            boolean loses =
                    blueprint.losesInTable() && (keys > SimulatedKafka.PARTITIONS || !blueprint.commitsHighest());
            assertTrue(
                    hasStayedWrong || !(reorders || loses), "The faults have missed an error that the design allows.");
        }
    }
}
