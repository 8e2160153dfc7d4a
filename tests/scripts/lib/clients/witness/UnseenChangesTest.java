package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;

/** A group can skip records because of a change to its offsets or to the log that doesn't pass through the proxy. */
class UnseenChangesTest {
    private ScriptedProgram program;
    private ScriptedProgram.Reader reader;

    @BeforeEach
    void readHalfOfTheInput(@TempDir Path directory) throws Exception {
        program = new ScriptedProgram(directory);
        reader = program.join("app", "g", 0).read(0, 50).commit(40);
    }

    private void assertVerdict(String expected, String reason) throws Exception {
        program.exit();
        VerdictSummary verdict = program.verdict("g t");

        assertEquals(expected, verdict.verdict(), verdict.toString());
        assertTrue(expected.equals("pass") || verdict.incomplete().toString().contains(reason), verdict.toString());
    }

    @ParameterizedTest
    @CsvSource({"0, pass", "40, pass", "50, pass", "51, incomplete"})
    void theGroupResumesAfterAReset(int offset, String expected) throws Exception {
        program.join("app", "g", offset).read(offset, 100).commit(100);

        assertVerdict(expected, "bypassed the proxy moved the group past offset 50");
    }

    @ParameterizedTest
    @CsvSource({"40, pass", "50, pass", "100, incomplete"})
    void theLastCommitBypassesTheProxy(int offset, String expected) throws Exception {
        program.commitWithoutProxy(offset);

        assertVerdict(expected, "bypassed the proxy moved the group past offset 50");
    }

    @ParameterizedTest
    @CsvSource({"50, pass", "49, incomplete", "0, incomplete"})
    void theGroupContinuesAfterAnElection(int keptRecords, String expected) throws Exception {
        program.electLeader(keptRecords, 100);
        reader.read(50, 100).commit(100);

        assertVerdict(expected, "reuse their offsets");
    }

    @ParameterizedTest
    @CsvSource({"40, 40, pass", "40, 100, pass", "30, 30, incomplete", "30, 100, incomplete"})
    void theLogIsTruncatedAfterTheLastRead(int keptRecords, int endOffset, String expected) throws Exception {
        program.electLeader(keptRecords, endOffset);

        assertVerdict(expected, "reuse their offsets");
    }

    @Test
    void anotherGroupsOffsetsMayMove() throws Exception {
        program.join("monitor", "other", 10);
        program.join("monitor", "other", 90);

        assertVerdict("pass", "");
        assertEquals(1, program.verdicts().size());
    }
}
