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
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import support.PlantedRun;

/** Plants the folder of a student's run, with all its files, which the lab's own code writes at the end. */
public final class PlantedSubmission {
    private static final Instant BEGAN = Instant.parse("2026-11-23T12:00:00Z");
    private static final int LOADED = 1_000_000;

    private final int number;
    private final LabIdentity identity;
    private final String language;
    private long lost;
    private boolean isBrokenOff;

    /** @param number by which runs differ: in their times, their latencies, and how long the outage was */
    public PlantedSubmission(int number, String student, String language) {
        this.number = number;
        this.language = language;
        identity = new LabIdentity("20261123T" + (120_000_000_000L + number), student, "lab-" + number);
    }

    public PlantedSubmission lost(long records) {
        lost = records;
        return this;
    }

    public PlantedSubmission brokenOff() {
        isBrokenOff = true;
        return this;
    }

    public Path write(Path folder) throws Exception {
        Files.createDirectories(folder);
        PlantedRun run = events();
        List<Map<String, Object>> acks = run.events.stream()
                .filter(event -> event.get("type").equals("ack"))
                .toList();
        LabVerdict verdict = PlantedEnd.verdict(acks.size());
        verdict.hasBrokenOff = isBrokenOff;
        if (!isBrokenOff) {
            check(verdict, run, acks.size());
        }
        run.inOrder().write(folder);
        ledgers(folder, acks);
        end(folder, verdict, acks.size());
        return folder;
    }

    private PlantedRun events() {
        PlantedRun run = new PlantedRun(BEGAN.plusSeconds(1000L * number).plusNanos(number * 7_000L), language);
        run.begin(number % 2 == 0 ? "default" : "fast", "all", 0).writes(10);
        run.kill(1, number % 2 == 0 ? 11 : 4).writes(15).start(1).writes(6).checked(0, 0);
        run.events.removeIf(event -> ("" + event.get("type")).matches("outage|phase|.*verdict"));
        for (Map<String, Object> event : run.events) {
            String type = "" + event.get("type");
            if (type.equals("ack")) {
                event.merge("latencyUs", number * 3L, (a, b) -> ((Number) a).longValue() + (Long) b);
            }
            if (type.equals("experiment")) {
                event.putAll(identity.addTo(new scripts.lib.core.events.EventFields())
                        .asMap());
            }
        }
        return run;
    }

    private void check(LabVerdict verdict, PlantedRun run, int acknowledged) {
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.lost("critical_data", lost, acknowledged)));
        verdict.load = PlantedVerdicts.load("test_topic", 0, LOADED);
        verdict.group = LabGroupResult.of(PlantedEnd.processed(acknowledged));
        found(run, "verdict", verdict.delivery.worst());
        found(run, "load-verdict", verdict.load);
        for (Verdict<?> group : verdict.group.verdicts()) {
            found(run, "processing-verdict", group);
        }
        run.events.stream()
                .filter(event ->
                        "end".equals(event.get("state")) && event.get("type").equals("producer"))
                .forEach(event -> event.put("acknowledged", acknowledged));
    }

    private static void found(PlantedRun run, String type, Verdict<?> verdict) {
        run.event(100, "check", type, verdict.fields().toArray());
    }

    private void ledgers(Path folder, List<Map<String, Object>> acks) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("{\"ledger\":2,\"run\":\"" + identity.run() + "\",\"producer\":\"p1\",\"topic\":\"critical_data\"}");
        for (Map<String, Object> ack : acks) {
            lines.add(String.format(
                    "{\"seq\":%s,\"partition\":%s,\"offset\":%s,\"at\":1,\"latencyUs\":%s}",
                    ack.get("seq"), ack.get("partition"), ack.get("offset"), ack.get("latencyUs")));
        }
        if (!isBrokenOff) {
            lines.add("{\"end\":true,\"by\":1,\"acknowledged\":" + acks.size() + "}");
        }
        Files.write(folder.resolve("ledger.jsonl"), lines);
        Files.write(
                folder.resolve("load-ledger.jsonl"),
                List.of("{\"ranges\":1,\"run\":\"r\"}", "{\"end\":true,\"acknowledged\":" + LOADED + ",\"twice\":0}"));
    }

    /** Ends the run as the lab does: a last step, and all files. */
    private void end(Path folder, LabVerdict verdict, int acknowledged) throws Exception {
        Messages words = LabJournal.messages(language);
        LabFolder files = new LabFolder(folder);
        Cli.Common common = new Cli.Common();
        common.out = LabJournal.quiet();
        common.err = LabJournal.quiet();
        String ended = isBrokenOff ? words.text("ended.interrupted", 1) : verdict.sentence(words, files);
        Writer more = Files.newBufferedWriter(folder.resolve("events.jsonl"), StandardOpenOption.APPEND);
        LabReport report;
        try (LabJournal journal = new LabJournal(common, words, more, e -> fail(e))) {
            journal.identity = identity;
            journal.begin("Check the delivery", "check-delivery ledger.jsonl");
            journal.line("Acknowledged " + acknowledged + ": lost " + lost + ".");
            if (!isBrokenOff) {
                journal.end("Each record was looked for.");
            }
            LabNotebook.Run notebook = new LabNotebook.Run("A run", "lab", false, 3);
            report = new LabReport(common, journal, files, notebook, TerminalWidth.NO_LIMIT);
            report.write(verdict, new LabVerdict.End("classic", ended, Duration.ofSeconds(104)));
        }
        report.writePage();
    }
}
