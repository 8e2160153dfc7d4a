package scripts.lib.core.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.*;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.util.Daemons;

/** Processes of this machine: which of them is a given one, which has a word on its command line, and their end. */
public final class LocalProcess {
    /** Marks a node's process, so that one is found whose node.json was never written. */
    public static final String NODE = RecordedProcess.NODE_ARGUMENT;

    private static final long KILL_AFTER_MS = 4_000;
    private static final long GIVE_UP_AFTER_MS = 15_000;

    private LocalProcess() {}

    /** Returns when a process started, in clock ticks since the boot, or null where there is no /proc. */
    public static Long startTicks(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(ProcessStat::of)
                .map(ProcessStat::startTicks)
                .orElse(null);
    }

    public static String bootId() {
        return ProcessStat.of(ProcessHandle.current()).map(ProcessStat::bootId).orElse(null);
    }

    /** Returns a text that starts with the PID, and that differs for any later process that reuses the PID. */
    public static String identity(ProcessHandle process) {
        String identity = process.pid() + " " + startOf(process);
        return bootId() == null ? identity : identity + " " + bootId();
    }

    /** Returns the start time as one word. If it can't be read, the word is unique, so it never matches a record. */
    static String startOf(ProcessHandle process) {
        Long ticks = startTicks(process.pid());
        if (ticks != null) {
            return ticks.toString();
        }
        return process.info().startInstant().map(Instant::toString).orElseGet(() -> "unknown-" + UUID.randomUUID());
    }

    /** The result is empty if the process has exited or belongs to another user, or if the system has no /proc. */
    static String readProcFile(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc", String.valueOf(process.pid()), name), ISO_8859_1);
        } catch (IOException unavailable) {
            return "";
        }
    }

    /** Returns false for a zombie as well: where nobody reaps orphans, as in containers without an init, it stays. */
    public static boolean isAlive(ProcessHandle process) {
        return ProcessStat.of(process).filter(ProcessStat::hasExited).isEmpty() && process.isAlive();
    }

    /** Returns the living JVMs with a mark of ours: a word of this beginning that ends with the path of a file here. */
    public static Stream<ProcessHandle> jvmsWith(String mark) {
        return jvmsWith(mark, path -> true);
    }

    public static Stream<ProcessHandle> jvmsWith(String mark, Predicate<Path> isWanted) {
        return ProcessHandle.allProcesses()
                .filter(p -> p.info().command().orElse("").endsWith("java"))
                .filter(p -> markedPath(p, mark).filter(isWanted).isPresent())
                .filter(LocalProcess::isAlive);
    }

    /** Returns the path in a process's mark. A container's process may have the same mark for a file of its own. */
    public static Optional<Path> markedPath(ProcessHandle process, String mark) {
        try {
            return argument(process, mark).map(Path::of).filter(path -> isSameFor(process, path));
        } catch (InvalidPathException notOurs) {
            return Optional.empty();
        }
    }

    /** Returns whether a path leads a process to the same place as this one; of a file that is gone, to its folder. */
    private static boolean isSameFor(ProcessHandle process, Path path) {
        if (!Files.exists(Path.of("/proc/self/root"))) {
            return true; // without /proc, no container shares the process ids of this machine
        }
        String root = "/proc/" + process.pid() + "/root";
        Path here = path;
        while (!Files.exists(here)) {
            if (Files.exists(Path.of(root + here))) return false;
            here = here.getParent();
        }
        try { // by the real path as well: an absolute link found below that root leads out of it
            return Files.isSameFile(Path.of(root + here), here)
                    && Files.isSameFile(Path.of(root + here.toRealPath()), here);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Returns what follows the beginning in the first word that has it. */
    public static Optional<String> argument(ProcessHandle process, String beginning) {
        return Stream.of(process.info().arguments().orElse(new String[0]))
                .filter(a -> a.startsWith(beginning))
                .map(a -> a.substring(beginning.length()))
                .findFirst();
    }

    /** Sends SIGKILL, and waits for their end even if this thread is interrupted. */
    public static void kill(Collection<ProcessHandle> processes) {
        processes.forEach(ProcessHandle::destroyForcibly);
        if (awaitEnd(processes)) {
            Thread.currentThread().interrupt();
        }
    }

    /** Resumes the processes if they are paused, and sends SIGTERM. On Windows, this kills them. */
    public static void terminate(Collection<ProcessHandle> processes) throws Exception {
        for (ProcessHandle process : processes) {
            OperatingSystem.signal(process, "CONT");
            process.destroy();
        }
    }

    /**
     * Waits for their end, and sends SIGKILL after four seconds: the last nodes have no quorum left for a controlled
     * shutdown. An interrupt brings that forward, and leaves none behind. Returns whether there was one.
     */
    public static boolean awaitEnd(Collection<ProcessHandle> processes) {
        long began = System.nanoTime();
        boolean interrupted = false;
        for (ProcessHandle process : processes) {
            while (isAlive(process)) {
                long ms = (System.nanoTime() - began) / 1_000_000;
                if (ms > GIVE_UP_AFTER_MS) {
                    throw new Cli.Exit(1, "Process " + process.pid() + " didn't exit, even after SIGKILL.");
                }
                if (ms > KILL_AFTER_MS || interrupted) process.destroyForcibly();
                try {
                    Thread.sleep(10);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        return interrupted;
    }

    static boolean isOnPath(String command) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.of(path.split(File.pathSeparator)).anyMatch(d -> new File(d, command).canExecute());
    }

    /** Returns what begins a command that gets a session of its own: Ctrl-C in this terminal does not reach it. */
    public static List<String> detached() {
        return !OperatingSystem.IS_WINDOWS && isOnPath("setsid") ? List.of("setsid") : List.of();
    }

    /**
     * Starts a process with its output in a file, by way of a shell: it is no child of this JVM, which would exit 0.3 s
     * later while it has one.
     */
    public static ProcessHandle launch(List<String> command, Path output) throws IOException {
        if (OperatingSystem.IS_WINDOWS) {
            return new ProcessBuilder(command)
                    .redirectInput(OperatingSystem.NULL_DEVICE)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .redirectErrorStream(true)
                    .start()
                    .toHandle();
        }

        // Without setsid, the process gets its group's signals, such as SIGHUP if a script ends with a paused member.
        List<String> shell =
                new ArrayList<>(List.of("sh", "-c", "trap '' INT HUP; \"$@\" < /dev/null >> \"$0\" 2>&1 & echo $!"));
        shell.add(output.toString());
        shell.addAll(command);
        Process started = new ProcessBuilder(shell)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String pid = new String(started.getInputStream().readAllBytes(), UTF_8).strip();
        return ProcessHandle.of(Long.parseLong(pid))
                .orElseThrow(() -> new Cli.Exit(1, command.get(0) + " exited immediately. See " + output + "."));
    }

    /** Returns the little that a command prints within two seconds; nothing if there is no such command. */
    public static String output(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                // Read while it runs: a command blocks once its pipe is full.
                FutureTask<byte[]> printed = new FutureTask<>(process.getInputStream()::readAllBytes);
                Daemons.start("output", printed);
                return new String(printed.get(2, TimeUnit.SECONDS), UTF_8);
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException | ExecutionException | TimeoutException none) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
