package scripts.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import support.Ports;
import support.ProcessGroup;
import support.Repository;
import support.SoundCluster;
import support.TestCluster;
import support.TestEngine;

/** Runs the manual's section for a user's own Compose file on a real engine, beside containers that must not change. */
@Tag("docker")
@Tag("nightly")
class OwnComposeFileTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```bash\\R(.*?)^```$");
    private static final String STALE = "kraft-lab-test-stale";
    private static final String STATE = "{{.State.Status}} {{.State.StartedAt}}";
    private static final String STRICT_SHELL = """
        set -o pipefail
        trap '[[ $BASH_COMMAND == wait* ]] || { echo "Failed: $BASH_COMMAND" >&2; exit 1; }' ERR
        trap 'for job in $(jobs -pr); do kill -KILL "$job"; done' EXIT
        cd "$0"
        """;

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theSectionWorksAsWritten() throws Exception {
        TestEngine.down();
        TestEngine.requireEngine();
        TestCluster.down(); // The Compose file publishes the default ports.
        try {
            compose("up", "-d").exits(0);
            TestEngine.docker(
                            "create",
                            "--name",
                            STALE,
                            "-p",
                            "127.0.0.1:29192:1",
                            "-p",
                            "127.0.0.1:29292:2",
                            TestEngine.inspect("kafka01", "{{.Config.Image}}"))
                    .exits(0);
            List<String> before = untouched();
            TestCluster.await(
                    "the brokers",
                    () -> Stream.of(29192, 29292, 29392).allMatch(port -> Ports.answers("localhost", port, 1_000)));

            new SoundCluster(Cli.Common.LAB_NODES).requireNoProblem();

            checkTheSection();
            checkAStoppedCluster();
            assertEquals(before, untouched());
        } finally {
            TestEngine.docker("rm", "-fv", STALE);
            compose("down", "-v", "-t", "0");
        }
    }

    private void checkTheSection() throws Exception {
        String page = Files.readString(Repository.ROOT.resolve("docs/guides/external-clusters.md"));
        String section = page.split("## Bring your own Compose file", -1)[1].split("\\n## ", -1)[0];
        String blocks =
                BLOCK.matcher(section).results().map(block -> block.group(1)).collect(Collectors.joining());

        TestCluster.Run run = paste(blocks).exits(0);
        String steps = "(?s).*100000 records sent.*kafka0\\d stopped.*32 of 48.*kafka0\\d killed.*quorum is lost"
                + ".*kafka0\\d restored.*kafka0\\d restored.*48 of 48.*epoch.*\\nPASS: .*";
        assertTrue(run.out().matches(steps), run.toString());
        assertTrue(
                run.err().matches("(?s).*is the container kafka0\\d \\(course\\).*Docker killed it.*"), run.toString());
    }

    private void checkAStoppedCluster() throws Exception {
        String advice = paste("exec ./jbang kill-node 1").exits(Cli.UNREACHABLE).err();
        assertTrue(advice.contains("--runtime docker") && !advice.contains("cluster up"), advice);

        paste("./jbang kill-node all --force --runtime docker").exits(0);
        assertEquals(
                "kafka01 restored\nkafka02 restored\nkafka03 restored\n",
                paste("./jbang start-node all --runtime docker --timeout 3m")
                        .exits(0)
                        .out());
    }

    /** A node's container must keep its ID, and the others must keep their states. */
    private static List<String> untouched() {
        return List.of(
                TestEngine.inspect(STALE, STATE),
                TestEngine.inspect("course-unrelated-1", STATE),
                compose("ps", "-aq").out());
    }

    private static TestCluster.Run compose(String... arguments) {
        String[] start = {
            "compose",
            "-f",
            Repository.ROOT.resolve("tests/course/compose.yaml").toString()
        };
        return TestEngine.docker(TestCluster.with(start, arguments));
    }

    private TestCluster.Run paste(String block) throws Exception {
        String script = STRICT_SHELL
                + block.replace(
                        "./jbang",
                        Invocation.quote(Repository.ROOT.resolve("jbang").toString()));
        List<String> command = List.of(
                "env", "KRAFT_LAB_HOME=" + directory.resolve("home"), "bash", "-c", script, directory.toString());
        return ProcessGroup.start(command).finish(Duration.ofMinutes(15));
    }
}
