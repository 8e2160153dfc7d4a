package scripts.lib.checks.output;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the copies of each output record. Records are equal if they have the same topic, key and value. */
public final class RecordTally implements ReferenceTally<RecordTally> {
    private final ReplayedState<Integer> copies = new ReplayedState<>();
    private long topicRecords;
    private long sinkLines;

    @Override
    public RecordTally newTally() {
        return new RecordTally();
    }

    @Override
    public synchronized void add(String topic, AppRecord record) {
        String identity =
                topic + ": " + AppRecord.summarize(record.key()) + " = " + AppRecord.summarize(record.value());
        copies.put(identity, copies.current.getOrDefault(identity, 0) + 1);
        topicRecords++;
    }

    @Override
    public synchronized void replaceSink(Iterator<String> lines) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        lines.forEachRemaining(line ->
                counts.merge(SINK + AppRecord.summarize(AppRecord.ofLine(line).value()), 1, Integer::sum));
        copies.replaceAll(SINK, counts);
        sinkLines = counts.values().stream().mapToLong(Integer::longValue).sum();
    }

    @Override
    public synchronized void endPeriod(int period) {
        copies.endPeriod(period);
    }

    @Override
    public synchronized long size() {
        return topicRecords + sinkLines;
    }

    @Override
    public synchronized Differences compareWith(RecordTally reference) {
        Differences differences = new Differences(reference.size());
        for (String identity : copies.keysThatDiffer(reference.copies)) {
            int expected = reference.copies.current.getOrDefault(identity, 0);
            int surplus = copies.current.getOrDefault(identity, 0) - expected;
            Differences.Kind surplusKind = expected == 0 ? Differences.Kind.WRONG : Differences.Kind.DUPLICATED;
            for (int period : periodsOf(identity, surplus, reference)) {
                differences.add(surplus < 0 ? Differences.Kind.LOST : surplusKind, List.of(period), identity);
            }
        }
        return differences;
    }

    /** Returns one period for each missing or extra copy. A difference that a later period undid doesn't count. */
    private List<Integer> periodsOf(String identity, int finalSurplus, RecordTally reference) {
        List<Integer> periods = new ArrayList<>();
        for (int period : copies.periodsWithChanges(identity, reference.copies)) {
            int surplus = copies.after(period, identity).orElse(0)
                    - reference.copies.after(period, identity).orElse(0);
            int difference = Math.max(0, surplus * Integer.signum(finalSurplus));
            while (periods.size() < difference) {
                periods.add(period);
            }
            periods.subList(difference, periods.size()).clear();
        }
        return periods;
    }
}
