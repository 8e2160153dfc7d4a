package scripts.lib.steps.perftest;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;

/** A weighted mix of size ranges. Each key is the sum of the weights up to and including its range. */
record Sizes(NavigableMap<Double, Range> ranges) {
    private static final int MAX_POOL_VALUES = 65_536;
    private static final int POOL_BYTES = 4 << 20;

    /** A mix needs a larger pool to include its rare sizes. */
    private static final int MIXED_POOL_BYTES = 64 << 20;

    record Range(int minBytes, int maxBytes) {}

    boolean isConstant() {
        Range first = ranges.firstEntry().getValue();
        return ranges.size() == 1 && first.minBytes == first.maxBytes;
    }

    /** Uses A to Z, like Apache's tool. If a value appeared twice in a batch, it would compress too well. */
    Generator letters(long records, long seed) {
        SplittableRandom sizes = new SplittableRandom(seed);
        SplittableRandom letters = new SplittableRandom(seed);
        List<byte[]> values = new ArrayList<>();
        long freeBytes = isConstant() ? POOL_BYTES : MIXED_POOL_BYTES;
        while (values.size() < Math.min(MAX_POOL_VALUES, records) && (freeBytes > 0 || values.size() < 2)) {
            double weight = sizes.nextDouble() * ranges.lastKey();
            Range range = ranges.higherEntry(weight).getValue();
            byte[] value = new byte[range.minBytes + sizes.nextInt(range.maxBytes - range.minBytes + 1)];
            for (int i = 0; i < value.length; i++) {
                value[i] = (byte) ('A' + letters.nextInt('Z' - 'A' + 1));
            }
            values.add(value);
            freeBytes -= value.length;
        }

        byte[][] pool = values.toArray(byte[][]::new);
        return (index, random) -> pool[(int) (index % pool.length)];
    }
}
