package scripts.lib.checks.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Keeps the latest value of each output key, as a compacted topic would. */
public final class FinalValueTally implements ReferenceTally<FinalValueTally> {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(?:\\.\\d+)?");

    /** In a line from --output-command, the first of these characters ends the key. */
    private static final Pattern KEY_SEPARATOR = Pattern.compile("[\\s|,:]");

    private static final String ABSENT = "(absent)";

    private final ReplayedState<String> values = new ReplayedState<>();
    private long topicRecords;
    private long sinkLines;

    @Override
    public FinalValueTally newTally() {
        return new FinalValueTally();
    }

    @Override
    public synchronized void add(String topic, AppRecord record) {
        String value = record.value() == null ? null : describeValue(record.value());
        values.put(topic + ": " + AppRecord.summarize(record.key()), value);
        topicRecords++;
    }

    /** Kafka Streams writes a count as eight bytes, of which the first is zero. */
    private static String describeValue(byte[] value) {
        boolean isBinaryCount = value.length == Long.BYTES && value[0] == 0;
        return isBinaryCount ? ByteBuffer.wrap(value).getLong() + " (binary)" : AppRecord.summarize(value);
    }

    @Override
    public synchronized void replaceSink(Iterator<String> lines) {
        Map<String, String> rows = new LinkedHashMap<>();
        lines.forEachRemaining(line -> {
            String[] parts = KEY_SEPARATOR.split(line, 2);
            rows.put(
                    SINK + parts[0],
                    parts.length == 1
                            ? ""
                            : AppRecord.summarize(parts[1].strip().getBytes(UTF_8)));
        });
        values.replaceAll(SINK, rows);
        sinkLines = rows.size();
    }

    @Override
    public synchronized void endPeriod(int period) {
        values.endPeriod(period);
    }

    @Override
    public synchronized long size() {
        return topicRecords + sinkLines;
    }

    @Override
    public synchronized Differences compareWith(FinalValueTally reference) {
        Differences differences = new Differences(reference.values.current.size());
        for (String key : values.keysThatDiffer(reference.values)) {
            String example = key + " is " + values.current.getOrDefault(key, ABSENT) + " instead of "
                    + reference.values.current.getOrDefault(key, ABSENT);
            differences.add(Differences.Kind.WRONG, periodsWithNewError(key, reference), example);
        }
        return differences;
    }

    /** A count that is too high stays too high, so only the periods that changed its error are to blame. */
    private List<Integer> periodsWithNewError(String key, FinalValueTally reference) {
        List<Integer> periods = new ArrayList<>();
        List<BigDecimal> previousError = List.of();
        for (int period : values.periodsWithChanges(key, reference.values)) {
            String actual = values.after(period, key).orElse(ABSENT);
            String expected = reference.values.after(period, key).orElse(ABSENT);
            List<BigDecimal> error = numericError(actual, expected);
            if (actual.equals(expected)) {
                periods.clear();
            } else if (periods.isEmpty() || (!error.isEmpty() && !error.equals(previousError))) {
                periods.add(period);
            }
            previousError = error;
        }
        return periods;
    }

    /** Subtracts the numbers in two values, if nothing else differs. Otherwise, the result is empty. */
    private static List<BigDecimal> numericError(String actual, String expected) {
        if (!Arrays.equals(NUMBER.split(actual, -1), NUMBER.split(expected, -1))) {
            return List.of();
        }

        Iterator<MatchResult> expectedNumbers =
                NUMBER.matcher(expected).results().iterator();
        List<BigDecimal> error = new ArrayList<>();
        NUMBER.matcher(actual).results().forEachOrdered(number -> {
            BigDecimal subtrahend = new BigDecimal(expectedNumbers.next().group());
            error.add(new BigDecimal(number.group()).subtract(subtrahend).stripTrailingZeros());
        });
        return error;
    }
}
