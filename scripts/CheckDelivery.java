///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CheckDelivery.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Compares a ledger with the topic to find lost, duplicated or reordered records

package scripts;

import java.io.File;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LedgerKind;
import scripts.lib.checks.delivery.LedgersByKind;
import scripts.lib.checks.delivery.PowerCuts;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.delivery.UncheckedTraffic;
import scripts.lib.checks.reported.LogFiles;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.stored.UncheckedTrafficWriter;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.checks.StoredOptions;
import scripts.lib.options.checks.TimeConverter;
import scripts.lib.options.checks.TopicOption;
import scripts.lib.options.checks.VerdictOutput;

/**
 * Reads a topic and compares it with the ledgers of the producers that wrote it; docs/reference/checks.md defines the
 * words.
 *
 * <p>A fresh client without a group reads each partition from where the run began until it has passed the highest
 * acknowledged offset and the end that the partition had when the check began. What it could not reach is lost where
 * the log is proved to end before it. Otherwise it is unseen, and the verdict is incomplete, never a pass. Nor is it a
 * pass where nothing was acknowledged: nothing was promised then. A run is checked with the ledgers of all its
 * producers; records of other runs are counted and ignored. Given the run's events, it says during which fault an
 * anomaly occurred. For a topic without a ledger: check-topic.
 *
 * <p>With --stored, it is a program's own log that is compared: what it says to be stored has to be there.
 *
 * <pre>check-delivery run.jsonl &amp;&amp; echo nothing was lost
 * check-delivery app.log --topic orders --stored 'order (\\S+) stored'
 * check-delivery runs/1/ledger.jsonl --events-from runs/1/events.jsonl</pre>
 */
@Command(
        name = "check-delivery",
        header = {
            "./jbang check-delivery ledger.jsonl",
            "./jbang check-delivery app.log --topic orders --stored 'order (\\S+) stored'"
        },
        description = {
            "Compares a topic with its producers' ledgers to find lost, duplicated and reordered records. A ledger is"
                    + " a file that lists the outcome of every send.",
            "",
            "The exit code is 0 if the topic contains every acknowledged record, and 13 if a record was lost or the"
                    + " check fails because of another anomaly. The exit code is 14 if some data couldn't be read or no"
                    + " record was acknowledged."
        })
public class CheckDelivery implements Callable<Integer> {
    @Parameters(
            paramLabel = "LEDGER",
            arity = "0..*",
            description = "The ledgers to check. To create a ledger, run resilient-producer, perf or witness with"
                    + " --ledger. If you use --stored, pass your program's log files instead of ledgers.")
    List<File> files = new ArrayList<>();

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Read this ledger. This option is an alternative to the LEDGER argument.")
    List<File> ledgerFiles = new ArrayList<>();

    @Option(
            names = "--events-from",
            paramLabel = "FILE",
            description = "Read the run's events from this file, and show which fault was active when each anomaly"
                    + " occurred.")
    File eventsFrom;

