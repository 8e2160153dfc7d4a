///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/ProbeCluster.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Tests which Kafka operations still work

package scripts;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.*;
import java.util.List;
import java.util.concurrent.*;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.cluster.probe.Probe;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeTable;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;

/**
 * Checks everything that clients ask of a cluster, in parallel and each with a timeout, and reports for each check
 * whether it works, fails, and with which error, or hangs.
 *
 * <pre>probe
 * probe --topic critical_data --json</pre>
 */
@Command(
        name = "probe",
        header = {"./jbang probe", "./jbang probe --topic critical_data --all"},
        description = {
            "Tests which Kafka operations work right now, such as producing, consuming and creating topics. It reports"
                    + " whether each operation succeeds, fails or hangs, and how long it takes. When it finishes, it"
                    + " deletes the temporary topic and consumer group that it created.",
            "",
            "The exit code is 11 if the quorum is lost, and 15 if the topic specified with --topic doesn't exist, has"
                + " a partition without a leader, or has a write that fails or hangs. It is 14 if the cluster doesn't"
                + " describe that topic in time."
        })
public class ProbeCluster implements Callable<Integer> {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Produce the test records to this topic. The records have the header kraft-lab-probe and"
                    + " remain in the topic afterwards. If you omit this option or the topic doesn't exist, the command"
                    + " creates a temporary topic. Creating that topic requires an active controller.")
    String topic;

    @Option(
            names = "--check-timeout",
            paramLabel = "DURATION",
            description =
                    "Report an operation as hanging if it takes longer than this (default: 4s). A distant cluster gets"
                            + " extra time for connecting.")
    Duration checkTimeout = Duration.ofSeconds(4);

    @Option(
            names = "--all",
            description = "Also run the checks that have side effects. The transaction check leaves behind a"
                    + " transactional ID, which expires after 7 days. If the quorum is lost, the group check may leave"
                    + " behind a temporary consumer group for a few minutes. Both checks can cause Kafka to create its"
                    + " internal topics.")
    boolean all;

    @Option(names = "--lang", paramLabel = "en|ru", description = "Explain the results in this language (default: en).")
    String language = "en";

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        ProbeCluster script = new ProbeCluster();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        if (checkTimeout.toMillis() < 100) throw new Cli.Exit(2, "--check-timeout must be at least 100ms.");
        Messages.requireLanguage(language);

        common.nameCluster(common.client());
        Probe probe = probe();
        List<ProbeAnswer> answers = probe.run();
        int width = TerminalWidth.of(common.out);
        if (!common.json) {
            List<String> table = ProbeTable.lines(answers, language);
            table.forEach(line -> common.out.println(TerminalWidth.wrap(line, width)));
        }
        probe.requireController();
        probe.requireLeaders();
        probe.requireWrites(answers);
        return 0;
    }

    Probe probe() {
        return new Probe(common, common, topic, checkTimeout, all);
    }
}
