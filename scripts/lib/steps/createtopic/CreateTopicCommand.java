package scripts.lib.steps.createtopic;

import static scripts.lib.core.util.ExitCodes.INTERRUPTED;
import static scripts.lib.core.util.ExitCodes.OK;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.core.cli.ArgumentExpander;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.Numbers;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Creates topics, and waits until a producer can use them.
 *
 * <p>The essential call is {@code admin.createTopics(topics, options)}. It completes as soon as the topics are in the
 * controller's log, but the brokers learn of them later. This script also waits until every partition has a full ISR
 * and a leader that responds, so that a producer that starts next doesn't get an UnknownTopicOrPartitionException.
 */
@Command(
        name = "create-topic",
        header = {
            "./jbang create-topic test_topic critical_data",
            "./jbang create-topic --create --topic orders --partitions 12 \\",
            "    --replication-factor 3 --config min.insync.replicas=2"
        },
        description = "Creates topics and waits until every partition has a leader and all of its replicas are in"
                + " sync. It then prints the leader and the replicas of each partition. The options are the same as for"
                + " kafka-topics --create.")
public class CreateTopicCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..*",
            description = "The topics to create (default: test_topic). Use - to read their names from stdin.")
    List<String> topicArguments = new ArrayList<>();

    @Option(
            names = "--topic",
            split = ",",
            paramLabel = "TOPIC,...",
            hideParamSyntax = true,
            description = "The topics to create. This option is an alternative to the TOPIC argument.")
    Set<String> topicOption = new LinkedHashSet<>();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "The number of partitions per topic (default: 8). Use -1 for the broker's default.")
    Integer partitions;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "The number of replicas per partition (default: 3). Use -1 for the broker's default.")
    Short replicationFactor;

    @Option(
            names = "--replica-assignment",
            paramLabel = "ID:ID,...",
            description = "Assign the replicas of each partition to specific brokers, instead of using --partitions and"
                    + " --replication-factor. For example, 1:2,2:3 puts partition 0 on brokers 1 and 2, and partition 1"
                    + " on brokers 2 and 3.")
    String replicaAssignment;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "Set a topic configuration. You can repeat this option.")
    Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--if-not-exists",
            description = "Accept an existing topic if it has the partitions, replicas and configurations that you"
                    + " specified. Options that you leave out aren't compared.")
    boolean ifNotExists;

    @Option(names = "--dry-run", description = "Let the cluster validate the topics, but create nothing.")
    boolean dryRun;

    @Option(names = "--create", description = "Has no effect. It lets you reuse the arguments of kafka-topics.")
    boolean create;

    // The other actions of kafka-topics are parsed only to tell the user which tool to use.
    @Option(
            names = {"--describe", "--list"},
            hidden = true,
            description = "Not supported. Use watch-isr.")
    boolean inspects;

    @Option(
            names = {"--delete", "--alter"},
            hidden = true,
            description = "Not supported. Use kafka-topics.sh.")
    boolean modifies;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    private final List<String> emptyArgumentFiles = new ArrayList<>();

    public static void main(String... args) {
        Runner.startJmxEarly();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new CreateTopicCommand().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        Numbers.registerConverters(runner.commandLine);
        runner.expander = new ArgumentExpander() {
            /** The default topic is the wrong substitute for an empty list of topics. */
            @Override
            protected List<String> read(String argument) {
                List<String> stored = super.read(argument);
                if (stored.isEmpty()) {
                    emptyArgumentFiles.add(argument);
                }
                return stored;
            }
        };
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        Creator.Settings settings = settings();
        Clients clients = connection.resolve();
        connection.announceCluster(output::say);
        output.requireWritableEvents();

        TopicReport report = new TopicReport(output, connection, settings, topicArguments, topicOption);
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            Creator creator = new Creator(client, clients, settings, report);
            if (dryRun) {
                creator.validate();
                output.say("Nothing was done.");
            } else {
                creator.create();
            }
        } catch (InterruptedException e) {
            String caveat = dryRun ? "" : " That doesn't cancel the request to create the topics.";
            throw new Exit(INTERRUPTED, "Interrupted." + caveat);
        } finally {
            report.printTable();
        }
        return OK;
    }

    private Creator.Settings settings() {
        String scope = "create-topic only creates topics. ";
        if (modifies) {
            throw new Exit(USAGE, scope + "For --delete and --alter, use Apache Kafka's kafka-topics.sh.");
        }
        if (inspects) {
            String advice = "Instead of --describe and --list, run './jbang watch-leaders --once', which lists each"
                    + " partition's leader, replicas and ISR. './jbang watch-isr --once' lists only the unhealthy ones."
                    + " For a topic's settings, use Apache Kafka's kafka-topics.sh.";
            throw new Exit(USAGE, scope + advice);
        }

        requireCount("--partitions", partitions);
        requireCount("--replication-factor", replicationFactor);
        List<List<Integer>> assignment = replicaAssignment == null ? List.of() : parseAssignment();
        Map<String, String> stripped = new TreeMap<>();
        configs.forEach((name, value) -> stripped.put(name.strip(), value.strip()));
        var layout = new TopicLayout(
                Optional.ofNullable(partitions), Optional.ofNullable(replicationFactor), assignment, stripped);
        return new Creator.Settings(topicNames(), layout, ifNotExists, connection.timeout);
    }

    private static void requireCount(String option, Number count) {
        if (count != null && count.intValue() < 1 && count.intValue() != -1) {
            throw new Exit(USAGE, option + " must be at least 1, or -1 for the broker's default.");
        }
    }

    private List<String> topicNames() {
        Set<String> named = topicArguments.isEmpty() ? topicOption : new LinkedHashSet<>(topicArguments);
        topicArguments.forEach(CreateTopicCommand::rejectStrayArgument);
        if (!topicOption.isEmpty() && !topicOption.equals(named)) {
            String both = "The arguments (" + String.join(", ", named) + ") and --topic ("
                    + String.join(", ", topicOption) + ")";
            throw new Exit(USAGE, both + " specify different topics. Use either arguments or --topic.");
        }
        if (named.isEmpty() && emptyArgumentFiles.isEmpty()) {
            return List.of("test_topic");
        }

        List<String> names = InputParser.expandStdin(named).stream().distinct().toList();
        if (names.isEmpty()) {
            String source = named.isEmpty() ? emptyArgumentFiles.get(0) : "stdin";
            throw new Exit(USAGE, "No topic was named, because " + source + " is empty. Nothing was created.");
        }
        names.forEach(CreateTopicCommand::rejectStrayArgument);
        return names;
    }

    /** Such an argument wasn't meant as a topic, so the real topics would be created with the wrong settings. */
    private static void rejectStrayArgument(String argument) {
        String problem = "'" + argument + "' isn't a topic name, so nothing was created. ";
        if (argument.contains("=")) {
            throw new Exit(USAGE, problem + "Repeat --config for each setting.");
        } else if (argument.startsWith("@")) {
            throw new Exit(USAGE, problem + "The file " + argument.substring(1) + " can't be read.");
        } else if (argument.isBlank() || argument.matches("[\\p{Pd}&&[^-]].*")) {
            throw new Exit(USAGE, problem + "Check the command for an empty variable or a typographic dash.");
        }
    }

    private List<List<Integer>> parseAssignment() {
        if (partitions != null || replicationFactor != null) {
            throw new Exit(USAGE, "--replica-assignment can't be combined with --partitions or --replication-factor.");
        }

        List<List<Integer>> assignment = new ArrayList<>();
        for (String brokers : replicaAssignment.replace(" ", "").split(",", -1)) {
            if (!brokers.matches("\\d{1,9}(:\\d{1,9})*")) {
                throw new Exit(USAGE, "'" + replicaAssignment + "' is not a replica assignment such as 1:2,2:3.");
            }
            assignment.add(Stream.of(brokers.split(":")).map(Integer::valueOf).toList());
        }
        return assignment;
    }
}
