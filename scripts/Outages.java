///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Outages.sources.java
//DESCRIPTION Splits each outage into phases, such as the controller election

package scripts;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageGate;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.outage.OutageSummary;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.WithoutConnection;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.util.Phrases;
import scripts.lib.options.checks.JUnitOption;

/**
 * Shows what each fault of a run has cost, and compares that with the SLOs. It reads event files, and needs no cluster.
 * See docs/reference/outages.md.
 */
@Command(
        modelTransformer = WithoutConnection.class,
        name = "outages",
        header = {"./jbang outages runs/20261123-142300", "./jbang outages events.jsonl --slo stall=5s,in-sync=30s"},
        description = "Shows how long each fault stalled the producer and the consumers, and splits each stall into"
                + " phases such as the controller election. It reads the event files that the lab command saves, or"
                + " that other commands write when you pass --events.")
public class Outages implements Callable<Integer> {
    /** How many damaged lines are named. */
    private static final int NAMED = 5;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Read these event files or run directories. If you pass '-' or omit this argument, the"
                    + " command reads events from stdin.")
    List<String> files = List.of();

    @Option(
            names = "--all-partitions",
            description = "Show how long writes stalled on each partition, instead of only the longest stall.")
    boolean allPartitions;

    @Option(names = "--markdown", description = "Format the output as Markdown.")
    boolean markdown;

    @Option(
            names = "--long",
            description = "Show detailed tables instead of a bar chart. Tables are the default if the output isn't a"
                    + " terminal.")
    boolean detailed;

    @Option(
            names = "--slo",
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = OutageObjective.Parser.class,
            description = "Exit with code 15 if any fault misses one of these comma-separated SLOs, such as"
                    + " stall=5s,in-sync=30s, and with 14 if the events can't tell. You can limit stall (of writers"
                    + " and consumers), slowest-record, controller, leaders, first-writable, all-writable and in-sync.")
    List<OutageObjective> objectives = List.of();

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Outages script = new Outages();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        Cli.require(junit.file().isEmpty() || !objectives.isEmpty(), "--junit needs --slo, such as --slo stall=5s.");
        junit.requireUsable();
        if (files.isEmpty() && Terminal.isTyped()) {
            throw new Cli.Exit(
                    2, "No input was specified. Pass a run directory or event files, or pipe events to stdin.");
        }
        RunEvidence evidence = new RunEvidence();
        List<String> damaged = new ArrayList<>();
        for (String file : files.isEmpty() ? List.of("-") : inputs()) {
            evidence.read(file).forEach(damage -> damaged.add(describe(damage, file)));
        }
        Cli.require(
                evidence.labRuns.size() <= 1,
                "The events come from " + evidence.labRuns.size()
                        + " runs of the lab. Pass one run at a time, or compare them with './jbang report'.");
        Cli.require(
                evidence.clusterIds.size() <= 1,
                "The events come from different clusters, with the IDs "
                        + Phrases.firstOf(evidence.clusterIds, NAMED)
                        + ". Pass the events of one cluster at a time.");
        OutageAnalysis analysis = new OutageAnalysis(evidence);
        show(analysis.findings);

        if (!damaged.isEmpty()) {
            String named = String.join("; ", damaged.subList(0, Math.min(NAMED, damaged.size())));
            String more = damaged.size() > NAMED ? "; and others" : "";
            common.say(
                    "Skipped %d damaged %s: %s%s.",
                    damaged.size(), damaged.size() == 1 ? "line" : "lines", named, more);
        }
        if (objectives.isEmpty()) {
            return damaged.isEmpty() ? Cli.OK : Cli.INCOMPLETE;
        }
        return gate(analysis);
    }

    /** Reports every objective that isn't met, and ends with a line for the whole run. */
    private int gate(OutageAnalysis analysis) throws IOException {
        List<OutageGate.Finding> results = OutageGate.judge(analysis.findings, objectives);
        for (OutageGate.Finding finding : results) {
            var testCase = new JUnitReport.TestCase(
                    "outages." + finding.subject(), finding.objective().text());
            if (finding.result() == Result.INCOMPLETE) {
                junit.addError(testCase, finding.text());
            } else {
                junit.addResult(testCase, finding.result() == Result.FAIL ? finding.text() : null);
            }
            if (finding.result() != Result.PASS) {
                report(finding.result(), finding.text(), "");
            }
        }
        junit.write("outages");

        Result result = OutageGate.resultOf(results);
        String names = OutageGate.objectivesWith(result, results);
        if (result == Result.PASS) {
            List<String> topics = analysis.writes.topics();
            String scope = topics.isEmpty() ? "" : " The writes went to " + Phrases.firstOf(topics, NAMED) + ".";
            report(result, Messages.of("en", Outage.MESSAGES).text("gate.all-met", names) + scope, "PASS: ");
            return Cli.OK;
        }
        if (!common.json) {
            common.out.println(
                    result == Result.FAIL
                            ? "FAIL: the run missed " + names + "."
                            : "INCOMPLETE: the events can't prove " + names + ".");
        }
        return result == Result.FAIL ? Cli.MISSED : Cli.INCOMPLETE;
    }

    private void report(Result result, String text, String prefix) {
        common.emit("objective", "met", result == Result.INCOMPLETE ? null : result == Result.PASS, "text", text);
        if (!common.json) {
            common.out.println(prefix + Cli.printable(text));
        }
    }

    /** Returns the files to read: of a run's folder its events, of another all that may have some. */
    private List<String> inputs() {
        List<String> all = new ArrayList<>();
        for (String file : files) {
            File[] inside = new File(file).listFiles((folder, name) -> name.matches(".*\\.jsonl(\\.gz)?"));
            if (inside == null) {
                all.add(file);
                continue;
            }
            File events = new File(file, "events.jsonl");
            List<File> found = events.isFile() ? List.of(events) : List.of(inside);
            String problem = "The directory " + Cli.printable(file) + " contains no .jsonl files.";
            Cli.require(!found.isEmpty(), problem + " Specify a run directory or an event file.");
            found.stream().sorted().map(File::toString).forEach(all::add);
        }
        return all;
    }

    private static String describe(EventReader.Damage damage, String file) {
        String of = file.equals("-") ? "" : " of " + Cli.printable(file);
        return "line " + damage.line() + of + " (" + Cli.printable(damage.fault()) + ")";
    }

    private void show(OutageFindings findings) {
        if (findings.outages().isEmpty()) {
            common.say(
                    "The events don't include any faults. To record one, run './jbang kill-node' with --events FILE.");
        }
        if (!common.json) common.out.print(table(findings));
        findings.emitTo(common::emit);
    }

    private String table(OutageFindings findings) {
        int width = TerminalWidth.of(common.out);
        if (width != TerminalWidth.NO_LIMIT && !detailed && !allPartitions && !markdown) {
            return new OutageSummary(findings, width).text();
        }

        OutageTable.Gaps gaps = allPartitions ? OutageTable.Gaps.ALL_PARTITIONS : OutageTable.Gaps.LONGEST;
        OutageTable table = new OutageTable(findings, gaps);
        return markdown ? table.markdown() : table.text(width);
    }
}
