package scripts.lib.core.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import scripts.lib.core.connection.LabCluster;

/**
 * Prepares the processes of the user's programs. A program inherits KAFKA_COMMAND_CONFIG unless that file belongs to
 * another cluster. An address in the file takes precedence over KAFKA_BOOTSTRAP, so the program would otherwise write
 * to a cluster that the run ignores, or send that cluster's credentials to the tested one.
 */
public final class ProgramEnvironment {
    private static final String CLIENT_FILE_VARIABLE = "KAFKA_COMMAND_CONFIG";
    private static final String PROTOCOL = "security.protocol";

    // A setting may have a client's prefix, as in "producer.sasl.jaas.config".
    private static final Pattern ADDRESS_SETTING =
            Pattern.compile("(.*\\.)?(bootstrap[.-](servers|controllers)|metadata\\.broker\\.list)");
    private static final Pattern SECURITY_SETTING =
            Pattern.compile("(.*\\.)?(sasl|ssl|basic\\.auth|bearer\\.auth)\\..*");

    private ProgramEnvironment() {}

    /** Prepares a process that needs none of the user's client properties, such as one for a private cluster. */
    public static ProcessBuilder withoutClientFile(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove(CLIENT_FILE_VARIABLE);
        return builder;
    }

    /** Prepares a process for the cluster of this connection, whose address must already be resolved. */
    public static ProcessBuilder forCluster(List<String> command, Session connection) {
        String file = System.getenv().getOrDefault(CLIENT_FILE_VARIABLE, "");
        Optional<String> objection = file.isEmpty() ? Optional.empty() : findObjection(connection, Path.of(file));
        if (objection.isEmpty()) {
            return new ProcessBuilder(command);
        }

        connection.sayOnce(
                "Warning: your program doesn't get " + CLIENT_FILE_VARIABLE + ", because " + objection.get() + ".");
        return withoutClientFile(command);
    }

    private static Optional<String> findObjection(Session tested, Path file) {
        Cli.Common reader = new Cli.Common();
        reader.useOnly(tested.addresses(), file);
        Properties settings;
        try {
            settings = reader.options.readCommandConfig();
        } catch (Cli.Exit unreadable) {
            return Optional.of("that file can't be read as client properties, and may name another cluster");
        }

        boolean isUsed =
                tested.clientFile().filter(used -> isSameFile(used, file)).isPresent();
        List<String> named = settings.stringPropertyNames().stream()
                .filter(ADDRESS_SETTING.asMatchPredicate())
                .map(settings::getProperty)
                .toList();
        if (named.isEmpty()) {
            return Optional.of("this run doesn't use the security settings in that file")
                    .filter(reason -> !isUsed && hasOtherSecurity(settings, tested.client()));
        }

        // With --bootstrap-server, the user may have chosen only some of the brokers in the file.
        boolean isSameCluster = named.stream()
                .allMatch(addresses -> LabCluster.leadsTo(tested.addresses(), addresses)
                        || (isUsed && LabCluster.leadsTo(addresses, tested.addresses())));
        return isSameCluster ? Optional.empty() : Optional.of("this run doesn't use the addresses in that file");
    }

    private static boolean hasOtherSecurity(Properties file, Properties used) {
        String protocol = used.getProperty(PROTOCOL, "PLAINTEXT");
        return file.stringPropertyNames().stream()
                .anyMatch(name -> name.endsWith(PROTOCOL)
                        ? !file.getProperty(name).strip().equalsIgnoreCase(protocol)
                        : SECURITY_SETTING.matcher(name).matches()
                                && !file.get(name).equals(used.get(name)));
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException missing) {
            return false;
        }
    }
}
