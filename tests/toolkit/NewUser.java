package toolkit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import support.Examples;
import support.JBangJar;
import support.ProcessGroup;
import support.Repository;
import support.Terminal;
import support.TestCluster;

/**
 * A user with a new clone, and with empty directories for JBang, the launcher and kraft-lab. The lane has no network,
 * so Maven's local repository stands in for the downloads.
 */
final class NewUser implements AutoCloseable {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```bash\\R(.*?)^```$");
    private static final Duration BLOCK_TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern JAVA_REMARK =
            Pattern.compile("(?m)^(Note|WARNING|warning): |VM warning|\\]\\[(warning|error) *\\]|\\.java:\\d+: ");

    /** Stops at the first failure, except that {@code wait} returns the exit code of the stopped producer. */
    private static final String STRICT_SHELL = """
        set -o pipefail
        trap '[[ $BASH_COMMAND == wait* ]] || { echo "Failed: $BASH_COMMAND" >&2; exit 1; }' ERR
        trap 'for job in $(jobs -pr); do kill -KILL "$job"; done' EXIT
        cd "$1"
        """;

    final Path home;
    final Path clone;

    private final Path jdk;
    private final Path bin;
    private final Path jbangJar;

    NewUser(Path jdk) throws Exception {
        assumeTrue(Terminal.has("setsid"), "setsid isn't installed.");
        this.jdk = jdk;
        jbangJar = JBangJar.find();
        home = Files.createTempDirectory(TestCluster.HOME, "new-user");
        clone = Files.createDirectory(home.resolve("clone"));
        bin = home.resolve("bin");

        TestCluster.down(); // The README's commands must work on the ports that a new user gets.
        Examples.run("cp", "-R", "jbang", "jbang-catalog.json", "scripts", "compose", "examples", clone.toString());
    }

    /** Returns the README's blocks that need no application of the user's. */
    static List<String> readmeBlocks() throws IOException {
        return BLOCK.matcher(Files.readString(Repository.ROOT.resolve("README.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> !block.contains("crash-test"))
                .toList();
    }

    /**
     * JBang's start script runs the command that the JAR prints before it exits with 255. The offline mode keeps JBang
     * from searching Git hosts for a catalog that isn't registered.
     */
    void installJBang() throws IOException {
        Path script = Files.createDirectories(bin).resolve("jbang");
        Files.writeString(script, """
            #!/usr/bin/env bash
            printed=$(java -XX:TieredStopAtLevel=1 -jar '%s' --offline "$@")
            code=$?
            ((code != 255)) || eval "exec $printed"
            echo "$printed"
            exit $code
            """.formatted(jbangJar));
        assertTrue(script.toFile().setExecutable(true));
    }

    /** Runs a block, which must succeed without any remark from javac or the JVM. */
    TestCluster.Run paste(String block) throws Exception {
        assertFalse(block.contains("#"), "An interactive zsh passes a comment to the command: " + block);

        List<String> command = List.of(
                "env",
                "-i",
                "HOME=" + home,
                "JAVA_HOME=" + jdk,
                "PATH="
                        + String.join(
                                File.pathSeparator,
                                bin.toString(),
                                jdk.resolve("bin").toString(),
                                System.getenv("PATH")),
                "JBANG_DIR=" + home.resolve("jbang"),
                "JBANG_NO_VERSION_CHECK=true",
                "KRAFT_LAB_HOME=" + home.resolve("kraft-lab"),
                "XDG_CACHE_HOME=" + home.resolve("cache"),
                "bash",
                "-c",
                STRICT_SHELL + block,
                "bash",
                clone.toString());
        TestCluster.Run run = ProcessGroup.start(command).finish(BLOCK_TIMEOUT).exits(0);
        assertFalse(JAVA_REMARK.matcher(run.out() + run.err()).find(), run.toString());
        return run;
    }

    @Override
    public void close() {
        for (ProcessHandle node : TestCluster.processesOf(home)) {
            node.destroyForcibly();
            node.onExit().join();
        }
    }
}
