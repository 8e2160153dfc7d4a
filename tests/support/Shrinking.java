package support;

import java.util.*;

/** Makes the steps that lead to a fault as few as they can be. */
public final class Shrinking {
    /** Returns whether a selection of the steps leads to the same fault. */
    public interface Trial<T> {
        boolean fails(List<T> steps) throws Exception;
    }

    private Shrinking() {}

    /** Leaves out steps, many at first, for as long as that makes them fewer. */
    public static <T> List<T> shrink(List<T> steps, Trial<T> trial) throws Exception {
        List<T> least = steps;
        for (int size = steps.size(); size > 0; size /= 2) {
            for (int from = 0; from + size <= least.size(); ) {
                List<T> fewer = new ArrayList<>(least);
                fewer.subList(from, from + size).clear();
                if (trial.fails(fewer)) {
                    least = fewer;
                } else {
                    from += size;
                }
            }
        }
        return least.size() < steps.size() ? shrink(least, trial) : least;
    }
}
