package scripts.lib.cluster.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.RunData;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.RunLock;
import scripts.lib.steps.killnode.RuntimeKind;

/**
 * A new cluster that one run has to itself. It uses neither the data directory nor the ports of the user's cluster, and
 * several of them can run at once.
 */
public final class PrivateCluster extends ProcessCluster {
    private static final int MAX_DIRECTORIES = 100;

    private final RunLock lock;

    private PrivateCluster(Settings settings, RunLock lock, Session session, Messages words) {
        super(settings, Set.of(), session, words);
        this.lock = lock;
    }

    /**
     * Reserves the first numbered directory that neither a running command nor a kept cluster occupies. If a killed
     * command has left nodes there, starting the cluster removes them.
     */
    public static PrivateCluster in(Path parent, Timeouts timeouts, Path run, Session session, Messages words)
            throws IOException, InterruptedException {
        for (int number = 1; number <= MAX_DIRECTORIES; number++) {
            Path dataDir = parent.resolve("cluster-" + number);
            Optional<RunLock> lock = tryReserve(dataDir, "a " + session.commandName() + " run that writes to " + run);
            if (lock.isPresent()) {
                Settings settings = new Settings(RuntimeKind.EMBEDDED, Optional.of(timeouts), dataDir, null, null, run);
                return new PrivateCluster(settings, lock.get(), session, words);
            }
        }
        throw new Cli.Exit(Cli.REFUSED, "Too many clusters are kept in " + parent + ". Delete some.");
    }

    private static Optional<RunLock> tryReserve(Path dataDir, String user) throws IOException, InterruptedException {
        RunLock lock;
        try {
            lock = LocalCluster.reserve(dataDir, user);
        } catch (Cli.Exit e) {
            if (e.code == Cli.REFUSED && Files.isDirectory(dataDir)) {
                return Optional.empty();
            }
            throw e;
        }

        LocalCluster existing = new LocalCluster(dataDir);
        if (existing.hasData() && new RunData(existing).run().isEmpty()) {
            lock.close();
            return Optional.empty();
        }
        return Optional.of(lock);
    }

    @Override
    public RunLock reserve() {
        return lock;
    }

    @Override
    ClusterSettings prepare(Consumer<String> report) throws Exception {
        ClusterSettings options = super.prepare(report);
        options.avoidsDefaultPorts = true;
        new RunData(new LocalCluster(settings.dataDir())).begin(settings.run());
        return options;
    }

    @Override
    void choosePorts(ClusterSettings options, Consumer<String> report) {
        // The start chooses the ports, because it can retry if another cluster claims them first.
    }

    /** Stops and deletes the cluster if it has been started, even after Ctrl-C. */
    public void discard() throws Exception {
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (isUp()) {
                end(false);
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public String endCommand() {
        return DataDirs.command(settings.dataDir(), "delete");
    }
}
