package scripts.lib.experiments.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import scripts.lib.options.checks.JUnitOption;
import support.TestCluster;

class ExploreReportTest {
    private final StringWriter out = new StringWriter();
    private final JUnitReport junit = new JUnitOption();

    private ExploreReport newReport(String version) throws Exception {
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of());
        common.out = new PrintWriter(out, true);
        var texts = new Trials.Texts("explore.safe", "explore.result", "explore.summary", "explore.pass");
        return new ExploreReport(common, Messages.of("en", "explore-messages"), texts, junit, 1, version);
    }

    @ParameterizedTest
    @CsvSource({
        ", topics, false, false",
        BrokerJars.OWN + ", topics, false, false",
        "3.9.1, topics, true, false",
        ", transactions, false, true"
    })
    void namesKafkasOwnBugsIfTheyCouldExplainTheFailure(
            String version, String failedCheck, boolean namesVersion, boolean namesTransactions) throws Exception {
        ExploreReport report = newReport(version);
        var failure = new TrialResult(
                Optional.of(Result.FAIL),
                Cli.ANOMALY,
                "FAIL: x",
                List.of(),
                10,
                1,
                Set.of(failedCheck),
                Set.of(),
                true,
                Duration.ZERO);

        report.addSchedule(
                ScheduleGenerator.forCluster(1, Timeouts.FAST, false).next(), failure, Path.of("run"), Duration.ZERO);
        report.finish(Path.of("run"), false);

        assertEquals(namesVersion, out.toString().contains("has known bugs"), out.toString());
        assertEquals(namesTransactions, out.toString().contains("KIP-890"), out.toString());
        assertTrue(out.toString().strip().endsWith("FAIL: x"), out.toString());
    }

    @Test
    void theCoverageCountsEachInjectedFault() throws Exception {
        var kill = new Schedule.Fault(FaultKind.KILL, "x", "y", 0, 3000);
        var pause = new Schedule.Fault(FaultKind.PAUSE, "z", "x", 2000, 6000);
        Schedule both = new Schedule(List.of(kill, pause));
        List<Integer> skippedLines = IntStream.range(0, both.toScenario().size())
                .filter(line -> both.toScenario().get(line).startsWith("pause"))
                .boxed()
                .toList();
        var pass = new TrialResult(
                Optional.of(Result.PASS), Cli.OK, "", List.of(), 10, 0, Set.of(), Set.of(), true, Duration.ZERO);
        ExploreReport report = newReport(null);

        report.addSchedule(both, pass, Path.of("run"), Duration.ZERO);
        report.addSchedule(both.withoutLines(skippedLines), pass, Path.of("run"), Duration.ZERO);
        report.finish(Path.of("run"), false);

        assertTrue(out.toString().contains("Faults covered: kill (2), pause (1)."), out.toString());
    }

    @Test
    void theJUnitFileContainsTheEvidenceOfAFailure(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("junit.xml");
        CommandLine.populateCommand(junit, "--junit", file.toString());
        List<String> evidence = List.of("First lost records: 7");
        var failure = new TrialResult(
                Optional.of(Result.FAIL), Cli.ANOMALY, "", evidence, 10, 1, Set.of(), Set.of(), true, Duration.ZERO);
        ExploreReport report = newReport(null);

        report.addSchedule(new Schedule(List.of()), failure, directory, Duration.ZERO);
        report.finish(directory, false);

        assertTrue(Files.readString(file).contains("First lost records: 7"), Files.readString(file));
    }
}
