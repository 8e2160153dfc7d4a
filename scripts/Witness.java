///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
// The compression codecs load native code, and newer JVMs print a warning unless that is enabled.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//SOURCES sources/Witness.sources.java
//DESCRIPTION Runs your own client behind a proxy and checks that it loses no records

package scripts;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.UncheckedTraffic;
import scripts.lib.checks.reported.ReportedProcessedCheck;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.stored.UncheckedTrafficWriter;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.OverallVerdict;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.util.Daemons;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;
import scripts.lib.options.checks.GuaranteeOption;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.checks.ReportedRecordsOptions;
import scripts.lib.options.checks.TopicOption;

/**
 * Runs a proxy between a client and its cluster, records acknowledgements and commits in a ledger, and then compares
 * the ledger with the log. The client can be written in any language, and needs only a different bootstrap address.
 *
 * <pre>witness -- python3 app.py
 * witness -- kcat -P -b {bootstrap} -t orders -l orders.txt
 * witness --listen 9092</pre>
 */
@Command(
        name = "witness",
        header = {
            "./jbang witness -- python3 app.py",
            "./jbang witness --fault 'swallow produce each 10th' -- python3 app.py"
        },
        customSynopsis = {"witness [OPTION...] -- COMMAND...", "       witness [OPTION...] --listen [HOST:]PORT"},
        description = {
            "Runs your program and routes its Kafka traffic through a proxy. When the program exits, witness checks"
                    + " that the topics contain every acknowledged record. It also checks that no consumer committed an"
                    + " offset past a record that it didn't receive. The program can be written in any language and can"
                    + " use any Kafka client.",
            "",
            "The last line is the overall verdict. After Ctrl-C, the exit code is 130. The exit code is 13 if a record"
                    + " was lost or skipped, or if a duplicate violates --guarantee. The exit code is 14 if some data"
                    + " couldn't be read, if some traffic can't be checked, such as that of a share group, or if the"
                    + " program succeeded without sending or committing any records."
                    + " Otherwise, witness returns the program's exit code."
        })
public class Witness implements Callable<Integer> {
    /** A witness ledger starts with one of these prefixes, in the current format or the previous one. */
    private static final String[] LEDGER_PREFIXES = {"{\"ledger\":4,", "{\"ledger\":3,"};

    private static final Pattern LISTEN_ADDRESS = Pattern.compile("(?:(?<host>.+):)?(?<port>\\d{1,5})");

    private static final JUnitReport.TestCase LEDGER_NOT_EMPTY =
            new JUnitReport.TestCase("witness", "the program sent or committed records");

