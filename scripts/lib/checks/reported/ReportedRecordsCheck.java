package scripts.lib.checks.reported;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.core.events.EventFields;

/** The base class for checks that match the records of a topic with the IDs that a program reported. */
abstract class ReportedRecordsCheck extends LogCheck {
    /** Passes the records of the check's topic to the check. Tests read from an in-memory topic. */
    interface Reader {
        void read(LogCheck check) throws Exception;
    }

    /** The partition of a finding that refers to the program's output and not to a position in the log. */
    static final int NO_PARTITION = -1;

    /** Limits both the unreported records and the reported IDs that are examined to suggest an ID pattern. */
    private static final int MAX_SAMPLES = 100;

    private record UnreportedRecord(byte[] key, String value) {}

    final ReportedRecords reported;
    private final RecordId recordId;

    /** The values that were deserialized but haven't reached {@link #record} yet, by handle. */
    private final Map<Long, String> pendingValues = new HashMap<>();

    private final List<UnreportedRecord> unreportedSamples = new ArrayList<>();
    private long lastValueHandle;
    private long matchedRecords;

    ReportedRecordsCheck(String topic, ReportedRecords reported, RecordId recordId) {
        this.topic = topic;
        this.reported = reported;
        this.recordId = recordId;
    }

    /** A {@link LogCheck} receives each value as a Long, so this stores the text and returns a handle to it. */
    @Override
    protected Long valueOf(ByteBuffer data) {
        if (data == null) {
            return null;
        }

        byte[] bytes = new byte[data.remaining()];
        data.duplicate().get(bytes);
        lastValueHandle++;
        pendingValues.put(lastValueHandle, RecordId.decode(bytes, 0, bytes.length));
        return lastValueHandle;
    }

    @Override
    public final void record(ConsumerRecord<byte[], Long> record) {
        String value = record.value() == null ? null : pendingValues.remove(record.value());
        if (!isInScope(record)) {
            return;
        }

        String id = recordId.extract(record.key(), value);
        if (id != null) {
            onIdentifiedRecord(record.partition(), id);
            if (reported.countLogRecord(id)) {
                matchedRecords++;
                return;
            }
        }

        if (unreportedSamples.size() < MAX_SAMPLES) {
            unreportedSamples.add(new UnreportedRecord(record.key(), value));
        }
        onUnreportedRecord(record, id == null ? "without an id" : ReportedRecords.abbreviate(id));
    }

    /** Returns false for records that the check ignores. */
    boolean isInScope(ConsumerRecord<byte[], Long> record) {
        return true;
    }

    /** Receives every record that has an ID, whether or not the program reported it. */
    void onIdentifiedRecord(int partition, String id) {}

    /** Receives every record that the program didn't report. */
    void onUnreportedRecord(ConsumerRecord<byte[], Long> record, String displayId) {}

    /** Returns an example about a reported ID. Examples are sorted by "offset", so that field holds the line number. */
    static EventFields example(ReportedAnomaly anomaly, ReportedRecord record) {
        EventFields example = new EventFields()
                .with("anomaly", anomaly.field())
                .with("id", ReportedRecords.abbreviate(record.id))
                .with("partition", NO_PARTITION)
                .with("offset", record.firstLineNumber)
                .with("line", record.firstLineNumber);
        if (record.firstReportedAtMs == ReportedRecords.UNKNOWN_TIME) {
            return example;
        }
        return example.with("at", Instant.ofEpochMilli(record.firstReportedAtMs).toString());
    }

    /**
     * Returns a message if the topic contains records but none of them matches a reported ID. That usually means that
     * the check looks for the ID in the wrong part of the record.
     */
    final Optional<String> describeIdMismatch() {
        if (matchedRecords > 0 || unreportedSamples.isEmpty() || reported.count() == 0) {
            return Optional.empty();
        }

        String problem = recordId.valuePattern() != null
                ? "--id-in-value finds none of them in " + topic
                : "none of them is the key of a record of " + topic + ", or the value of one without a key";
        String firstId = ReportedRecords.abbreviate(reported.all().iterator().next().id);

        UnreportedRecord sample = unreportedSamples.get(0);
        String key = sample.key() == null ? "" : "key " + RecordId.formatKey(sample.key()) + " and ";
        String value = ReportedRecords.abbreviate(String.valueOf(sample.value()));
        String hint = suggestIdPattern()
                .map(pattern -> "; try --id-in-value '" + pattern + "'")
                .orElse("");

        return Optional.of(
                problem + ": it says " + firstId + ", and the first record has " + key + "value " + value + hint);
    }

    /** Returns a pattern for --id-in-value if one of the sampled values contains a reported ID. */
    private Optional<String> suggestIdPattern() {
        return unreportedSamples.stream()
                .map(UnreportedRecord::value)
                .filter(Objects::nonNull)
                .flatMap(value -> reported.all().stream()
                        .limit(MAX_SAMPLES)
                        .flatMap(record -> patternThatExtracts(record.id, value).stream()))
                .findFirst();
    }

    /**
     * Builds a pattern from the text around the ID. The prefix reaches back to the last comma or opening brace, which
     * in JSON is where the field starts. The group ends at the character that follows the ID.
     */
    private static Optional<String> patternThatExtracts(String id, String value) {
        if (value.equals(id)) {
            return Optional.of("(.+)");
        }
        Matcher wholeWord =
                Pattern.compile("(?<!\\w)" + Pattern.quote(id) + "(?!\\w)").matcher(value);
        if (!wholeWord.find()) {
            return Optional.empty();
        }

        String prefix = value.substring(0, wholeWord.start()).replaceFirst("(?s).*[,{]\\s*", "");
        int end = wholeWord.end();
        String group = end == value.length() ? "(.+)" : "([^" + escapeRegex(value.substring(end, end + 1)) + "]+)";
        String pattern = escapeRegex(prefix) + group;

        boolean extractsId = id.equals(RecordId.findIn(value, Pattern.compile(pattern)));
        return extractsId ? Optional.of(pattern) : Optional.empty();
    }

    private static String escapeRegex(String text) {
        return text.replaceAll("[\\\\\\[\\](){}.*+?^$|]", "\\\\$0");
    }
}
