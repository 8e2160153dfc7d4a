package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that a file is replaced wherever a user has it. */
class OwnFilesTest {
    /** It lies in the folder in which the command was called. */
    @Test
    void aFileThatIsNamedWithoutItsFolder() throws Exception {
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
