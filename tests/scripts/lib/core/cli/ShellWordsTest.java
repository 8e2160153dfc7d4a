package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShellWordsTest {
    @TempDir
    Path directory;

    private List<String> expand(byte[] content) throws Exception {
        return new ArgumentExpander().expand(List.of("@" + Files.write(directory.resolve("gate.args"), content)));
    }

    @DisabledOnOs(OS.WINDOWS)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--events build#12.jsonl --slo stall=5s # It's a comment.",
                "--name='a b'c\"d e\" '' \"\" 'a'#b",
                "'\\d+\\n' \"C:\\new\\table\" \"a\\\\b \\\"c\\\" \\$HOME\" '$HOME'",
                "a\\ b \\#c it\\'s 'it'\\''s' \\\\n \\$HOME",
                "a \\\n  b c\\\nd \"e\\\nf\" 'g\nh'",
                "$'it\\'s\\t\\\\n\\n' ^a$ \"b$\"c"
            })
    void aFileMeansWhatBashMakesOfIt(String text) throws Exception {
        Process bash = new ProcessBuilder("bash", "-c", "printf '%s\\0' " + text).start();
        String printed = new String(bash.getInputStream().readAllBytes(), UTF_8);
        List<String> expected =
                List.of(printed.substring(0, printed.length() - 1).split("\0", -1));

        assertEquals(expected, expand(text.getBytes(UTF_8)));
        assertEquals(expected, expand(("\ufeff" + text.replace("\n", "\r\n")).getBytes(UTF_16LE)));
    }

    @Test
    void windowsKeepsTheBackslashesOfAPath() {
        String text = "C:\\new\\ \\\\host\\share \\\r\n\"\\\\host\\my files\" D:\\\r\n\"a \\\"b\\\"\"";

        assertEquals(
                List.of("C:\\new\\", "\\\\host\\share", "\\\\host\\my files", "D:\\", "a \"b\""),
                ShellWords.splitFile(text, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
        it's --slo stall=5s | A quote isn't closed
        --events $build     | A file can't expand $
        --events "${BUILD}" | A file can't expand $
        --events `date`     | A file can't expand $
        --events C:\\new    | A shell would drop the backslash
        """)
    void refusesWhatAShellWouldChange(String line, String problem) {
        Exception refusal =
                assertThrows(IllegalArgumentException.class, () -> ShellWords.splitFile("--json\n" + line, false));

        assertTrue(refusal.getMessage().startsWith("line 2: " + problem), refusal.getMessage());
    }

    @Test
    void refusesUtf16WithoutAByteOrderMark() {
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> expand("--json".getBytes(UTF_16LE)));

        assertTrue(refusal.getMessage().contains("Save the file as UTF-8"), refusal.getMessage());
    }

    @Test
    void readsAVeryLongWord() throws Exception {
        String word = "a".repeat(200_000);

        assertEquals(List.of(word, word), expand((word + " \"" + word + "\"").getBytes(UTF_8)));
    }
}
