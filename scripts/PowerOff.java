///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/PowerOff.sources.java
//DESCRIPTION Simulates a power cut: kills nodes and discards their unflushed data

package scripts;

import java.io.*;
import java.util.concurrent.Callable;
import picocli.CommandLine.*;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NamedCluster;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.faults.power.PowerCut;
import scripts.lib.options.cluster.CutOptions;
import scripts.lib.options.cluster.NodesFolder;

/**
 * Does to nodes of the embedded cluster what a power cut may do: kills them, and takes from each partition's log what
 * was not certainly flushed. Kafka acknowledges before it flushes, and relies on the other replicas.
 *
 * <p>This is the worst that Kafka's contract permits, not what a disk does each time. The metadata log stays whole,
 * since KRaft flushes it before it acknowledges.
 *
 * <pre>power-off leader:critical_data-0
 * power-off all --force
 * start-node all</pre>
 */
@Command(
        name = "power-off",
        header = {"./jbang power-off leader:critical_data-0", "./jbang power-off all --force --unsynced 30s"},
        description = "Simulates a worst-case power cut on a cluster that was started with 'cluster up'. The command"
                + " kills the specified nodes and discards any partition data that they might not have flushed to disk."
                + " Use start-node to start the nodes again.")
public class PowerOff implements Callable<Integer> {
    @Mixin
    CutOptions options = new CutOptions();

    @Option(
            names = "--undo",
            description = "Restore the discarded data. You can do this only before you restart the nodes.")
    boolean undo;

    @Mixin
    NodesFolder home = new NodesFolder();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        PowerOff script = new PowerOff();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        LocalCluster cluster = new LocalCluster(home.dataDir);
        NamedCluster.find(common)
                .filter(named -> named.isTyped() || !common.isTyped("--data-dir"))
                .ifPresent(named -> NodesFolder.requireNotMistakenFor(cluster, named, common));

        PowerCut cut = new PowerCut(home.dataDir, options.toSettings(), common);
        if (undo) {
            cut.undo();
        } else {
            cut.powerOff();
        }
        return 0;
    }
}
