package scripts.lib.checks.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchChecksumTest {
    private static final int LARGE_VALUE_BYTES = 200_000;

    /** The positions are in the checksum, at the start of the data that it covers, and in later buffers. */
    @ParameterizedTest
    @ValueSource(ints = {17, 21, 65_556, 65_557, LARGE_VALUE_BYTES})
    void findsOneDamagedByteInALargeBatch(int position, @TempDir Path directory) throws Exception {
        ByteBuffer small = batch(0, 10);
        ByteBuffer large = batch(1, LARGE_VALUE_BYTES);
        ByteBuffer damaged = batch(2, LARGE_VALUE_BYTES);
        damaged.put(position, (byte) (damaged.get(position) ^ 1));
        try (FileChannel segment = FileChannel.open(
                directory.resolve("00000000000000000000.log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            segment.write(new ByteBuffer[] {small, large, damaged, batch(3, 10)});
        }

        List<Boolean> isSound = new ArrayList<>();
        try (DiskReplica replica = new DiskReplica(directory)) {
            for (ReplicaBatch batch = replica.next(); batch != null; batch = replica.next()) {
                isSound.add(batch.isSound());
            }
        }

        assertEquals(List.of(true, true, false, true), isSound);
    }

    private static ByteBuffer batch(long offset, int valueBytes) {
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[valueBytes]))
                .buffer();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verifiesTheMessageFormatOfOldKafkaVersions(boolean isDamaged, @TempDir Path directory) throws Exception {
        SimpleRecord record = new SimpleRecord(0, new byte[100]);
        byte[] bytes = Utils.toArray(MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V1, Compression.NONE, record)
                .buffer());
        bytes[bytes.length - 1] = (byte) (isDamaged ? 1 : 0);
        Files.write(directory.resolve("00000000000000000000.log"), bytes);

        try (DiskReplica replica = new DiskReplica(directory)) {
            assertEquals(!isDamaged, replica.next().isSound());
        }
    }

    @Test
    void aBatchThatIsTruncatedWhileItIsReadIsNotValid(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("segment"), Utils.toArray(batch(0, 100)));
        try (FileRecords segment = FileRecords.open(file.toFile())) {
            var batch = segment.batches().iterator().next();
            segment.channel().truncate(100);

            assertFalse(BatchChecksum.isValid(batch, segment.channel()));
        }
    }
}
