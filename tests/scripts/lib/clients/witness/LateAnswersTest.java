package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.clients.witness.ModelledCluster.*;

/**
 * Tests what is said of conversations in which an answer is late, lost, or passes after another. Clients are numbered
 * as in ModelledCluster; each asks one thing at a time.
 */
class LateAnswersTest {
    private static final int ONE = 1;
    private static final int T1 = 6;
    private static final int T2 = 7;
    private static final int G1 = 8;
    private static final int G2 = 9;
    /** Draws that nothing happens but what is asked; that the answer decides nothing; that no follower fetches. */
    private static final int PLAIN = 1;

    private static final int UNSURE = 7;
    private static final int UNREPLICATED = 4;

    @TempDir
    Path folder;

    private ModelledCluster cluster;

    private void begin(boolean isLatest) throws Exception {
        cluster = new ModelledCluster(
                folder.resolve("ledger"), new Setup(false, isLatest, false, false), (who, what) -> {});
    }

    @BeforeEach
    void begin() throws Exception {
        begin(false);
    }

    private void step(Act act, int client, int n) {
        cluster.run(new Step(act, client, 0, n));
    }

    /** A client asks something, and hears the answer. */
    private void done(Act act, int client) {
        step(act, client, PLAIN);
        step(Act.HANDLE, client, PLAIN);
        step(Act.ANSWER, client, 0);
    }

    /** A client asks something, and has no answer yet. */
    private void asked(Act act, int client, int n) {
        step(act, client, PLAIN);
        step(Act.HANDLE, client, n);
    }

    /** Returns the verdicts, each with what was found. */
    private List<String> judged() throws Exception {
        return cluster.judge().stream()
                .map(said -> said.what() + " " + said.verdict() + " " + said.counts())
                .toList();
    }

    @Test
    void aCommitIsNotAbortedBecauseAnotherTakesOverBeforeItsAnswer() throws Exception {
        done(Act.BEGIN, T1);
        done(Act.SEND, T1);
        asked(Act.END, T1, PLAIN);
        done(Act.BEGIN, T2);
        step(Act.ANSWER, T1, 0);
        assertEquals(List.of("a pass {}"), judged());
    }

    @Test
    void aBeginningWhoseAnswerIsLateEndsNoLaterTransaction() throws Exception {
        asked(Act.BEGIN, T1, PLAIN);
        done(Act.BEGIN, T2);
        done(Act.SEND, T2);
        step(Act.ANSWER, T1, 0);
        done(Act.END, T2);
        assertEquals(List.of("a pass {}"), judged());
    }

    /** Another member is told the offset before the first hears an answer, or the answer decides nothing. */
    @Test
    void aCommitMayBeStoredWhateverIsAnswered() throws Exception {
        for (int answer : new int[] {PLAIN, UNSURE}) {
            begin();
            done(Act.ASSIGN, G1);
            done(Act.FETCH, G1);
            step(Act.SKIP, G1, 0);
            asked(Act.COMMIT, G1, answer);
            if (answer == UNSURE) {
                step(Act.ANSWER, G1, 0);
            }
            done(Act.ASSIGN, G2);
            assertEquals(List.of("g a fail {SKIPPED=1}"), judged());
        }
    }

    @Test
    void aGroupWhoseOnlyCommitHasNoAnswerIsIncomplete() throws Exception {
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        step(Act.SKIP, G1, 0);
        asked(Act.COMMIT, G1, PLAIN);
        assertEquals(List.of("g a incomplete {}"), judged());
    }

    /** A member and an operator both ask for the offset that the group is told then; neither has a clear answer. */
    @Test
    void whereItIsNotKnownWhoSetAnOffsetNobodyIsAccused() throws Exception {
        begin(true);
        done(Act.FETCH, G1);
        step(Act.COMMIT, G1, PLAIN);
        step(Act.RESET, G1, 0);
        step(Act.RESET, G1, 16 + UNSURE);
        step(Act.FETCH, G1, PLAIN);
        done(Act.FETCH, G2);
        assertEquals(List.of("g a incomplete {}"), judged());
    }

