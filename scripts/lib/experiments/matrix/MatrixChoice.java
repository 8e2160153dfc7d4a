package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.MatrixCell.Fault.*;
import static scripts.lib.experiments.matrix.Setting.*;

import java.time.Duration;
import java.util.*;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.kafka.Acks;
import scripts.lib.experiments.matrix.MatrixCell.Fault;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.steps.resilientproducer.SendSettings;

/** The options that choose the combinations and the runs. */
public final class MatrixChoice {
    private static final String FAST = "fast";
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");
    private static final MatrixCell PRODUCER = new MatrixCell("all", 2, true, KILL_LEADER, FAST);
    private static final MatrixCell GROUP = new MatrixCell(ProcessingMode.AT_LEAST_ONCE, "classic", KILL_MEMBER, FAST);

    private static final List<MatrixCell> PRODUCERS = List.of(
            new MatrixCell("0", 1, false, KILL_LEADER, FAST),
            new MatrixCell("1", 1, false, KILL_LEADER, FAST),
            new MatrixCell("1", 1, false, PAUSE_LEADER, FAST),
            new MatrixCell("all", 1, true, KILL_LEADER, FAST),
            PRODUCER,
            PRODUCER.with(FAULT, KILL_CONTROLLER),
            PRODUCER.with(FAULT, STOP_LEADER),
            PRODUCER.with(FAULT, PAUSE_LEADER),
            new MatrixCell("all", 2, false, PAUSE_LEADER, FAST),
            PRODUCER.with(FAULT, TWO_OF_THREE));

    /** Faults that are undone whether writes flow or not. */
    private static final Set<Fault> WITHOUT_WRITES =
            EnumSet.of(PAUSE_LEADER, TWO_OF_THREE, POWER_OFF_ALL, POWER_OFF_LAST);

    /** Faults that are the same for all programs of a list. */
    private static final Set<Fault> OF_PROGRAMS =
            EnumSet.of(ISOLATE_LEADER, KILL_LEADER, STOP_LEADER, PAUSE_LEADER, DISCONNECT_LEADER, LOSE_ANSWERS);

    @HelpLayout.Group("Producer and topic settings")
    @Option(
            names = "--acks",
            converter = Acks.class,
            split = ",",
            paramLabel = "0|1|all",
            description = "Test these values of the producer's acks setting (default: the one in"
                    + " --command-config, or else all).")
    List<String> acks;

    @Option(
            names = "--min-isr",
            split = ",",
            paramLabel = "N",
            description = "Test these values of the topic's min.insync.replicas setting (default: 2).")
    List<Integer> minIsrs;

    @Option(
            names = "--idempotence",
            arity = "1",
            split = ",",
            paramLabel = "true|false",
            description = "Test these values of enable.idempotence (default: the one in --command-config, or else"
                    + " true). Idempotence requires acks=all, so it is disabled for other acks values.")
    List<Boolean> idempotence;

    @Option(
            names = "--flush",
            arity = "1",
            split = ",",
            paramLabel = "true|false",
            description = "Whether to set flush.messages=1, which makes the brokers flush to disk after every write"
                    + " (default: false).")
    List<Boolean> flushes;

    @Option(
            names = "--elr",
            arity = "1",
            split = ",",
            paramLabel = "true|false",
            description = "Test with or without Eligible Leader Replicas (ELR), the feature that KIP-966 introduced"
                    + " (default: true).")
    public List<Boolean> elrs;

    @HelpLayout.Group("Faults and runs")
    @Option(
            names = "--fault",
            split = ",",
            paramLabel = "FAULT",
            description = {
                "Inject these faults.",
                "",
                "For producers, choose from kill-leader (the default), kill-controller, stop-leader, pause-leader,"
                        + " disconnect-leader, isolate-leader, two-of-three, power-off-leader, power-off-all and"
                        + " power-off-last. The two-of-three fault kills two of the three nodes, so the quorum is lost."
                        + " The power-off-last fault shuts down two nodes cleanly and then cuts the power to the"
                        + " remaining node.",
                "",
                "With --consumers, choose from kill-member (the default), pause-member, kill-coordinator and"
                        + " kill-leader.",
                "",
                "With --programs, the default faults are isolate-leader, kill-leader and lose-answers. You can also"
                        + " choose stop-leader, pause-leader or disconnect-leader. The lose-answers fault closes a"
                        + " producer's connection before the produce response arrives.",
                "",
                "The isolate-leader and power-off faults work only on a local cluster that doesn't run in Docker."
            })
    List<Fault> faults;

    @Option(
            names = "--repeat",
            paramLabel = "N",
            defaultValue = "1",
            description = "Run each combination this many times (default: ${DEFAULT-VALUE}).")
    public int repeat;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Send this many records per second from the built-in producer (default: ${DEFAULT-VALUE}).")
    public double rate;

    @Mixin
    ProgramOptions own = new ProgramOptions();

    @Option(
            names = "--fault-duration",
            paramLabel = "DURATION",
            description = "Keep each fault in place for this long after it takes effect (default: 2s, or 60s with"
                    + " --programs).")
    Duration faultDuration;

