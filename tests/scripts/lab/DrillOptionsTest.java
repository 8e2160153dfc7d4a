package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** The lab refuses a file or an objective that couldn't take effect, before it starts a cluster. */
class DrillOptionsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --mystery --slo stall=5s                       | ''                    | --mystery or --slo
        --mystery --broker-config FILE                 | ''                    | --mystery or --broker-config
        --producer-command true --producer-config FILE | ''                    | only to the built-in producer
        --consumer-command true --consumer-config FILE | ''                    | only to the built-in consumers
        --runtime docker --broker-config FILE          | ''                    | only with embedded nodes
        --runtime docker --controller-config FILE      | ''                    | only with embedded nodes
        --scenario failover --broker-config FILE       | controller.quorum.voters=1@a:1 | fewer than three voters
        --scenario failover --producer-config FILE     | acks=0                | remove acks=0
        """)
    void aRefusedRunLeavesNoDirectory(String options, String line, String cause) throws IOException {
        Path file = Files.writeString(directory.resolve("shipped.properties"), line);
        Path out = directory.resolve("run");
        String[] arguments = options.replace(" FILE", "=" + file).split(" ");

        TestCluster.Run run = TestCluster.run(Lab::run, TestCluster.with(arguments, "--out=" + out));

        assertTrue(run.exits(Cli.USAGE).err().contains(cause), run.err());
        assertFalse(Files.exists(out));
    }
}
