package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabIdentity;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioExpectations;
import support.PlantedRun;

/**
 * Builds a synthetic run directory that resembles a student's submission. The events and ledgers are generated here,
 * and the lab's real code writes the remaining files.
 */
public final class PlantedSubmission {
    private static final Instant START = Instant.parse("2026-11-23T12:00:00Z");
    private static final int LOAD_RECORDS = 1_000_000;

    private final int variant;
    private final LabIdentity identity;
    private final String language;
    private long lostRecords;
    private boolean isAborted;
    private boolean hasUnmetExpectation;

    /** @param variant a number that varies the timestamps, the latencies and the length of the outage between runs */
    public PlantedSubmission(int variant, String student, String language) {
        this.variant = variant;
        this.language = language;
        identity = new LabIdentity("20261123T" + (120_000_000_000L + variant), student, "lab-" + variant);
    }

    public PlantedSubmission withLostRecords(long records) {
        lostRecords = records;
        return this;
    }

    public PlantedSubmission withUnmetExpectation() {
        hasUnmetExpectation = true;
        return this;
    }

    /** Simulates a run that was interrupted before its checks finished. */
    public PlantedSubmission aborted() {
        isAborted = true;
        return this;
    }

    public Path write(Path directory) throws Exception {
        Files.createDirectories(directory);
        PlantedRun run = generateEvents();
        List<Map<String, Object>> acks = run.events.stream()
                .filter(event -> event.get("type").equals("ack"))
                .toList();

        LabVerdict verdict = PlantedLabResult.uncheckedVerdict(acks.size());
        verdict.hasBrokenOff = isAborted;
        if (!isAborted) {
            addCheckResults(verdict, run, acks.size());
        }
        if (hasUnmetExpectation) {
            verdict.expectations = List.of(new ScenarioExpectations.Result("no-election", false, "There was one.", ""));
            run.event(100, "lab", "expectation", "condition", "no-election", "met", false);
        }

        run.inOrder().write(directory);
        writeLedgers(directory, acks);
        finishRun(directory, verdict, acks.size());
        return directory;
    }

    /** Records the current checksums, as if the lab had written the files that a test has changed. */
    public static void updateChecksums(Path directory) throws IOException {
        new LabFolder(directory, LabRun.FILES).writeSums();
    }

    private PlantedRun generateEvents() {
        boolean usesDefaultTimeouts = variant % 2 == 0;
        PlantedRun run = new PlantedRun(START.plusSeconds(1000L * variant).plusNanos(variant * 7_000L), language);
        run.boot(usesDefaultTimeouts ? "default" : "fast", "all", 0).writes(10);
        run.kill(1, usesDefaultTimeouts ? 11 : 4).writes(15).start(1).writes(6).finishWithChecks(0, 0);

        // Later steps generate these events, so that they agree with this submission's verdict.
        run.events.removeIf(event -> ("" + event.get("type")).matches("outage|phase|.*verdict"));

        for (Map<String, Object> event : run.events) {
            String type = "" + event.get("type");
            if (type.equals("ack")) {
                event.merge("latencyUs", variant * 3L, (base, extra) -> ((Number) base).longValue() + (Long) extra);
            }
            if (type.equals("experiment")) {
                event.putAll(identity.addTo(new EventFields()).asMap());
            }
        }
        return run;
    }

    private void addCheckResults(LabVerdict verdict, PlantedRun run, int acknowledged) {
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.lost("critical_data", lostRecords, acknowledged)));
        verdict.load = PlantedVerdicts.load("test_topic", 0, LOAD_RECORDS);
        verdict.group = LabGroupResult.of(PlantedLabResult.passingGroupVerdict(acknowledged));

        addVerdictEvent(run, "verdict", verdict.delivery.worst());
        addVerdictEvent(run, "load-verdict", verdict.load);
        for (Verdict<?> groupVerdict : verdict.group.verdicts()) {
            addVerdictEvent(run, "processing-verdict", groupVerdict);
        }

        for (Map<String, Object> event : run.events) {
            if ("end".equals(event.get("state")) && event.get("type").equals("producer")) {
                event.put("acknowledged", acknowledged);
            }
        }
    }

    private static void addVerdictEvent(PlantedRun run, String type, Verdict<?> verdict) {
        run.event(100, "check", type, verdict.storedFields().toArray());
    }

    private void writeLedgers(Path directory, List<Map<String, Object>> acks) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(
                "{\"ledger\":2,\"run\":\"" + identity.runId() + "\",\"producer\":\"p1\",\"topic\":\"critical_data\"}");
        for (Map<String, Object> ack : acks) {
            lines.add(String.format(
                    "{\"seq\":%s,\"partition\":%s,\"offset\":%s,\"at\":1,\"latencyUs\":%s}",
                    ack.get("seq"), ack.get("partition"), ack.get("offset"), ack.get("latencyUs")));
        }
        if (!isAborted) {
            lines.add("{\"end\":true,\"by\":1,\"acknowledged\":" + acks.size() + "}");
        }
        Files.write(directory.resolve("ledger.jsonl"), lines);

        List<String> loadLines = List.of(
                "{\"ranges\":1,\"run\":\"r\"}", "{\"end\":true,\"acknowledged\":" + LOAD_RECORDS + ",\"twice\":0}");
        Files.write(directory.resolve("load-ledger.jsonl"), loadLines);
    }

    /** Logs a final step, and writes the verdict, the notebooks and the HTML report as a real lab does. */
    private void finishRun(Path directory, LabVerdict verdict, int acknowledged) throws Exception {
        Messages messages = LabRun.messages(language);
        LabFolder files = new LabFolder(directory, LabRun.FILES);
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        String finalLine = isAborted ? messages.text("ended.interrupted", 1) : verdict.sentence(messages, files);

        Writer eventWriter = Files.newBufferedWriter(directory.resolve("events.jsonl"), StandardOpenOption.APPEND);
        LabReport report;
        try (LabJournal journal = new LabJournal(common, messages, eventWriter, e -> fail(e))) {
            journal.identity = identity;
            journal.begin("Check the delivery", "check-delivery ledger.jsonl");
            journal.line("Acknowledged " + acknowledged + ": lost " + lostRecords + ".");
            journal.detail("A row of a table");
            if (!isAborted) {
                journal.end("Each record was looked for.");
            }

            LabNotebook.Run notebook = new LabNotebook.Run("A run", "lab", false, 3);
            report = new LabReport(common, journal, files, verdict, notebook, TerminalWidth.NO_LIMIT);
            report.write(new LabVerdict.End("classic", finalLine, Duration.ofSeconds(104)));
        }

        report.writePage();
    }
}
