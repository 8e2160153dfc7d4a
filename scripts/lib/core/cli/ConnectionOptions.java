package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.function.*;
import org.apache.kafka.common.config.*;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.util.TextDecoder;

/** Turns the options that select a cluster into client properties. */
public class ConnectionOptions {
    /** These commands accept the options of this class, and use a running cluster. */
    private static final String CLUSTER_COMMANDS =
            "create-topic|find-controller|watch-.*|health|probe|check-.*|resilient-.*|perf|consumer-perf|dashboard";

    /** These commands also need to know where the nodes run. */
    private static final String NODE_COMMANDS = "kill-node|start-node|nodes";

    public static final String CONNECTION_PROPERTIES = "(bootstrap|security|ssl|sasl)\\..*";

    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    @HelpLayout.Group(HelpLayout.COMMON_GROUP)
    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            converter = Addresses.class,
            description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP, or else the lab's cluster).",
            defaultValue = "${KAFKA_BOOTSTRAP:-" + LabCluster.DEFAULT_ADDRESSES + "}")
    public String bootstrapServer = LabCluster.DEFAULT_ADDRESSES;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A file of client properties, such as TLS and SASL (default: $$KAFKA_COMMAND_CONFIG).",
            defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
    public Path commandConfig;

    // A command that starts its own cluster removes the options above, together with their group.
    @HelpLayout.Group(HelpLayout.COMMON_GROUP)
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "How long to wait before giving up, such as 500ms or 2m (default: 30s).")
    public Duration timeout = DEFAULT_TIMEOUT;

    @CommandLine.Spec
    CommandLine.Model.CommandSpec spec;

    /** Gets the passwords in the file of client properties. */
    Secrets secrets = new Secrets();

    /** Whether another cluster than the one in the user's home has supplied the defaults. */
    boolean hasDefaults;

    /** The addresses that the user's home has supplied, or null if the user has named a cluster. */
    String homeAddresses;

    /** Whether a property on the command line has replaced the address. */
    private boolean isAddressOverridden;

    /** The client properties on the command line that say how to reach the cluster. */
    private final Map<String, String> commandProperties = new HashMap<>();

    /** PowerShell takes a list with commas for an array, and passes it on with spaces instead. */
    static final class Addresses implements CommandLine.ITypeConverter<String> {
        @Override
        public String convert(String addresses) {
            return addresses.replaceAll("(?<=:\\d{1,5})\\h+(?=[^,\\h])", ",");
        }
    }

    /** Call this before resolving, because the lab's defaults don't apply to another cluster. */
    public void connectWith(Map<String, String> properties) {
        commandProperties.clear();
        String addresses = properties.getOrDefault("bootstrap.servers", bootstrapServer);
        if (!hasExplicitAddress() || addresses.equals(bootstrapServer)) {
            commandProperties.putAll(properties);
            commandProperties.keySet().removeIf(name -> !name.matches(CONNECTION_PROPERTIES));
        }
    }

    /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
    public Clients resolve() {
        // A shell disables a variable for one command by setting it to an empty string.
        if (Path.of("").equals(commandConfig)) {
            commandConfig = null;
        }

        if (commandProperties.containsKey("bootstrap.servers")) {
            bootstrapServer = commandProperties.get("bootstrap.servers");
            isAddressOverridden = true;
        }

        boolean usesHome = !hasDefaults && hasDefaultAddress();
        boolean hasOwnFile = commandConfig != null && !commandConfig.equals(LabCluster.CLIENT_FILE);
        if (!hasDefaults) {
            applyDefaults(LabCluster.addresses(), LabCluster.CLIENT_FILE);
        }

        Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
        if (usesHome && !(hasOwnFile && properties.containsKey("bootstrap.servers"))) {
            homeAddresses = bootstrapServer;
        }
        if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
            properties.put("bootstrap.servers", bootstrapServer);
        }
        properties.putAll(commandProperties);
        return adopt(properties);
    }

    /** Returns the clients for resolved properties, after the command has added its own. */
    public Clients clientsFor(Properties properties) {
        isAddressOverridden |= !properties.getProperty("bootstrap.servers").equals(bootstrapServer);
        return adopt(properties);
    }

    /** Returns the user's options that make another command use the same cluster. Variables apply to it anyway. */
    List<String> optionsFor(String command, CommandLine.ParseResult typed) {
        List<String> options = new ArrayList<>();
        if (typed == null || !command.matches(CLUSTER_COMMANDS + "|" + NODE_COMMANDS)) {
            return options;
        }

        if (typed.hasMatchedOption("-b") || isAddressOverridden) {
            options.addAll(List.of("-b", bootstrapServer));
        }
        if (commandConfig != null
                && typed.matchedOptions().stream().anyMatch(option -> commandConfig.equals(option.getValue()))) {
            options.addAll(List.of("--command-config", commandConfig.toString()));
        }
        return options;
    }

    /** Also returns the options that say where the nodes run. */
    List<String> optionsWithRuntimeFor(String command, CommandLine.ParseResult typed) {
        List<String> options = optionsFor(command, typed);
        for (String name : List.of("--runtime", "--data-dir")) {
            if (typed != null && command.matches(NODE_COMMANDS) && typed.hasMatchedOption(name)) {
                options.addAll(List.of(
                        name, typed.matchedOption(name).originalStringValues().get(0)));
            }
        }
        return options;
    }

    /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
    private Clients adopt(Properties properties) {
        bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
        properties.put("bootstrap.servers", bootstrapServer);
        // Kafka ignores the case of the protocol, and the spaces around it.
        UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
        properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
        return new Clients(
                properties,
                timeout,
                clusterName(),
                !hasDefaults && !hasExplicitAddress() && bootstrapServer.equals(homeAddresses));
    }

    /** Names the cluster that is about to be changed, because the user may have forgotten a variable. */
    public void announceCluster(Consumer<String> warnings) {
        if (!hasExplicitAddress() && !LabCluster.isAt(bootstrapServer)) {
            warnings.accept("Using the cluster at " + bootstrapServer + ".");
        }
    }

    /** Supplies the addresses if the user has named none, and the file if the addresses lead to these nodes. */
    public void useLocalCluster(String nodeAddresses, Path clientFile) {
        hasDefaults = true;
        applyDefaults(nodeAddresses, clientFile);
    }

    private void applyDefaults(String nodeAddresses, Path clientFile) {
        if (hasDefaultAddress()) {
            bootstrapServer = nodeAddresses;
        }

        boolean lacksFile = commandConfig == null || Path.of("").equals(commandConfig);
        if (lacksFile && Files.exists(clientFile) && LabCluster.leadsTo(nodeAddresses, bootstrapServer)) {
            commandConfig = clientFile;
        }
    }

    /** Returns true if nothing has chosen an address yet. Picocli reads a system property like a variable. */
    public boolean hasDefaultAddress() {
        String variable = System.getProperty("KAFKA_BOOTSTRAP", System.getenv("KAFKA_BOOTSTRAP"));
        boolean isUnchanged = bootstrapServer.isEmpty() || bootstrapServer.equals(LabCluster.DEFAULT_ADDRESSES);
        boolean isOnCommandLine = hasExplicitAddress() || commandProperties.containsKey("bootstrap.servers");
        return isUnchanged && !isOnCommandLine && (variable == null || variable.isEmpty());
    }

    /** If the user has chosen the addresses, their cluster probably exists, and only those brokers are down. */
    String adviceForClosedPorts() {
        boolean isGiven = hasExplicitAddress() || bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"));
        return !isGiven && (hasDefaults || LabCluster.isAt(bootstrapServer))
                ? " Start a cluster with './jbang cluster up', or specify your own with --bootstrap-server."
                : " Check the address, or list the other brokers too, separated by commas.";
    }

    public boolean hasExplicitAddress() {
        return spec.commandLine().getParseResult().hasMatchedOption("-b");
    }

    String clusterName() {
        return bootstrapServer + (commandConfig == null ? "" : " with the settings in " + commandConfig);
    }

    /** Kafka's config providers replace placeholders such as ${env:NAME}. */
    Properties readCommandConfig() {
        try {
            byte[] bytes = TextDecoder.readSmallFile(commandConfig);
            Properties properties = TextDecoder.parseProperties(bytes);
            properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
            properties.forEach((name, value) -> new KafkaSecrets(secrets).addSetting(name + "=" + value));

            Set<String> given = new HashSet<>(commandProperties.keySet());
            if (hasExplicitAddress()) {
                given.add("bootstrap.servers");
            }
            String text = TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1));
            ClientFile.findProblem(text, properties, given).ifPresent(problem -> {
                throw new Exit(USAGE, "Cannot use " + commandConfig + ": " + problem + ".");
            });
            return properties;
        } catch (IOException | IllegalArgumentException e) {
            throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
        }
    }
}
