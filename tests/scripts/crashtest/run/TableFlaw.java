package scripts.crashtest.run;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A mistake of a generated service that a keyed table hides easily, because later records repair its rows. */
enum TableFlaw {
    NONE,
    /** A failed record is tried again after the others that have been fetched. */
    RETRIES_AFTER_BATCH,
    ROLLS_BACK_AT_BAD_RECORD,
    DROPS_BATCH_AFTER_BAD_RECORD,
    /** A restarted process skips its first record of each partition. */
    SKIPS_ONE_AFTER_RESTART,
    /** A restarted process keeps only the last two records that are waiting in each partition. */
    SKIPS_OLD_BACKLOG;

    /** Returns the records of one partition's fetch that the service works on. */
    List<Integer> select(List<Integer> fetched, IntPredicate isBad, boolean isFirstAfterRestart) {
        int size = fetched.size();
        int bad = IntStream.range(0, size)
                .filter(position -> isBad.test(fetched.get(position)))
                .findFirst()
                .orElse(-1);
        List<Integer> kept = switch (this) {
            case ROLLS_BACK_AT_BAD_RECORD -> fetched.subList(bad + 1, size);
            case DROPS_BATCH_AFTER_BAD_RECORD -> fetched.subList(0, bad < 0 ? size : bad);
            case SKIPS_ONE_AFTER_RESTART -> fetched.subList(isFirstAfterRestart ? 1 : 0, size);
            case SKIPS_OLD_BACKLOG -> fetched.subList(isFirstAfterRestart ? Math.max(0, size - 2) : 0, size);
            default -> fetched;
        };
        return kept.stream().filter(index -> !isBad.test(index)).toList();
    }
}
