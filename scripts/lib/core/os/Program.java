package scripts.lib.core.os;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** A running program that can be crashed, stopped and paused. It is a tree of processes or a container. */
public interface Program {
    /** How hard to look for a program's processes. */
    enum Search {
        KNOWN,
        DESCENDANTS,
        /** Also finds the processes whose parents have exited. This takes several milliseconds. */
        ORPHANS
    }

    /** Returns the exit code once the program has ended. */
    OptionalInt exitCode();

    /** Sends SIGKILL as soon as possible, for a crash that must hit a precise moment. {@link #kill} must follow. */
    void killAtOnce();

    /** Kills the program, waits for its end and removes its remains, even if this thread has been interrupted. */
    void kill();

    /** Asks the program to exit, and then calls {@link #kill}. Returns false if it didn't exit in time. */
    boolean stop(Duration timeout) throws InterruptedException;

    void pause() throws IOException;

    void resume() throws IOException;

    /** Returns the processes that use this machine's network. */
    List<ProcessHandle> processes(Search search);

    /** Returns how much processor time the program has used, as far as this machine can see that. */
    default Duration cpuTime() {
        return cpuTimeOf(processes(Search.DESCENDANTS));
    }

    static Duration cpuTimeOf(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the program's sockets, including recently closed ones, if it has a network of its own. */
    default List<TcpSockets.TcpSocket> isolatedSockets() {
        return List.of();
    }
}
