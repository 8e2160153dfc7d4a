package scripts.crashtest.app.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import scripts.crashtest.logs.LogFile;
import scripts.crashtest.stacks.JvmDump;
import scripts.crashtest.stacks.PythonDump;
import scripts.crashtest.stacks.ThreadState;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.os.DumpSignals;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.core.util.Await;

/** Makes the JVMs and the Python processes of an instance print their threads to its log. */
final class ThreadDumps {
    private static final String ANNOUNCEMENT =
            "\ncrash-test is about to kill the application, and sends a signal for a thread dump.\n";
    private static final Duration DUMP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration QUIET_TIME = Duration.ofMillis(100);
    private static final int MAX_PROCESSES = 16;

    /** An application that prints somewhere else would otherwise delay every crash. */
    private static final int MAX_FAILURES = 2;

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

        // A JVM survives its dump, so it comes first. A parent precedes its workers, and never sees them die.
        List<ProcessHandle> processes = program.processes(Program.Search.DESCENDANTS).stream()
                .filter(process -> runs(process, "java|python[\\d.]*"))
                .sorted(Comparator.comparing(process -> !runs(process, "java")))
                .toList();
        if (processes.isEmpty() || processes.size() > MAX_PROCESSES) {
            return List.of();
        }

        Files.writeString(log.original(), ANNOUNCEMENT, StandardOpenOption.CREATE, StandardOpenOption.APPEND);

        boolean isPaused = false;
        List<ThreadState> threads = new ArrayList<>();
        for (ProcessHandle process : processes) {
            if (!isPaused && !runs(process, "java")) {
                DumpSignals.pause(program, processes);
                isPaused = true;
            }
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
        boolean isComplete =
                DumpSignals.quit(process) && Await.within(DUMP_TIMEOUT, () -> JvmDump.isComplete(linesFrom(start)));
        return isComplete ? JvmDump.read(linesFrom(start)) : List.of();
    }

    private List<ThreadState> dumpPython(ProcessHandle process) throws IOException, InterruptedException {
        long start = log.size();
        if (!DumpSignals.abort(process)
                || !Await.within(DUMP_TIMEOUT, () -> process.info().command().isEmpty())) {
            return List.of();
        }

        // The dump has no end marker, and a filter such as tee may pass it on only after the process has exited.
        boolean isComplete = Await.within(DUMP_TIMEOUT, () -> {
            long size = log.size();
            return !PythonDump.read(linesFrom(start)).isEmpty() && !Await.within(QUIET_TIME, () -> log.size() > size);
        });
        return isComplete ? PythonDump.read(linesFrom(start)) : List.of();
    }

    private List<String> linesFrom(long position) {
        return log.rawLines(position, Long.MAX_VALUE).toList();
    }
}
