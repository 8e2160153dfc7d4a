package scripts.crashtest.history;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The rule for a table with one row for each key: the newest record of each key wins.
 *
 * @param isBad a bad record, such as a tombstone, may do anything to its key's row
 * @param isOptional such a record needn't be stored, as when it went to a dead-letter topic
 */
public record NewestRecords(InputKeys keys, IntPredicate isBad, IntPredicate isOptional) {
    /** Returns the records that the table should hold after this many, but doesn't. */
    public int[] missingFrom(IntPredicate isInTable, int fed) {
        IntStream.Builder missing = IntStream.builder();
        BitSet decided = new BitSet();
        int undecided = keys.count;
        for (int index = fed - 1; index >= 0 && undecided > 0; index--) {
            int key = keys.numberOf(index);
            if (decided.get(key)) {
                continue;
            }

            boolean isRight = isInTable.test(index) || isBad.test(index);
            if (isRight || !isOptional.test(index)) {
                decided.set(key);
                undecided--;
                if (!isRight) {
                    missing.add(index);
                }
            }
        }
        return missing.build().toArray();
    }
}
