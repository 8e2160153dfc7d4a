package scripts.crashtest.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.crashtest.checks.Differences.Kind;
import scripts.crashtest.history.Compare;
import scripts.lib.core.util.Guarantee;

class ResultTextsTest {
    @Test
    void aProgressLineNamesOnlyTheKnownFigures() {
        assertEquals(
                "lost 2, duplicated 0, recovery 5.2 s, slow",
                describe(Map.of(Kind.LOST, 2L, Kind.DUPLICATED, 0L), Optional.of(5200L), "slow"));
        assertEquals("done", describe(Map.of(), Optional.empty(), ""));
    }

    private static String describe(Map<Kind, Long> counts, Optional<Long> recoveryMs, String note) {
        var times = new CrashResult.Times(Instant.EPOCH, List.of(), Optional.of(Instant.EPOCH), recoveryMs);
        var row = new CrashResult.Row(
                "Crash", Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(times), counts, note);
        return ResultTexts.describe(row, new CrashResult.Rules(Compare.IDS, Guarantee.AT_LEAST_ONCE, false));
    }
}
