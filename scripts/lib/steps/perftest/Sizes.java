package scripts.lib.steps.perftest;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.SplittableRandom;

/**
 * Generates values of random letters from A to Z, like Apache's tool. Their sizes are a weighted mix of ranges, in
 * which
 * each key is the sum of the weights up to and including its range.
 */
final class Sizes implements Generator {
    private static final int LETTERS = 'Z' - 'A' + 1;
    private static final long EVERY_OTHER_BYTE = 0x00ff_00ff_00ff_00ffL;
    private static final long EIGHT_TIMES_A = 0x0101_0101_0101_0101L * 'A';

    private final NavigableMap<Double, Range> ranges;
    private final Range first;

    record Range(int minBytes, int maxBytes) {}

    Sizes(NavigableMap<Double, Range> ranges) {
        this.ranges = ranges;
        first = ranges.firstEntry().getValue();
    }

    /** Every value is new, because one that appeared twice in a batch would compress too well. */
    @Override
    public byte[] generate(long index, SplittableRandom random, byte[] previous) {
        Range range = ranges.size() == 1
                ? first
                : ranges.higherEntry(random.nextDouble(ranges.lastKey())).getValue();
        int size =
                range.minBytes == range.maxBytes ? range.minBytes : random.nextInt(range.minBytes, range.maxBytes + 1);

        ByteBuffer value = ByteBuffer.wrap(previous != null && previous.length == size ? previous : new byte[size]);
        int position = 0;
        for (; position <= size - Long.BYTES; position += Long.BYTES) {
            value.putLong(position, toLetters(random.nextLong()));
        }
        for (long letters = toLetters(random.nextLong()); position < size; letters >>>= Byte.SIZE) {
            value.put(position++, (byte) letters);
        }
        return value.array();
    }

    /** Scales eight random bytes to letters at once. A byte times 26 needs two bytes, so each half goes separately. */
    private static long toLetters(long bytes) {
        long even = (bytes & EVERY_OTHER_BYTE) * LETTERS >>> Byte.SIZE & EVERY_OTHER_BYTE;
        long odd = (bytes >>> Byte.SIZE & EVERY_OTHER_BYTE) * LETTERS & ~EVERY_OTHER_BYTE;
        return (even | odd) + EIGHT_TIMES_A;
    }
}
