package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static scripts.lib.core.util.ExitCodes.FAILED;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.UUID;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.util.ExitCodes.Exit;

/** Writes a run's files without losing an earlier result or another program's file. */
public final class ResultFiles {
    private static final int FILE_HEAD_BYTES = 100;

    private ResultFiles() {}

    /** The implementation is responsible for closing the stream. */
    interface FileContent {
        void writeTo(OutputStream stream) throws IOException;
    }

    /**
     * Renames a draft, so that a full disk leaves the old file intact. Pipes, devices and links must stay in place.
     *
     * @param mark a file with this text near its start is this run's and is replaced, and any other is kept under
     * another name
     */
    static Optional<EarlierResult> write(String option, Path file, Optional<String> mark, FileContent content) {
        Path draft = Path.of(file + ".new-" + UUID.randomUUID());
        try {
            boolean staysInPlace = Files.exists(file, NOFOLLOW_LINKS) && !Files.isRegularFile(file, NOFOLLOW_LINKS);
            if (!staysInPlace) {
                // Unlike a FileOutputStream, this stream lets Windows rename the file while it is open.
                content.writeTo(Files.newOutputStream(draft));
            }

            boolean isOwn = mark.isPresent() && headOf(file).contains(mark.get());
            Optional<EarlierResult> earlier = isOwn ? Optional.empty() : EarlierResult.keep(file);
            if (staysInPlace) {
                content.writeTo(Files.newOutputStream(file));
            } else {
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            }
            return earlier;
        } catch (IOException e) {
            draft.toFile().delete();
            throw new Exit(FAILED, Failures.notWritten(option + " " + file, e));
        }
    }

    static void requireWritten(PrintStream out) throws IOException {
        if (out.checkError()) {
            out.close();
            throw new IOException("the disk may be full");
        }
    }

    /** Returns the error instead of throwing it, so that a full disk doesn't discard the run's result. */
    static Optional<String> tryWriting(Runnable write) {
        try {
            write.run();
            return Optional.empty();
        } catch (Exit e) {
            return Optional.of(e.getMessage());
        }
    }

    /** A file of another kind belongs to someone else, or its name was mistyped. Pipes and devices aren't read. */
    public static void requireReplaceable(Path file, String beginning, String option) throws IOException {
        String advice = " Choose another file with " + option + ".";
        boolean hasParent = Files.isDirectory(file.toAbsolutePath().resolveSibling("."));
        Usage.refuse(Files.isDirectory(file), file + " is a directory." + advice);
        Usage.refuse(!hasParent, "The parent directory of " + file + " doesn't exist." + advice);

        String head = headOf(file);
        boolean isOurs = head.isEmpty() || head.lines().limit(2).anyMatch(line -> line.startsWith(beginning));
        Usage.refuse(!isOurs, file + " wasn't written by " + option + ", so it won't be overwritten." + advice);
    }

    private static String headOf(Path file) throws IOException {
        try (InputStream in = Files.isRegularFile(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            return new String(in.readNBytes(FILE_HEAD_BYTES), UTF_8);
        }
    }
}
