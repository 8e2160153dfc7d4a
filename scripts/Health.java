///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Health.sources.java
//DESCRIPTION Lists a cluster's problems and checks whether a node can restart safely

package scripts;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.cluster.health.ClusterHealth;
import scripts.lib.cluster.health.HealthEvent;
import scripts.lib.cluster.health.HealthQuery;
import scripts.lib.cluster.health.HealthScreen;
import scripts.lib.cluster.health.RestartVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.options.cluster.NodesFolder;

/**
 * Shows a cluster's problems and unwritable partitions on one screen, and predicts whether a node can restart safely.
 * The command only reads metadata and offsets, and never changes the cluster.
 *
 * <pre>health
 * health --restart 2 && ssh broker2 sudo systemctl restart kafka</pre>
 */
@Command(
        name = "health",
        header = {"./jbang health", "./jbang health --restart 2"},
        description = {
            "Lists a cluster's problems, starting with the most severe, and suggests fixes. It never changes the"
                    + " cluster.",
            "",
            "The exit code is 0 if the cluster is healthy, 15 if it has a problem, 11 if the quorum is lost, 14 if"
                    + " part of the cluster couldn't be checked, and 10 if it is unreachable."
        })
public class Health implements Callable<Integer> {
    @Option(
            names = "--restart",
            paramLabel = "NODE...",
            hideParamSyntax = true,
            arity = "1..*",
            split = ",",
            description = "Check whether these nodes can restart safely at the same time. The exit code is 0 if the"
                    + " quorum would survive and writes with acks=all would still succeed. The exit code is 12 if the"
                    + " restart is unsafe, and 14 if the check is inconclusive.")
    List<String> restart = List.of();

    @Mixin
    NodesFolder home = new NodesFolder();

    @Mixin
    Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        Runner.startJmxEarly();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the command in the current JVM and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Health script = new Health();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        home.connectIfTyped(common);
        Set<Integer> restarting = restart.stream().map(Health::parseNodeId).collect(Collectors.toSet());
        ClusterHealth health = HealthQuery.run(common, restarting, home.dataDir);
        Optional<RestartVerdict> verdict =
                restarting.isEmpty() ? Optional.empty() : Optional.of(RestartVerdict.of(health, restarting));

        common.emit("health", HealthEvent.fields(health, verdict));
        if (!common.json) {
            print(new HealthScreen(health), verdict);
            health.notes().forEach(note -> common.say("Note: %s", note));
        }
        return verdict.map(RestartVerdict::exitCode).orElseGet(health::exitCode);
    }

    private static int parseNodeId(String argument) {
        String id = NodeName.toId(argument);
        Cli.require(
                id.matches("\\d{1,9}"),
                "'" + argument + "' isn't a valid node ID. Specify the node by its ID, as in --restart 2.");
        return Integer.parseInt(id);
    }

    private void print(HealthScreen screen, Optional<RestartVerdict> verdict) {
        int width = TerminalWidth.of(common.out);
        for (String line : screen.lines(verdict, width)) {
            common.out.println(TerminalWidth.wrap(line, width));
        }
    }
}
