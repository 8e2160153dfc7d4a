package scripts.lib.experiments.engine;

import java.util.List;
import scripts.lib.core.cli.Messages;

/** A series of the producer's acknowledgement latencies, in microseconds. */
record LabLatencies(List<Long> micros) {
    private static final int LATEST_COUNT = 100;
    private static final double MICROS_PER_MS = 1e3;

    /** Formats the median, the maximum and the number of samples. */
    String describe(Messages messages) {
        if (micros.isEmpty()) {
            return messages.text("slow.none");
        }

        List<Long> sorted = micros.stream().sorted().toList();
        double medianMs = median(sorted) / MICROS_PER_MS;
        double maxMs = sorted.get(sorted.size() - 1) / MICROS_PER_MS;
        return messages.text("slow.spread", medianMs, maxMs, sorted.size());
    }

    /** Returns the most recent samples, which serve as the baseline before a fault. */
    LabLatencies latest() {
        return new LabLatencies(micros.subList(Math.max(0, micros.size() - LATEST_COUNT), micros.size()));
    }

    /** Returns the middle value, or the mean of the two middle values if the count is even. */
    static double median(List<Long> sorted) {
        long lowerMiddle = sorted.get((sorted.size() - 1) / 2);
        long upperMiddle = sorted.get(sorted.size() / 2);
        return (lowerMiddle + upperMiddle) / 2.0;
    }
}
