package scripts.crashtest.app;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.stacks.ThreadState;

/** One instance of the application. It outlives its processes. */
public interface Instance {
    /** As in Docker, a process has this long to exit after SIGTERM. */
    Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    int number();

    void start() throws IOException;

    /** Returns false once the instance has been removed. It stays true during a restart. */
    boolean isWanted();

    /** Returns true while the instance is wanted, but doesn't read its input yet. */
    boolean isStarting();

    /** Returns how often the instance has joined or rejoined a consumer group. */
    int joins();

    /** Returns true while the instance waits for the other members of its group to rejoin. */
    boolean isJoining();

    /** Returns the time since the instance's consumer last sent a request. */
    Duration silence();

    /** Returns true if the current process began to fetch the partition after this offset. */
    boolean hasStartedAfter(TopicPartition partition, long offset);

    /** Finds all of the instance's processes, so that {@link #killAtOnce} needn't search for them. */
    void prepareKill();

    /** Keeps the supervisor from restarting the instance. {@link #crash} must follow. */
    void markForCrash();

    /** Returns nothing if the threads can't be dumped. The dump may end the process, so {@link #crash} must follow. */
    List<ThreadState> dumpThreads() throws IOException, InterruptedException;

    /** Sends SIGKILL without any lock, so that a proxy's thread can call this. {@link #crash} must follow. */
    void killAtOnce();

    /** Kills the instance. Its held requests are discarded, and its other requests still reach the brokers. */
    void crash() throws InterruptedException;

    /** Waits until the last requests of a dead process have been answered. */
    void awaitLastRequests() throws InterruptedException;

    /** Returns false if the instance didn't exit in time after SIGTERM, and was killed. */
    boolean stop() throws InterruptedException;

    /** Stops the instance without a restart. Returns false if it had to be killed. */
    boolean retire() throws InterruptedException;

    void pause() throws IOException;

    void resume() throws IOException;

    /** Ends the sessions and the transactions of the dead process, unless the run uses the default timeouts. */
    void shortenTimeouts(boolean willRestart) throws InterruptedException;

    /** Removes the instance from its groups, as the session timeout would. Returns false if that failed. */
    boolean expireSessions() throws InterruptedException;

    /** Returns the usual time from a commit's response to the next commit. */
    Optional<Duration> commitGap();

    /** Returns at this fraction of one of the next gaps between commits, or returns false after the timeout. */
    boolean awaitMomentBetweenCommits(double fraction, Duration timeout) throws InterruptedException;
}
