package scripts.lib.experiments.lab;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.processing.GroupLedger;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.writes.Stall;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.steps.resilientproducer.SendSummary;

/** Prints a lab's final summary from the events in a run directory and from synthetic check results. */
public final class PlantedLabResult {
    private static final int ACKNOWLEDGED_RECORDS = 982;
    private static final int LOAD_RECORDS = 1_000_000;

    private final Cli.Common common;
    private final Messages messages;
    private final LabFolder directory;
    private final LabVerdict verdict = uncheckedVerdict(ACKNOWLEDGED_RECORDS);

    public PlantedLabResult(Cli.Common common, Messages messages, Path runDirectory) {
        this.common = common;
        this.messages = messages;
        directory = new LabFolder(runDirectory, LabRun.FILES);
        verdict.checkAdvice = CheckAdvice.OMITTED;
    }

    /** Returns the verdict of a run whose producer has stopped but whose checks haven't started. */
    static LabVerdict uncheckedVerdict(int acknowledged) {
        Instant gapStart = Instant.parse("2026-12-21T08:00:00Z");
        Stall gap = new Stall(-1, gapStart, Duration.ofMillis(11_250), true);

        LabVerdict verdict = new LabVerdict();
        verdict.scenarioName = "classic";
        verdict.sent = new SendSummary(acknowledged, acknowledged, 0, 0, 0, 0, Map.of(-1, gap));
        return verdict;
    }

    /** Returns the verdict on a group that processed every record exactly once. */
    static ProcessingVerdict passingGroupVerdict(int records) {
        Findings<ProcessingAnomaly> noFindings = new Findings<>(EnumSet.allOf(ProcessingAnomaly.class));
        GroupLedger.Head header = new GroupLedger.Head(
                "lab", "critical_data", ProcessingMode.AT_LEAST_ONCE, false, "read_uncommitted", null);

        return new ProcessingVerdict(
                new Verdict.Outcome<>(Result.PASS, noFindings, Set.of(), List.of(), false),
                header,
                List.of("m-1"),
                new ProcessingVerdict.Counts(records, records, 0));
    }

    public void failStep(int step, String title, String reason) {
        verdict.scenarioFailure = Optional.of(new ScenarioFailure(step, title, reason));
    }

    /** Prints the summary of a run that completed all checks. */
    public void printCompleted(int width, long lostProducerRecords, long lostLoadRecords) throws Exception {
        verdict.delivery = new LabDelivery(
                List.of(PlantedVerdicts.lost("critical_data", lostProducerRecords, ACKNOWLEDGED_RECORDS)));
        verdict.load = PlantedVerdicts.load("test_topic", lostLoadRecords, LOAD_RECORDS);
        verdict.group = LabGroupResult.of(passingGroupVerdict(ACKNOWLEDGED_RECORDS));

        print(width, verdict.sentence(messages, directory));
    }

    /** Prints the summary of a run that Ctrl-C interrupted in its third step. */
    public void printInterrupted(int width) throws Exception {
        print(width, messages.text("ended.interrupted", 3));
    }

    private void print(int width, String finalLine) throws Exception {
        LabJournal journal = new LabJournal(common, messages, Writer.nullWriter(), e -> {});
        LabNotebook.Run run = new LabNotebook.Run("A run", "lab", false, 3);
        LabVerdict.End end = new LabVerdict.End("classic", finalLine, Duration.ofSeconds(104));

        new LabReport(common, journal, directory, verdict, run, width).write(end);
    }
}
