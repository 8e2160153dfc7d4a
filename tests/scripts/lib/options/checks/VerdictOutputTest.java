package scripts.lib.options.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.processing.GroupLedger;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.ShortVerdict;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.EventFields;
import support.Terminal;

/** Tests the short form of verdicts, and that only a terminal gets it. */
public class VerdictOutputTest {
    private static final int WIDTH = 79;
    private static final List<Verdict<?>> VERDICTS =
            List.of(PlantedVerdicts.lost("orders", 0, 5425), PlantedVerdicts.lost("payments", 1163, 5425));

    /** Prints two verdicts the way that a check does. */
    public static final class Check {
        private Check() {}

        public static void main(String... args) {
            Cli.Common common = new Cli.Common();
            common.out = StandardStream.OUT;
            CommandLine.populateCommand(new VerdictOutput(), args).printAll(common, VERDICTS);
        }
    }

    @Test
    void terminalShowsNoTablesAndEndsWithTheOverallVerdict() throws Exception {
        assertEquals("""
            This is a summary. Use --long to see every count.
            PASS: all 5,425 acknowledged records are in orders, once and in order.

            1,163 records were lost.
            FAIL: payments lost 1,163 of 5,425 acknowledged records.
            EXIT 0\
            """, screen().strip());
    }

    @Test
    void longOptionShowsTheWordsOfThePipedOutput() throws Exception {
        assertEquals(words(longForm() + "EXIT 0"), words(screen("--long")));
    }

    @Test
    void pipeGetsTheLongFormWithoutWrapping() throws Exception {
        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", " | cat", Check.class)) {
            terminal.await("the exit code", text -> text.contains("EXIT 0"));
            List<String> shown = terminal.capture("-S", "-", "-J")
                    .strip()
                    .lines()
                    .map(String::stripTrailing)
                    .toList();
            assertEquals((longForm() + "EXIT 0").lines().toList(), shown);
        }
    }

    @Test
    void processingCheckNamesAnExampleAndTheMissingEvidence() {
        Findings<ProcessingAnomaly> findings = new Findings<>(EnumSet.allOf(ProcessingAnomaly.class));
        assertEquals(
                "PASS: group g processed all 2,000 committed records of t, once and in order.",
                shortForm(processing(Result.PASS, findings, List.of())));

        findings.add(ProcessingAnomaly.SKIPPED, 2, 3, () -> place(2, 17));
        assertEquals("""
            3 records were skipped, for example at offset 17 of partition 2.
            Inconclusive: partition 1 does not answer.
            FAIL: group g failed the check for at-least-once mode (2,000 committed records
              of t).\
            """, shortForm(processing(Result.FAIL, findings, List.of("partition 1 does not answer"))));
    }

    @Test
    void loadAndGroupChecksEndWithWhatWentWrong() {
        String load = shortForm(PlantedVerdicts.load("t", 2, 1000));
        assertTrue(load.endsWith("\nFAIL: t lost 2 of the load test's 1,000 acknowledged records."), load);
        assertTrue(load.contains("acks=1"), "the cause is shown: " + load);

        String group = shortForm(PlantedVerdicts.skipped("g", "t", 4));
        assertTrue(group.contains("\nFAIL: group g committed records that it didn't receive in t"), group);
        assertTrue(group.startsWith("4 records were skipped.\n"), group);
    }

    @Test
    void reportedRecordIsIdentifiedByItsLine() {
        Findings<ReportedAnomaly> findings = new Findings<>(EnumSet.allOf(ReportedAnomaly.class));
        findings.add(
                ReportedAnomaly.NOT_STORED,
                -1,
                1,
                () -> place(-1, 9).with("id", "a7").with("line", 9));
        Verdict.Outcome<ReportedAnomaly> outcome =
                new Verdict.Outcome<>(Result.FAIL, findings, Set.of(ReportedAnomaly.NOT_STORED), List.of(), false);

        String text = shortForm(new ReportedVerdict(outcome, "t", null, 1));
        assertTrue(
                words(text)
                        .startsWith("1 ID is reported as stored but missing from the topic (record a7 in line 9 of the"
                                + " program's output)."),
                text);
        assertFalse(text.contains("partition"), text);
    }

    private static EventFields place(int partition, long offset) {
        return new EventFields().with("partition", partition).with("offset", offset);
    }

    private static ProcessingVerdict processing(
            Result result, Findings<ProcessingAnomaly> findings, List<String> incomplete) {
        return new ProcessingVerdict(
                new Verdict.Outcome<>(result, findings, findings.found(kind -> true), incomplete, false),
                new GroupLedger.Head("g", "t", ProcessingMode.AT_LEAST_ONCE, false, "read_committed", null),
                List.of("m"),
                new ProcessingVerdict.Counts(2000, 2000, 0));
    }

    private static String shortForm(Verdict<?> verdict) {
        return ShortVerdict.of(verdict).text(WIDTH);
    }

    private static String longForm() {
        StringWriter text = new StringWriter();
        VERDICTS.forEach(
                verdict -> verdict.longForm(TerminalWidth.NO_LIMIT).forEach(new PrintWriter(text, true)::println));
        return text + "FAIL: payments lost 1,163 of 5,425 acknowledged records; 1163 records were lost.\n";
    }

    private static String words(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }

    private static String screen(String... args) throws Exception {
        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", "", Check.class, args)) {
            terminal.await("the exit code", text -> text.contains("EXIT 0"));
            return terminal.history();
        }
    }
}
