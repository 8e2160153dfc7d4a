package scripts.crashtest.history;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys of --keys. The records get their keys and their templates in turn, unless one repeats the key or the
 * template of an earlier record on purpose. This class is thread-safe.
 */
public final class InputKeys {
    public static final int MAX_COUNT = 10_000;

    public final int count;

    private final Map<Integer, Integer> outOfTurn = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> repeatedTurns = new ConcurrentHashMap<>();

    public InputKeys(int count) {
        this.count = count;
    }

    /** Call this before the record is fed. */
    public void add(Entry.SameKey update) {
        outOfTurn.put(update.input(), numberOf(update.earlier()));
    }

    /** Call this before the record is fed. */
    public void add(Entry.SameTemplate repetition) {
        repeatedTurns.put(repetition.input(), turnOf(repetition.earlier()));
    }

    /** Returns the number whose remainder selects the record's template. */
    public int turnOf(int index) {
        return repeatedTurns.getOrDefault(index, index);
    }

    /** Returns true unless the record is the first one of its key. */
    public boolean isUpdate(int index) {
        return numberOf(index) != index;
    }

    public int numberOf(int index) {
        Integer earlierKey = outOfTurn.get(index);
        return earlierKey == null ? index % count : earlierKey;
    }

    public String nameOf(int index) {
        return name(numberOf(index));
    }

    public static String name(int number) {
        return "key-" + number;
    }
}
