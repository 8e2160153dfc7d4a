package support;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.BindException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrongVerdictsTest {
    private static boolean isFinal(Executable assertion) {
        return WrongVerdicts.mayExplain(assertThrows(AssertionError.class, assertion));
    }

    @ParameterizedTest
    @CsvSource({"0, 13, true", "13, 0, true", "14, 0, true", "0, 14, false", "0, 10, false", "48, 0, false"})
    void anExitCodeCanBeAWrongVerdict(int expected, int actual, boolean isWrong) {
        assertEquals(isWrong, isFinal(() -> new TestCluster.Run(actual, "", "").exits(expected)));
    }

    @Test
    void verdictsAreFoundInComparedValues() {
        assertTrue(isFinal(() -> assertEquals(List.of("pass", "fail"), List.of("pass", "pass"))));
        assertTrue(isFinal(() -> assertEquals("PASS: All arrived.", "FAIL: One is lost.")));
        assertFalse(isFinal(() -> assertEquals("pass", "incomplete")));
        assertFalse(isFinal(() -> assertEquals("PASS: 3 arrived.", "PASS: 4 arrived.")));
    }

    @ParameterizedTest
    @CsvSource({"FAIL: One is lost., true", "{verdict=fail}, true", "Writes fail. Pass --force., false"})
    void aConditionIsJudgedByItsMessage(String output, boolean isWrong) {
        assertEquals(isWrong, isFinal(() -> assertTrue(output.startsWith("PASS"), output)));
    }

    @Test
    void aWrappedAssertionCountsButAnotherExceptionDoesNot() {
        AssertionError wrong = assertThrows(AssertionError.class, () -> assertAll(() -> assertEquals(13, 0)));

        assertTrue(WrongVerdicts.mayExplain(new ExecutionException(wrong)));
        assertFalse(WrongVerdicts.mayExplain(new BindException("The port is in use. Pass --port-base.")));
    }
}
