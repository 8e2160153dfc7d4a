package scripts.lib.checks.output;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.reported.RecordId;

/** A fixed list of the user's own records. Each one is fed once. */
final class ListedInput implements InputRecords {
    private final List<AppRecord> records;
    private final RecordId location;
    private final Map<String, Integer> indexesById = new HashMap<>();
    private String repeatedId;

    /** @param location where the output carries IDs; a record that has no ID there is identified by its key */
    ListedInput(List<AppRecord> records, RecordId location) {
        this.records = records;
        this.location = location;

        for (int index = 0; index < records.size(); index++) {
            String id = id(index);
            if (indexesById.putIfAbsent(id, index) != null && repeatedId == null) {
                repeatedId = id;
            }
        }
    }

    @Override
    public int limit() {
        return records.size();
    }

    @Override
    public AppRecord get(int index) {
        return records.get(index);
    }

    @Override
    public String id(int index) {
        AppRecord record = records.get(index);
        return Stream.of(location, RecordId.KEY)
                .flatMap(place -> place.candidates(record.key(), record.value(), record.headers()).stream())
                .findFirst()
                .orElse("");
    }

    @Override
    public int indexOf(String id) {
        return indexesById.getOrDefault(id, NOT_FOUND);
    }

    @Override
    public Optional<String> repeatedId() {
        return Optional.ofNullable(repeatedId);
    }
}
