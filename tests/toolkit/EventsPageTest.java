package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the examples and the layout of docs/reference/events.md. */
class EventsPageTest {
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```json$(.*?)^```$");
    private static final int MAX_ROW_CHARACTERS = 300;

    static List<String> examples() throws IOException {
        return EXAMPLE.matcher(Files.readString(EventSchema.PAGE))
                .results()
                .map(example -> example.group(1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleHasTheDocumentedFields(String example) throws Exception {
        EventSchema.validate(JSON.std.mapFrom(example));
    }

    @Test
    void theRowsAreShort() throws IOException {
        List<String> longRows = Files.readAllLines(EventSchema.PAGE).stream()
                .filter(line -> line.length() > MAX_ROW_CHARACTERS)
                .toList();

        assertEquals(List.of(), longRows, "Give each of these events its own section.");
    }
}
