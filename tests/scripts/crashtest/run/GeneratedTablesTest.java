package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.TestOrder;

/** Crash-tests generated services that keep one row for each key, and compares the verdicts with their real tables. */
@Order(TestOrder.LONG)
class GeneratedTablesTest {
    private static final int MAX_SHOWN_FAILURES = 5;

    @Tag("nightly")
    @Tag("simulation")
    @Test
    void twoHundredTablesAgreeWithTheirOwnRows() {
        checkSeeds(200);
    }

    @Tag("simulation")
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            longs = {
                // A record from before the first fault becomes a dead letter.
                1_029,
                // An instance restarts during an inspection.
                2_438,
                // These lose only the records of a batch that come before its last one.
                1_659,
                4_330,
                // These lose the first record of a key, whose template has only updated rows so far.
                17_855,
                19_178
            })
    void rareDesignsAgreeWithTheirOwnRows(long seed) {
        assertEquals(Optional.empty(), new GeneratedTable(Blueprint.generate(seed)).findDisagreement());
    }

    @Tag("soak")
    @Tag("simulation")
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void tenThousandTablesAgreeWithTheirOwnRows() {
        checkSeeds(10_000);
    }

    private static void checkSeeds(int count) {
        List<String> failures = LongStream.iterate(0, seed -> seed + 1)
                .mapToObj(Blueprint::generate)
                .filter(Blueprint::hasSink)
                .limit(count)
                .flatMap(blueprint -> new GeneratedTable(blueprint).findDisagreement().stream())
                .limit(MAX_SHOWN_FAILURES)
                .toList();

        assertTrue(failures.isEmpty(), String.join("\n\n", failures));
    }
}