    @HelpLayout.Group("Consumer settings")
    @Option(
            names = "--consumers",
            arity = "0..1",
            split = ",",
            paramLabel = "MODE",
            fallbackValue = "at-least-once,at-most-once,auto-commit,exactly-once",
            description = "Test consumer groups instead of producers. MODE is a comma-separated list of the processing"
                    + " modes that resilient-consumer supports. If you don't specify a mode, the command tests"
                    + " at-least-once, at-most-once, auto-commit and exactly-once.")
    List<ProcessingMode> modes;

    @Option(
            names = "--protocol",
            split = ",",
            paramLabel = "classic|consumer",
            description = "Test these rebalance protocols (default: the one in --command-config, or else"
                    + " classic). This option requires --consumers.")
    List<String> protocols;

    private Properties file = new Properties();

    /** Makes the settings in the user's file the defaults of --acks, --idempotence and --protocol. */
    public void follow(Properties clientFile) {
        file = clientFile;
        if (own.producerCommand == null) {
            SendSettings.requireNoTransactions(file);
        }
    }

    /** Returns the records per second of the lab's producer; 0 for one of the user's own. */
    public double rateOfRuns() {
        return own.producerCommand == null && !hasPrograms() ? rate : 0;
    }

    /** Returns how long a fault lasts. Some clients wait half a minute for an answer: a minute tells them apart. */
    public long holdMs() {
        Duration usual = hasPrograms() ? Duration.ofMinutes(1) : Duration.ofSeconds(2);
        return Objects.requireNonNullElse(faultDuration, usual).toMillis();
    }

    /** Returns whether a list of programs is compared. */
    public boolean hasPrograms() {
        return own.programListFile != null;
    }

    /** Returns the command of the user's own program; nothing where all clients are the lab's. */
    public Optional<ProgramCommand> program() {
        return own.command();
    }

    public MatrixKind kind() {
        Cli.require(modes != null || protocols == null, "--protocol applies only to consumer groups. Add --consumers.");
        own.validate(modes != null);
        return modes == null && own.consumerCommand == null ? MatrixKind.PRODUCERS : MatrixKind.CONSUMERS;
    }

    /** Returns the combinations that are possible; without options for them, the most instructive ones. */
    public List<MatrixCell> cells(String timeouts) {
        return (kind() == MatrixKind.PRODUCERS ? ofProducers() : ofConsumers())
                .map(cell -> cell.with(TIMEOUTS, timeouts))
                .distinct()
                .toList();
    }

    public Set<Fault> faults() {
        return cells(FAST).stream().map(MatrixCell::fault).collect(Collectors.toSet());
    }

    private Stream<MatrixCell> ofProducers() {
        if (own.producerCommand != null) return ofOwnProducer();

        // The option --idempotence true overrides the file's weaker acks.
        boolean needsAcksAll = idempotence != null && idempotence.contains(true);
        Optional<String> fileAcks = ProducerFile.acksIn(file).filter(value -> !needsAcksAll);
        if (faults == null && !areSettingsChosen()) {
            return PRODUCERS.stream()
                    .filter(cell -> cell.acks().equals(fileAcks.orElse(cell.acks())))
                    .map(this::withIdempotenceOfFile);
        }

        for (String chosen : Objects.requireNonNullElse(acks, List.<String>of())) {
            Cli.require(List.of("0", "1", "all").contains(chosen), "--acks must be 0, 1 or all, not '" + chosen + "'.");
        }
        MatrixCell usual = withIdempotenceOfFile(PRODUCER).with(ACKS, fileAcks.orElse(PRODUCER.acks()));
        return combine(usual.withEach(ACKS, acks), faults);
    }

    private MatrixCell withIdempotenceOfFile(MatrixCell cell) {
        boolean isIdempotent = ProducerFile.isIdempotent(file, cell.acks());
        return file.containsKey("enable.idempotence") || !isIdempotent ? cell.with(IDEMPOTENT, isIdempotent) : cell;
    }

    private Stream<MatrixCell> combine(Stream<MatrixCell> producers, List<Fault> chosen) {
        return producers
                .flatMap(cell -> cell.withEach(MIN_ISR, minIsrs))
                .flatMap(cell -> cell.withEach(FAULT, chosen))
                .peek(MatrixChoice::requirePossible)
                .flatMap(cell -> cell.withEach(IDEMPOTENT, cell.acksAll() ? idempotence : List.of(false)))
                .flatMap(cell -> cell.withEach(FLUSHED, flushes))
                .flatMap(cell -> cell.withEach(ELR, elrs));
    }

    /** Returns what can be chosen beside the settings that the program has. Without a choice: four faults. */
    private Stream<MatrixCell> ofOwnProducer() {
        Cli.require(
                acks == null && idempotence == null,
                "--acks and --idempotence apply only to the built-in producer. Remove them, or remove"
                        + " --producer-command.");
        List<Fault> chosen = faults == null ? List.of(KILL_LEADER, STOP_LEADER, PAUSE_LEADER, TWO_OF_THREE) : faults;
        return combine(Stream.of(PRODUCER.with(ACKS, MatrixCell.OWN)), chosen);
    }

