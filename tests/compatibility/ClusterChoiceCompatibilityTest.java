package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;

/** Shows how each version treats a variable that names another cluster. Picocli reads it from a system property. */
@Tag("releases")
class ClusterChoiceCompatibilityTest {
    @BeforeEach
    void setVariable() {
        System.setProperty("KAFKA_BOOTSTRAP", "localhost:1");
    }

    @AfterEach
    void unsetVariable() {
        System.clearProperty("KAFKA_BOOTSTRAP");
    }

    @Change
    void theLabContinuesWithALocalCluster(Version version) throws Exception {
        String err = version.run("lab --scenario no-such-file").exits(Cli.USAGE).err();

        assertEquals(version.expects(false, true), err.contains("no-such-file"), err);
    }

    @Change
    void aMisspelledDataDirectoryDoesNotLeadToThatCluster(Version version, @TempDir Path directory) throws Exception {
        String err = version.run("health --data-dir", directory.resolve("misspelled"))
                .exits(Cli.UNREACHABLE)
                .err();

        assertEquals(version.expects(true, false), err.contains("localhost:1"), err);
    }
}
