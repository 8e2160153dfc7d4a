package scripts.crashtest.input;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import scripts.lib.checks.reported.RecordId;

/** A fixed list of the user's own records. Each one is fed once. */
public final class ListedInput extends InputRecords {
    private final List<AppRecord> records;
    private final RecordId location;
    private final BiFunction<AppRecord, String, AppRecord> completion;
    private final Map<String, Integer> indexesById = new HashMap<>();
    private String repeatedId;

    /**
     * @param location where the records carry IDs; a record that has no ID there is identified by its key
     * @param completion receives each record with its ID, and returns the record to feed
     */
    public ListedInput(
            List<AppRecord> records, RecordId location, BiFunction<AppRecord, String, AppRecord> completion) {
        this.completion = completion;
        this.records = records;
        this.location = location;

        for (int index = 0; index < records.size(); index++) {
            String id = id(index);
            if (indexesById.putIfAbsent(id, index) != null && repeatedId == null) {
                repeatedId = id;
            }
        }

        // A sink prints a binary key in another form, such as the number 7 for four bytes.
        for (int index = 0; index < records.size(); index++) {
            for (String spelling : spellings(index)) {
                indexesById.putIfAbsent(spelling, index);
            }
        }
    }

    @Override
    public int limit() {
        return records.size();
    }

    @Override
    protected AppRecord original(int index) {
        return completion.apply(records.get(index), id(index));
    }

    @Override
    public String id(int index) {
        return spellings(index).stream().findFirst().orElse("");
    }

    private Collection<String> spellings(int index) {
        AppRecord record = records.get(index);
        Collection<String> located = location.candidates(record.key(), record.value(), record.headers());
        return located.isEmpty() ? RecordId.KEY.candidates(record.key(), record.value(), record.headers()) : located;
    }

    @Override
    public boolean hasEqualRecords() {
        Set<String> known = new HashSet<>();
        return !records.stream()
                .allMatch(record ->
                        known.add(AppRecord.summarize(record.key()) + " " + AppRecord.summarize(record.value())));
    }

    @Override
    public int indexOf(String id) {
        return indexesById.getOrDefault(id, indexesById.getOrDefault(Template.withoutUuid(id), NOT_FOUND));
    }

    @Override
    public Optional<String> repeatedId() {
        return Optional.ofNullable(repeatedId);
    }
}
