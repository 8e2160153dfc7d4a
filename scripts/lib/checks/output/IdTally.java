package scripts.lib.checks.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import scripts.lib.checks.reported.RecordId;

/** Counts how often the output contains the ID of each input record. */
public final class IdTally implements OutputTally {
    private static final int MAX_UNMATCHED_SAMPLES = 200;

    /** A further copy of an input record that was first seen in a period. */
    private record Duplicate(int inputIndex, int period) {}

    private final InputRecords input;
    private final RecordId location;
    private final Counts inTopics = new Counts();
    private final Counts attributedDuplicates = new Counts();
    private final List<Duplicate> duplicates = new ArrayList<>();
    private final List<AppRecord> unmatched = new ArrayList<>();
    private Counts inSink = new Counts();

    private static final class Counts {
        private int[] byIndex = new int[0];
        private long total;

        void increment(int index) {
            if (index >= byIndex.length) {
                byIndex = Arrays.copyOf(byIndex, 2 * index + 1);
            }
            byIndex[index]++;
            total++;
        }

        int get(int index) {
            return index < byIndex.length ? byIndex[index] : 0;
        }
    }

    public IdTally(InputRecords input, RecordId location) {
        this.input = input;
        this.location = location;
    }

    @Override
    public synchronized void add(String topic, AppRecord record) {
        count(record, input.sourceOf(record, location), inTopics);
    }

    @Override
    public synchronized void replaceSink(Iterator<String> lines) {
        inSink = new Counts();
        lines.forEachRemaining(line -> {
            // A line may consist of the ID alone, even if the topics carry it elsewhere.
            AppRecord record = AppRecord.ofLine(line);
            int index = input.indexOf(line);
            count(record, index == InputRecords.NOT_FOUND ? input.sourceOf(record, location) : index, inSink);
        });
    }

    private void count(AppRecord record, int inputIndex, Counts counts) {
        if (inputIndex != InputRecords.NOT_FOUND) {
            counts.increment(inputIndex);
        } else if (unmatched.size() < MAX_UNMATCHED_SAMPLES) {
            unmatched.add(record);
        }
    }

    private int copies(int inputIndex) {
        return inTopics.get(inputIndex) + inSink.get(inputIndex);
    }

    @Override
    public synchronized boolean contains(int inputIndex) {
        return copies(inputIndex) > 0;
    }

    /** Counts only the records with a known ID. */
    @Override
    public synchronized long size() {
        return inTopics.total + inSink.total;
    }

    /** Returns the first output records that carry no known ID. */
    public synchronized List<AppRecord> unmatched() {
        return List.copyOf(unmatched);
    }

    @Override
    public synchronized void endPeriod(int period) {
        int end = Math.max(inTopics.byIndex.length, inSink.byIndex.length);
        for (int index = 0; index < end; index++) {
            while (attributedDuplicates.get(index) < copies(index) - 1) {
                attributedDuplicates.increment(index);
                duplicates.add(new Duplicate(index, period));
            }
        }
    }

    /**
     * A lost record belongs to the period in which it was fed, and a duplicate to the one in which it appeared.
     *
     * @param periodEnds the number of input records at the end of each period that was drained
     */
    public synchronized Differences compareWithInput(List<Integer> periodEnds) {
        int index = 0;
        Differences differences = new Differences(periodEnds.isEmpty() ? 0 : periodEnds.get(periodEnds.size() - 1));
        for (int period = 0; period < periodEnds.size(); period++) {
            for (; index < periodEnds.get(period); index++) {
                if (!contains(index)) {
                    differences.addInput(Differences.Kind.LOST, period, index, input.id(index));
                }
            }
        }

        // A sink may have removed a duplicate again.
        Counts reported = new Counts();
        for (Duplicate duplicate : duplicates) {
            int source = duplicate.inputIndex;
            if (reported.get(source) < copies(source) - 1) {
                reported.increment(source);
                differences.addInput(Differences.Kind.DUPLICATED, duplicate.period, source, input.id(source));
            }
        }
        return differences;
    }
}
