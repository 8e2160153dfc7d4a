package scripts.lib.faults.dependency;

/** The application whose dependencies the faults act on. Its methods must be thread-safe. */
public interface Dependent {
    Dependency dependency(String name);

    boolean isStarting();

    int fedRecords();

    /** Returns how many of the first input records have been committed, or have their output. */
    int handledRecords();
}
