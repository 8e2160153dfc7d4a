package scripts.lib.core.os;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file that is the only record of an earlier run, and that has been given another name to make room for a new one.
 */
public record EarlierResult(Path file, Path keptAs) {
    /** Returns nothing if the file is missing or empty, or if it is a pipe or a device. */
    public static Optional<EarlierResult> keep(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) == 0) {
            return Optional.empty();
        }

        // A link stays in place, and the new run writes to its target.
        boolean isLink = Files.isSymbolicLink(file);
        Path content = isLink ? file.toRealPath() : file;
        for (int number = 1; ; number++) {
            Path name = Path.of(content + ".before-" + number);
            try {
                return Optional.of(
                        new EarlierResult(file, isLink ? Files.copy(content, name) : Files.move(file, name)));
            } catch (FileAlreadyExistsException taken) {
                // That name belongs to a still earlier run.
            }
        }
    }

    public String describe() {
        return file + " is from an earlier run, so it was kept as " + keptAs + ".";
    }
}
