package scripts.lib.experiments.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import support.TestCluster;

class ExploreReportTest {
    @ParameterizedTest
    @CsvSource({
        ", topics, false, false",
        BrokerJars.OWN + ", topics, false, false",
        "3.9.1, topics, true, false",
        ", transactions, false, true"
    })
    void namesKafkasOwnBugsIfTheyCouldExplainTheFailure(
            String version, String failedCheck, boolean namesVersion, boolean namesTransactions) throws Exception {
        StringWriter out = new StringWriter();
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of());
        common.out = new PrintWriter(out, true);
        var texts =
                new Trials.Texts("explore.safe", "explore.result", "explore.summary", "explore.pass", "explore.seed");
        var report =
                new ExploreReport(common, Messages.of("en", "explore-messages"), texts, new JUnitReport(), 1, version);
        var failure = new TrialResult(
                "fail", Cli.ANOMALY, "FAIL: x", List.of(), 10, 1, Set.of(failedCheck), Set.of(), true, Duration.ZERO);

        report.addSchedule(
                ScheduleGenerator.forCluster(1, Timeouts.FAST, false).next(), failure, Path.of("run"), Duration.ZERO);
        report.finish(Path.of("run"), false);

        assertEquals(namesVersion, out.toString().contains("has known bugs"), out.toString());
        assertEquals(namesTransactions, out.toString().contains("KIP-890"), out.toString());
        assertTrue(out.toString().strip().endsWith("FAIL: x"), out.toString());
    }
}
