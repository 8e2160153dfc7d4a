package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.*;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;

/**
 * Has 'nodes' and 'cluster status' hide what they know of faults, as long as a mystery has no answer. However the
 * process ends that hides them, they are shown then.
 */
public final class HiddenFaults implements AutoCloseable {
    /** What the commands say in place of it. */
    public static final String NOTE =
            "A mystery is on: states and links are shown again when it is over. Ask Kafka itself, as health does.";

    private static final String FOLDER = "mystery";

    private final Path folder;
    private final RunLock lock;

    /** @param dataDir of a cluster on this machine, which is there */
    public HiddenFaults(Path dataDir) throws IOException, InterruptedException {
        folder = dataDir.resolve(FOLDER);
        OwnFiles.makeFolders(folder);
        lock = RunLock.take(folder, "The mystery in " + folder, "a lab");
    }

    /** Returns whether those of the nodes in a data directory are hidden now. */
    public static boolean of(Path dataDir) throws IOException, InterruptedException {
        Path folder = dataDir.resolve(FOLDER);
        return Files.isDirectory(folder) && RunLock.isHeld(folder);
    }

    @Override
    public void close() throws IOException {
        lock.close();
        OwnFiles.delete(folder);
    }
}
