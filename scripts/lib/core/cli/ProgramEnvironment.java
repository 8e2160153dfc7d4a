package scripts.lib.core.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.connection.LabCluster;

/**
 * Prepares the processes of the user's programs. A program inherits KAFKA_COMMAND_CONFIG only if that file belongs to
 * the tested cluster. An address in the file takes precedence over KAFKA_BOOTSTRAP, so the program would otherwise
 * write to a cluster that the run ignores, or send that cluster's credentials to the tested one.
 */
public final class ProgramEnvironment {
    private static final String CLIENT_FILE_VARIABLE = "KAFKA_COMMAND_CONFIG";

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
        boolean keepsFile = !file.isEmpty() && belongsTo(connection, Path.of(file));
        Path used = connection.clientFile().orElse(null);
        if (!keepsFile && !file.isEmpty() && used != null && isSameFile(used, Path.of(file))) {
            connection.sayOnce("Warning: your program doesn't get " + CLIENT_FILE_VARIABLE
                    + ", because this run doesn't use the addresses in that file.");
        }
        return keepsFile ? new ProcessBuilder(command) : withoutClientFile(command);
    }

    /** A file without an address belongs to the cluster only if the run's own clients use it. */
    private static boolean belongsTo(Session tested, Path file) {
        boolean isUsed =
                tested.clientFile().filter(used -> isSameFile(used, file)).isPresent();
        Optional<String> named = readAddresses(file);
        if (named.isEmpty()) {
            return isUsed;
        }

        // With --bootstrap-server, the user may have chosen only some of the brokers in the file.
        return LabCluster.leadsTo(tested.addresses(), named.get())
                || (isUsed && LabCluster.leadsTo(named.get(), tested.addresses()));
    }

    private static Optional<String> readAddresses(Path file) {
        ConnectionOptions reader = new Cli.Common().options;
        reader.commandConfig = file;
        return NamedCluster.readAddresses(reader);
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException missing) {
            return false;
        }
    }
}