    private boolean areSettingsChosen() {
        return !Stream.of(acks, minIsrs, idempotence, flushes, elrs).allMatch(Objects::isNull);
    }

    private static void requirePossible(MatrixCell cell) {
        Fault fault = cell.fault();
        Cli.require(
                !OF_CONSUMERS.contains(fault) || fault == KILL_LEADER,
                "--fault " + fault + " applies only to consumer groups. Add --consumers.");
        Cli.require(fault != LOSE_ANSWERS, "--fault " + fault + " applies only to a list of programs. Add --programs.");
        Cli.require(
                cell.minIsr() >= 1 && cell.minIsr() <= 3,
                "--min-isr must be 1, 2 or 3, because the topics have three replicas.");
        Cli.require(
                !cell.acksAll() && !cell.isOfOwnProducer() || cell.minIsr() < 3 || WITHOUT_WRITES.contains(fault),
                "The " + fault
                        + " test waits for writes to resume while a node is unavailable, but they can't resume with"
                        + " acks=all and --min-isr 3. Lower --min-isr, or choose the pause-leader or two-of-three"
                        + " fault.");
    }

    /** Refuses what is up to the programs of a list, or would make their faults others. */
    void requirePossibleForPrograms() {
        own.validateForProgramList();
        Cli.require(
                !areSettingsChosen() && modes == null && protocols == null,
                "--programs can't be combined with producer, topic or consumer settings. Remove them, and use only"
                        + " --fault, --fault-duration and --repeat to choose the runs.");
        Cli.require(
                OF_PROGRAMS.containsAll(faultsForPrograms()),
                "With --programs, --fault must be one of "
                        + OF_PROGRAMS.stream().map(Fault::toString).collect(Collectors.joining(", ")) + ".");
    }

    List<Fault> faultsForPrograms() {
        return Objects.requireNonNullElse(faults, List.of(ISOLATE_LEADER, KILL_LEADER, LOSE_ANSWERS));
    }

    private Stream<MatrixCell> ofConsumers() {
        Cli.require(
                !areSettingsChosen(),
                "--acks, --min-isr, --idempotence, --flush and --elr apply only to producers. Remove them, or remove "
                        + (own.consumerCommand == null ? "--consumers." : "--consumer-command."));
        if (own.consumerCommand != null) return ofOwnGroup();

        Optional<String> fileProtocol = GroupSettings.protocolIn(file).map(Object::toString);
        if (protocols == null && faults == null) {
            return presetOfConsumers()
                    .filter(cell -> modes.contains(cell.mode()))
                    .map(cell -> cell.with(PROTOCOL, fileProtocol.orElse(cell.protocol())));
        }
        return GROUP.with(PROTOCOL, fileProtocol.orElse(GROUP.protocol()))
                .withEach(MODE, modes)
                .flatMap(cell -> cell.withEach(PROTOCOL, protocols))
                .flatMap(cell -> cell.withEach(FAULT, faults))
                .peek(MatrixChoice::requirePossibleForConsumers);
    }

    /** Returns the faults of nodes: the members are not the matrix's to break. */
    private Stream<MatrixCell> ofOwnGroup() {
        List<Fault> possible = List.of(KILL_LEADER, KILL_COORDINATOR);
        List<Fault> chosen = Objects.requireNonNullElse(faults, possible);
        Cli.require(
                possible.containsAll(chosen),
                "With --consumer-command, --fault must be kill-leader or kill-coordinator.");
        return GROUP.with(PROTOCOL, MatrixCell.OWN).withEach(FAULT, chosen);
    }

    /** Returns every fault under both protocols, at least once; the other modes where members die or are paused. */
    private static Stream<MatrixCell> presetOfConsumers() {
        List<ProcessingMode> others = List.of(
                ProcessingMode.AT_MOST_ONCE,
                ProcessingMode.AUTO_COMMIT,
                ProcessingMode.EXACTLY_ONCE,
                ProcessingMode.COPY);
        return Stream.concat(
                GROUP.withEach(FAULT, OF_CONSUMERS).flatMap(cell -> cell.withEach(PROTOCOL, PROTOCOLS)),
                GROUP.withEach(MODE, others).flatMap(cell -> cell.withEach(FAULT, List.of(KILL_MEMBER, PAUSE_MEMBER))));
    }

    private static void requirePossibleForConsumers(MatrixCell cell) {
        Cli.require(
                PROTOCOLS.contains(cell.protocol()),
                "--protocol must be classic or consumer, not '" + cell.protocol() + "'.");
        String faults = OF_CONSUMERS.stream().map(Fault::toString).collect(Collectors.joining(", "));
        Cli.require(
                OF_CONSUMERS.contains(cell.fault()),
                "With --consumers, --fault must be one of " + faults + ", not " + cell.fault() + ".");
    }
}
