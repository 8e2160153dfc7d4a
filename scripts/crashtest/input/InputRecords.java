package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputKeys;
import scripts.lib.checks.reported.RecordId;

/**
 * The records that an application gets, in order. A record's index is its position in that order. A scenario can
 * replace records with bad ones, and a reference run then gets the same records. This class is thread-safe.
 */
public abstract class InputRecords {
    public static final int NOT_FOUND = Entry.NO_INPUT;
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final Map<Integer, AppRecord> replacements = new ConcurrentHashMap<>();

    /** Returns the number of records, or {@link #UNLIMITED}. */
    public abstract int limit();

    /** Returns the number of records after which their templates repeat. */
    public int templates() {
        return limit();
    }

    /** Returns the same record whenever it is called with the same index. */
    protected abstract AppRecord original(int index);

    public abstract String id(int index);

    /** Returns the index of the first record with this ID, or {@link #NOT_FOUND}. */
    public abstract int indexOf(String id);

    public AppRecord get(int index) {
        return isAltered(index) ? replacements.get(index) : original(index);
    }

    /** Call this before the record is fed. */
    public void replace(int index, AppRecord record) {
        replacements.put(index, record);
    }

    /** Returns the keys of --keys, if the records have them. */
    public Optional<InputKeys> keys() {
        return Optional.empty();
    }

    /** Returns the number whose remainder selects the template for a record. */
    public int turnOf(int index) {
        return keys().map(known -> known.turnOf(index)).orElse(index);
    }

    /** Returns an ID that several records share, if there is one. */
    public Optional<String> repeatedId() {
        return Optional.empty();
    }

    /** Returns true if the record is invalid on purpose, so that the application may skip it. */
    public boolean isAltered(int index) {
        return replacements.containsKey(index);
    }

    /** Returns true if two records have the same key and the same value. */
    public boolean hasEqualRecords() {
        return false;
    }

    /**
     * Makes sure that no record has an ID that is already in these lines, if the IDs can be chosen. Call this before
     * the first record is fed.
     */
    public void avoidIdsIn(Stream<String> lines) {}

    /** Returns the index of the input record whose ID an output record carries, or {@link #NOT_FOUND}. */
    public int sourceOf(AppRecord output, RecordId location) {
        for (String id : location.candidates(output.key(), output.value(), output.headers())) {
            int index = indexOf(id);
            if (index != NOT_FOUND) {
                return index;
            }
        }
        return replacements.isEmpty() ? NOT_FOUND : alteredSourceOf(output);
    }

    /** An altered record may lack the part that usually carries the ID, so the other parts are searched too. */
    private int alteredSourceOf(AppRecord output) {
        String text = Stream.of(output.key(), output.value())
                .filter(Objects::nonNull)
                .map(bytes -> new String(bytes, UTF_8))
                .collect(Collectors.joining(" "));
        return replacements.keySet().stream()
                .filter(altered -> Pattern.compile("(?<!\\w)" + Pattern.quote(id(altered)) + "(?!\\w)")
                        .matcher(text)
                        .find())
                .findFirst()
                .orElse(NOT_FOUND);
    }

    /**
     * Returns the input records whose IDs appear anywhere in a text. Only generated IDs can be told from other text.
     */
    public IntStream sourcesIn(byte[] text) {
        return IntStream.empty();
    }

    /** A line of --output-command may be the ID alone, even if the topics carry IDs elsewhere. */
    public int sourceOfLine(String line, RecordId location) {
        int index = indexOf(line);
        return index == NOT_FOUND ? sourceOf(AppRecord.ofLine(line), location) : index;
    }
}
