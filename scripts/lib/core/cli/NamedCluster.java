package scripts.lib.core.cli;

import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.core.connection.LabCluster;

/**
 * The cluster that the user has chosen with an option, a variable or a file. A command that can start its own cluster
 * must not test that one in its place.
 *
 * @param origin the option, the variable or the file that contains the addresses
 */
public record NamedCluster(String addresses, String origin, boolean isTyped) {
    /** Follows the precedence of {@link ConnectionOptions#resolve}. Call it before that method applies the defaults. */
    public static Optional<NamedCluster> find(Cli.Common common) {
        ConnectionOptions options = common.options;
        if (common.isTyped("-b")) {
            return Optional.of(new NamedCluster(options.bootstrapServer, "--bootstrap-server", true));
        }

        Optional<String> inFile = readAddresses(common);
        if (inFile.isPresent()) {
            boolean isTyped = common.isTyped("--command-config");
            String origin = isTyped ? "--command-config" : "KAFKA_COMMAND_CONFIG";
            return Optional.of(new NamedCluster(inFile.get(), origin, isTyped));
        }

        return Optional.of(options.bootstrapServer)
                .filter(addresses -> !options.hasDefaultAddress())
                .map(addresses -> new NamedCluster(addresses, "KAFKA_BOOTSTRAP", false));
    }

    /** Like {@link #find}, but ignores a variable that only points to the lab's own cluster. */
    public static Optional<NamedCluster> findOtherThanLab(Cli.Common common) {
        return find(common).filter(cluster -> cluster.isTyped || !LabCluster.isAt(cluster.addresses));
    }

    /** Tells the user that a command which always starts its own cluster doesn't test the one in a variable. */
    public static void warnIfIgnored(Cli.Common common, String command) {
        findOtherThanLab(common)
                .ifPresent(cluster -> common.say(
                        "Warning: %s, but %s always starts its own cluster, and doesn't use that one.",
                        cluster.describe(), command));
    }

    private static Optional<String> readAddresses(Cli.Common common) {
        ConnectionOptions options = common.options;
        if (options.commandConfig == null || options.commandConfig.equals(Path.of(""))) {
            return Optional.empty();
        }

        try {
            return Optional.ofNullable(options.readCommandConfig().getProperty("bootstrap.servers"));
        } catch (Cli.Exit unreadable) {
            if (common.hasChosenClientFile()) {
                throw unreadable;
            }

            // A command that needs the variable's file reports this when it connects.
            return Optional.empty();
        }
    }

    public boolean leadsTo(String nodeAddresses) {
        return LabCluster.leadsTo(nodeAddresses, addresses);
    }

    public String describe() {
        return origin + " names the cluster at " + addresses;
    }
}
