///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CheckProcessing.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Finds the records that a consumer group skipped or processed twice

package scripts;

import java.io.*;
import java.util.*;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import scripts.lib.checks.processing.ProcessingChecker;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.checks.VerdictOutput;

/**
 * Compares the ledger of a consumer group with its topic, its committed offsets and its output topic;
 * docs/reference/checks.md defines the words, and says which anomalies fail which mode.
 *
 * <pre>resilient-consumer --until-caught-up --ledger consumers.jsonl &amp;&amp; check-processing consumers.jsonl</pre>
 */
@Command(
        name = "check-processing",
        header = "./jbang check-processing consumers.jsonl",
        description = {
            "Finds the records that a consumer group skipped or processed twice. It compares the group's ledger, which"
                    + " lists the processed records, with the topic and the committed offsets.",
            "",
            "The exit code is 0 if the group met its processing guarantee, such as at-least-once, and 13 if it didn't."
                    + " The exit code is 14 if the group hasn't caught up or some records couldn't be checked."
        })
public class CheckProcessing implements Callable<Integer> {
    @Parameters(
            paramLabel = "LEDGER",
            arity = "1..*",
            description = "The ledgers to check, which can come from different consumer groups. To create a ledger, run"
                    + " resilient-consumer with --ledger.")
    List<File> files;

    @Mixin
    VerdictOutput output = new VerdictOutput();

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CheckProcessing script = new CheckProcessing();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        return VerdictRule.of(junit.run("check-processing", this::check)).exitCode();
    }

    private List<ProcessingVerdict> check() throws Exception {
        List<ProcessingVerdict> verdicts = new ArrayList<>();
        for (List<File> ofGroup : ProcessingChecker.byGroup(files)) {
            ProcessingVerdict verdict = ProcessingChecker.check(ResultWriter.recordingIn(common), ofGroup);
            output.print(common, verdict);
            verdicts.add(verdict);
            if (verdict.outcome().interrupted()) break;
        }
        output.finish(common);
        return verdicts;
    }
}
