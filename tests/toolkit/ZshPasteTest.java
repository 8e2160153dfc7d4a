package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;
import support.Terminal;

/**
 * Checks that the manual's commands survive being pasted into an interactive zsh, the default shell of macOS. The
 * command reference contains the examples of every help text.
 */
class ZshPasteTest {
    /** These patterns find a shell block, the command in a transcript, and the examples in a help text. */
    private static final List<Pattern> COMMANDS = List.of(
            Pattern.compile("(?ms)^ *```(?:bash|sh|shell)\\n(.*?)^ *```"),
            Pattern.compile("(?m)^ *\\$ ((?:.*\\\\\\n)*.*)"),
            Pattern.compile("(?m)^Examples?:\\n((?: .*\\n)+)"));

    private static final Pattern LITERAL_TEXT =
            Pattern.compile("(?s)<< ?'?(\\w+)'?.*?\\n *\\1\\n|'[^']*'|\"(?:\\\\.|[^\"\\\\])*+\"|\\\\.|\\$\\?");

    /** Zsh rejects a wildcard that matches no file, and replaces a word that starts with an equals sign. */
    private static final Pattern EXPANDED_WORD = Pattern.compile("[*?]|\\[[^\\[ ]| =\\w");

    @TempDir
    Path directory;

    @Test
    void noCommandHasAWordThatOnlyZshExpands() throws Exception {
        assertEquals(
                List.of(),
                commands().stream().filter(ZshPasteTest::hasExpandedWord).toList());
    }

    @Test
    void anInteractiveZshReadsEveryCommandAsAScriptWould() throws Exception {
        List<String> commands = commands();

        List<String> inScript = parse(commands, "+i");

        assertEquals(
                commands.size(), inScript.stream().filter("pasted () {"::equals).count(), "Zsh rejects a command.");
        assertIterableEquals(inScript, parse(commands, "-i"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tool t # a comment", "# a comment\ntool", "tool \"done!now\""})
    void aCommentOrAReferenceToTheHistoryIsNoticed(String command) throws Exception {
        assertNotEquals(parse(List.of(command), "+i"), parse(List.of(command), "-i"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tool --include orders.*", "jq .nodes[0]", "tool /orders?id=1", "tool =value"})
    void anUnquotedPatternIsNoticed(String command) {
        assertTrue(hasExpandedWord(command));
    }

    private static boolean hasExpandedWord(String command) {
        return EXPANDED_WORD
                .matcher(LITERAL_TEXT.matcher(command).replaceAll("text"))
                .find();
    }

    private static List<String> commands() throws IOException {
        StringBuilder manual = new StringBuilder();
        for (String name : DocumentsTest.documents()) {
            manual.append(Files.readString(Repository.ROOT.resolve(name)));
        }

        List<String> commands = new ArrayList<>();
        for (Pattern kind : COMMANDS) {
            List<String> found =
                    kind.matcher(manual).results().map(match -> match.group(1)).toList();
            assertFalse(found.isEmpty(), "The manual has nothing that matches " + kind);
            commands.addAll(found);
        }
        return commands;
    }

    /** Makes each command the body of a function, so that nothing runs, and returns zsh's listing of the functions. */
    private List<String> parse(List<String> commands, String interactiveOption) throws Exception {
        assumeTrue(Terminal.has("zsh"), "zsh isn't installed.");

        // After a syntax error, zsh runs the rest of the function's body, so it must not find any program.
        StringBuilder input = new StringBuilder("PATH=/nonexistent; disable kill; setopt restricted\n");
        for (String command : commands) {
            input.append("pasted() {\n").append(command).append("\n}\nfunctions pasted; unfunction pasted\n");
        }

        Path listing = directory.resolve("listing");
        new ProcessBuilder("zsh", "--no-rcs", "--no-zle", "--no-monitor", "--no-prompt-cr", "-s", interactiveOption)
                .directory(directory.toFile())
                .redirectInput(
                        Files.writeString(directory.resolve("input"), input).toFile())
                .redirectOutput(listing.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        return Files.readAllLines(listing);
    }
}
