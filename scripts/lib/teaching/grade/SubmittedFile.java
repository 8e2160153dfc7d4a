package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A file or directory in a submission, either on disk or inside an archive. */
interface SubmittedFile {
    enum Type {
        DIRECTORY,
        REGULAR,
        /** A link, a pipe or a device. It is never opened, because it could lead outside the submission. */
        SPECIAL
    }

    /** Returns the name for display. It is untrusted, so it must never become part of a path that is written. */
    String name();

    Type type();

    List<SubmittedFile> children() throws IOException;

    InputStream open() throws IOException;

    /** Returns the {@link FileSignature} of a regular file. */
    String signature() throws IOException;

    /** Returns the path at which the file can be read without extracting it. */
    default Optional<Path> location() {
        return Optional.empty();
    }
}
