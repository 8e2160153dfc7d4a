package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

/** Hides how Windows differs from Linux and macOS in starting processes, signaling them, and changing files. */
public final class OperatingSystem {
    /** Outside this class and the package core.os, ask for a capability instead of reading this constant. */
    public static final boolean IS_WINDOWS = File.separatorChar == '\\';

    /** This is /dev/null, or NUL on Windows. */
    public static final File NULL_DEVICE = ProcessBuilder.Redirect.DISCARD.file();

    private static final long FILE_IN_USE_TIMEOUT_NANOS = 5_000_000_000L;
    private static final long FILE_IN_USE_RETRY_MS = 20;

    private OperatingSystem() {}

    /** Returns true if a process can be paused or asked to shut down. Windows can only kill a process. */
    public static boolean hasSignals() {
        return !IS_WINDOWS;
    }

    /**
     * Refuses a fault that pauses a process or shuts it down cleanly, if this system can't inject it.
     *
     * @param fault names the fault at the start of a sentence
     */
    public static void requireSignals(String fault, boolean worksInDocker) {
        if (!hasSignals()) {
            throw new Exit(
                    USAGE,
                    fault + " needs a signal that Windows doesn't have. Windows can kill a process, but it can't"
                            + " pause one or shut it down cleanly. "
                            + (worksInDocker ? "Run the cluster in Docker, or run" : "Run")
                            + " kraft-lab in WSL 2.");
        }
    }

    /**
     * Sends a signal such as KILL, TERM, STOP or CONT, and returns false if that failed. This method ignores
     * interrupts, because a signal that undoes this one must not overtake it.
     */
    public static boolean signal(ProcessHandle process, String signal) throws IOException {
        if (IS_WINDOWS) {
            // No process is ever paused on Windows, so CONT has nothing to do.
            return signal.equals("KILL") ? process.destroyForcibly() : signal.equals("CONT");
        }

        // Every shell has kill built in, whereas a minimal system lacks the program.
        ProcessBuilder kill = new ProcessBuilder(inShell("kill -" + signal + " " + process.pid()));
        return kill.start().onExit().join().exitValue() == 0;
    }

    /** Returns the processes that a running process has started, directly or indirectly. */
    public static List<ProcessHandle> descendants(ProcessHandle parent) {
        if (!IS_WINDOWS) {
            return parent.descendants().toList();
        }

        // Windows keeps the ID of a parent that has exited, and soon gives that ID to another process. An
        // unrelated process can therefore look like a child, but then it is older than its supposed parent.
        Optional<Instant> parentStart = parent.info().startInstant();
        if (parentStart.isEmpty() || !parent.isAlive()) {
            return List.of();
        }

        List<ProcessHandle> descendants = new ArrayList<>();
        for (ProcessHandle child : parent.children().toList()) {
            if (!child.info().startInstant().orElse(Instant.MIN).isBefore(parentStart.get())) {
                descendants.add(child);
                descendants.addAll(descendants(child));
            }
        }
        return descendants;
    }

    /** Returns the command that runs a user's command line in the system's shell. */
    public static List<String> inShell(String line) {
        // With /s, cmd.exe removes the outer quotes and keeps all others.
        return IS_WINDOWS ? List.of("cmd.exe", "/d", "/s", "/c", '"' + line + '"') : List.of("sh", "-c", line);
    }

    /**
     * Returns a command that runs the given one so that it survives Ctrl-C, and the end of this terminal or script.
     */
    public static List<String> ignoringTerminalSignals(List<String> command) {
        // On Windows, Java gives a process its own console if the process inherits none of the standard streams.
        List<String> wrapped = new ArrayList<>();
        if (!IS_WINDOWS) {
            wrapped.addAll(List.of("sh", "-c", "trap '' INT HUP; exec \"$@\"", "node"));
        }
        wrapped.addAll(command);
        return wrapped;
    }

    /** Returns true if a person is probably watching stderr and can press Ctrl-C. */
    public static boolean hasTerminal() {
        return IS_WINDOWS ? System.console() != null : StandardStream.isTty("2");
    }

    /** Returns a command that the user can type to find the process that listens on a port. */
    public static String portLookupCommand(int port) {
        return IS_WINDOWS ? "netstat -ano | findstr :" + port : "lsof -i :" + port;
    }

    /** Renames a file or a directory atomically. An existing file with the new name is replaced. */
    public static void rename(Path source, Path target) throws IOException {
        retryWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Deletes a file or an empty directory if it exists, even if it is read-only like Kafka's snapshots. */
    public static void delete(Path path) throws IOException {
        if (IS_WINDOWS && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.setAttribute(path, "dos:readonly", false);
        }
        retryWhileInUse(() -> Files.deleteIfExists(path));
    }

    /** Reads a UTF-8 file that another process may be replacing at this moment. */
    public static String read(Path file) throws IOException {
        return retryWhileInUse(() -> Files.readString(file));
    }

    private interface FileAccess<T> {
        T apply() throws IOException;
    }

    /**
     * Windows refuses to rename, replace or delete an open file. A reader or a virus scanner keeps a file open only
     * briefly, and so does a process that has just been killed.
     */
    private static <T> T retryWhileInUse(FileAccess<T> access) throws IOException {
        long deadlineNanos = System.nanoTime() + FILE_IN_USE_TIMEOUT_NANOS;
        while (true) {
            try {
                return access.apply();
            } catch (FileSystemException e) {
                if (!IS_WINDOWS || e instanceof NoSuchFileException || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
            }

            // Unlike Thread.sleep, this also waits during the cleanup after Ctrl-C.
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, FILE_IN_USE_RETRY_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** The output goes to a file, so that the process never waits for a reader. */
    public static Process launch(List<String> command, File log) throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectInput(NULL_DEVICE);
        return builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start();
    }
}
