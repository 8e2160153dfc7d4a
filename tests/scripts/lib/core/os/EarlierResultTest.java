package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a repeated command loses no earlier file. */
class EarlierResultTest {
    @TempDir
    Path directory;

    @Test
    void everyRunKeepsAFileOfItsOwn() throws Exception {
        Path file = directory.resolve("ledger");
        EarlierResult.keep(Files.writeString(file, "first"));
        EarlierResult.keep(Files.writeString(file, "second"));

        assertFalse(Files.exists(file));
        assertEquals("first", Files.readString(directory.resolve("ledger.before-1")));
        assertEquals("second", Files.readString(directory.resolve("ledger.before-2")));
    }

    @Test
    void aLinkStaysAndItsContentIsKept() throws Exception {
        Path target = Files.writeString(directory.resolve("target"), "first");
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);

        assertEquals(
                "first", Files.readString(EarlierResult.keep(link).orElseThrow().keptAs()));
        assertTrue(Files.isSymbolicLink(link));
    }

    @Test
    void aFileWithoutAResultIsLeftAlone() throws Exception {
        assertEquals(Optional.empty(), EarlierResult.keep(directory.resolve("missing")));
        assertEquals(Optional.empty(), EarlierResult.keep(Files.createFile(directory.resolve("empty"))));
        assertEquals(Optional.empty(), EarlierResult.keep(Path.of("/dev/null")));
    }
}
