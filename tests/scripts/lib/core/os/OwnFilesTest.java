package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests replacing files at paths that the user chooses. */
class OwnFilesTest {
    /** A bare file name has no parent path, and refers to the working directory. */
    @Test
    void replacesFileInWorkingDirectory() throws Exception {
        Path file = Path.of("own-files-" + UUID.randomUUID());

        try {
            OwnFiles.replace(file, "one");
            assertEquals("one", Files.readString(file));

            OwnFiles.replaceSecret(file, "two");
            assertEquals("two", Files.readString(file));
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
