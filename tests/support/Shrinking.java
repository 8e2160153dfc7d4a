package support;

import java.util.ArrayList;
import java.util.List;

/** Minimizes the list of steps that reproduces a failure in a randomized test. */
public final class Shrinking {
    /** Tests whether a subset of the steps still causes the original failure. */
    public interface Reproducer<T> {
        boolean fails(List<T> steps) throws Exception;
    }

    private Shrinking() {}

    /** Removes ever smaller chunks of steps while the failure persists, and repeats until no step can be removed. */
    public static <T> List<T> shrink(List<T> steps, Reproducer<T> reproducer) throws Exception {
        List<T> shortest = steps;
        for (int chunkSize = steps.size(); chunkSize > 0; chunkSize /= 2) {
            for (int start = 0; start + chunkSize <= shortest.size(); ) {
                List<T> candidate = new ArrayList<>(shortest);
                candidate.subList(start, start + chunkSize).clear();
                if (reproducer.fails(candidate)) {
                    shortest = candidate;
                } else {
                    start += chunkSize;
                }
            }
        }

        return shortest.size() < steps.size() ? shrink(shortest, reproducer) : shortest;
    }
}
