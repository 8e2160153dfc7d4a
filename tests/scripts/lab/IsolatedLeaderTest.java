package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.AvoidsDefaultPorts;
import support.ChildArchive;
import support.FinishedLab;
import support.TestCluster;
import support.TestOrder;

/** Shows on a real cluster that the lab finds a loss, and explains it. */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class IsolatedLeaderTest {
    /** Here, resilient-producer takes the place of the user's program. */
    @Test
    void anIsolatedLeaderLosesRecordsWithAcks1(@TempDir Path directory) throws Exception {
        String java = ChildArchive.java().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        String uniqueArguments = "--count 999999991";
        String program = java + " scripts.ResilientProducer --topic {topic} -b {bootstrap} --rate 100 --acks 1 "
                + uniqueArguments;
        Path junit = directory.resolve("junit.xml");

        FinishedLab lab = FinishedLab.run(
                "--scenario",
                "isolated-leader",
                "--timeouts",
                "fast",
                "--records",
                "1000",
                "--producer-command",
                program,
                "--junit",
                junit.toString());

        String printed = lab.run().exits(Cli.ANOMALY).out();
        String reason = "[\\d,]+ acknowledged (record was|records were) lost\\. With acks=1, the leader acknowledges.*";
        assertTrue(lab.lastLine().matches("FAIL: (an|[\\d,]+) acknowledged records? (was|were) lost\\."), printed);
        assertTrue(printed.contains("Set acks=all."), printed);
        assertFalse(printed.contains("to see the affected partitions"), "the cluster has stopped: " + printed);
        assertTrue(lab.notebook().matches("(?s).*" + reason), lab.notebook());
        assertTrue(lab.notebook().contains("## Conclusion\n\nFAIL: "), lab.notebook());
        assertTrue(lab.notebook().contains(" cut off | "), lab.notebook());

        Map<String, Object> verdict = lab.verdict();
        assertTrue((int) verdict.get("lost") > 0, verdict.toString());
        assertEquals(List.of("fail", "1"), List.of(verdict.get("verdict"), verdict.get("acks")));
        assertTrue(Files.exists(lab.out().resolve("producer.log")));
        assertTrue(Files.readString(junit).contains("name=\"lost\"><failure message="), "JUnit must show the loss");
        assertFalse(TestCluster.isRunning(uniqueArguments));
    }
}
