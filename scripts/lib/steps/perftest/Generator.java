package scripts.lib.steps.perftest;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.kafka.common.utils.Utils;

/** Supplies a record's key or value. Anything costly is computed in advance, so that it doesn't slow the run. */
public interface Generator {
    Generator NONE = (index, random) -> null;

    /** The YCSB benchmark uses the same exponent. */
    double ZIPF_EXPONENT = 0.99;

    byte[] generate(long index, SplittableRandom random);

    static Generator zipfianKeys(int count) {
        double[] cumulative = new double[count];
        Arrays.setAll(cumulative, i -> Math.pow(i + 1, -ZIPF_EXPONENT));
        Arrays.parallelPrefix(cumulative, Double::sum);
        return (index, random) -> {
            int found = Arrays.binarySearch(cumulative, random.nextDouble() * cumulative[count - 1]);
            return Utils.utf8("key-" + (found < 0 ? -1 - found : found));
        };
    }
}
