package scripts.lib.core.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that different records get different checksums. */
class ChecksumTest {
    private static final int RECORDS = 200_000;

    /** Counts the distinct record checksums of {@link #RECORDS} random values. */
    private static long countDistinct(LongUnaryOperator toRecordChecksum) {
        Random random = new Random(1);
        return IntStream.range(0, RECORDS)
                .mapToLong(i -> {
                    byte[] value = new byte[16];
                    random.nextBytes(value);
                    return toRecordChecksum.applyAsLong(Checksum.of(ByteBuffer.wrap(value)));
                })
                .distinct()
                .count();
    }

    @Test
    void distinguishesRecordsWithoutKeys() {
        long nullKey = Checksum.of(null);

        assertEquals(RECORDS, countDistinct(valueChecksum -> Checksum.combine(nullKey, valueChecksum)));
        assertTrue(
                countDistinct(valueChecksum -> Checksum.combineLegacy(nullKey, valueChecksum)) < RECORDS,
                "the legacy checksum should have collisions");
    }

    @Test
    void distinguishesKeyFromValueAndNullFromEmpty() {
        long first = Checksum.of(ByteBuffer.wrap(new byte[] {1}));
        long second = Checksum.of(ByteBuffer.wrap(new byte[] {2}));

        assertNotEquals(Checksum.combine(first, second), Checksum.combine(second, first));
        assertNotEquals(Checksum.of(ByteBuffer.allocate(0)), Checksum.of(null));
    }
}
