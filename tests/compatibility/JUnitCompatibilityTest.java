package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import org.junit.jupiter.api.Tag;
import scripts.ReachTest;
import scripts.lib.core.cli.Cli;
import support.TestCluster.Run;

/** Shows the intended differences of --junit. */
@Tag("releases")
class JUnitCompatibilityTest {
    @Change
    void aFullDiskDoesNotReplaceTheExitCodeOfACheck(Version version) throws Exception {
        assumeTrue(new File("/dev/full").exists(), "This system has no /dev/full.");
        try (var notKafka = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            Run run = version.run("check-topic --topic t --junit /dev/full -b", notKafka.address());

            run.exits(version.expects(Cli.FAILED, Cli.UNREACHABLE));
            assertEquals(version.expects(false, true), run.err().contains("Cannot write --junit /dev/full"), run.err());
        }
    }
}
