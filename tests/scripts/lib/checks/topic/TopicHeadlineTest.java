package scripts.lib.checks.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.ShortVerdict;
import scripts.lib.checks.verdict.Verdict;

/** Tests what check-topic shows on a terminal. */
class TopicHeadlineTest {
    @Test
    void passMentionsTheRecordsThatCouldNotBeChecked() {
        Findings<TopicVerdict.Finding> findings = new Findings<>(EnumSet.allOf(TopicVerdict.Finding.class));
        TopicVerdict verdict = new TopicVerdict(
                new Verdict.Outcome<>(Result.PASS, findings, Set.of(), List.of(), false),
                "orders",
                new TopicVerdict.Counts(1200, 1199, 0, 5, 0),
                false);

        assertEquals(
                List.of(
                        "The check found no sequence number in 1 record.",
                        "The check skipped 5 records in aborted or open transactions."),
                ShortVerdict.of(verdict).text(79).lines().limit(2).toList());
        assertTrue(ShortVerdict.of(verdict)
                .text(79)
                .endsWith("\nPASS: the check found no violation in orders (1,200 records)."));
    }
}
