///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CheckReplicas.sources.java
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Compares the replicas of each partition, byte for byte

package scripts;

import java.io.PrintWriter;
import java.util.*;
import java.util.concurrent.Callable;
import picocli.CommandLine.*;
import scripts.lib.checks.replicas.ReplicaCheck;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.stored.ReplicaResultWriter;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.checks.VerdictOutput;
import scripts.lib.options.cluster.NodesFolder;

/**
 * Compares the replicas of each partition up to the high watermark: offsets, leader epochs, checksums and, by these,
 * the content. An ISR only says that replicas were fetched up to the same offset, not that they are the same. Of a
 * cluster that 'cluster up' made it reads the nodes' disks, of any other it fetches each replica from its node.
 *
 * <p>Nodes compact a topic at other times, so that of compacted topics the latest value of each key is compared; that
 * takes memory for each key.
 *
 * <pre>check-replicas
 * check-replicas --topic critical_data</pre>
 */
@Command(
        name = "check-replicas",
        header = {"./jbang check-replicas", "./jbang check-replicas --topic critical_data"},
        description = {
            "Compares the replicas of each partition byte for byte, up to the high watermark. If the cluster was"
                    + " started with 'cluster up', the command reads the log files on disk. For any other cluster, it"
                    + " fetches each replica from its broker.",
            "",
            "The exit code is 0 if all replicas match, 13 if a replica differs, and 14 if some replicas couldn't be"
                    + " compared."
        })
public class CheckReplicas implements Callable<Integer> {
    @Option(
            names = "--topic",
            split = " *, *",
            hideParamSyntax = true, // it would repeat the label
            paramLabel = "TOPIC,...",
            description = "Check only these topics (default: all). You can repeat this option.")
    Set<String> topics = new TreeSet<>();

    @Mixin
    NodesFolder home = new NodesFolder();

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
        CheckReplicas script = new CheckReplicas();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        junit.requireUsable();
        home.connectIfTyped(common);
        ReplicaCheck check = new ReplicaCheck(common, common, topics, home.dataDir);
        junit.expect(() -> List.of(ReplicaVerdict.QUESTION));
        ReplicaVerdict verdict = junit.run("check-replicas", () -> compare(check), found -> found.addTo(junit));
        output.printOnly(common, verdict.shortForm(), verdict.lines());
        return verdict.exitCode();
    }

    private ReplicaVerdict compare(ReplicaCheck check) throws Exception {
        ReplicaVerdict verdict = check.compareAll();
        ReplicaResultWriter.emit(verdict, common);
        return verdict;
    }
}
