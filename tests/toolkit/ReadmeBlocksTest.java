package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import support.Examples;
import support.JBangJar;
import support.ProcessGroup;
import support.Repository;
import support.Terminal;
import support.TestCluster;
import support.TestOrder;

/**
 * Runs the README's blocks as a new user would, with empty directories for JBang, the launcher and kraft-lab. The lane
 * has no network, so Maven's local repository stands in for the downloads.
 */
@Tag("shell")
@Tag("nightly")
@Order(TestOrder.STOPS_SHARED_CLUSTER)
class ReadmeBlocksTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```bash\\R(.*?)^```$");
    private static final Duration BLOCK_TIMEOUT = Duration.ofMinutes(10);

    /** Stops at the first failure, except that {@code wait} returns the exit code of the stopped producer. */
    private static final String STRICT_SHELL = """
        set -o pipefail
        trap '[[ $BASH_COMMAND == wait* ]] || { echo "Failed: $BASH_COMMAND" >&2; exit 1; }' ERR
        trap 'for job in $(jobs -pr); do kill -KILL "$job"; done' EXIT
        cd "$1"
        """;

    private final Path home = TestCluster.HOME.resolve("new-user");
    private final Path clone = home.resolve("clone");
    private final Path bin = home.resolve("bin");

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void theLabAndTheScriptsWorkAsWritten() throws Exception {
        assumeTrue(Terminal.has("mvn"), "Without a network, the launcher needs Maven to fetch JBang.");
        assumeTrue(Terminal.has("setsid"), "setsid isn't installed.");
        Path jbangJar = JBangJar.find();
        List<String> blocks = blocksBeforeCrashTest();
        assertEquals(4, blocks.size(), "This test must run every block: " + blocks);

        TestCluster.down(); // The README's commands must work on the ports that a new user gets.
        Files.createDirectories(clone);
        Examples.run("cp", "-R", "jbang", "jbang-catalog.json", "scripts", "compose", clone.toString());
        try {
            // The launcher's block comes first, because it must work without an installed JBang.
            checkTheLab(blocks.get(1));
            installJBang(jbangJar);
            checkThePipeline(blocks.get(0));
            paste(blocks.get(2));
            checkTheLabByHand(blocks.get(3));
        } finally {
            for (ProcessHandle node : TestCluster.processesOf(home)) {
                node.destroyForcibly();
                node.onExit().join();
            }
        }
    }

    /** CI runs the block's test command itself, so it isn't repeated inside a test. */
    private void checkTheLab(String block) throws Exception {
        String testCommand = "./jbang test\n";
        assertTrue(block.endsWith(testCommand), block);

        TestCluster.Run lab = paste(block.replace(testCommand, ""));

        assertTrue(lab.out().contains("\nPASS: "), lab.toString());
        assertTrue(Files.isDirectory(clone.resolve("runs")), lab.toString());
    }

    private void checkThePipeline(String block) throws Exception {
        TestCluster.Run run = paste(block);

        assertTrue(run.out().matches("(?s).*kafka0\\d killed.*"), run.toString());
        assertEquals(List.of(), TestCluster.processesOf(home));
    }

    private void checkTheLabByHand(String block) throws Exception {
        // The block ends with the exit code of the producer, which must have run until its SIGTERM.
        TestCluster.Run run = paste(block + "[[ $? == 143 ]]");

        String steps = "(?s).*100000 records sent.*kafka0\\d killed.*32 of 48.*kafka0\\d killed.*(?i:quorum).*kafka0\\d"
                + " restored.*48 of 48.*";
        assertTrue(run.out().matches(steps), run.toString());
        assertTrue(Files.readString(clone.resolve("sent.txt")).contains("Sent: 1\n"), run.toString());

        String cleanup = "jbang cluster@kraft-lab delete";
        assertTrue(Files.readString(Repository.ROOT.resolve("README.md")).contains("`" + cleanup + "`"));
        paste(cleanup);
        assertEquals(List.of(), TestCluster.processesOf(home));
        assertFalse(Files.exists(home.resolve("kraft-lab/cluster/kafka01")), run.toString());
    }

    private static List<String> blocksBeforeCrashTest() throws IOException {
        return BLOCK.matcher(Files.readString(Repository.ROOT.resolve("README.md")))
                .results()
                .map(block -> block.group(1))
                .takeWhile(block -> !block.contains("crash-test"))
                .toList();
    }

    /**
     * JBang's start script runs the command that the JAR prints before it exits with 255. The offline mode keeps JBang
     * from searching Git hosts for a catalog that isn't registered.
     */
    private void installJBang(Path jar) throws IOException {
        Path script = Files.createDirectories(bin).resolve("jbang");
        Files.writeString(script, """
            #!/usr/bin/env bash
            printed=$(java -XX:TieredStopAtLevel=1 -jar '%s' --offline "$@")
            code=$?
            ((code != 255)) || eval "exec $printed"
            echo "$printed"
            exit $code
            """.formatted(jar));
        assertTrue(script.toFile().setExecutable(true));
    }

    private TestCluster.Run paste(String block) throws Exception {
        assertFalse(block.contains("#"), "An interactive zsh passes a comment to the command: " + block);

        List<String> command = List.of(
                "env",
                "-i",
                "HOME=" + home,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "PATH=" + bin + File.pathSeparator + System.getenv("PATH"),
                "JBANG_DIR=" + home.resolve("jbang"),
                "JBANG_NO_VERSION_CHECK=true",
                "KRAFT_LAB_HOME=" + home.resolve("kraft-lab"),
                "XDG_CACHE_HOME=" + home.resolve("cache"),
                "bash",
                "-c",
                STRICT_SHELL + block,
                "bash",
                clone.toString());
        return ProcessGroup.start(command).finish(BLOCK_TIMEOUT).exits(0);
    }
}
