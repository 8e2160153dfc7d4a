package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.log.TopicSource;

/** An in-memory topic with one partition, whose records can have binary keys, values and headers. */
final class BinaryTopic implements TopicSource {
    static final String NAME = "orders";
    static final RecordId KEY = new RecordId(null, null);

    /** A null entry is an offset whose record was removed by compaction. */
    final List<RecordContent> records = new ArrayList<>();

    /** The records' timestamps by offset. The default is 0. */
    final Map<Integer, Long> timestampsMs = new HashMap<>();

    long logStart;
    long lastStable = Long.MAX_VALUE;
    String cleanupPolicy = "delete";

    static BinaryTopic withKeys(String... keys) {
        BinaryTopic topic = new BinaryTopic();
        for (String key : keys) {
            topic.add(key.getBytes(UTF_8), ("value " + topic.records.size()).getBytes(UTF_8));
        }
        return topic;
    }

    /** Returns a collector for lines of the form "stored ID". */
    static ReportedRecords newCollector() {
        return new ReportedRecords("--stored", Pattern.compile("stored (.+)"));
    }

    static ReportedRecords reports(List<String> ids) {
        StringBuilder lines = new StringBuilder();
        ids.forEach(id -> lines.append("stored ").append(id).append('\n'));

        ReportedRecords reported = newCollector();
        ProgramOutput.readRecorded(
                "app.log", new ByteArrayInputStream(lines.toString().getBytes(UTF_8)), reported);
        return reported;
    }

    void add(byte[] key, byte[] value, Header... headers) {
        records.add(new RecordContent(key, value, new RecordHeaders(headers)));
    }

    ReportedVerdict checkStored(ReportedRecords reported, RecordId id) throws Exception {
        return new ReportedStoredCheck(
                        reported, id, new EndOffsets(Map.of(), Map.of()), check -> TopicReader.read(this, check))
                .check(Set.of(NAME));
    }

    @Override
    public Admin admin() {
        return ModelledTopic.admin(NAME, cleanupPolicy);
    }

    @Override
    public Offsets offsets() {
        TopicPartition partition = new TopicPartition(NAME, 0);
        return new Offsets(
                Set.of(partition),
                new HashMap<>(Map.of(partition, logStart)),
                new HashMap<>(Map.of(partition, (long) records.size())),
                new HashMap<>(Map.of(partition, lastStable)));
    }

    @Override
    public void read(LogCheck check, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        long end = ends.get(new TopicPartition(NAME, 0));
        check.expired(0, 0, logStart);
        for (long offset = Math.max(logStart, check.startOf(0)); offset < end; offset++) {
            RecordContent record = records.get((int) offset);
            if (record == null) {
                continue;
            }

            Long value = ((ReportedRecordsCheck) check).valueOf(ByteBuffer.wrap(record.value()));
            check.record(new ConsumerRecord<>(
                    NAME,
                    0,
                    offset,
                    timestampsMs.getOrDefault((int) offset, 0L),
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    record.key(),
                    value,
                    record.headers(),
                    Optional.empty()));
        }
        check.reached(0, end);
    }
}
