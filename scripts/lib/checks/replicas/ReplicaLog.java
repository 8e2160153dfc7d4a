package scripts.lib.checks.replicas;

import java.io.*;
import org.apache.kafka.common.record.internal.RecordBatch;

/** One replica of a partition, read batch by batch. */
interface ReplicaLog extends Closeable {
    /** Returns its first offset. */
    long start();

    /** Returns the next batch, or null at the end, or where nothing can be read any more: see {@link #end()}. */
    ReplicaBatch next() throws IOException;

    /** Returns the batch that was read last, with its records. */
    RecordBatch batch();

    /** Returns up to where it could be read. */
    String end();

    /** Returns whether it ended because its node does not answer. */
    default boolean isUnreachable() {
        return false;
    }

    /** Returns how many bytes were read so far. */
    long read();
}
