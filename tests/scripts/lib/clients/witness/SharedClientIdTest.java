package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.clients.witness.ScriptedProgram.NO_OFFSET;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.clients.witness.ScriptedProgram.Reader;

/** Tests that the group billing isn't credited with the fetches of other consumers. */
class SharedClientIdTest {
    private ScriptedProgram program;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        program = new ScriptedProgram(directory);
    }

    private void expect(String result) throws Exception {
        program.exit();
        var verdict = program.verdict("billing t");
        assertEquals(result, verdict.verdict(), verdict::toString);
        assertTrue(verdict.incomplete().stream().allMatch(doubt -> doubt.contains("client.id")), verdict::toString);
    }

    @ParameterizedTest
    @CsvSource({"0, pass", "50, incomplete"})
    void groupsThatRunInTurn(int start, String result) throws Exception {
        program.join("app", "audit", 0).read(0, 100).commit(100);
        program.join("app", "billing", 0).read(start, 100).commit(100);

        expect(result);
    }

    @ParameterizedTest
    @CsvSource({"0, 20, pass", "0, 50, incomplete", "-1, 20, pass", "-1, 50, incomplete"})
    void groupsThatRunAtOnce(long committed, int next, String result) throws Exception {
        Reader audit = program.join("app", "audit", committed);
        Reader billing = program.join("app", "billing", committed);
        audit.read(0, 50);
        billing.read(0, 20).read(next, 100).commit(100);
        audit.commit(50);

        expect(result);
    }

    @ParameterizedTest
    @CsvSource({"0, pass", "50, incomplete"})
    void anotherGroupThatReadsTwiceAndNeverCommits(int start, String result) throws Exception {
        Reader billing = program.join("app", "billing", 0);
        program.join("app", "audit", 0).read(0, 100).read(0, 100);
        billing.read(start, 100).commit(100);

        expect(result);
    }

    @Test
    void aGroupMayGoBack() throws Exception {
        Reader billing = program.join("app", "billing", 0);
        program.join("app", "audit", 0).read(0, 100).commit(100);
        billing.read(0, 100).read(50, 100).commit(100);

        expect("pass");
    }

    @ParameterizedTest
    @ValueSource(longs = {70, NO_OFFSET})
    void anotherGroupMayStartElsewhere(long committed) throws Exception {
        Reader billing = program.join("app", "billing", 0).read(0, 100);
        program.join("app", "audit", committed).read(70, 100).commit(100);
        billing.commit(100);

        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({"app, 0, pass", "app, 50, incomplete", "cache, 0, pass", "cache, 50, incomplete"})
    void aConsumerWithoutAGroupThatReadsFirst(String clientId, int start, String result) throws Exception {
        program.assign(clientId).read(0, 50);
        program.join("app", "billing", 0).read(start, 100).commit(100);

        expect(result);
    }

    @ParameterizedTest
    @CsvSource({"0, pass", "50, incomplete"})
    void aConsumerWithoutAGroupThatReadsAtTheSameTime(int start, String result) throws Exception {
        Reader billing = program.join("app", "billing", 0);
        program.assign("app").read(0, 100);
        billing.read(start, 100).commit(100);

        expect(result);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, pass", "0, 50, incomplete", "20, 50, incomplete"})
    void aConsumerWithoutAGroupThatStopsWhereTheGroupContinues(int read, int next, String result) throws Exception {
        Reader billing = program.join("app", "billing", 0);
        program.assign("app").read(0, 50);
        if (read > 0) {
            billing.read(0, read);
        }
        billing.read(next, 100).commit(100);

        expect(result);
    }

    @Test
    void aConsumerMayReconnect() throws Exception {
        program.join("app", "billing", 0).read(0, 50).reconnect().read(50, 100).commit(100);

        expect("pass");
    }

    @Test
    void aLoneConsumerMayAskTheNewLeaderForRecordsThatItHadFetchedAhead() throws Exception {
        Reader reader = program.join("app", "billing", 0).read(0, 40).commit(20).read(40, 60);
        reader.followLeader().read(50, 100).commit(100);

        expect("pass");
    }

    @Test
    void aLoneConsumerMayRepeatItsFetchAfterATimeout() throws Exception {
        Reader reader = program.join("app", "billing", 0).read(0, 40).read(40, 60);
        reader.reconnect().read(40, 100).commit(100);

        expect("pass");
    }

    @Test
    void instancesOfOneGroupMayShareAClientId() throws Exception {
        program.join("app", "billing", 0).read(0, 60).commit(30);
        program.join("app", "billing", 30).read(30, 80);

        // This instance keeps its offset in a database.
        program.join("app", "billing", 30).read(70, 100).commit(100);

        expect("pass");
    }

    @Test
    void aGroupThatReadsOtherTopicsHasNoEffect() throws Exception {
        program.join("app", "audit", NO_OFFSET);
        program.join("app", "billing", NO_OFFSET).read(0, 100).commit(100);

        expect("pass");
    }
}
