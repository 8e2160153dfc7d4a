package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Completion;
import support.Repository;
import support.Terminal;
import support.TestCluster;

/** Runs linters, which find nothing: a suppression says its reason beside it. */
@Tag("slow")
@Tag("processes")
class LintTest {
    @Test
    void shellCheck() throws Exception {
        assumeTrue(Terminal.has("shellcheck"), "there is no shellcheck (Debian's package shellcheck has it)");
        TestCluster.Run completion = TestCluster.run(Completion::run, "bash");
        Path generated = Files.writeString(TestCluster.HOME.resolve("linted.bash"), completion.out());
        findsNothing(
                "shellcheck",
                "--external-sources",
                "--check-sourced",
                "jbang",
                ".ci/run",
                ".github/check-web-uis",
                "tests/engine",
                "tests/image/run",
                "tests/kubernetes",
                "tests/mutate",
                "examples/kubernetes/load-test.sh",
                generated.toString());
    }

    @Test
    void actionLint() throws Exception {
        assumeTrue(Terminal.has("actionlint"), "actionlint isn't installed (conda-forge has it)");
        findsNothing(
                "actionlint",
                ".github/workflows/test.yml",
                ".github/workflows/nightly.yml",
                ".github/workflows/weekly.yml",
                ".github/workflows/ci-run.yml",
                ".github/workflows/release.yml",
                "examples/failover/.github/workflows/failover.yml",
                "examples/spring-boot-service/.github/workflows/verify.yml");
    }

    @Test
    void esLint() throws Exception {
        findsNothing(
                installed("eslint"),
                "--config",
                "tests/lint/eslint.config.mjs",
                "scripts",
                "examples/frameworks",
                "examples/relays/*.js",
                "examples/relays/bugs",
                "examples/relays/search");
    }

    @Test
    void typeScript() throws Exception {
        findsNothing(installed("tsc"), "--project", "tests/lint");
        findsNothing(installed("tsc"), "--project", "tests/lint/tsconfig.examples.json");
    }

    @Test
    void compilerAndErrorProne() throws Exception {
        assertEquals("", Compilation.ofAll().findings);
    }

    private static String installed(String tool) {
        Path command = Repository.ROOT.resolve("tests/lint/node_modules/.bin/" + tool);
        assumeTrue(Files.exists(command), "there is no " + tool + " (npm install --prefix tests/lint)");
        return command.toString();
    }

    private static void findsNothing(String... command) throws Exception {
        Process linter = new ProcessBuilder(command)
                .directory(Repository.ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals("", new String(linter.getInputStream().readAllBytes(), UTF_8));
        assertEquals(0, linter.waitFor());
    }
}