    private static final JUnitReport.TestCase PROGRAM_SUCCEEDED =
            new JUnitReport.TestCase("witness", "the program didn't fail");

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "The program to run, followed by its arguments. The program must use the proxy as its"
                    + " bootstrap server. The proxy's address is available in $$KAFKA_BOOTSTRAP, and it replaces the"
                    + " placeholder {bootstrap} in the arguments.")
    List<String> command = List.of();

    @Option(
            names = "--listen",
            paramLabel = "[HOST:]PORT",
            description = "Listen for client connections on this address instead of running a program. The host"
                    + " defaults to localhost. When you press Ctrl-C, witness runs the checks and exits with code 130.")
    String listen;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Save the ledger in this file. The ledger lists the acknowledgements and commits that passed"
                    + " through the proxy. An earlier ledger is kept as FILE.before-N.")
    File ledger;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            description = "Inject a fault into the client's traffic, such as 'swallow produce each 10th' or 'delay"
                    + " fetch by 200ms for 30s'. You can repeat this option. If a fault is never triggered, the exit"
                    + " code is 14 instead of 0. See docs/guides/scenarios.md for the syntax.")
    List<String> faults = List.of();

    @Mixin
    GuaranteeOption guarantee = new GuaranteeOption();

    @Mixin
    ReportedRecordsOptions reported = new ReportedRecordsOptions();

    @Mixin
    TopicOption topics = new TopicOption();

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    public Cli.Common common = new Cli.Common();

    private final Set<String> producedTopics = new TreeSet<>();
    private final OverallVerdict overall = new OverallVerdict();
    private boolean isProgramStopped;

    /** This is null if there is no earlier ledger, and once the run has started. */
    private EarlierResult earlierLedger;

    /** A temporary ledger is kept for another run of check-delivery, unless it is empty or its check has passed. */
    private boolean isLedgerDisposable;

    public static void main(String... args) {
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script in the current JVM, and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Witness script = new Witness();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        OutputQueue events = WitnessLedger.queueEvents(common);
        try {
            return witness();
        } finally {
            events.awaitWritten();
        }
    }

    private int witness() throws Exception {
        boolean runsProgram = listen == null;
        Cli.require(
                command.isEmpty() != runsProgram,
                "Specify either a port with --listen or a program to run, as in './jbang witness -- python3 app.py'.");
        junit.requireUsable();
        reported.requireUsable(runsProgram, guarantee.value);
        InetSocketAddress address = listenAddress();
        List<WireFault> parsedFaults =
                faults.stream().map(WireFaultParser::parse).toList();

        // Fail early if the cluster is unreachable.
        Properties clientConfig = common.client();
        common.requireReachable();

        // The script still has to read the log after Ctrl-C, so it needs more time than usual to shut down.
        common.patience = common.options.timeout.multipliedBy(2);

        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), clientConfig);
        reported.start(common);
        Path ledgerFile = ledger == null ? Files.createTempFile("witness-", ".jsonl") : ledger.toPath();
        WitnessLedger witnessLedger = openLedger(ledgerFile);
        witnessLedger.guarantee = guarantee.value;

        int programExitCode;
        String emptyLedgerReason;
        List<ActiveWireFault> activeFaults;
        try (WitnessProxy proxy = new WitnessProxy(address, upstream, witnessLedger)) {
            activeFaults = parsedFaults.stream().map(proxy::apply).toList();
            if (runsProgram) {
                programExitCode = runProgram(proxy);
                proxy.awaitClients(common.options.timeout);
            } else {
                awaitInterrupt(proxy, address.getHostString());
                programExitCode = Cli.OK;
            }
            emptyLedgerReason = proxy.explainEmptyLedger();
        } catch (Cli.Exit startFailure) {
            closeLedger(witnessLedger, ledgerFile);
            deleteIfEmpty(witnessLedger, ledgerFile);
            restoreEarlierLedger();
            throw startFailure;
        }

        closeLedger(witnessLedger, ledgerFile);
        reported.finish(common);
        activeFaults.forEach(this::reportHits);
        if (Files.isRegularFile(ledgerFile)) {
            overall.addUnchecked(UncheckedTrafficWriter.emit(
                    UncheckedTraffic.find(List.of(ledgerFile.toFile())), Diagnosis.ENGLISH, common));
        }
        if (programExitCode != Cli.OK && programExitCode != Cli.INTERRUPTED && !isProgramStopped) {
            String failure = "the program exited with code " + programExitCode;
            overall.setProgramFailure(failure);
            junit.addResult(PROGRAM_SUCCEEDED, failure);
        } else if (runsProgram) {
            junit.addResult(PROGRAM_SUCCEEDED, null);
        }

        try {
            if (witnessLedger.isEmpty()) {
                reportEmptyLedger(emptyLedgerReason);
            } else {
                checkLedger(ledgerFile);
            }
            checkReported(ledgerFile);
        } catch (Exception e) {
            overall.addDoubt("a check couldn't be completed");
            throw e;
        } finally {
            if (!common.json) {
                overall.print(common.out);
            }
        }
        if (ledger == null && isLedgerDisposable) {
            Files.delete(ledgerFile);
        }

        // A program that failed is the likely reason for an empty ledger or an untested fault, and keeps its own code.
        boolean explainsDoubts = programExitCode != Cli.OK && overall.hasOnlyPassedChecks();
        return explainsDoubts ? programExitCode : overall.exitCode(programExitCode);
    }

    /** Returns the address from --listen. By default, the proxy accepts only local connections. */
    private InetSocketAddress listenAddress() {
        if (listen == null) {
            return new InetSocketAddress("localhost", 0);
        }

        Matcher address = LISTEN_ADDRESS.matcher(listen);
        Cli.require(
                address.matches() && Integer.parseInt(address.group("port")) <= WitnessProxy.MAX_PORT,
                "'" + listen
                        + "' is not a valid address for --listen. Specify PORT or HOST:PORT, such as 9092 or"
                        + " 0.0.0.0:9092.");

        String host = Objects.requireNonNullElse(address.group("host"), "localhost");
        return new InetSocketAddress(host, Integer.parseInt(address.group("port")));
    }

    private WitnessLedger openLedger(Path file) {
        OwnFiles.requireOurs(file, "a witness ledger", LEDGER_PREFIXES);
        try {
            earlierLedger = EarlierResult.keep(file).orElse(null);
            return new WitnessLedger(file, common, common);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, Failures.notWritten("--ledger " + file, e));
        }
    }

    private void announceEarlierLedger() {
        if (earlierLedger != null) {
            common.say(earlierLedger.describe());
            earlierLedger = null;
        }
    }

    /** A run that didn't start has no result, so the earlier ledger gets its name back. */
    private void restoreEarlierLedger() throws IOException {
        if (earlierLedger != null && Files.notExists(earlierLedger.file(), LinkOption.NOFOLLOW_LINKS)) {
            Files.move(earlierLedger.keptAs(), earlierLedger.file());
        } else {
            announceEarlierLedger();
        }
    }

    private static void closeLedger(WitnessLedger witnessLedger, Path file) {
        try {
            witnessLedger.close();
        } catch (IOException e) {
            throw new Cli.Exit(Cli.FAILED, Failures.notWritten("--ledger " + file, e));
        }
    }

    /** Deletes only a regular file, because --ledger may name a device or a symbolic link. */
    private static void deleteIfEmpty(WitnessLedger witnessLedger, Path file) throws IOException {
        if (witnessLedger.isEmpty() && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(file);
        }
    }

    /** Runs the program until it exits or the user presses Ctrl-C, and returns its exit code. */
    private int runProgram(WitnessProxy proxy) throws IOException, InterruptedException {
        ProcessTree processes = startProgram("localhost:" + proxy.port());
        announceEarlierLedger();

        Process program = processes.root();
        try {
            if (reported.readsOutput()) {
                reported.followOutput(program, common.json ? System.err : System.out, System.err);
            } else if (common.json) {
                copyOutputToStderr(program);
            }
            return program.waitFor();
        } catch (InterruptedException e) {
            // In a terminal, Ctrl-C has usually stopped the program already.
            isProgramStopped = true;
            return processes.stop(common.options.timeout) ? Cli.INTERRUPTED : program.waitFor();
        }
    }

    private ProcessTree startProgram(String bootstrap) {
        List<String> arguments = command.stream()
                .map(argument -> argument.replace("{bootstrap}", bootstrap))
                .toList();

        ProcessBuilder builder =
                ProgramEnvironment.forCluster(arguments, common).inheritIO();
        if (common.json) {
            // With --json, stdout is reserved for events.
            builder.redirectOutput(ProcessBuilder.Redirect.PIPE);
        }
        if (reported.readsOutput()) {
            reported.captureOutput(builder);
        }
        builder.environment().put("KAFKA_BOOTSTRAP", bootstrap);

        try {
            return new ProcessTree(builder);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot run " + arguments.get(0) + ": " + Cli.reason(e) + ".");
        }
    }

    private static void copyOutputToStderr(Process program) {
        Runnable copy = () -> {
            try {
                program.getInputStream().transferTo(System.err);
            } catch (IOException closed) {
                // The program has exited.
            }
        };

        Daemons.start("witness-output", copy);
    }

    private void awaitInterrupt(WitnessProxy proxy, String host) {
        announceEarlierLedger();
        common.say(
                "Point your clients at %s:%d instead of %s. Press Ctrl-C to stop the proxy and run the checks.",
                host, proxy.port(), common.options.bootstrapServer);
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            // Ctrl-C is the normal way to stop listening.
        }
    }

    private void reportHits(ActiveWireFault fault) {
        String text = fault.fault().text();
        var testCase = new JUnitReport.TestCase("witness", "the fault '" + text + "' took effect");
        if (fault.hits() > 0 && fault.hasTakenEffect()) {
            common.say("The fault '%s' triggered %s.", text, fault.hits() == 1 ? "once" : fault.hits() + " times");
            junit.addResult(testCase, null);
            return;
        }

        String doubt = "no request that the fault '" + text + "' delayed reached a broker";
        if (fault.hits() == 0) {
            common.say("The fault '%s' never triggered, so this run doesn't show its effect.", text);
            doubt = "the fault '" + text + "' never triggered";
        }
        overall.addDoubt(doubt);
        junit.addError(testCase, doubt);
    }

    private void reportEmptyLedger(String reason) throws IOException {
        common.say("%s", reason);
        overall.addDoubt("the proxy saw no writes and no commits that it could check");
        junit.addError(LEDGER_NOT_EMPTY, reason);
        junit.write("witness");

        isLedgerDisposable = true;
    }

    /** Compares the ledger with the log. */
    private void checkLedger(Path ledgerFile) throws Exception {
        List<File> ledgers = List.of(ledgerFile.toFile());
        junit.addResult(LEDGER_NOT_EMPTY, null);
        junit.expect(() -> DeliveryTestCases.forLedgers("witness", ledgers, topics.filter()));

        try {
            List<Verdict<?>> verdicts = junit.run(
                    "witness",
                    () -> DeliveryCheck.checkClients(ResultWriter.recordingIn(common), ledgers, null, topics.filter()));
            for (Verdict<?> verdict : verdicts) {
                if (verdict instanceof DeliveryVerdict delivery) {
                    producedTopics.add(delivery.topic());
                }
            }

            printVerdicts(verdicts);
            isLedgerDisposable = VerdictRule.of(verdicts).result() == Result.PASS;
        } finally {
            String arguments =
                    connectionArguments() + topics.filter().toArguments() + Invocation.quote(ledgerFile.toString());
            if (!isLedgerDisposable) {
                common.say("To repeat the check, run: ./jbang check-delivery %s", arguments);
            }
        }
    }

    /** Compares the records that the program itself reported with the log, if the user requested that check. */
    private void checkReported(Path ledgerFile) throws Exception {
        if (guarantee.value.forbidsDuplicates() && producedTopics.isEmpty() && !reported.isRequested()) {
            printVerdicts(junit.run(
                    "witness",
                    () -> List.of(
                            ReportedProcessedCheck.reportNoEvidenceOfDuplicates(ResultWriter.recordingIn(common)))));
        }
        if (!reported.isRequested()) {
            return;
        }
        List<? extends Verdict<?>> verdicts = junit.run(
                "witness", () -> reported.check(common, producedTopics, ledgerFile.toFile(), topics.filter()));
        if (!verdicts.isEmpty() && !common.json) {
            common.say("The next verdict comes from a separate check, which relies on the program's"
                    + " output instead of its Kafka traffic.");
        }

        printVerdicts(verdicts);
    }

    /** Prints the verdicts unless --json is set. */
    private void printVerdicts(List<? extends Verdict<?>> verdicts) {
        verdicts.forEach(overall::add);
        if (!common.json) {
            verdicts.forEach(
                    verdict -> verdict.longForm(TerminalWidth.of(common.out)).forEach(common.out::println));
        }
    }

    /** Returns the options that connect another script to the same cluster, each followed by a space. */
    private String connectionArguments() {
        String arguments = "";
        if (!common.options.hasDefaultAddress()) {
            arguments += "-b " + common.options.bootstrapServer + " ";
        }
        if (common.options.commandConfig != null) {
            arguments += "--command-config " + Invocation.quote(common.options.commandConfig.toString()) + " ";
        }
        return arguments;
    }
}
