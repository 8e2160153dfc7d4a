package scripts.lib.crashtest.app.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Await;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.crashtest.logs.LogFile;
import scripts.lib.crashtest.stacks.JvmDump;
import scripts.lib.crashtest.stacks.PythonDump;
import scripts.lib.crashtest.stacks.ThreadState;

/** Makes the JVMs and the Python processes of an instance print their threads to its log. */
final class ThreadDumps {
    private static final String ANNOUNCEMENT =
            "\ncrash-test is about to kill the application, and sends a signal for a thread dump.\n";
    private static final Duration DUMP_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_PROCESSES = 4;

    /** An application that prints somewhere else would otherwise delay every crash. */
    private static final int MAX_FAILURES = 2;

    private static final Pattern WITHOUT_CORE_FILE = Pattern.compile("Max core file size +0 ");

    /** SIGQUIT is the third bit of the mask. */
    private static final Pattern CATCHES_QUIT = Pattern.compile("(?m)^SigCgt:\\s*\\p{XDigit}*[4-7c-f]$");

    private final LogFile log;
    private int failures;

    ThreadDumps(LogFile log) {
        this.log = log;
    }

    /** Returns nothing unless every process has printed its dump. A Python process exits, so a crash must follow. */
    List<ThreadState> take(Program program) throws IOException, InterruptedException {
        if (!(program instanceof ProcessTree) || !OperatingSystem.hasSignals() || failures >= MAX_FAILURES) {
            return List.of();
        }

        List<ProcessHandle> processes = program.processes(Program.Search.DESCENDANTS).stream()
                .filter(process -> runs(process, "java|python[\\d.]*"))
                .collect(Collectors.toCollection(ArrayList::new));
        if (processes.size() > MAX_PROCESSES) {
            return List.of();
        }

        if (!processes.isEmpty()) {
            Files.writeString(log.path(), ANNOUNCEMENT, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }

        // The children come first, because they may exit together with their parent.
        Collections.reverse(processes);
        List<ThreadState> threads = new ArrayList<>();
        for (ProcessHandle process : processes) {
            List<ThreadState> own = runs(process, "java") ? dumpJvm(process) : dumpPython(process);
            if (own.isEmpty()) {
                failures++;
                return List.of();
            }
            threads.addAll(own);
        }
        return threads;
    }

    private static boolean runs(ProcessHandle process, String program) {
        return process.info()
                .command()
                .filter(path -> path.matches(".*/(" + program + ")"))
                .isPresent();
    }

    private List<ThreadState> dumpJvm(ProcessHandle process) throws IOException, InterruptedException {
        long start = log.size();
        boolean isComplete = (!Files.isDirectory(Path.of("/proc/self")) || catchesQuit(process))
                && OperatingSystem.signal(process, "QUIT")
                && Await.within(DUMP_TIMEOUT, () -> JvmDump.isComplete(linesFrom(start)));
        return isComplete ? JvmDump.read(linesFrom(start)) : List.of();
    }

    /** With -Xrs, a JVM would die of SIGQUIT, and could leave a core file. */
    private static boolean catchesQuit(ProcessHandle process) {
        try {
            return CATCHES_QUIT
                    .matcher(Files.readString(Path.of("/proc", String.valueOf(process.pid()), "status")))
                    .find();
        } catch (IOException exited) {
            return false;
        }
    }

    private List<ThreadState> dumpPython(ProcessHandle process) throws IOException, InterruptedException {
        long start = log.size();
        boolean isComplete = preventCoreFile(process)
                && OperatingSystem.signal(process, "ABRT")
                && Await.within(DUMP_TIMEOUT, () -> process.info().command().isEmpty());
        return isComplete ? PythonDump.read(linesFrom(start)) : List.of();
    }

    /** A core file would contain the application's secrets. Returns false unless Linux is sure not to write one. */
    private static boolean preventCoreFile(ProcessHandle process) throws InterruptedException {
        String pid = String.valueOf(process.pid());
        try {
            // A handler such as systemd-coredump gets the core despite the limit, but then without any memory.
            Path filter = Path.of("/proc", pid, "coredump_filter");
            if (Files.exists(filter)) {
                Files.writeString(filter, "0");
            }
            return WITHOUT_CORE_FILE
                            .matcher(Files.readString(Path.of("/proc", pid, "limits")))
                            .find()
                    || new ProcessBuilder("prlimit", "--pid", pid, "--core=0")
                                    .start()
                                    .waitFor()
                            == 0;
        } catch (IOException unavailable) {
            return false;
        }
    }

    private List<String> linesFrom(long position) {
        return log.rawLines(position, Long.MAX_VALUE).toList();
    }
}
