///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/FailoverMatrix.sources.java
//DESCRIPTION Measures downtime and data loss for combinations of acks, min ISR and fault

package scripts;

import java.io.*;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.*;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InterruptException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.matrix.MatrixCell;
import scripts.lib.experiments.matrix.MatrixCell.Fault;
import scripts.lib.experiments.matrix.MatrixChoice;
import scripts.lib.experiments.matrix.MatrixCluster;
import scripts.lib.experiments.matrix.MatrixFolder;
import scripts.lib.experiments.matrix.MatrixResults;
import scripts.lib.experiments.matrix.MatrixRounds;
import scripts.lib.experiments.matrix.MatrixRun;
import scripts.lib.experiments.matrix.ProgramMatrix;
import scripts.lib.steps.killnode.AccessOptions;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.RuntimeKind;

/**
 * Applies the same faults to the same cluster under producers with different settings, and compares what each
 * combination costs: the longest gap between acknowledgements, and the lost, duplicated and reordered records that the
 * delivery check finds.
 *
 * <p>A run has a topic of its own with three partitions on three nodes, and one producer that writes on schedule. The
 * fault is applied while writes flow, and undone once they flow again. A paused node resumes as soon as another one
 * leads its partition, so that a former leader answers the requests that were under way to it; a lost quorum is
 * restored after --fault-duration. Then the run waits until every replica is in sync, ends the producer, and compares
 * its ledger with the log.
 *
 * <p>A run in which nothing was acknowledged (acks=0) proves nothing, and one that could not be compared with the log
 * to its end proves less: both are counted as incomplete, and named under the table. The same command repeats the
 * second kind, and a run that broke off.
 *
 * <p>With --consumers, a group of three processes works beside a producer with the safest settings. A node, the group's
 * coordinator or a member is broken; a paused member resumes when others have processed what was its. The run ends when
 * the group has caught up, and compares the members' ledger with the log.
 *
 * <p>With --programs, all programs of a list meet the same fault at the same moment, on a new cluster. Each has a topic
 * of its own, with which is compared what it says to be stored.
 *
 * <p>Each run is a line of matrix.jsonl in the matrix's folder (of consumers, consumers.jsonl; of a list of programs,
 * programs.jsonl). Called again with that folder, it does the missing runs. Rounds go through all combinations, so that
 * what the machine does meanwhile affects all alike.
 *
 * <pre>failover-matrix --repeat 5
 * failover-matrix --acks 1,all --min-isr 1,2 --fault pause-leader --repeat 10 --out runs/pause
 * failover-matrix --consumers at-least-once --protocol classic,consumer --fault kill-member
 * failover-matrix --programs examples/clients/programs --stored 'stored (\\S+)' --repeat 3</pre>
 */
@Command(
        name = "failover-matrix",
        header = {
            "./jbang failover-matrix --acks 1,all --fault pause-leader --repeat 3",
            "./jbang failover-matrix --consumers at-least-once --fault kill-member"
        },
        description = {
            "Measures downtime and data loss for combinations of client settings, topic settings and faults. It uses"
                    + " the running cluster, or starts one if none is running.",
            "",
            "The options for settings and faults accept comma-separated lists, and the command tests every combination"
                    + " of the values. If you omit those options, the command tests a predefined set of combinations."
                    + " Use --list to see them.",
            "",
            "The exit code is 13 if one of your programs fails a check, and 14 if a check is inconclusive. The built-in"
                    + " clients fail only if their settings should have prevented the anomaly."
        })
