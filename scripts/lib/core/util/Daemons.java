package scripts.lib.core.util;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Creates threads that don't keep the JVM alive. */
public final class Daemons {
    /** The common pool has one thread on a small machine, so a task that may block gets its own. */
    public static final Executor NEW_THREAD = task -> start("task", task);

    private Daemons() {}

    public static Thread start(String name, Runnable task) {
        Thread thread = named(name).newThread(task);
        thread.start();
        return thread;
    }

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
