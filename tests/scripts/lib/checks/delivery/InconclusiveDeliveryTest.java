package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.ModelledTopic.Row;

/** Tests the conditions that separate an inconclusive delivery check from a pass or a failure. */
class InconclusiveDeliveryTest extends LedgerFixture {
    @ParameterizedTest
    @CsvSource({"compact, incomplete, EXPIRED", ", incomplete, EXPIRED", "delete, fail, LOST"})
    void aGapIsALossOnlyIfCompactionIsRuledOut(String cleanupPolicy, String result, String anomaly) throws Exception {
        load(client(1, "t", "all"), batch(1, 1, "'offset':0", "a"), end(1, 1));

        checker.begins(ModelledTopic.admin("t", cleanupPolicy), Map.of(), Map.of());
        checker.reached(0, 1);

        expect(result, anomaly, 1);
    }

    @Test
    void expiredAndUnseenRecordsDoNotCancelOut() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, "'offset':0", "a", "b"), end(1, 2));

        checker.expired(0, 0, 1);
        checker.reached(0, 1);

        expect("incomplete", "EXPIRED", 1, "UNSEEN", 1);
    }

    @Test
    void oneUnfinishedLedgerMeansThatMoreRecordsMayArrive() throws Exception {
        load(HEAD, ACK, end(1, 1));
        assertTrue(checker.producersEnded());

        load(HEAD.replace("'p'", "'q'"));
        assertFalse(checker.producersEnded());
    }

    @ParameterizedTest
    @CsvSource({"b, false, pass, 0", "a, false, incomplete, 1", "a, true, fail, 0"})
    void exactlyOnceIsInconclusiveOnlyForUnexplainedRepeats(
            String secondKey, boolean wasRedelivered, String result, long equal) throws Exception {
        load(
                with(client(1, "t", "all"), "'guarantee':'exactly-once'"),
                batch(1, 1, "'offset':0", "a", secondKey),
                end(1, 2));
        checker.hasRedeliveredInput = wasRedelivered;

        readKeys(checker, 0, "a", secondKey);

        assertEquals(List.of(result, equal), json(checker.verdict(), "verdict", "equal"));
    }

    @Test
    void aCommittedRetryOfAnAbortedRecordIsConsistent() throws Exception {
        ProducerLedger ledger = written(true);
        ledger.acknowledged(1, 0, 0, 0);
        ledger.indeterminate(1);

        readRows(checker, 0, new Row(0, "run/p/1", "value", false), new Row(0, "run/p/1", "value", true));

        expect("pass");
    }
}
