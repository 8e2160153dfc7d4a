package scripts.crashtest.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;
import scripts.CrashTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ShellWords;
import support.Repository;

class ArgumentFilesTest {
    @TempDir
    Path directory;

    private static List<String> expand(String... arguments) {
        return ArgumentFiles.expand(List.of(arguments), CommandSpec.forAnnotatedObject(new CrashTest()));
    }

    private String file(byte[] content) throws IOException {
        return "@" + Files.write(directory.resolve("shop.args"), content);
    }

    @Test
    void aCommentMayFollowAClosingQuote() throws IOException {
        byte[] text = "--input 'orders'# the topic\n--keep".getBytes(StandardCharsets.UTF_8);

        assertEquals(List.of("--input", "orders", "--keep"), expand(file(text)));
    }

    @Test
    void readsTheSameArgumentsHoweverTheFileWasSaved() throws IOException {
        String text = """
            # It's a comment.
            --input orders \\
            --input-value '{"a":"#+%\u00e9 {id}"}'  # So is this.
            --id-in-value '(\\d+)'
            -- java @%s
            """.replace("%s", directory.resolve("shop.args").toString());
        List<String> expected = List.of(
                "--input",
                "orders",
                "--input-value",
                "{\"a\":\"#+%\u00e9 {id}\"}",
                "--id-in-value",
                "(\\d+)",
                "--keep",
                "--",
                "java",
                "@" + directory.resolve("shop.args"));

        for (byte[] saved : List.of(
                text.getBytes(UTF_8),
                ("\ufeff" + text.replace("\n", "\r\n")).getBytes(UTF_8),
                text.getBytes(StandardCharsets.UTF_16))) {
            assertEquals(expected, expand(file(saved), "--keep"));
        }
    }

