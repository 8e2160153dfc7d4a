package scripts.crashtest.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.RunScript;
import scripts.crashtest.run.Families;
import scripts.lib.core.events.Event;

/** Compares a stored result with the one that its history leads to. */
class CrashTestModelTest {
    private static CrashResult judge(String script) {
        return ResultBuilder.from(Families.judge(RunScript.history("out", script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; out a / feed 1; out b | feed 1; out a / feed 1; out b | false
        feed 1; out a / feed 2; out b | feed 1; out a / feed 2; out b | false
        feed 1; out a / feed 1; out b | feed 1; out a / feed 1 | true
        feed 1; out a / feed 2; out b | feed 1; out a / feed 2 | true
        feed 1; out a / feed 1; out b | feed 1; out a / feed 1; out b; out b | true
        feed 1; out a / feed 1; out b / feed 1 | feed 1; out a / feed 1 / feed 1; out c | true
        """)
    void onlyAnotherVerdictOrFindingIsAnotherResult(String stored, String judged, boolean differs) {
        Map<String, Object> fields =
                new HashMap<>(ResultJson.write(judge(stored)).asMap());
        fields.put("type", "crash-test-verdict");
        fields.put("text", "An earlier wording.");
        CrashTestModel model = Families.newPage();
        model.accept(new Event(fields));

        assertEquals(
                differs ? Optional.of("An earlier wording.") : Optional.empty(), model.replaceResult(judge(judged)));
    }
}
