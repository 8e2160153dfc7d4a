package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.TestCluster;

class ScratchDirectoryTest {
    @Test
    void onlyItsOwnerCanReadItAndClosingDeletesIt() throws Exception {
        Path path;
        try (ScratchDirectory scratch = ScratchDirectory.create()) {
            path = Path.of(scratch.toString());

            assertEquals("rwx------", permissionsOf(path));
            assertEquals("rw-------", permissionsOf(scratch.newFile("log")));
        }

        assertFalse(Files.exists(path));
    }

    private static String permissionsOf(Path path) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void theNextCommandDeletesItOnlyIfItsOwnCommandHasDied(@TempDir Path directory) throws Exception {
        Path note = directory.resolve("note");
        try (ScratchDirectory running = ScratchDirectory.create()) {
            Path inUse = running.newFile("log");
            TestCluster.Child dying = TestCluster.child(Map.of(), DyingCommand.class, note.toString());
            assertEquals(0, dying.awaitExit(), dying.text());

            ScratchDirectory.create().close();

            assertFalse(Files.exists(Path.of(Files.readString(note))));
            assertTrue(Files.exists(inUse));
        }
    }

    /** Exits without any cleanup, as after SIGKILL. */
    static final class DyingCommand {
        private DyingCommand() {}

        public static void main(String... args) throws Exception {
            Files.writeString(
                    Path.of(args[0]), ScratchDirectory.create().newFile("log").toString());
            Runtime.getRuntime().halt(0);
        }
    }
}
