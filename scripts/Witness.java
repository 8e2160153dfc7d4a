///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//SOURCES sources/Witness.sources.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Runs your own client and checks that what it was promised is in the log

package scripts;

import java.io.*;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.reported.ReportedRecordsOptions;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/**
 * Stands between a client and its cluster, notes what the client is promised, and compares that with the log. The
 * client is used as it is, in any language: it is only given another address.
 *
 * <pre>witness -- python3 app.py
 * witness -- kcat -P -b {bootstrap} -t orders -l orders.txt
 * witness --listen 9092</pre>
 */
@Command(
        name = "witness",
        description = "Runs a program whose Kafka client connects through this witness, and checks that every record"
                + " acknowledged to it is in the log, and that it was delivered what its groups committed. Exit 13: a"
                + " record is lost or skipped; 14: not everything could be read, or a program that succeeded"
                + " sent and committed nothing; else the program's own exit code.")
public class Witness implements Callable<Integer> {
    private static final int INTERRUPTED = 130;
    /** Of ledgers of this release and of an earlier one. */
    private static final String[] BEGINNINGS = {"{\"ledger\":4,", "{\"ledger\":3,"};

    private static final JUnitReport.TestCase PROMISED = new JUnitReport.TestCase("witness", "something was promised");

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "The program with its arguments, after --. It finds the address in $$KAFKA_BOOTSTRAP, or"
                    + " where {bootstrap} stands in its arguments.")
    List<String> command = List.of();

    @Option(
            names = "--listen",
            paramLabel = "[HOST:]PORT",
            description =
                    "Without a program: wait for clients here until Ctrl-C, with which the exit code is 130 (default"
                            + " host: localhost).")
    String listen;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description =
                    "Write what clients were promised to this file; a ledger there is replaced, or renamed if it has no"
                            + " end.")
    File ledger;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            description = "Hurt what passes, as in 'swallow produce each 10th' or 'delay fetch by 200ms for 30s'"
                    + " (docs/your-client.md); repeatable. One that hits nothing turns exit 0 into 14.")
    List<String> faults = List.of();

    @Mixin
    ReportedRecordsOptions word = new ReportedRecordsOptions();

    @Mixin
    TopicFilter topics = new TopicFilter();

    @Mixin
    JUnitReport junit = new JUnitReport();

    /** The topics that clients were seen to write to. */
    private final Set<String> writtenTo = new TreeSet<>();
    /** Whether the ledger is of no use any more. */
    private boolean isPassed;

    @Mixin
    public Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(Terminal.OUT, Terminal.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Witness script = new Witness();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        if (command.isEmpty() == (listen == null)) {
            throw new Cli.Exit(2, "Name a program after --, as in 'witness -- python3 app.py', or a port by --listen.");
        }
        junit.requireUsable();
        word.requireUsable(listen == null);
        InetSocketAddress address = address();
        List<WireFault> hurting = faults.stream().map(WireFaultParser::parse).toList();
        Properties client = common.client();
        common.usable(client);
        common.patience = common.timeout.multipliedBy(2); // of Ctrl-C, after which the log is still read
        word.begin(common);
        Path file = ledger == null ? Files.createTempFile("witness-", ".jsonl") : ledger.toPath();
        WitnessLedger written = begin(file);
        Upstream cluster = new Upstream(Cli.Common.nodes(common.bootstrapServer), client);
        int code;
        String whyNothing;
        List<ActiveWireFault> effects;
        try (WitnessProxy proxy = new WitnessProxy(address, cluster, written)) {
            effects = hurting.stream().map(proxy::apply).toList();
            code = listen == null ? runProgram(proxy) : awaitInterrupt(proxy, address.getHostString());
            if (listen == null) {
                proxy.awaitClients(common.timeout);
            }
            whyNothing = proxy.whyNothing();
        } catch (Cli.Exit notBegun) {
            end(written, file);
            boolean isFile = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS); // and no device
            if (written.isEmpty() && isFile) {
                Files.delete(file);
            }
            throw notBegun;
        }
        end(written, file);
        word.end(common);
        effects.forEach(this::report);
        int judged = written.isEmpty() ? reportNothing(whyNothing, code) : judge(file, code);
        judged = worse(judged, judgeWord(file));
        if (ledger == null && isPassed) {
            Files.delete(file);
        }
        boolean isTried = effects.stream().allMatch(effect -> effect.hits() > 0);
        return judged == 0 && !isTried ? Cli.INCOMPLETE : judged;
    }

    private WitnessLedger begin(Path file) {
        OwnFiles.requireOurs(file, "a witness's ledger", BEGINNINGS);
        try {
            keepUnended(file);
            return new WitnessLedger(file, common);
        } catch (IOException e) {
            throw new Cli.Exit(2, Cli.Common.notWritten("--ledger " + file, e));
        }
    }

    /** Keeps a ledger without an end under another name: it is all that is left of a witness that was killed. */
    private void keepUnended(Path file) throws IOException {
        if (!isOfWitness(file) || !ResilientProducer.LedgerWriter.isUnended(file)) {
            return;
        }
        Path kept = Path.of(file + ".before-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX));
        Files.move(file, kept);
        common.say("%s has no last line, its witness was killed or still runs: kept as %s.", file, kept);
    }

    private static void end(WitnessLedger written, Path file) {
        try {
            written.close();
        } catch (IOException e) {
            throw new Cli.Exit(1, Cli.Common.notWritten("--ledger " + file, e));
        }
    }

    /** Returns whether a file is a ledger of this release's witness, or of an earlier one's. */
    private static boolean isOfWitness(Path file) {
        return Stream.of(BEGINNINGS).anyMatch(beginning -> OwnFiles.begins(file, beginning));
    }

    private void report(ActiveWireFault effect) {
        String fault = effect.fault().text();
        if (effect.hits() == 0) {
            common.say("The fault '%s' hit nothing, so this run does not show what it does.", fault);
        } else {
            common.say("The fault '%s' hit %s.", fault, effect.hits() == 1 ? "once" : effect.hits() + " times");
        }
    }

    /** Returns where to listen: clients of this machine, unless another address is named. */
    private InetSocketAddress address() {
        if (listen == null) {
            return new InetSocketAddress("localhost", 0);
        }
        Matcher address = Pattern.compile("(?:(.+):)?(\\d{1,5})").matcher(listen);
        if (!address.matches() || Integer.parseInt(address.group(2)) > 65_535) {
            throw new Cli.Exit(2, "'" + listen + "' is not a port, as in 9092 or 0.0.0.0:9092.");
        }
        String host = Objects.requireNonNullElse(address.group(1), "localhost");
        return new InetSocketAddress(host, Integer.parseInt(address.group(2)));
    }

    // ---- Clients ----

    /** Runs the program until it ends, or until Ctrl-C has ended it. Returns its exit code. */
    private int runProgram(WitnessProxy proxy) throws IOException, InterruptedException {
        String bootstrap = "localhost:" + proxy.port();
        List<String> words =
                command.stream().map(w -> w.replace("{bootstrap}", bootstrap)).toList();
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
        if (common.json) {
            builder.redirectOutput(ProcessBuilder.Redirect.PIPE); // stdout is for JSON alone
        }
        if (word.hearsOutput()) {
            word.prepare(builder);
        }
        builder.environment().put("KAFKA_BOOTSTRAP", bootstrap);
        Process program;
        try {
            program = builder.start();
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot run " + words.get(0) + ": " + Cli.reason(e) + ".");
        }
        try {
            if (word.hearsOutput()) {
                word.hear(program, common.json ? System.err : System.out, System.err);
            } else if (common.json) {
                relay(program);
            }
            return program.waitFor();
        } catch (InterruptedException e) {
            program.descendants().forEach(ProcessHandle::destroy); // a shell does not pass it on
            program.destroy(); // in a terminal, Ctrl-C has already ended it
            return program.waitFor(common.timeout.toMillis(), TimeUnit.MILLISECONDS) ? INTERRUPTED : kill(program);
        }
    }

    private static void relay(Process program) {
        Thread relay = new Thread(
                () -> {
                    try {
                        program.getInputStream().transferTo(System.err);
                    } catch (IOException ended) {
                        // with the program
                    }
                },
                "witness-output");
        relay.setDaemon(true);
        relay.start();
    }

    private static int kill(Process program) throws InterruptedException {
        return program.destroyForcibly().waitFor();
    }

    private int awaitInterrupt(WitnessProxy proxy, String host) {
        common.say(
                "Give clients %s:%d instead of %s; Ctrl-C ends this, and checks what they were told.",
                host, proxy.port(), common.bootstrapServer);
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException end) {
            // Ctrl-C
        }
        return 0;
    }

    // ---- The verdict ----

    private int reportNothing(String why, int code) throws IOException {
        common.say("%s", why);
        junit.unknown(PROMISED, why);
        junit.write("witness");
        isPassed = true; // as far as the ledger goes: it is empty
        return code == 0 ? Cli.INCOMPLETE : code;
    }

    /** Checks what was promised. Returns the verdict's exit code, or that of the program if nothing is wrong. */
    private int judge(Path file, int code) throws Exception {
        List<File> ledgers = List.of(file.toFile());
        junit.answer(PROMISED, null);
        junit.expect(() -> DeliveryTestCases.of("witness", ledgers, topics));
        try {
            List<Verdict<?>> verdicts =
                    junit.of("witness", () -> DeliveryCheck.checkClients(common, ledgers, null, topics));
            for (Verdict<?> verdict : verdicts) {
                if (verdict instanceof DeliveryVerdict sent) {
                    writtenTo.add(sent.topic());
                }
            }
            int judged = print(verdicts);
            isPassed = judged == 0;
            return isPassed ? code : judged;
        } finally {
            String arguments = connection() + topics.typed() + typed(file);
            if (!isPassed) {
                common.say("To look again: ./jbang check-delivery %s", arguments);
            }
        }
    }

    /** Compares what the program said of its records with the log, if it is asked for that. */
    private int judgeWord(Path file) throws Exception {
        if (!word.isAsked()) {
            return 0;
        }
        return print(junit.of("witness", () -> word.check(common, writtenTo, file.toFile(), topics)));
    }

    /** Prints verdicts. Returns their exit code. */
    private int print(List<? extends Verdict<?>> verdicts) {
        if (!common.json) {
            verdicts.forEach(verdict -> verdict.print(common.out));
        }
        return verdicts.isEmpty() ? 0 : Verdict.exitCode(verdicts);
    }

    /** Returns the worse exit code: one of a check is worse than the program's own. */
    private static int worse(int first, int second) {
        if (first == Cli.ANOMALY || second == 0) {
            return first;
        }
        return second;
    }

    /** Returns the options that lead to the same cluster, as they are typed. */
    private String connection() {
        String cluster =
                common.bootstrapServer.equals(Cli.Common.LAB_NODES) ? "" : "-b " + common.bootstrapServer + " ";
        return common.commandConfig == null
                ? cluster
                : cluster + "--command-config " + typed(common.commandConfig) + " ";
    }

    private static String typed(Path file) {
        String name = file.toString();
        return name.matches("[\\w./:@%+=-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    }
}
