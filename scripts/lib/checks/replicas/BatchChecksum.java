package scripts.lib.checks.replicas;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Verifies the checksums of batches on disk. Kafka's own method copies each batch into a new array, which takes most of
 * the time of a comparison.
 */
final class BatchChecksum {
    /** The checksum covers everything after the base offset, the size, the leader epoch, the magic byte and itself. */
    private static final int UNCHECKED_BYTES = 21;

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_BYTES));

    private BatchChecksum() {}

    static boolean isValid(FileChannelRecordBatch batch, FileChannel segment) throws IOException {
        if (batch.magic() != RecordBatch.MAGIC_VALUE_V2
                || batch.sizeInBytes() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
            return batch.isValid();
        }

        ByteBuffer buffer = BUFFER.get();
        CRC32C checksum = new CRC32C();
        long position = batch.position() + (long) UNCHECKED_BYTES;
        long end = batch.position() + (long) batch.sizeInBytes();
        while (position < end) {
            buffer.clear().limit((int) Math.min(BUFFER_BYTES, end - position));
            int bytesRead = segment.read(buffer, position);
            if (bytesRead < 0) {
                return false;
            }
            checksum.update(buffer.flip());
            position += bytesRead;
        }
        return checksum.getValue() == batch.checksum();
    }
}
