package scripts.lib.core.connection;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Reaches the cluster that a command has chosen. Unlike {@link Clients}, it can exist before that cluster does, and it
 * needn't read any file until a client is wanted.
 */
public interface ClusterConnection {
    /** Reads the settings again, because an experiment may have started its cluster since the last call. */
    Clients clients();

    Duration timeout();

    String addresses();

    /** Returns the file of client properties, for advice and for child processes. */
    Optional<Path> clientFile();

    /** Returns how an error message refers to the cluster. */
    String clusterName();

    /** Names the cluster that these properties are about to change, unless the user has typed its address. */
    void nameCluster(Properties client);

    default Admin admin() {
        return ConnectedAdmin.open(adminClients()).admin();
    }

    /** Returns a client that can outlive the failure of all brokers. */
    default Admin lastingAdmin() {
        return ConnectedAdmin.openLasting(adminClients()).admin();
    }

    /** An experiment may pause the client's broker later, so a request moves on after Kafka's usual timeout. */
    private Clients adminClients() {
        Clients clients = clients();
        clients.properties().putIfAbsent("request.timeout.ms", "30000");
        return clients;
    }

    /** Returns the client properties, with these alternating names and values. */
    default Properties client(Object... pairs) {
        Map<String, Object> overrides = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            overrides.put((String) pairs[i], pairs[i + 1]);
        }
        return clients().propertiesWith(overrides);
    }

    default String protocol() {
        return clients().protocol();
    }

    /** Ends the command with the reason unless a broker responds. */
    default void requireReachable() {
        Contact.withBroker(clients()).close();
    }

    default Exit unreachable(String problem) {
        return Failures.unreachable(clusterName(), problem);
    }

    /** Returns the exit code and the message for an exception. */
    default Exit exit(Throwable e) {
        return Failures.toExit(e, clusterName());
    }
}
