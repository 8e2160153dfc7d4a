package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

/** A lab that would fill the disk is refused before it starts. */
class DiskSpaceCheckTest {
    private static String refusal(long free, long records) {
        return assertThrows(
                        Cli.Exit.class,
                        () -> DiskSpaceCheck.require(free, records, Path.of("/data"), LabJournal.messages("en")))
                .getMessage();
    }

    @Test
    void aLoadThatFitsIsRun() {
        assertDoesNotThrow(
                () -> DiskSpaceCheck.require(4_000_000_000L, 1_000_000, Path.of("/data"), LabJournal.messages("en")));
    }

    @Test
    void aSmallerLoadIsNamedWhereThatFits() {
        assertEquals(
                "The run takes some 3.5 GB in /data, where 2.0 GB are free: try --records 100000, or free some.",
                refusal(2_000_000_000, 1_000_000));
        assertEquals(
                "The run takes some 3.5 GB in /data, where 0.1 GB are free: free some, or name another folder with"
                        + " --data-dir.",
                refusal(100_000_000, 1_000_000));
    }
}
