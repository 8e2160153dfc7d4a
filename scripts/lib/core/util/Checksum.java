package scripts.lib.core.util;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** What a record is known by that has no identity of ours: a checksum of 64 bits, of its key and its value. */
public final class Checksum {
    /** An odd number without a pattern, so that a key and a value do not make up for each other. */
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private Checksum() {}

    /** Returns the checksum of a key or a value; null is not the same as nothing. */
    public static long of(ByteBuffer data) {
        if (data == null) {
            return -1;
        }
        CRC32 first = new CRC32();
        first.update(data.duplicate());
        CRC32C second = new CRC32C();
        second.update(data.duplicate());
        return first.getValue() << 32 | second.getValue();
    }

    /** Returns the checksum of a record. @param key the checksum of its key */
    public static long of(long key, long value) {
        return Long.rotateLeft(key * MIX, 32) + value;
    }

    /** Returns the checksum that ledgers of earlier releases have: 32 bits of the key, and 32 of the value. */
    public static long inHalves(long key, long value) {
        return key << 32 | value & 0xffffffffL;
    }
}
