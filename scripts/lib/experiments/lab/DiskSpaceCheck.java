package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;

/** Whether the nodes' disk has room for the load: a full one ends them all, and what others do on it. */
public final class DiskSpaceCheck {
    /** Of a record with 1,000 bytes, on three nodes. */
    private static final long BYTES_A_RECORD = 3_200;
    /** Of the nodes' logs, their classes and their internal topics. */
    private static final long REST = 300_000_000;

    private static final long FEW_RECORDS = 100_000;

    private DiskSpaceCheck() {}

    /** Throws an Exit if the disk has no room for so many records. What an earlier lab has left there is deleted. */
    public static void require(Path dataDir, long records, Messages words) throws IOException {
        Path existing = dataDir.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        long free = Files.getFileStore(existing).getUsableSpace();
        boolean isShort = free < needed(records);
        if (isShort && existing.equals(dataDir.toAbsolutePath())) {
            free += OwnFiles.size(dataDir);
        }
        require(free, records, dataDir, words);
    }

    static void require(long free, long records, Path dataDir, Messages words) {
        if (free >= needed(records)) {
            return;
        }
        String key = records > FEW_RECORDS && free >= needed(FEW_RECORDS) ? "room.fewer" : "room.none";
        throw new Cli.Exit(
                Cli.FAILED, words.text(key, needed(records) / 1e9, Cli.printable(dataDir), free / 1e9, FEW_RECORDS));
    }

    private static long needed(long records) {
        return records * BYTES_A_RECORD + REST;
    }
}
