package scripts.lib.checks.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Mixin;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.options.checks.JUnitOption;
import support.TestCluster;

/** Tests that the exit code, the last line and the JUnit report all give the same result. */
class ReplicaVerdictTest {
    private final ReplicaVerdict verdict = new ReplicaVerdict();

    private void addPartition(long highWatermark, ReplicaFinding.Kind kind) {
        var task = new ReplicaComparison.Task("t-0", highWatermark, 1, Set.of(1, 2));
        var partition = new ReplicaQuery.Partition(task, null, Collections.nCopies(2, Node.noNode()), false);
        verdict.add(
                partition, kind == null ? List.of() : List.of(new ReplicaFinding("t-0", 2, kind, 7, "0.log")), 500_000);
    }

    @ParameterizedTest
    @CsvSource({
        "9, , PASS, 0, 4",
        "9, HOLE, FAIL, 13, 3",
        "9, CATCHING_UP, INCOMPLETE, 14, 3",
        "-1, , INCOMPLETE, 14, 2"
    })
    void theWorstPartitionDeterminesTheResult(
            long highWatermark,
            ReplicaFinding.Kind kind,
            Result result,
            int exitCode,
            int same,
            @TempDir Path directory)
            throws Exception {
        addPartition(highWatermark, kind);
        addPartition(9, null);

        assertEquals(List.of(exitCode, same, 4), List.of(verdict.exitCode(), verdict.same(), verdict.replicas()));
        String text = String.join("\n", verdict.lines());
        String summary = result + ": " + same + " of 4 replicas matched up to the high watermark (2 partitions, 1.0 MB";
        assertTrue(text.contains(summary), text);
        assertEquals(highWatermark < 0, text.contains("skipped 1 partition"), text);
        assertEquals(result == Result.FAIL, text.contains("To repair"), text);

        Path file = directory.resolve("junit.xml");
        Options options = new Options();
        options.common.configure(options, TestCluster.quiet(), event -> {}, List.of("--junit=" + file));
        options.junit.run("check-replicas", () -> verdict, found -> found.addTo(options.junit));
        assertEquals(result == Result.FAIL, Files.readString(file).contains("<failure"));
        assertEquals(result == Result.INCOMPLETE, Files.readString(file).contains("<error"));
    }

    private static final class Options {
        @Mixin
        final JUnitOption junit = new JUnitOption();

        @Mixin
        final Cli.Common common = new Cli.Common();
    }

    @Test
    void countsTheDifferencesThatItDoesNotList() {
        for (int i = 0; i < 23; i++) {
            addPartition(9, ReplicaFinding.Kind.HOLE);
        }

        assertEquals(
                "The replica of t-0 on node 2 has a gap that starts at offset 7 (0.log).",
                verdict.lines().get(19));
        assertEquals("... and 3 more", verdict.lines().get(20));
    }
}
