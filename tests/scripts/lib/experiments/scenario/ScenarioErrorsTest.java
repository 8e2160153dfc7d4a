package scripts.lib.experiments.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CrashTest;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** A command reports every error of a scenario file at once, but no error that only follows from another. */
class ScenarioErrorsTest {
    private static final Pattern LINE_NUMBER = Pattern.compile("(?m)^\\S+, line (\\d+): ");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        kil 1;kill 7;wait 5 minutes;crash app;kill leader:typo-0   | 1 2 3 4 5
        kill nobody as victim;start victim;await nothing           | 1 3
        repeat often;kill node;start node;end;probe now            | 1 5
        repeat 2;repeat 3;kill 1;end;end                           | 2
        repeat 3;kill 9                                            | 1 2
        repeat 2;end;kill 1                                        | 2
        step One;kil 1;step Two                                    | 2 3
        transaction write 8;transaction commit                     | 1
        set nodes 3;set brokers 3;kill x                           | 2 3
        set nodes five;kill 5                                      | 1
        prboe;expect probe create topic ok                         | 1
        repaet 2;kill 1;end                                        | 1
        """)
    void labListsEachInvalidLineOnce(String scenario, String lines) throws IOException {
        assertEquals(lines, invalidLines(lab(scenario)));
    }

    @Test
    void crashTestAlsoListsStepsThatDoNotFitItsOptions() throws IOException {
        String file = write("crsh app;down db for 1s;probe;crash app 2;kill 9");

        TestCluster.Run run =
                TestCluster.run(CrashTest::run, "--input", "a", "--output", "b", "--scenario", file, "--", "true");

        assertEquals("1 2 3 4 5", invalidLines(run.exits(Cli.USAGE)));
    }

    @Test
    void aUsedDirectoryDoesNotHideTheErrors() throws IOException {
        Files.createFile(directory.resolve("run"));

        assertEquals("1 2", invalidLines(lab("kil 1;await nothing")));
    }

    @Test
    void aFileThatIsNotAScenarioDoesNotFloodTheTerminal() throws IOException {
        List<String> lines = lab("hello;".repeat(30)).err().lines().toList();

        assertEquals(21, lines.size());
        assertEquals(
                1,
                lines.stream().filter(line -> line.contains("Valid keywords")).count());
        assertTrue(lines.get(20).endsWith(" has 30 errors. Only the first 20 are shown."), lines.get(20));
    }

    private TestCluster.Run lab(String scenario) throws IOException {
        return TestCluster.run(
                        Lab::run,
                        "--runtime=embedded",
                        "--records=10",
                        "--scenario=" + write(scenario),
                        "--out=" + directory.resolve("run"),
                        "--data-dir=" + directory.resolve("cluster"))
                .exits(Cli.USAGE);
    }

    private String write(String scenario) throws IOException {
        return Files.writeString(directory.resolve("scenario.txt"), scenario.replace(';', '\n'))
                .toString();
    }

    private static String invalidLines(TestCluster.Run run) {
        return String.join(
                " ",
                LINE_NUMBER
                        .matcher(run.err())
                        .results()
                        .map(line -> line.group(1))
                        .toList());
    }
}
