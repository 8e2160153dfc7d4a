package support;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import scripts.Lab;
import scripts.lib.core.cli.Cli;

/**
 * A lab that has run on a real cluster of its own. Tests that only inspect the result share one run.
 *
 * @param out the run directory
 * @param dataDir the directory that held the cluster's data
 */
public record FinishedLab(TestCluster.Run run, Path out, Path dataDir) {
    public static final int CLASSIC_RECORDS = 2_000;

    private static FinishedLab classic;

    /** Returns this JVM's run of the classic lab, and fails unless that run passed. */
    public static synchronized FinishedLab classic() throws IOException {
        if (classic == null) {
            String options = "--timeouts fast --rate 20 --wait-duration 1s --records " + CLASSIC_RECORDS;
            classic = run(options.split(" "));
        }

        classic.run.exits(Cli.OK);
        return classic;
    }

    /** Nodes whose data is below TestCluster.HOME are stopped even if the tests are interrupted. */
    public static FinishedLab run(String... options) throws IOException {
        TestRun.needs("cluster");
        Path directory = Files.createTempDirectory(TestCluster.HOME, "finished-lab");
        Path out = directory.resolve("run");
        Path dataDir = directory.resolve("data");

        String[] arguments = TestCluster.with(options, "--out", out.toString(), "--data-dir", dataDir.toString());
        return new FinishedLab(TestCluster.run(Lab::run, arguments), out, dataDir);
    }

    public String lastLine() {
        return run.out().lines().reduce((earlier, later) -> later).orElse("");
    }

    public Map<String, Object> verdict() throws IOException {
        return JSON.std.mapFrom(out.resolve("verdict.json").toFile());
    }

    public String notebook() throws IOException {
        return Files.readString(out.resolve("notebook.md"));
    }

    public List<Map<String, Object>> events() throws Exception {
        return TestCluster.events(Files.readAllLines(out.resolve("events.jsonl")));
    }
}
