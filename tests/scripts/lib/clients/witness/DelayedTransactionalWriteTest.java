package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;

/** The first transaction's write of "a" gets no response. The next transaction's write is the log's last record. */
class DelayedTransactionalWriteTest {
    @ParameterizedTest
    @CsvSource({
        "ABORTED,   COMMITTED, b,   0, pass",
        "ABORTED,   COMMITTED, a b, 1, fail",
        "ABORTED,   COMMITTED, a,   0, pass",
        "ABORTED,   COMMITTED, a a, 1, fail",
        "COMMITTED, COMMITTED, a b, 0, pass",
        "ABORTED,   OPEN,      a,   0, incomplete"
    })
    void aWriteOfAnAbortedTransactionMustStayInvisible(
            Transaction.State first,
            Transaction.State second,
            String visibleKeys,
            long abortedReads,
            String expected,
            @TempDir Path directory)
            throws Exception {
        String[] keys = visibleKeys.split(" ");
        int lastOffset = keys.length - 1;
        ScriptedProgram program = new ScriptedProgram(directory);
        program.transact("out", "a", Outcome.NO_RESPONSE, first);
        program.transact("out", keys[lastOffset], Outcome.of(Errors.NONE.code(), lastOffset), second);
        program.appendVisible("out", keys);
        program.exit();

        VerdictSummary verdict = program.verdict("out");

        assertEquals(expected, verdict.verdict(), verdict.toString());
        assertEquals(abortedReads, verdict.count("ABORTED_READ"));
    }
}
