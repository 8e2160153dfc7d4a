package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;

/**
 * Checks that the load test fits on the disk that the nodes share. A full disk would crash every node and disrupt other
 * programs on the machine.
 */
public final class DiskSpaceCheck {
    /** Each record has 1,000 bytes and is stored on three nodes. */
    private static final long BYTES_PER_RECORD = 3_200;

    /** Covers the nodes' log files, class archives and internal topics. */
    private static final long OVERHEAD_BYTES = 300_000_000;

    /** The error message suggests this smaller load if it would fit. */
    private static final long SUGGESTED_RECORDS = 100_000;

    private static final double BYTES_PER_GB = 1e9;

    private DiskSpaceCheck() {}

    /**
     * Throws {@link Cli.Exit} if the records don't fit. Data from an earlier run in {@code dataDir} counts as free
     * space, because the lab deletes it.
     */
    public static void require(Path dataDir, long records, Messages messages) throws IOException {
        Path nearestExisting = dataDir.toAbsolutePath();
        while (!Files.exists(nearestExisting)) {
            nearestExisting = nearestExisting.getParent();
        }

        long freeBytes = Files.getFileStore(nearestExisting).getUsableSpace();
        boolean dataDirExists = nearestExisting.equals(dataDir.toAbsolutePath());
        if (freeBytes < requiredBytes(records) && dataDirExists) {
            freeBytes += OwnFiles.size(dataDir);
        }

        require(freeBytes, records, dataDir, messages);
    }

    static void require(long freeBytes, long records, Path dataDir, Messages messages) {
        if (freeBytes >= requiredBytes(records)) {
            return;
        }

        boolean smallerLoadFits = records > SUGGESTED_RECORDS && freeBytes >= requiredBytes(SUGGESTED_RECORDS);
        String key = smallerLoadFits ? "room.fewer" : "room.none";
        double requiredGb = requiredBytes(records) / BYTES_PER_GB;
        double freeGb = freeBytes / BYTES_PER_GB;
        throw new Cli.Exit(
                Cli.FAILED, messages.text(key, requiredGb, Cli.printable(dataDir), freeGb, SUGGESTED_RECORDS));
    }

    private static long requiredBytes(long records) {
        return records * BYTES_PER_RECORD + OVERHEAD_BYTES;
    }
}
