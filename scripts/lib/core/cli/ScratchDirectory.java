package scripts.lib.core.cli;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;

/**
 * A temporary directory for files that only this user may read. If its command is killed, the next command that creates
 * such a directory deletes it.
 */
final class ScratchDirectory implements Closeable {
    private static final String PREFIX = "kraft-lab-scratch-";

    /** This file also marks the directory as one of kraft-lab's. */
    private static final String LOCK = ".kraft-lab-scratch-lock";

    /** This subdirectory is created under the lock, so it has been abandoned if the lock is free. */
    private static final String FILES = "files";

    /** A process must not test its own locks, because closing a file drops all of the process's locks on it. */
    private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;

    private ScratchDirectory(Path path) throws IOException {
        this.path = path;
        OWN.add(path);
        lock = FileChannel.open(path.resolve(LOCK), CREATE_NEW, WRITE);
        lock.lock();
        Files.createDirectory(path.resolve(FILES));
    }

    static synchronized ScratchDirectory create() throws IOException {
        Path path = Files.createTempDirectory(PREFIX);
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(path.getParent(), PREFIX + "*")) {
            siblings.forEach(sibling -> deleteIfAbandoned(sibling, path));
        }
        return new ScratchDirectory(path);
    }

    private static void deleteIfAbandoned(Path sibling, Path own) {
        try {
            boolean isCandidate = !OWN.contains(sibling)
                    && Files.isDirectory(sibling, NOFOLLOW_LINKS)
                    && Files.getOwner(sibling, NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    && Files.exists(sibling.resolve(FILES));
            if (!isCandidate) {
                return;
            }

            FileChannel channel = FileChannel.open(sibling.resolve(LOCK), WRITE);
            try (channel) {
                if (channel.tryLock() != null) {
                    delete(sibling, channel);
                }
            }
        } catch (IOException e) {
            // The directory lacks the mark, or another command has just deleted it.
        }
    }

    /** The private files go first, so that the mark remains if they can't be deleted. */
    private static void delete(Path directory, FileChannel lock) throws IOException {
        try (lock) {
            Utils.delete(directory.resolve(FILES).toFile());
        }
        Utils.delete(directory.toFile());
    }

    /** Creates an empty file. It gets a directory to itself, so the name needn't be unique. */
    Path newFile(String name) throws IOException {
        Path directory = Files.createTempDirectory(path.resolve(FILES), null);
        return Files.move(Files.createTempFile(directory, null, null), directory.resolve(name));
    }

    @Override
    public void close() throws IOException {
        delete(path, lock);
        OWN.remove(path);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
