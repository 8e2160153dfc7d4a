package scripts.crashtest.calls;

import java.util.List;

/** Something that a fault has installed. Closing it removes it again, and may be repeated. */
public interface Hook extends AutoCloseable {
    @Override
    void close();

    /** @param installed must be safe for concurrent use */
    static <T> Hook add(List<T> installed, T item) {
        installed.add(item);
        return () -> installed.remove(item);
    }
}
