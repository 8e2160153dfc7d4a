package scripts.lib.core.util;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how surely a record is told from others by its checksum. */
class ChecksumTest {
    private static final int RECORDS = 200_000;

    /** Returns how many different checksums there are for so many values, without keys. */
    private static long different(LongUnaryOperator ofValue) {
        Random random = new Random(1);
        return IntStream.range(0, RECORDS)
                .mapToLong(n -> {
                    byte[] value = new byte[16];
                    random.nextBytes(value);
                    return ofValue.applyAsLong(Checksum.of(ByteBuffer.wrap(value)));
                })
                .distinct()
                .count();
    }

    @Test
    void recordsWithoutKeysAreToldApart() {
        long none = Checksum.of(null);
        assertEquals(RECORDS, different(value -> Checksum.of(none, value)));
        assertTrue(different(value -> Checksum.inHalves(none, value)) < RECORDS, "as in earlier releases");
    }

    @Test
    void aKeyAndAValueDoNotStandForEachOther() {
        long a = Checksum.of(ByteBuffer.wrap(new byte[] {1}));
        long b = Checksum.of(ByteBuffer.wrap(new byte[] {2}));
        assertNotEquals(Checksum.of(a, b), Checksum.of(b, a));
        assertNotEquals(Checksum.of(ByteBuffer.allocate(0)), Checksum.of(null));
    }
}
