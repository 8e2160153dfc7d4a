package scripts.lib.checks.reported;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.EventFields;

/** The base class for checks that match the records of a topic with the IDs that a program reported. */
abstract class ReportedRecordsCheck extends LogCheck {
    /** Passes the records of the check's topic to the check. Tests read from an in-memory topic. */
    interface Reader {
        void read(LogCheck check) throws Exception;
    }

    /** The partition of a finding that refers to the program's output and not to a position in the log. */
    static final int NO_PARTITION = -1;

    final TopicMatches matches;

    /** The values that were deserialized but haven't reached {@link #record} yet, by handle. */
    private final Map<Long, byte[]> pendingValues = new HashMap<>();

    private long lastValueHandle;

    ReportedRecordsCheck(String topic, TopicMatches matches) {
        this.topic = topic;
        this.matches = matches;
    }

    /** Returns a new check that reads the same records. */
    abstract ReportedRecordsCheck repeatWith(TopicMatches otherMatches);

    /** A {@link LogCheck} receives each value as a Long, so this stores the bytes and returns a handle to them. */
    @Override
    protected Long valueOf(ByteBuffer data) {
        if (data == null) {
            return null;
        }

        lastValueHandle++;
        pendingValues.put(lastValueHandle, Utils.toArray(data));
        return lastValueHandle;
    }

    @Override
    public final void record(ConsumerRecord<byte[], Long> record) {
        byte[] value = record.value() == null ? null : pendingValues.remove(record.value());
        onRecord(
                record.partition(),
                record.offset(),
                record.timestamp(),
                new RecordContent(record.key(), value, record.headers()));
    }

    /** Receives every record, and adds it to {@link #matches} if the check covers it. */
    abstract void onRecord(int partition, long offset, long timestampMs, RecordContent content);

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
     *
     * @param reader reads the topic again to verify a suggestion
     */
    final Optional<String> describeIdMismatch(Reader reader) throws Exception {
        if (!matches.isIdMismatch()) {
            return Optional.empty();
        }

        String option = matches.recordId.optionName();
        String problem = option != null
                ? option + " doesn't find any reported ID in " + topic
                : "no reported ID matches a record key in " + topic + ", or the value of a record without a key";
        String firstId =
                ReportedRecords.abbreviate(matches.reported.all().iterator().next().id);

        RecordContent sample = matches.unmatchedSamples().get(0);
        String key = sample.key() == null ? "" : "key " + display(sample.key()) + " and ";
        String advice = suggestId(reader)
                .map(id -> "try " + IdSuggestion.toArguments(id))
                .orElse("specify where the ID is with --id-in-value or --id-in-header");

        return Optional.of(problem + " (the program reported " + firstId + ", but the first record has " + key
                + "value " + display(sample.value()) + "), so " + advice);
    }

    private Optional<RecordId> suggestId(Reader reader) throws Exception {
        Optional<RecordId> candidate = IdSuggestion.bestCandidate(matches.reported, matches.unmatchedSamples());
        if (candidate.isEmpty() || interrupted) {
            return Optional.empty();
        }

        ReportedRecordsCheck trial = repeatWith(new TopicMatches(matches.reported, candidate.get()));
        reader.read(trial);
        if (trial.interrupted) {
            interrupt();
        }
        return trial.incomplete.isEmpty() && IdSuggestion.isVerified(trial.matches) ? candidate : Optional.empty();
    }

    private static String display(byte[] bytes) {
        if (bytes == null) {
            return "null";
        }

        String text = LenientText.decode(bytes);
        boolean isBinary = text.chars().anyMatch(Character::isISOControl);
        String number = isBinary ? IdEncoding.INTEGER.decode(bytes) : null;
        return ReportedRecords.abbreviate(Objects.requireNonNullElse(number, text));
    }

    final String describeMixedEncodings() {
        return "the IDs in " + topic + " are not all encoded in the same way";
    }

    final String describeRecordsWithoutId() {
        String option = Objects.requireNonNullElse(matches.recordId.optionName(), "the check");
        return option + " can't find an ID in " + Quantity.plain(matches.recordsWithoutId(), "record") + " of " + topic
                + ", which the program may have reported";
    }
}
