package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.lib.checks.reported.RecordId;

/**
 * Finds the input record that an output record came from. If the user hasn't said where the IDs are, and a topic's keys
 * don't contain them, it uses the topic's values or headers. This class is thread-safe.
 */
public final class IdFinder {
    /** A shorter ID could equal an unrelated number or word, such as an amount. */
    private static final int MIN_DISTINCTIVE_LENGTH = 6;

    private static final int MAX_INSPECTED_RECORDS = 200;

    private record Place(String description, ToIntFunction<AppRecord> source) {}

    public final InputRecords input;

    private final RecordId location;
    private final Set<String> topicsWithIdsInKeys = new HashSet<>();
    private final Map<String, Place> placesByTopic = new HashMap<>();
    private final Map<String, Integer> inspectedByTopic = new HashMap<>();

    public IdFinder(InputRecords input, RecordId location) {
        this.input = input;
        this.location = location;
    }

    /**
     * Returns the index of the input record, or {@link InputRecords#NOT_FOUND}.
     *
     * @param decoded has JSON in place of any part with a schema
     */
    public synchronized int sourceOf(String topic, AppRecord raw, AppRecord decoded) {
        // An ID that several input records share doesn't identify one of them.
        if (input.repeatedId().isPresent()) {
            return InputRecords.NOT_FOUND;
        }

        Place place = placesByTopic.get(topic);
        int byPlace = place == null ? InputRecords.NOT_FOUND : place.source.applyAsInt(decoded);
        if (byPlace != InputRecords.NOT_FOUND) {
            return byPlace;
        }

        int byKey = input.sourceOf(decoded, location);
        byKey = byKey == InputRecords.NOT_FOUND ? input.sourceOf(raw, location) : byKey;
        if (byKey != InputRecords.NOT_FOUND && !mayMatchByChance(byKey)) {
            if (!input.isAltered(byKey)) {
                topicsWithIdsInKeys.add(topic);
            }
            return byKey;
        }
        if (place != null) {
            return InputRecords.NOT_FOUND;
        }

        int learned = learn(topic, decoded);
        return learned == InputRecords.NOT_FOUND ? byKey : learned;
    }

    /** If a short ID isn't the input's key, an output key such as a customer's number may equal it by chance. */
    private boolean mayMatchByChance(int index) {
        if (!location.equals(RecordId.KEY) || input.id(index).length() >= MIN_DISTINCTIVE_LENGTH) {
            return false;
        }

        AppRecord source = input.get(index);
        return input.sourceOf(source, RecordId.KEY) != index;
    }

    private int learn(String topic, AppRecord record) {
        if (!location.equals(RecordId.KEY)
                || topicsWithIdsInKeys.contains(topic)
                || inspectedByTopic.merge(topic, 1, Integer::sum) > MAX_INSPECTED_RECORDS) {
            return InputRecords.NOT_FOUND;
        }

        Optional<Place> found = onlySourceIn(record) != InputRecords.NOT_FOUND
                ? Optional.of(new Place("by the IDs in their values", this::onlySourceIn))
                : OutputAdvice.findLocations(input, record)
                        .filter(candidate -> isConvincing(candidate, record))
                        .findFirst()
                        .map(convincing -> new Place(
                                "as with " + OutputAdvice.toOption(convincing),
                                output -> input.sourceOf(output, convincing)));
        found.ifPresent(place -> placesByTopic.put(topic, place));
        return found.map(place -> place.source.applyAsInt(record)).orElse(InputRecords.NOT_FOUND);
    }

    /** A value that also names another record, such as its predecessor, could hide the loss of that record. */
    private int onlySourceIn(AppRecord record) {
        int[] sources = record.value() == null
                ? new int[0]
                : input.sourcesIn(record.value()).toArray();
        return sources.length == 1 ? sources[0] : InputRecords.NOT_FOUND;
    }

    /** A short ID counts only if the input has it under the same name. */
    private boolean isConvincing(RecordId candidate, AppRecord output) {
        int index = input.sourceOf(output, candidate);
        if (candidate.valuePattern() != null && input.limit() == InputRecords.UNLIMITED) {
            return false;
        }
        if (input.id(index).length() >= MIN_DISTINCTIVE_LENGTH) {
            return true;
        }

        AppRecord source = input.get(index);
        if (candidate.header() != null || source.value() == null) {
            return input.sourceOf(source, candidate) == index;
        }

        String regex = candidate.valuePattern().pattern().replaceAll("\\s", "");
        Matcher inSource = Pattern.compile(regex).matcher(new String(source.value(), UTF_8).replaceAll("\\s", ""));
        return !regex.startsWith("(") && inSource.find() && inSource.group(1).equals(input.id(index));
    }

    /** Returns a sentence for the user if a topic's IDs were found outside its keys. */
    synchronized Optional<String> describePlace(String topic) {
        return Optional.ofNullable(placesByTopic.get(topic))
                .map(place -> "The keys in " + topic + " aren't the input's IDs, so the records were identified "
                        + place.description + ".");
    }

    public int sourceOfLine(String line) {
        return input.sourceOfLine(line, location);
    }
}
