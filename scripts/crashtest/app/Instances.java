package scripts.crashtest.app;

import java.io.IOException;
import java.util.List;

/** The instances of the application. */
public interface Instances {
    /** Returns every instance that has ever run. */
    List<? extends Instance> all();

    /** Starts a removed instance again, or else a new one. */
    void add() throws IOException;

    /** Returns the running instance that most recently wrote or committed. Others may have no partitions. */
    Instance busiest();

    /** Returns how often an instance has exited by itself. */
    int exits();

    /** Returns the instances that haven't been removed. */
    default List<? extends Instance> wanted() {
        return all().stream().filter(Instance::isWanted).toList();
    }

    default boolean isAnyStarting() {
        return all().stream().anyMatch(Instance::isStarting);
    }
}