    @Mixin
    StoredOptions word = new StoredOptions();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "With --stored, ignore records whose timestamps are before this time, at which your program"
                + " started. An example is 2027-01-05T09:30:00Z. By default, a record that is older than the log file"
                + " makes the check inconclusive.")
    Instant since;

    @Mixin
    TopicOption topics = new TopicOption();

    @Mixin
    VerdictOutput output = new VerdictOutput();

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        Runner.startJmxEarly();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CheckDelivery script = new CheckDelivery();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        junit.requireUsable();
        word.requireUsable(word.stored != null);
        if (word.stored != null) return checkWord();
        Cli.require(since == null, "--since works only with --stored, because a ledger identifies its own records.");
        Map<LedgerKind, List<File>> ledgers = LedgersByKind.sort(files());
        if (ledgers.keySet().equals(Set.of(LedgerKind.LOAD)) && eventsFrom != null) {
            throw new Cli.Exit(
                    2,
                    "--events-from doesn't work with a perf ledger, which has no timestamps. Remove the"
                            + " option, or pass a ledger from resilient-producer.");
        }
        junit.expect(() -> {
            List<JUnitReport.TestCase> testCases = new ArrayList<>();
            for (List<File> ofOneKind : ledgers.values()) {
                testCases.addAll(DeliveryTestCases.forLedgers("check-delivery", ofOneKind, topics.filter()));
            }
            return testCases.stream().distinct().toList();
        });
        return runAndPrint(() -> checkEachKind(ledgers));
    }

    private int runAndPrint(Callable<List<Verdict<?>>> check) throws Exception {
        List<Verdict<?>> verdicts = junit.run("check-delivery", check);
        output.printAll(common, verdicts);
        return VerdictRule.of(verdicts).exitCode();
    }

    /** Compares what a program's log says to be stored with the topics. */
    private int checkWord() throws Exception {
        Cli.require(
                eventsFrom == null,
                "--events-from works only with ledgers, so it can't be combined with --stored."
                        + " Remove one of the two options.");

        Set<String> where = topics.filter().explicitTopics();
        Cli.require(!where.isEmpty(), "--stored needs --topic. Specify the topics that your program wrote to.");

        ReportedRecords said = new ReportedRecords("--stored", word.stored);
        said.intendedTopics = where;
        LogFiles.Origin log = LogFiles.readAll(files(), said);
        return runAndPrint(() -> List.of(ReportedStoredCheck.runOnLog(
                ResultWriter.recordingIn(common), said, word.recordId(), where, log, Optional.ofNullable(since))));
    }

    /** If one kind can't be checked, that ends the command, unless another kind has proved an anomaly. */
    private List<Verdict<?>> checkEachKind(Map<LedgerKind, List<File>> ledgers) throws Exception {
        List<Verdict<?>> verdicts = new ArrayList<>();
        List<Cli.Exit> problems = new ArrayList<>();
        for (var entry : LedgersByKind.divide(topics.filter(), ledgers).entrySet()) {
            try {
                verdicts.addAll(check(entry.getKey(), ledgers.get(entry.getKey()), entry.getValue()));
            } catch (Cli.Exit noVerdict) {
                if (noVerdict.code == Cli.INTERRUPTED) {
                    throw noVerdict;
                }
                problems.add(noVerdict);
            }
            if (verdicts.stream().anyMatch(verdict -> verdict.outcome().interrupted())) {
                break;
            }
        }

        boolean hasFailed = !verdicts.isEmpty() && VerdictRule.of(verdicts).exitCode() == Cli.ANOMALY;
        if (!problems.isEmpty() && !hasFailed) {
            throw problems.get(0);
        }
        problems.forEach(problem -> common.say(problem.getMessage()));
        return verdicts;
    }

    private List<Verdict<?>> check(LedgerKind kind, List<File> ledgers, TopicFilter filter) throws Exception {
        if (kind == LedgerKind.LOAD) {
            PowerLoss powerLoss = PowerCuts.read(ledgers.get(0), null);
            return List.copyOf(DeliveryCheck.checkLoad(ResultWriter.recordingIn(common), ledgers, filter, powerLoss));
        }
        if (kind == LedgerKind.PRODUCER) {
            return List.copyOf(
                    DeliveryCheck.checkEachTopic(ResultWriter.recordingIn(common), ledgers, eventsFrom, filter));
        }

        List<String> unchecked = UncheckedTrafficWriter.emit(UncheckedTraffic.find(ledgers), Diagnosis.ENGLISH, common);
        output.addUnchecked(unchecked);
        try {
            return DeliveryCheck.checkClients(ResultWriter.recordingIn(common), ledgers, eventsFrom, filter);
        } catch (Cli.Exit noVerdict) {
            unchecked.forEach(sentence -> common.say("%s", sentence));
            throw noVerdict;
        }
    }

    private List<File> files() {
        List<File> all = new ArrayList<>(files);
        all.addAll(ledgerFiles);
        Cli.require(
                !all.isEmpty(),
                "No ledger was specified. Pass a ledger file from resilient-producer or perf. With --stored, pass"
                        + " your program's log file instead. To check a topic without either, run './jbang"
                        + " check-topic'.");
        return all;
    }
}
