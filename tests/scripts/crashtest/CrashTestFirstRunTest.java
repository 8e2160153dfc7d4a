package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;

/** Runs crash-test as a newcomer would, without options. AppDiagnosisTest covers wrong options. */
@Tag("apps")
class CrashTestFirstRunTest {
    @TempDir
    Path directory;

    @Test
    void withoutOptionsItFindsTheTopics() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--"));
        arguments.addAll(ChildArchive.java());
        arguments.addAll(List.of(SampleApp.class.getName(), "{state}", "announces-start", "retries-all"));

        CrashTestOutcome run = CrashTestOutcome.run(directory.resolve("run"), arguments);

        assertEquals(Cli.OK, run.code(), run.text());
        List<String> lines = Files.readAllLines(run.out().resolve("crash-test.args"));
        assertEquals(
                List.of("--input in", "--output out", "--create-topic later", "--create-topic status"),
                lines.subList(0, 4));
        assertTrue(
                run.text().contains("--input in\n--output out\n") && !run.text().contains("PASS"), run.text());
    }
}
