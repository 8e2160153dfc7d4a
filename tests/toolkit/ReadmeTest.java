package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.TestCluster;
import support.TestRun;

/** Checks the README's two claims on a real cluster. It needs only Java, so every user's test run includes it. */
@Tag("readme")
class ReadmeTest {
    private static final int RECORDS = 1_000;

    @TempDir
    Path directory;

    @BeforeEach
    void requireCluster() {
        TestRun.needs("cluster");
    }

    @Test
    void theClassicLabLosesNothing() throws Exception {
        TestCluster.Run run = runLab("--timeouts", "fast", "--records", String.valueOf(RECORDS))
                .exits(Cli.OK);

        List<String> lines = run.out().lines().toList();
        assertTrue(lines.get(lines.size() - 1).startsWith("PASS: "), run.out());
        assertTrue(run.out().contains("48 of 48"), run.out());

        Map<String, Object> verdict = verdict();
        assertEquals(0, verdict.get("lost"), verdict.toString());
        assertTrue((int) verdict.get("acknowledged") > 0, verdict.toString());
        assertEquals(RECORDS, ((Map<?, ?>) verdict.get("load")).get("found"), verdict.toString());

        for (String file : List.of("notebook.md", "notebook.ipynb", "report.html")) {
            assertTrue(Files.size(directory.resolve("run").resolve(file)) > 0, file);
        }
    }

    /** The README's example is a Python program. Here resilient-producer takes its place as the user's program. */
    @Test
    void anIsolatedLeaderLosesRecordsWithAcks1() throws Exception {
        String java = ChildArchive.java().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        String program = java + " scripts.ResilientProducer --topic {topic} -b {bootstrap} --rate 100 --acks 1";

        TestCluster.Run run = runLab(
                        "--scenario",
                        "isolated-leader",
                        "--timeouts",
                        "fast",
                        "--records",
                        String.valueOf(RECORDS),
                        "--producer-command",
                        program)
                .exits(Cli.ANOMALY);

        assertTrue(run.out().lines().anyMatch(line -> line.startsWith("FAIL: ")), run.out());
        assertTrue(run.out().contains("Set acks=all."), run.out());
        assertTrue((int) verdict().get("lost") > 0, verdict().toString());
    }

    /** Nodes whose data is below TestCluster.HOME are stopped even if the tests are interrupted. */
    private TestCluster.Run runLab(String... options) {
        String dataDir =
                TestCluster.HOME.resolve("readme-" + directory.getFileName()).toString();
        return TestCluster.run(
                Lab::run,
                TestCluster.with(options, "--out", directory.resolve("run").toString(), "--data-dir", dataDir));
    }

    private Map<String, Object> verdict() throws Exception {
        return JSON.std.mapFrom(directory.resolve("run/verdict.json").toFile());
    }
}
