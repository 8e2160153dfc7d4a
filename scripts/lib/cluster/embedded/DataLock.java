package scripts.lib.cluster.embedded;

import java.io.*;
import java.nio.channels.*;
import java.nio.file.*;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Notices;

/**
 * Is held while the nodes of a data directory are started or signalled, or their disks changed. Waits until no other
 * command does that: kill-node holds the same lock.
 */
public final class DataLock implements Closeable {
    private final FileChannel channel;

    public DataLock(Path dataDir, Notices notices) throws IOException, InterruptedException {
        channel = FileChannel.open(
                dataDir.resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        try {
            take(dataDir, notices);
        } catch (IOException | InterruptedException e) {
            channel.close();
            throw e;
        }
    }

    private void take(Path dataDir, Notices notices) throws IOException, InterruptedException {
        FileLock lock = OwnFiles.tryLock(channel);
        if (lock == null) {
            notices.say("Waiting for another command that is using %s. Press Ctrl-C to cancel.", dataDir);
        }
        while (lock == null) {
            Thread.sleep(50);
            lock = OwnFiles.tryLock(channel);
        }
    }

    /** Closing the channel releases the lock. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
