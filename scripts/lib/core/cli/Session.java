package scripts.lib.core.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.util.Reporter;

/**
 * A command, as seen by the code that starts, finds or breaks its cluster. Only that code may point the command's
 * connection at another cluster. Everything else takes a {@link ClusterConnection} or a {@link Reporter}.
 */
public interface Session extends ClusterConnection, Reporter {
    String commandName();

    /** Returns the listener of this session's events, with which a step can join the same stream. */
    Consumer<Map<String, Object>> listener();

    /** Returns the passwords and tokens that must not appear in any output or file. */
    Secrets secrets();

    /** Returns the logs through which the output of the user's programs must reach a run directory. */
    CapturedLogs logs();

    /** Sends the result lines of a step, which has no stdout of its own, to this stream. */
    void redirectResults(PrintWriter stream);

    /** Returns true if the user has chosen the timeout, which a longer default must then not replace. */
    boolean hasChosenTimeout();

    /** Returns true if the user has named the file of client properties for this command. */
    boolean hasChosenClientFile();

    /** Has the same effect as --bootstrap-server. */
    void connectTo(String addresses);

    /**
     * Makes all clients connect to this cluster. Otherwise, the default ports would lead to the cluster in the user's
     * home, which may have other ports.
     *
     * @param clientFile the file with the client properties, or null
     */
    void useOnly(String addresses, Path clientFile);

    /** Offers a local cluster's addresses and client properties, in case the user hasn't chosen any. */
    void useLocalCluster(String addresses, Path clientFile);

    /**
     * Derives the session of one of this command's steps. It has the same cluster, client properties, timeout and
     * secrets. The step has no stdout, and its events go only to the listener.
     *
     * @param source the command that the step's events name
     */
    Session forStep(String source, PrintWriter stepErr, Consumer<Map<String, Object>> stepListener);

    /** Replaces the timeout of this session, and returns the session. */
    Session withTimeout(Duration timeout);

    /** Raises a shorter timeout of this session, and returns the session. */
    default Session withTimeoutOfAtLeast(Duration minimum) {
        return minimum.compareTo(timeout()) > 0 ? withTimeout(minimum) : this;
    }
}
