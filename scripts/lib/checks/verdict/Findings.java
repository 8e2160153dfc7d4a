package scripts.lib.checks.verdict;

import java.util.*;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import scripts.lib.core.events.EventFields;

/** Collects what a check finds: counts by kind, in all and by partition, and the first examples of each kind. */
public final class Findings<K extends Enum<K> & Findings.Kind> {
    /** A kind of what a check can find; docs/reference/checks.md defines them. */
    public interface Kind {
        Name named();

        default String field() {
            return named().field;
        }

        default String words() {
            return named().words;
        }

        /** Returns the fields that most examples begin with. */
        default EventFields exampleAt(int partition, long offset) {
            return EventFields.ofPairs("anomaly", field(), "partition", partition, "offset", offset);
        }

        /** Returns the words that complete a clause after a count, as in "3 records were lost". */
        default String wordsAfter(long count) {
            return named().clause.replaceAll("\\{(.*?)\\|(.*?)}", count == 1 ? "$1" : "$2");
        }
    }

    /**
     * How a kind is called.
     *
     * @param field in JSON
     * @param words the label in tables and in the JUnit report
     * @param clause the words after a count, with the forms for one and for several in braces: "{is|are} torn"
     */
    public record Name(String field, String words, String clause) {}

    private static final int EXAMPLES_OF_A_KIND = 10;
    private static final Comparator<Map<String, Object>> BY_PLACE = Comparator.<Map<String, Object>, Integer>comparing(
                    example -> (Integer) example.get("partition"))
            .thenComparing(example -> (Long) example.get("offset"));

    private final Set<K> kinds;
    private final Map<K, Long> counts = new HashMap<>();
    private final Map<Integer, Map<K, Long>> countsByPartition = new HashMap<>();
    private final Map<Integer, Map<String, Object>> partitions = new TreeMap<>();
    private final Map<K, List<Map<String, Object>>> examples = new TreeMap<>();

    /** @param kinds what the check can find */
    public Findings(Set<K> kinds) {
        this.kinds = kinds;
    }

    /** Counts what is of no partition. */
    public void count(K kind, long n) {
        counts.merge(kind, n, Long::sum);
    }

    public void count(K kind, int partition, long n) {
        count(kind, n);
        countsByPartition.computeIfAbsent(partition, p -> new HashMap<>()).merge(kind, n, Long::sum);
    }

    /** Counts records. @param example the fields of the first, which are asked for if it is kept */
    public void add(K kind, int partition, long n, Supplier<EventFields> example) {
        count(kind, partition, n);
        List<Map<String, Object>> kept = examples.computeIfAbsent(kind, k -> new ArrayList<>());
        if (kept.size() < EXAMPLES_OF_A_KIND) kept.add(example.get().asMap());
    }

    /** Counts records, and takes the position of the first one as the example. */
    public void addRange(K kind, int partition, long firstOffset, long count) {
        add(kind, partition, count, () -> kind.exampleAt(partition, firstOffset));
    }

    /** Adds a partition to the report. @param read what was read of it */
    public void report(int partition, EventFields read) {
        EventFields fields = new EventFields().with("partition", partition);
        read.asMap().forEach(fields::with);
        fields.withCounts(counts(countsByPartition.getOrDefault(partition, Map.of())), K::field);
        partitions.put(partition, fields.asMap());
    }

    public long of(K kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /** Returns the count of every kind, in the order of the kinds. */
    public Map<K, Long> counts() {
        return counts(counts);
    }

    private Map<K, Long> counts(Map<K, Long> found) {
        Map<K, Long> all = new TreeMap<>();
        kinds.forEach(kind -> all.put(kind, found.getOrDefault(kind, 0L)));
        return all;
    }

    /** Returns those of these kinds that were found. */
    public Set<K> found(Predicate<K> isMeant) {
        return kinds.stream().filter(kind -> of(kind) > 0 && isMeant.test(kind)).collect(Collectors.toSet());
    }

    /** Returns the partitions, with their fields in JSON. */
    public List<Map<String, Object>> partitions() {
        return List.copyOf(partitions.values());
    }

    /** Returns the examples by kind and place, with their fields in JSON. */
    public List<Map<String, Object>> examples() {
        return examples.values().stream()
                .flatMap(ofKind -> ofKind.stream().sorted(BY_PLACE))
                .toList();
    }

    /** Returns the JSON fields of the first example of a kind, if the check kept one. */
    Optional<Map<String, Object>> firstExample(K kind) {
        return examples.getOrDefault(kind, List.of()).stream().min(BY_PLACE);
    }

    /** Returns the columns that all tables of examples have. */
    public static EventFields columns() {
        return new EventFields()
                .with("FIRST OF EACH KIND", "words")
                .with("PARTITION", "partition")
                .with("OFFSET", "offset");
    }

    /** Returns the examples for a table: with the words for their kind. */
    public List<Map<String, Object>> rows() {
        List<Map<String, Object>> rows = new ArrayList<>();
        examples.forEach((kind, ofKind) -> ofKind.stream().sorted(BY_PLACE).forEach(example -> {
            Map<String, Object> row = new HashMap<>(example);
            row.put("words", kind.words());
            rows.add(row);
        }));
        return rows;
    }

    /** Returns in words how much was found of these kinds. */
    public List<String> inWords(Predicate<K> isNamed) {
        return counts().entrySet().stream()
                .filter(kind -> kind.getValue() > 0 && isNamed.test(kind.getKey()))
                .map(kind -> kind.getValue() + " " + kind.getKey().wordsAfter(kind.getValue()))
                .toList();
    }
}
