package scripts.lib.teaching.mystery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuestionTest {
    @ParameterizedTest
    @CsvSource({
        "23:59:59, true",
        "4:00:05, true",
        "at 2026-01-31T04:00:05.123Z, true",
        "24:00:05, false",
        "24:00:05 or 00:00:05, false",
        "104:00:05, false",
        "04:00:059, false",
        "04:60:05, false"
    })
    void acceptsOnlyRealTimesOfDay(String answer, boolean isValid) {
        assertEquals(isValid, Question.TIME.isValid(answer));
    }
}