public class FailoverMatrix implements Callable<Integer> {
    @Mixin
    MatrixChoice choice = new MatrixChoice();

    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--timeouts",
            split = ",",
            paramLabel = "default|fast",
            description = "Choose the cluster's timeouts (default: fast). With 'fast', outages are shorter than"
                    + " with 'default', which keeps Kafka's standard timeouts. This option applies only if the"
                    + " command starts the cluster itself.")
    List<Timeouts> timeouts;

    @HelpLayout.Group("Output options")
    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Save the results in this directory (default: runs/matrix-<time>). If the directory already"
                    + " contains results, the command performs only the runs that are missing.")
    Path out;

    @Option(names = "--list", description = "List the combinations without running them.")
    boolean list;

    @Mixin
    public Cli.Common common = new Cli.Common();

    @Mixin
    AccessOptions accessOptions = new AccessOptions();

    private MatrixCluster cluster;
    private MatrixFolder folder;

    public static void main(String... args) {
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        FailoverMatrix script = new FailoverMatrix();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        Cli.require(choice.repeat > 0 && choice.rate > 0, "--repeat and --rate must be greater than 0.");
        boolean isRateGiven = common.spec.commandLine().getParseResult().hasMatchedOption("--rate");
        Cli.require(
                !isRateGiven || choice.rateOfRuns() > 0,
                "--rate applies only to the built-in producer. Remove either --rate or "
                        + (choice.hasPrograms() ? "--programs." : "--producer-command."));
        accessOptions.warnAboutUnused(common::say);
        if (list && common.json) {
            throw Cli.unusedOption("--json", "--list prints only text");
        }

        if (choice.hasPrograms()) return comparePrograms();
        if (choice.program().isPresent()) choice.program().get().requireProgram();
        if (common.hasChosenClientFile()) {
            choice.follow(common.fileProperties());
        }
        if (list) {
            givenTimeouts().forEach(given -> cells(given).forEach(common.out::println));
            return Cli.OK;
        }
        if (choice.faults().contains(Fault.PAUSE_MEMBER)) {
            OperatingSystem.requireSignals("The " + Fault.PAUSE_MEMBER + " fault", false);
        }

        folder = readFolder();
        return runAndShow(folder, screen -> {
            try (MatrixRounds rounds = new MatrixRounds(cluster, folder, screen)) {
                runMissing(rounds, screen);
            }
        });
    }

    /** Has the programs of a list meet the same faults, on clusters of their own. */
    private int comparePrograms() throws Exception {
        Cli.require(
                givenTimeouts().size() == 1,
                "With --programs, --timeouts accepts only one value. Choose either default or fast.");
        MatrixCluster.requireNoneNamed(common, accessOptions.access());
        ProgramMatrix matrix = new ProgramMatrix(choice, common.secrets);
        if (list) {
            matrix.listCombinations().forEach(common.out::println);
            return Cli.OK;
        }
        Timeouts given = givenTimeouts().iterator().next();
        MatrixResults<?> results = matrix.openDirectory(directory(), common);
        results.requireSame("--timeouts", given.toString());
        return runAndShow(results, screen -> matrix.run(cluster, given));
    }

    private Path directory() {
        if (out == null) {
            out = MatrixResults.create();
        }
        return out;
    }

    /** What is done to a cluster. */
    private interface Runs {
        void run(Terminal screen) throws Exception;
    }

    private int runAndShow(MatrixResults<?> results, Runs runs) throws Exception {
        Terminal screen = Terminal.on(common.err);
        common.err = screen.above(common.err);
        cluster = new MatrixCluster(common, accessOptions.access(), out, choice);

        Exception ended = null;
        try {
            runs.run(screen);
        } catch (Exception e) {
            ended = e;
        } finally {
            screen.close();
            try {
                cluster.end();
            } finally {
                common.logs.close();
            }
            cluster.release();
        }
        return show(results, ended);
    }

    /** Shows the finished runs, also when a failure ended the matrix. Returns the exit code. */
    private int show(MatrixResults<?> results, Exception ended) throws Exception {
        boolean isInterrupted = ended instanceof InterruptedException || ended instanceof InterruptException;
        boolean isFailed = ended != null && !isInterrupted;
        String table = results.writeTable(TerminalWidth.of(common.out));
        if (!common.json && !(results.runs().isEmpty() && isFailed)) common.out.print(table);
        if (isFailed) throw ended;
        long unfinished = results.unfinished();
        if (unfinished > 0) {
            common.say(
                    unfinished == 1
                            ? "%d run wasn't fully checked and counts as incomplete. To repeat it, run the same"
                                    + " command with --out %s."
                            : "%d runs weren't fully checked and count as incomplete. To repeat them, run the same"
                                    + " command with --out %s.",
                    unfinished,
                    results);
        }
        if (isInterrupted) {
            common.say(
                    "Interrupted. To finish the remaining runs, run './jbang failover-matrix --out %s' with the same"
                            + " options.",
                    results);
            return Cli.INTERRUPTED;
        }
        if (results.count(Result.FAIL) > 0) {
            common.say("The check failed in %s.", Quantity.plain(results.count(Result.FAIL), "run"));
        }
        common.say("The results are in %s", results);
        return results.exitCode();
    }

    // ---- The runs to do ----

    /** Returns the chosen combinations; without timeouts, for a cluster that was found. */
    private List<MatrixCell> cells(Timeouts of) {
        return choice.cells(of == null ? "found" : of.name().toLowerCase(Locale.ROOT));
    }

    private Set<Timeouts> givenTimeouts() {
        return new LinkedHashSet<>(Objects.requireNonNullElse(timeouts, List.of(Timeouts.FAST)));
    }

    public MatrixFolder readFolder() throws IOException {
        MatrixFolder read = new MatrixFolder(directory(), choice.kind());
        read.open(choice, common);
        return read;
    }

    private List<MatrixRun.Plan> missing(Timeouts of) {
        return folder.missing(cells(of), choice.repeat, choice.rateOfRuns(), choice.holdMs());
    }

    private void runMissing(MatrixRounds rounds, Terminal screen) throws Exception {
        Optional<NodeRuntime> found = cluster.find();
        if (found.isPresent()) {
            // The file in KAFKA_COMMAND_CONFIG applies only to a cluster that was already running.
            choice.follow(common.fileProperties());
            requirePossible(found.get(), choice.faults());
            cluster.use(found.get());
            folder.requireSame("cluster", cluster.identity());

            List<MatrixRun.Plan> missing = missing(null);
            if (found.get().kind() == RuntimeKind.EXTERNAL && !missing.isEmpty()) {
                cluster.announce(screen.isOn());
            }
            rounds.run(missing, choice.repeat);
            return;
        }
        for (Timeouts given : givenTimeouts()) {
            // Links cost time, so those runs have a cluster of their own.
            var byLinks = missing(given).stream().collect(Collectors.partitioningBy(MatrixRun.Plan::needsLinks));
            for (boolean hasLinks : List.of(false, true)) {
                if (byLinks.get(hasLinks).isEmpty()) continue;
                cluster.hasLinks = hasLinks;
                cluster.start(given);
                rounds.run(byLinks.get(hasLinks), choice.repeat);
                cluster.end();
            }
        }
    }

    private void requirePossible(NodeRuntime found, Set<Fault> faults) throws Exception {
        Cli.require(
                choice.elrs == null && !faults.contains(Fault.POWER_OFF_LAST) && !faults.contains(Fault.ISOLATE_LEADER),
                "The --elr option and the faults power-off-last and isolate-leader need a cluster that failover-matrix"
                        + " starts itself. Stop the running cluster first.");
        if (faults.stream().anyMatch(Fault::isPowerCut)) {
            Cli.require(
                    found.kind() == RuntimeKind.EMBEDDED,
                    "The power-off faults work only on a local cluster without Docker. Stop the running cluster, so"
                            + " that failover-matrix can start its own.");
            cluster.requireOwnTopics();
        }
        Cli.require(
                timeouts == null,
                "--timeouts applies only if failover-matrix starts the cluster, but a cluster is already running ("
                        + found.name() + "). Stop that cluster, or remove --timeouts.");
        if (faults.contains(Fault.DISCONNECT_LEADER)) found.require(FaultRequest.Mode.DISCONNECT);
    }
}
