package scripts.lib.checks.reported;

import java.nio.ByteBuffer;
import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.log.LogCheck;

/** Reads the records of a topic by the ids that a program may have said. */
abstract class ReportedRecordsCheck extends LogCheck {
    /** Where a check reads its topic. */
    interface Reader {
        void read(LogCheck check) throws Exception;
    }

    /** How many records that nothing was said of are kept, to find out where they have their ids. */
    private static final int KEPT = 100;

    /** @param id null: it has none */
    private record Unknown(byte[] key, String value, String id) {}

    final ReportedRecords said;
    private final RecordId id;
    /** The values of records that are about to be passed on, by number. */
    private final Map<Long, String> values = new HashMap<>();

    private final List<Unknown> unknown = new ArrayList<>();
    private long numbers;
    private long known;

    ReportedRecordsCheck(String topic, ReportedRecords said, RecordId id) {
        this.topic = topic;
        this.said = said;
        this.id = id;
    }

    /** Returns a number in place of the value, since a check gets no more than that. */
    @Override
    protected Long valueOf(ByteBuffer data) {
        if (data == null) {
            return null;
        }
        byte[] bytes = new byte[data.remaining()];
        data.duplicate().get(bytes);
        values.put(++numbers, RecordId.text(bytes, 0, bytes.length));
        return numbers;
    }

    @Override
    public final void record(ConsumerRecord<byte[], Long> record) {
        String value = record.value() == null ? null : values.remove(record.value());
        if (!isMeant(record)) {
            return;
        }
        String found = id.of(record.key(), value);
        if (found != null) {
            identified(record.partition(), found);
        }
        if (found != null && said.found(found)) {
            known++;
            return;
        }
        if (unknown.size() < KEPT) {
            unknown.add(new Unknown(record.key(), value, found));
        }
        notSaid(record, found == null ? "without an id" : ReportedRecords.shortened(found));
    }

    /** Returns whether a record counts. */
    boolean isMeant(ConsumerRecord<byte[], Long> record) {
        return true;
    }

    /** Takes each record that has an id, whether something was said of it or not. */
    void identified(int partition, String id) {}

    /** Takes a record that nothing was said of. */
    void notSaid(ConsumerRecord<byte[], Long> record, String id) {}

    // ---- Ids that are elsewhere ----

    /** Returns why nothing was said of any record, though there are some; empty if that is not so. */
    final Optional<String> whyNoneIsKnown() {
        if (known > 0 || unknown.isEmpty() || said.count() == 0) {
            return Optional.empty();
        }
        Unknown first = unknown.get(0);
        String where = id.inValue() != null
                ? "--id-in-value finds none of them in " + topic
                : "none of them is the key of a record of " + topic + ", or the value of one without a key";
        String key = first.key == null ? "" : "key " + new RecordId(null).of(first.key, null) + " and ";
        String firstSaid = said.all().iterator().next().id;
        return Optional.of(
                where + ": it says " + ReportedRecords.shortened(firstSaid) + ", and the first record has " + key
                        + "value " + ReportedRecords.shortened("" + first.value)
                        + place().map(pattern -> "; try --id-in-value '" + pattern + "'")
                                .orElse(""));
    }

    /** Returns a pattern for the place where values have what was said; empty if they do not have it. */
    private Optional<String> place() {
        return unknown.stream()
                .map(Unknown::value)
                .filter(Objects::nonNull)
                .flatMap(value -> said.all().stream().limit(KEPT).flatMap(one -> place(value, one.id)))
                .findFirst();
    }

    private static Stream<String> place(String value, String id) {
        if (value.equals(id)) {
            return Stream.of("(.+)");
        }
        Matcher whole =
                Pattern.compile("(?<!\\w)" + Pattern.quote(id) + "(?!\\w)").matcher(value);
        if (!whole.find()) {
            return Stream.empty();
        }
        String before = value.substring(0, whole.start()).replaceFirst("(?s).*[,{]\\s*", "");
        int end = whole.end();
        String rest = end == value.length() ? "(.+)" : "([^" + quoted(value.substring(end, end + 1)) + "]+)";
        String pattern = quoted(before) + rest;
        boolean isFound = id.equals(RecordId.group(Pattern.compile(pattern).matcher(value)));
        return isFound ? Stream.of(pattern) : Stream.empty();
    }

    private static String quoted(String text) {
        return text.replaceAll("[\\\\\\[\\](){}.*+?^$|]", "\\\\$0");
    }
}
