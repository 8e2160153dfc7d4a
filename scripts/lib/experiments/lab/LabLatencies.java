package scripts.lib.experiments.lab;

import java.util.List;

/** What the producer's acknowledgements took, in microseconds. */
record LabLatencies(List<Long> micros) {
    /** Returns them in words: the median, the longest, and how many there were. */
    String spread(LabJournal journal) {
        if (micros.isEmpty()) {
            return journal.text("slow.none");
        }
        List<Long> sorted = micros.stream().sorted().toList();
        double longest = sorted.get(sorted.size() - 1) / 1e3;
        return journal.text("slow.spread", median(sorted) / 1e3, longest, sorted.size());
    }

    /** Returns the last hundred of them. */
    LabLatencies latest() {
        return new LabLatencies(micros.subList(Math.max(0, micros.size() - 100), micros.size()));
    }

    /** Returns the middle value, and of an even number the mean of the two in the middle. */
    static double median(List<Long> sorted) {
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2.0;
    }
}