    /** The group skips a record, and its commit may be stored; then an operator sets the same offset. */
    @Test
    void anOperatorHidesNoCommitThatMayBeStored() throws Exception {
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        step(Act.SKIP, G1, 0);
        asked(Act.COMMIT, G1, UNSURE);
        step(Act.ANSWER, G1, 0);
        step(Act.RESET, G1, 4);
        assertEquals(List.of("g a incomplete {}"), judged());
    }

    @Test
    void anOffsetOfATransactionWhoseEndIsUnknownMayBeStored() throws Exception {
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        step(Act.SKIP, G1, 0);
        done(Act.BEGIN, T1);
        done(Act.SEND, T1);
        cluster.run(new Step(Act.COMMIT_IN_TRANSACTION, T1, 0, 0)); // for the first consumer
        step(Act.HANDLE, T1, PLAIN);
        step(Act.ANSWER, T1, 0);
        asked(Act.END, T1, PLAIN);
        assertEquals(List.of("a incomplete {}", "g a incomplete {}"), judged());
    }

    @Test
    void aGroupSkipsNothingOfATopicThatIsMadeAgain() throws Exception {
        begin(true);
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        done(Act.COMMIT, G1);
        step(Act.MAKE_AGAIN, G1, 0);
        done(Act.SEND, ONE);
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        done(Act.SEND, ONE);
        done(Act.FETCH, G1);
        done(Act.COMMIT, G1);
        assertEquals(List.of("a pass {}", "g a pass {}"), judged());
    }

    /** The first copy is there; the leader fails with the second, which was acknowledged. */
    @Test
    void oneOfTwoCopiesIsEnough() throws Exception {
        for (boolean isNoticed : new boolean[] {true, false}) {
            begin();
            asked(Act.SEND, ONE, PLAIN);
            step(Act.LEAVE, ONE, isNoticed ? 0 : 1);
            step(Act.RETRY, ONE, 0);
            step(Act.HANDLE, ONE, UNREPLICATED);
            step(Act.ANSWER, ONE, 0);
            step(Act.FAIL_OVER, ONE, 0);
            assertEquals(List.of("a pass {}"), judged());
        }
    }

    @Test
    void whatIsWrittenToANewPartitionBeforeTheGroupNoticesItIsSkipped() throws Exception {
        begin(true);
        done(Act.ASSIGN, G1);
        done(Act.FETCH, G1);
        step(Act.GROW, G1, 0);
        for (int client : new int[] {ONE, G1}) {
            cluster.run(new Step(client == ONE ? Act.SEND : Act.ASSIGN, client, 4, PLAIN));
            step(Act.HANDLE, client, PLAIN);
            step(Act.ANSWER, client, 0);
        }
        cluster.run(new Step(Act.FETCH, G1, 4, PLAIN));
        assertEquals(List.of("a pass {}", "g a fail {SKIPPED=2}"), judged());
    }

    /** The first copy went unanswered, and was deleted; the second one is lost with its leader. */
    @Test
    void aCopyThatAProgramMayHaveDeletedProvesNothing() throws Exception {
        asked(Act.SEND, ONE, PLAIN);
        step(Act.LEAVE, ONE, 0);
        step(Act.DELETE, ONE, 4);
        step(Act.RETRY, ONE, 0);
        step(Act.HANDLE, ONE, UNREPLICATED);
        step(Act.ANSWER, ONE, 0);
        step(Act.FAIL_OVER, ONE, 0);
        assertEquals(List.of("a incomplete {EXPIRED=1}"), judged());
    }

    @Test
    void whatAProgramDeletesItselfIsNotExpired() throws Exception {
        done(Act.SEND, ONE);
        step(Act.DELETE, ONE, 4);
        assertEquals(List.of("a pass {}"), judged());
    }
}
