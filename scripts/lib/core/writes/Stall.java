package scripts.lib.core.writes;

import java.time.Duration;
import java.time.Instant;

/**
 * A time in which a record was waiting, and its partition acknowledged nothing.
 *
 * @param hasEnded false if the stall outlasted the measurement, so that its length is a lower bound
 */
public record Stall(int partition, Instant from, Duration length, boolean hasEnded) {
    /** A shorter wait is normal latency. */
    public static final long MIN_MS = 200;

    /** No partition of the topic acknowledged anything. */
    public static final int ALL_PARTITIONS = -1;

    /** The client chose the partition, and reveals it only with the record's outcome. */
    public static final int UNKNOWN_PARTITION = -2;
}
