///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CheckTopic.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Checks a topic for gaps, duplicates and reordered records, without a ledger

package scripts;

import java.io.PrintWriter;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.topic.TopicContents;
import scripts.lib.checks.topic.TopicVerdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.RegexConverter;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.checks.VerdictOutput;

/**
 * Reads a topic from its first to its last offset, as consumers with read_committed see it, and says what is wrong with
 * it as far as the records alone can say. What was aborted, and what is in open transactions, is counted.
 *
 * <p>Proved is that an identity is there twice, that a later number of a producer is before an earlier one, that a
 * leader epoch goes back. An offset without a record, or a number that no record has, may have its good reason (a
 * transaction's marker; a send that failed): that is reported, and proves nothing. Whether what was acknowledged is
 * there can only be said with a ledger: check-delivery.
 *
 * <pre>check-topic --topic critical_data
 * check-topic --topic orders,payments
 * check-topic --topic orders --identity '(.*)-(\d+)'      keys such as till7-1234: number 1234 of till7</pre>
 */
@Command(
        name = "check-topic",
        customSynopsis = "check-topic --topic TOPIC,... [OPTION...]",
        header = {
            "./jbang check-topic --topic critical_data",
            "./jbang check-topic --topic orders --identity '(.*)-(\\d+)'"
        },
        description = {
            "Reads a topic and uses the record keys to find gaps, duplicates and reordered records. The command doesn't"
                    + " use a ledger (a producer's log of its sends), so it can't tell which records were"
                    + " acknowledged. To find out whether an acknowledged record was lost, use check-delivery.",
            "",
            "The exit code is 0 if the check passes and 13 if it finds a definite violation. The exit code is 14 if the"
                    + " result is inconclusive or some records couldn't be read."
        })
public class CheckTopic implements Callable<Integer> {
    @Option(
            names = "--topic",
            split = " *, *",
            hideParamSyntax = true, // it would repeat the label
            paramLabel = "TOPIC,...",
            required = true,
            description = "Check these topics. You can repeat this option.")
    Set<String> topics = new LinkedHashSet<>();

    @Option(
            names = "--identity",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Parse each key with this regular expression. The first group must capture the producer's ID,"
                    + " and the second group must capture the sequence number. The default matches the keys that"
                    + " resilient-producer writes: " + TopicContents.IDENTITY)
    Pattern identity;

    @Option(
            names = "--unique-keys",
            description = "Expect every key to occur only once. A second record with the same key counts as a"
                    + " duplicate instead of an update.")
    boolean uniqueKeys;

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
        CheckTopic script = new CheckTopic();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        junit.expect(() -> TopicVerdict.questions("check-topic", topics));
        return VerdictRule.of(junit.run("check-topic", this::check)).exitCode();
    }

    private List<TopicVerdict> check() throws Exception {
        if (topics.size() > 1) TopicQuery.requireAll(common, topics);
        List<TopicVerdict> verdicts = new ArrayList<>();
        for (String topic : topics) {
            TopicVerdict verdict = check(topic);
            output.print(common, verdict);
            verdicts.add(verdict);
            if (verdict.outcome().interrupted()) break;
        }
        output.finish(common);
        return verdicts;
    }

    /** Reads a topic, and emits the verdict. */
    private TopicVerdict check(String topic) throws Exception {
        long memory = Runtime.getRuntime().maxMemory() / 2;
        TopicContents contents = new TopicContents(topic, identity, uniqueKeys, memory);
        TopicReader.read(ResultWriter.recordingIn(common), contents);
        TopicVerdict verdict = contents.verdict();
        ResultWriter.emit(verdict, common);
        return verdict;
    }
}
