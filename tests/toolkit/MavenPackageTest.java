package toolkit;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import support.Examples;
import support.MavenBuild;
import support.Repository;

/** Builds a clean clone as the release workflow does, including all unit tests. Uncommitted changes aren't tested. */
@Tag("weekly")
class MavenPackageTest {
    @Test
    @Timeout(value = MavenBuild.TIMEOUT_MINUTES + 5, unit = TimeUnit.MINUTES)
    void aCleanCloneBuildsDespiteTheDevelopersVariables(@TempDir Path clone, @TempDir Path emptyHome) throws Exception {
        assumeTrue(Files.exists(Repository.ROOT.resolve(".git")), "This checkout has no git history.");
        Examples.run("git", "clone", "--quiet", ".", clone.toString());
        Map<String, String> variables =
                Map.of("KRAFT_LAB_HOME", emptyHome.toString(), "KAFKA_BOOTSTRAP", "localhost:1");

        String log = MavenBuild.runIn(clone, variables, "package").exits(0).out();

        assertTrue(log.matches("(?s).*Tests run: \\d{4,}, Failures: 0, Errors: 0.*"), log);
        assertTrue(Files.exists(clone.resolve("target/release/kraft-lab.jar")), log);
        assertTrue(Files.exists(clone.resolve("target/release/jbang-catalog.json")), log);
    }
}
