package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.clients.witness.ScriptedProgram.Reader;

/** Tests the verdict for a relay whose write for the input at offset 5 fails. */
class FailedRelayWritesTest {
    private static final Outcome REJECTED = Outcome.of(Errors.MESSAGE_TOO_LARGE.code(), -1);

    private ScriptedProgram program;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        program = new ScriptedProgram(directory);
    }

    private Reader readInput() {
        return program.join("app", "g", 0).read(0, 10);
    }

    /** @param keyPrefix is k if the output has the keys of the input */
    private void relay(String keyPrefix, Outcome failure) {
        for (int n = 0; n < 10; n++) {
            if (n == 5) {
                program.send("out", keyPrefix + n, "invoice " + n, failure);
            } else {
                program.store("out", keyPrefix + n, "invoice " + n);
            }
        }
    }

    private void expect(String result) throws Exception {
        program.exit();
        var verdict = program.verdict("out");
        assertEquals(result, verdict.verdict(), verdict::toString);
    }

    static Stream<Outcome> failures() {
        return Stream.of(
                REJECTED, Outcome.NO_RESPONSE, Outcome.ABORTED, Outcome.of(Errors.REQUEST_TIMED_OUT.code(), -1));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aCommitAfterAFailedWriteDoesNotPass(Outcome failure) throws Exception {
        Reader input = readInput();
        relay("k", failure);
        input.commit(10);

        expect("incomplete");
        assertTrue(program.verdict("out").incomplete().get(0).contains("although 1 write to out failed"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aRetryPasses(Outcome failure) throws Exception {
        Reader input = readInput();
        relay("k", failure);
        program.store("out", "k5", "invoice 5");
        input.commit(10);

        expect("pass");
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "unrelated"})
    void aCommitBeforeTheFailedWriteDoesNotPass(String keyPrefix) throws Exception {
        readInput().commit(10);
        relay(keyPrefix, REJECTED);

        expect("incomplete");
    }

    @ParameterizedTest
    @CsvSource({"k, 0, pass", "k, 5, pass", "k, 6, incomplete", "unrelated, 0, pass", "unrelated, 6, incomplete"})
    void aRelayMayStopBeforeTheFailedRecord(String keyPrefix, long commit, String result) throws Exception {
        Reader input = readInput();
        relay(keyPrefix, REJECTED);
        input.commit(commit);

        expect(result);
    }

    @ParameterizedTest
    @CsvSource({"k5, invoice 5, pass", "k5, too large, pass", "error, invoice 5, pass", "total, 10, incomplete"})
    void aDeadLetterNeedsTheKeyOrTheValue(String key, String value, String result) throws Exception {
        Reader input = readInput();
        relay("k", REJECTED);
        program.store("dead-letters", "unparsable", "?");
        program.store("dead-letters", key, value);
        input.commit(10);

        expect(result);
    }

    @Test
    void aSecondOutputIsNotADeadLetterTopic() throws Exception {
        Reader input = readInput();
        relay("k", REJECTED);
        for (int n = 0; n < 10; n++) {
            program.store("audit", "k" + n, "invoice " + n);
        }
        input.commit(10);

        expect("incomplete");
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "unrelated"})
    void anAbortedTransactionMayBeRepeatedWithOtherValues(String keyPrefix) throws Exception {
        Reader input = readInput();
        program.send("out", keyPrefix + 5, "invoice 5 at noon", Outcome.ABORTED);
        input.read(0, 10);
        program.store("out", keyPrefix + 5, "invoice 5 after noon");
        input.commit(10);

        expect("pass");
    }

    @Test
    void aRestartBehindTheFailedRecordDoesNotExcuseIt() throws Exception {
        readInput().commit(6);
        relay("k", REJECTED);
        program.join("app", "g", 6).read(6, 10).commit(10);

        expect("incomplete");
    }

    @Test
    void aProducerWithoutInputPasses() throws Exception {
        relay("k", REJECTED);

        expect("pass");
    }

    @Test
    void aWriteBeforeAnyInputPasses() throws Exception {
        relay("k", REJECTED);
        readInput().commit(10);

        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({"true, pass", "false, incomplete"})
    void checksTheLedgerOfAnEarlierRelease(boolean hasDeadLetter, String result) throws Exception {
        Reader input = readInput();
        relay("k", REJECTED);
        if (hasDeadLetter) {
            program.store("dead-letters", "k5", "invoice 5");
        }
        input.commit(10);
        program.exit();

        program.makeLedgerOld();

        assertEquals(result, program.verdict("out").verdict());
    }
}