    @Test
    void aHashOrAQuoteInsideAWordMeansWhatItDoesInAShell() throws IOException {
        String file = file("--input-file 'orders'#2.txt -- java -Dpassword=ab#cd -Dname='a b'".getBytes(UTF_8));

        assertEquals(
                List.of("--input-file", "orders#2.txt", "--", "java", "-Dpassword=ab#cd", "-Dname=a b"), expand(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash-test.args", "crash-test.args.before-1"})
    void theFileOfAnEarlierRunKeepsItsMeaning(String name) throws IOException {
        storeHistoryOf("b3b9fad/crash-test-points");
        Path file = Files.writeString(directory.resolve(name), """
            # Each key is an ID, as text. For a binary key, use {id.int} or:
            # --input-key 'it\\'s'
            --id-in-value '(\\\\d+)'
            -- app 'it\\'s "#1"\\t\\n' '' Outer$Inner a;b `c` 'C:\\\\new'
            """);

        assertEquals(
                List.of(
                        "--id-in-value",
                        "(\\d+)",
                        "--",
                        "app",
                        "it's \"#1\"\t\n",
                        "",
                        "Outer$Inner",
                        "a;b",
                        "`c`",
                        "C:\\new"),
                expand("@" + file));
    }

    @ParameterizedTest
    @CsvSource({", 0", "b6def437/discovery, 0", "b3b9fad/crash-test-points, 3600"})
    void aFileThatAUserWroteOrEditedIsNeverReadByTheEarlierRules(String run, int secondsAgo) throws IOException {
        if (run != null) {
            Files.setLastModifiedTime(
                    storeHistoryOf(run), FileTime.from(Instant.now().minusSeconds(secondsAgo)));
        }
        Path file = Files.writeString(directory.resolve("crash-test.args"), "--input-value '\"27\\\" monitor\"'");

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> expand("@" + file));

        assertTrue(refusal.getMessage().contains("a backslash in single quotes"), refusal.getMessage());
    }

    private Path storeHistoryOf(String releasedRun) throws IOException {
        Path history = Repository.ROOT.resolve("tests/released/" + releasedRun + "/history.jsonl");
        return Files.copy(history, directory.resolve("history.jsonl"));
    }

    @Test
    void theFileThatTheLatestReleaseStoredKeepsItsMeaning() {
        Path file = Repository.ROOT.resolve("tests/released/b6def437/discovery/crash-test.args");

        assertEquals(
                List.of("--input orders --output invoices -- ID_PATTERN=(\\d+)$ NOTE=it's jbang Invoicer.java"
                        .split(" ")),
                expand("@" + file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\d+", "C:\\new", "\\\\", "it's", "$HOME", "$", "`id`", "a\r\nb", "#", "", "a;b"})
    void aWrittenArgumentIsReadBackUnderAnyName(String argument) throws IOException {
        for (String name : List.of("crash-test.args", "shop.args")) {
            Path file = Files.writeString(directory.resolve(name), "-- app " + ShellWords.quoteForFile(argument));

            assertEquals(List.of("--", "app", argument), expand("@" + file));
        }
    }

    @Test
    void leavesValuesAndTheApplicationsArgumentsAlone() throws IOException {
        String file = file("--keep -- old".getBytes(UTF_8));

        assertEquals(List.of("--input-value", file, "java", file), expand("--input-value", file, "java", file));
        assertEquals(List.of("--keep", "--", "new", file), expand(file, "--", "new", file));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --rate 5 --keep                      | --keep --rate=9      | --rate=9 --keep
        --dependency a=h:1 --dependency b=h:2 | --dependency a=h:3  | --dependency a=h:3 --dependency b=h:2
        --input in --input-value x           | --input-value y      | --input in --input-value y
        --input-header a:1 --input-header b:2 | --input-header b:3  | --input-header a:1 --input-header b:3
        --output out                         | --output out         | --output out
        --setup --rate --rate 1              | --rate 2             | --setup --rate --rate 2
        """)
    void theCommandLineOverridesTheFileInAnyOrder(String stored, String typed, String expected) throws IOException {
        String file = file(stored.getBytes(UTF_8));

        assertEquals(expected, String.join(" ", expand((typed + " " + file).split(" "))));
        assertEquals(expected, String.join(" ", expand((file + " " + typed).split(" "))));
    }

    @Test
    void aStrayWordDoesNotHideTheOptionsAfterIt() throws IOException {
        String file = file("--output out dead --guarantee exactly-once".getBytes(UTF_8));

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> expand(file, "--", "app"));

        assertTrue(refusal.getMessage().startsWith("'dead' in "), refusal.getMessage());
    }

    @Test
    void aCommandInASecondFileDoesNotHideAStrayWord() throws IOException {
        String first = file("--output out dead --guarantee exactly-once".getBytes(UTF_8));
        Path second = Files.writeString(Path.of(first.substring(1)).resolveSibling("second.args"), "-- app");

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> expand(first, "@" + second));

        assertTrue(refusal.getMessage().startsWith("'dead' in "), refusal.getMessage());
    }

    @Test
    void theSpellingForAnInstalledJBangWorksWithoutIt() throws IOException {
        String file = file("--input a".getBytes(UTF_8));

        assertEquals(List.of("--input", "a"), expand("@" + file));
    }

    @Test
    void oneOfSeveralInputsKeepsItsOwnOptions() throws IOException {
        String file = file("--input a --input b".getBytes(UTF_8));

        assertEquals(
                "--input b --input-value x --input a --input b",
                String.join(" ", expand("--input", "b", "--input-value", "x", file)));
    }

    @Test
    void aFurtherOutputOrInputIsAdded() throws IOException {
        String stored = "--input in --input-value x --output out";
        String typed = "--output dead --input more --input-value y";

        assertEquals(
                stored + " " + typed,
                String.join(" ", expand((file(stored.getBytes(UTF_8)) + " " + typed).split(" "))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        --id-in-value '(\\\\d+)' | For that meaning, write $'...'
        --input-value 'it\\'s' | For that meaning, write $'...'
        -- java -Dpassword=$PASSWORD -jar app.jar | A file can't expand $
        --setup 'psql | A quote isn't closed
        """)
    void refusesALineWhoseMeaningIsInDoubt(String line, String message) {
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> expand(file(line.getBytes(UTF_8))));

        assertTrue(refusal.getMessage().contains("line 1: "), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
    }
}
