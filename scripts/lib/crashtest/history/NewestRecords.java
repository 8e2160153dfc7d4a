package scripts.lib.crashtest.history;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The rule for a table with one row for each key. The records get their keys in turn, and the newest one wins.
 *
 * @param isBad a bad record, such as a tombstone, may do anything to its key's row
 * @param isOptional such a record needn't be stored, as when it went to a dead-letter topic
 */
public record NewestRecords(int keys, IntPredicate isBad, IntPredicate isOptional) {
    /** The table of calls feeds at most this many records to reach the next one of a key. */
    public static final int MAX_KEY_DISTANCE = 256;

    /** Returns the records that the table should hold after this many, but doesn't. */
    public int[] missingFrom(IntPredicate isInTable, int fed) {
        return IntStream.range(Math.max(0, fed - keys), fed)
                .flatMap(newest -> IntStream.iterate(newest, index -> index >= 0, index -> index - keys)
                        .takeWhile(isInTable.or(isBad).negate())
                        .filter(isOptional.negate())
                        .findFirst()
                        .stream())
                .toArray();
    }
}
