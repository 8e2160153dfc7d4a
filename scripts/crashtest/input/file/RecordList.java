package scripts.crashtest.input.file;

import java.nio.file.Path;
import java.util.function.Consumer;
import scripts.crashtest.input.AppRecord;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;

/** Passes on the records of a file, as long as they stay within the limits. */
final class RecordList {
    /** With its batch header, a record of this size stays below Kafka's default limit of 1 MiB. */
    static final int MAX_RECORD_BYTES = 1_000_000;

    static final int MAX_RECORDS = 200_000;
    static final int MAX_TOTAL_BYTES = 64_000_000;

    final Path file;

    private final Consumer<AppRecord> destination;
    private int count;
    private long totalBytes;

    RecordList(Path file, Consumer<AppRecord> destination) {
        this.file = file;
        this.destination = destination;
    }

    void add(int lineNumber, AppRecord record) {
        totalBytes += record.sizeBytes();
        if (record.sizeBytes() > MAX_RECORD_BYTES) {
            throw error(
                    lineNumber,
                    "The record has " + Quantity.of(record.sizeBytes()) + " bytes, but the limit is "
                            + Quantity.of(MAX_RECORD_BYTES) + ".");
        }
        if (count++ == MAX_RECORDS || totalBytes > MAX_TOTAL_BYTES) {
            throw tooLarge(lineNumber);
        }
        destination.accept(record);
    }

    /** Refuses a record that is so large that it hasn't been read to its end. */
    Cli.Exit recordTooLarge(int lineNumber) {
        return error(lineNumber, "The record is too large. The limit is " + Quantity.of(MAX_RECORD_BYTES) + " bytes.");
    }

    Cli.Exit tooLarge(int lineNumber) {
        return error(
                lineNumber,
                "The file is too large. The limits are " + Quantity.of(MAX_RECORDS) + " records and "
                        + Quantity.of(MAX_TOTAL_BYTES) + " bytes, so use a sample.");
    }

    Cli.Exit error(int lineNumber, String problem) {
        return new Cli.Exit(Cli.USAGE, file + ", line " + lineNumber + ": " + problem);
    }
}
