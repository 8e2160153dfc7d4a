package scripts.lib.core.util;

import java.util.Optional;
import java.util.stream.DoubleStream;

/** The median of some values and how far they are apart. */
public record Spread(double median, double min, double max, int count) {
    /** Returns the spread of the values; empty without values. */
    public static Optional<Spread> of(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        if (sorted.length == 0) return Optional.empty();
        // With an even number of values, the median is the mean of the two in the middle.
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return Optional.of(new Spread(median, sorted[0], sorted[sorted.length - 1], sorted.length));
    }
}
