package toolkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Repository;
import support.TestCluster;

/** Exports the lab as a single JAR, and starts that JAR as it is. */
@Tag("shell")
@Tag("nightly")
class FatJarTest {
    @Test
    void theExportedLabStarts(@TempDir Path directory) throws Exception {
        String script = Repository.ROOT.resolve("scripts/Lab.java").toString();
        AloneTest.jbang(directory, "export", "fatjar", "-O", "lab.jar", script).exits(0);

        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        TestCluster.Run help = AloneTest.run(directory, java, "-jar", "lab.jar", "--help");

        assertTrue(help.exits(0).out().contains("--scenario"), help.toString());
    }
}
