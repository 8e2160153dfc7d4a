package toolkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;

/** Checks that a reader finds the call to Kafka that the header of a standalone script names. */
class EssentialCallTest {
    @ParameterizedTest
    @ValueSource(strings = {"CreateTopic", "PerfTest", "FindController", "KillNode", "WatchIsr", "ResilientProducer"})
    void theScriptMakesTheCallThatItsHeaderNames(String script) throws Exception {
        String source = Files.readString(Repository.ROOT.resolve("scripts/" + script + ".java"));
        Matcher header =
                Pattern.compile("essential call is[\\s*]+\\{@code ([\\w.]+\\()").matcher(source);
        assertTrue(header.find(), "The header names no essential call.");

        String withoutComments = source.replaceAll("(?m)^ *(/?\\*|//).*", "");
        assertTrue(withoutComments.contains(header.group(1)), header.group(1));
    }
}
