package scripts.lib.core.os;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory for files that only this user may read. If its command is killed, the next command that creates
 * such a directory deletes it.
 */
public final class ScratchDirectory implements Closeable {
    private static final String PREFIX = "kraft-lab-scratch-";
    private static final String MARK = "a run's private files";

    private final Path path;
    private final Path files;
    private final RunLock lock;

    /** The lock precedes the mark, so a marked directory without a lock has been abandoned. */
    private ScratchDirectory(Path path, String command) throws IOException, InterruptedException {
        this.path = path;
        files = path.resolve("files");
        lock = RunLock.take(path, "The directory " + path, command);
        OwnFiles.mark(path, MARK, command, "it is deleted when that command ends, or else by the next one");
        OwnFiles.makeFolders(files);
    }

    public static ScratchDirectory create(String command) throws IOException {
        try {
            Path path = Files.createTempDirectory(PREFIX);
            deleteAbandonedSiblings(path);
            return new ScratchDirectory(path, command);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static void deleteAbandonedSiblings(Path own) throws IOException, InterruptedException {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(own.getParent(), PREFIX + "*")) {
            for (Path sibling : siblings) {
                try {
                    boolean isOurs = Files.isDirectory(sibling, NOFOLLOW_LINKS)
                            && Files.getOwner(sibling, NOFOLLOW_LINKS).equals(Files.getOwner(own))
                            && OwnFiles.isMarked(sibling, MARK);
                    if (isOurs && !RunLock.isHeld(sibling)) {
                        OwnFiles.delete(sibling);
                    }
                } catch (IOException | UncheckedIOException e) {
                    // Another command is deleting it. If not, its mark remains, and the next command tries again.
                }
            }
        }
    }

    /** Creates an empty file. It gets a directory to itself, so the name needn't be unique. */
    public Path newFile(String name) throws IOException {
        Path file = Files.createTempDirectory(files, null).resolve(name);
        OwnFiles.replaceSecret(file, "");
        return file;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            OwnFiles.delete(files);
        }

        try {
            OwnFiles.delete(path);
        } catch (IOException | UncheckedIOException e) {
            // Another command may be deleting it, now that it isn't locked. It no longer contains a private file.
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
