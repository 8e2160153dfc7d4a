package scripts.lib.crashtest.history;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys of --keys. The records get them in turn, unless one updates the key of an earlier record on purpose. This
 * class is thread-safe.
 */
public final class InputKeys {
    public static final int MAX_COUNT = 10_000;

    public final int count;

    private final Map<Integer, Integer> outOfTurn = new ConcurrentHashMap<>();

    public InputKeys(int count) {
        this.count = count;
    }

    /** Call this before the record is fed. */
    public void add(Entry.SameKey update) {
        outOfTurn.put(update.input(), numberOf(update.earlier()));
    }

    public int numberOf(int index) {
        Integer earlierKey = outOfTurn.get(index);
        return earlierKey == null ? index % count : earlierKey;
    }

    public String nameOf(int index) {
        return "key-" + numberOf(index);
    }
}
