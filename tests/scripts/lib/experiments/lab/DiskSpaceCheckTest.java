package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

/** Tests that the lab refuses to start if the load would fill the disk. */
class DiskSpaceCheckTest {
    private static void checkSpace(long freeBytes, long records) {
        DiskSpaceCheck.require(freeBytes, records, Path.of("/data"), LabRun.messages("en"));
    }

    private static String errorMessage(long freeBytes, long records) {
        return assertThrows(Cli.Exit.class, () -> checkSpace(freeBytes, records))
                .getMessage();
    }

    @Test
    void acceptsLoadThatFits() {
        assertDoesNotThrow(() -> checkSpace(4_000_000_000L, 1_000_000));
    }

    @Test
    void suggestsSmallerLoadOnlyIfItFits() {
        assertEquals(
                "The run needs about 3.5 GB of disk space in /data, but only 2.0 GB is free. Run a smaller load test"
                        + " with --records 100000, or free up some space.",
                errorMessage(2_000_000_000, 1_000_000));
        assertEquals(
                "The run needs about 3.5 GB of disk space in /data, but only 0.1 GB is free. Free up some space, or"
                        + " choose another directory with --data-dir.",
                errorMessage(100_000_000, 1_000_000));
    }
}
