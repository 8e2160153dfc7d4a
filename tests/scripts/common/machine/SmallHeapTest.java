package scripts.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** A file with an overlong line is a mistake, which no command may report as a lack of memory. */
@Tag("slow")
@Tag("processes")
class SmallHeapTest {
    private static final int LINE_CHARACTERS = 17 << 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        CheckDelivery | FILE | ''
        Outages | FILE | ''
        FindController | -b localhost:1 --command-config FILE | ''
        FindController | @FILE | ''
        CrashTest | --input a --output b --input-file FILE -- true | ''
        CrashTest | --input a --output b --input-file FILE -- true | [{"text":"
        """)
    void anOverlongLineIsAUsageError(String script, String arguments, String start) throws Exception {
        Path file = Files.writeString(directory.resolve("wrong.txt"), start + "x".repeat(LINE_CHARACTERS));

        TestCluster.Child command = TestCluster.child(
                Map.of("_JAVA_OPTIONS", "-Xmx64m"),
                Class.forName("scripts." + script),
                arguments.replace("FILE", file.toString()).split(" "));

        assertEquals(Cli.USAGE, command.awaitExit(), command.text());
        assertTrue(command.text().matches("(?s).*wrong.txt.*(16 MB|4 MB|too large).*"), command.text());
    }
}
