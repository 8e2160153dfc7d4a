package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.util.Daemons;

/** The threads that feed, supervise and watch an application. This class is thread-safe. */
final class BackgroundTasks {
    @SuppressWarnings("UndefinedEquals") // The executor's futures are compared by identity.
    private final Map<Future<Void>, Optional<AppInstance>> subjects = new ConcurrentHashMap<>();

    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.named("crash-test"));

    private volatile Optional<AppInstance> suspect = Optional.empty();

    void run(Callable<Void> task) {
        subjects.put(threads.submit(task), Optional.empty());
    }

    /** If the task fails, its subject becomes the suspect. */
    void run(Callable<Void> task, AppInstance subject) {
        subjects.put(threads.submit(task), Optional.of(subject));
    }

    /** Throws the error that has ended a task, such as a crash loop. */
    void requireHealthy() throws Exception {
        for (var task : subjects.entrySet()) {
            if (task.getKey().isDone()) {
                task.getValue().ifPresent(this::suspect);
                try {
                    task.getKey().get();
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof Exception cause ? cause : e;
                }
            }
        }
    }

    void suspect(AppInstance instance) {
        suspect = Optional.of(instance);
    }

    /** Returns the instance whose output most likely explains a failure. */
    Optional<AppInstance> suspect() {
        return suspect;
    }

    /** Returns false if the tasks have already been interrupted. */
    boolean interrupt() {
        boolean wasRunning = !threads.isShutdown();
        threads.shutdownNow();
        return wasRunning;
    }

    void awaitEnd(Duration timeout) throws InterruptedException {
        threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
