package scripts.lib.core.util;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Computes 64-bit checksums of keys and values. They identify records that don't carry a kraft-lab record ID. */
public final class Checksum {
    /** Multiplying by an irregular odd number prevents changes in the key and the value from canceling out. */
    private static final long KEY_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final long NULL_CHECKSUM = -1;
    private static final long LOW_32_BITS = 0xffffffffL;

    private Checksum() {}

    /** Returns the checksum of a key or a value. Null and an empty buffer have different checksums. */
    public static long of(ByteBuffer data) {
        if (data == null) {
            return NULL_CHECKSUM;
        }

        CRC32 high = new CRC32();
        high.update(data.duplicate());
        CRC32C low = new CRC32C();
        low.update(data.duplicate());
        return (high.getValue() << Integer.SIZE) | low.getValue();
    }

    /** Combines the checksums of a key and a value into the checksum of their record. */
    public static long combine(long keyChecksum, long valueChecksum) {
        return Long.rotateLeft(keyChecksum * KEY_MULTIPLIER, Integer.SIZE) + valueChecksum;
    }

    /** Returns the record checksum used in ledgers from earlier releases, which keeps only 32 bits of each part. */
    public static long combineLegacy(long keyChecksum, long valueChecksum) {
        return (keyChecksum << Integer.SIZE) | (valueChecksum & LOW_32_BITS);
    }
}
