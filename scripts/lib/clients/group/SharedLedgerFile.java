package scripts.lib.clients.group;

import java.io.Closeable;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.util.concurrent.locks.LockSupport;
import scripts.lib.core.cli.OperatingSystem;

/**
 * A file that several members of a group append to, as threads or as processes.
 *
 * <p>On Windows, the members take turns, because concurrent appends overwrite each other under Wine. Linux and
 * macOS append atomically to local files. A lock would be harmful on those systems, because the lab can pause a member
 * there, and a paused member that held the lock would block the whole group.
 */
final class SharedLedgerFile implements Closeable {
    /** The locked byte is far beyond the file's end, because Windows doesn't let others read a locked region. */
    private static final long LOCKED_BYTE = 1L << 50;

    private static final long RETRY_NANOS = 100_000;

    /** A file lock belongs to the whole process, so its threads need a lock of their own. */
    private static final Object THREAD_LOCK = new Object();

    private final FileOutputStream out;

    SharedLedgerFile(File file) throws IOException {
        out = new FileOutputStream(file, true);
    }

    /** Appends the bytes without mixing them with those of another member. */
    void append(byte[] bytes) throws IOException {
        if (!OperatingSystem.IS_WINDOWS) {
            out.write(bytes);
            return;
        }

        synchronized (THREAD_LOCK) {
            try (FileLock held = lock()) {
                out.write(bytes);
            }
        }
    }

    /**
     * Polls for the lock, because an interrupt of the blocking call would close the file. Returns null if locking
     * fails, for example because the file system doesn't support it.
     */
    private FileLock lock() {
        try {
            FileLock lock;
            while ((lock = out.getChannel().tryLock(LOCKED_BYTE, 1, false)) == null) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
            return lock;
        } catch (IOException unsupported) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
