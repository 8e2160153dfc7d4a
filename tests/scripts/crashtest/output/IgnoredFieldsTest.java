package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredFieldsTest {
    private static String withoutTime(String value) {
        return new String(new IgnoredFields(List.of("time")).removeFrom(value.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"a":0.0} | {"a":-0.0}
        {"a":0} | {"a":-0}
        {"a":1,"a":3} | {"a":2,"a":3}
        {"a":"\u00fe"} | {"a":"\u00ff"}
        {"a":"\\ud800"} | {"a":"\\ud801"}
        {"a":1}] x | {"a":1}] y
        {"a":null} | {}
        {"a":1e9999999999} | {"a":2e9999999999}
        """)
    void differentValuesStayDifferent(String first, String second) {
        assertNotEquals(withoutTime(first), withoutTime(second));
    }

    @Test
    void anIgnoredFieldMayHaveAnyValue() {
        assertEquals("[{\"a\":\"b\"},[]]", withoutTime(" [{\"time\": {\"x\": [1]}, \"a\": \"\\u0062\"}, []] "));
    }
}
