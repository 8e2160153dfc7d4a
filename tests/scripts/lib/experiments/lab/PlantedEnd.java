package scripts.lib.experiments.lab;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.ResilientProducer;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.processing.GroupLedger;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Prints how a lab ends, from the events of its folder and what its checks have found. */
public final class PlantedEnd {
    private static final int ACKNOWLEDGED = 982, LOADED = 1_000_000;

    private final Cli.Common common;
    private final Messages words;
    private final LabFolder folder;
    private final LabVerdict verdict = verdict(ACKNOWLEDGED);

    /** @param folder with the events of the run */
    public PlantedEnd(Cli.Common common, Messages words, Path folder) {
        this.common = common;
        this.words = words;
        this.folder = new LabFolder(folder);
    }

    /** Returns a verdict before the checks, when only the producer has ended. */
    static LabVerdict verdict(int acknowledged) {
        LabVerdict verdict = new LabVerdict("critical_data", "test_topic");
        Instant from = Instant.parse("2026-12-21T08:00:00Z");
        ResilientProducer.Gap gap = new ResilientProducer.Gap(-1, from, Duration.ofMillis(11_250));
        verdict.sent = new ResilientProducer.Summary(acknowledged, acknowledged, 0, 0, 0, Map.of(-1, gap));
        return verdict;
    }

    /** Prints the end of a run that was checked. @param lost of the producer's records, and of the load's */
    public void checked(int width, long lost, long lostOfLoad) throws Exception {
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.lost("critical_data", lost, ACKNOWLEDGED)));
        verdict.load = PlantedVerdicts.load("test_topic", lostOfLoad, LOADED);
        verdict.group = LabGroupResult.of(processed(ACKNOWLEDGED));
        print(width, verdict.sentence(words, folder));
    }

    /** Prints the end of a run that Ctrl-C broke off in its third step. */
    public void interrupted(int width) throws Exception {
        print(width, words.text("ended.interrupted", 3));
    }

    /** Returns the verdict on a group that has processed each record once. */
    static ProcessingVerdict processed(int records) {
        return new ProcessingVerdict(
                new Verdict.Outcome<>(
                        Verdict.Result.PASS,
                        new Findings<>(EnumSet.allOf(ProcessingAnomaly.class)),
                        Set.of(),
                        List.of(),
                        false),
                new GroupLedger.Head(
                        "lab", "critical_data", ProcessingMode.AT_LEAST_ONCE, false, "read_uncommitted", null),
                List.of("m-1"),
                new ProcessingVerdict.Counts(records, records, 0));
    }

    private void print(int width, String sentence) throws Exception {
        LabJournal journal = new LabJournal(common, words, Writer.nullWriter(), e -> {});
        LabNotebook.Run run = new LabNotebook.Run("A run", "lab", false, 3);
        LabVerdict.End end = new LabVerdict.End("classic", sentence, Duration.ofSeconds(104));
        new LabReport(common, journal, folder, run, width).write(verdict, end);
    }
}
