package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class InconclusiveTest {
    private final List<String> log = new ArrayList<>();

    @Test
    void aWrongAnswerIsNotAskedAgain() {
        assertThrows(AssertionError.class, () -> Inconclusive.askAndLog("health", () -> fail("wrong"), log::add));
        assertEquals(List.of(), log);
    }

    @Test
    void eachRepetitionIsLogged() throws Exception {
        Callable<String> question = () -> {
            if (log.isEmpty()) {
                throw new Inconclusive("too slow");
            }
            return "healthy";
        };

        assertEquals("healthy", Inconclusive.askAndLog("health", question, log::add));
        assertEquals(List.of(Inconclusive.MARK + "health (too slow)"), log);
    }

    @Test
    void aQuestionThatStaysInconclusiveFails() {
        Callable<String> question = () -> {
            throw new Inconclusive("too slow");
        };

        assertThrows(AssertionError.class, () -> Inconclusive.askAndLog("health", question, log::add));
        assertEquals(Inconclusive.MAX_REPETITIONS, log.size());
    }
}
