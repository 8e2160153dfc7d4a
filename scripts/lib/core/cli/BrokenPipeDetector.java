package scripts.lib.core.cli;

import java.io.*;
import java.util.*;

/**
 * Detects that the reader of stdout has closed the pipe, even while the script prints nothing. Java notices that
 * only when it writes, so a helper process watches the pipe. If no helper works, JSON output gets spaces.
 */
public final class BrokenPipeDetector {
    private static final int SIGPIPE_EXIT_CODE = 128 + 13;
    private static final long SPACE_INTERVAL_NANOS = 200_000_000;

    /** The write end of a pipe becomes readable when its reader is gone. The script also exits if the JVM dies. */
    private static final String PERL_WATCHER = "$jvm = getppid; vec($stdout, 1, 1) = 1; while (getppid == $jvm)"
            + " { exit " + SIGPIPE_EXIT_CODE + " if select($ready = $stdout, undef, undef, 0.5) > 0 }";

    private final PrintWriter out;
    private final boolean mayWriteSpaces;
    private Optional<Process> helper = Optional.empty();
    private long lastSpaceNanos = System.nanoTime();

    /** Starts watching stdout. Spaces are harmless between JSON objects, but they would corrupt lines of text. */
    public BrokenPipeDetector(PrintWriter out, boolean isJson) {
        this.out = out;
        OptionalInt type = Output.stdoutType();
        boolean isPipe = type.equals(OptionalInt.of(Output.PIPE));
        mayWriteSpaces = isJson && (isPipe || type.isEmpty() && System.console() == null);

        // Perl comes with macOS and most Linux systems. Only GNU's version of tail watches its output.
        if (isPipe) {
            String pidOption = "--pid=" + ProcessHandle.current().pid();
            helper = start("perl", "-e", PERL_WATCHER).or(() -> start("tail", pidOption, "-f", "/dev/null"));
        }
    }

    /** Call this regularly from the thread that prints, and only between lines. */
    public boolean isBroken() {
        if (helper.filter(Process::isAlive).isPresent()) {
            return out.checkError();
        }

        if (mayWriteSpaces && System.nanoTime() - lastSpaceNanos > SPACE_INTERVAL_NANOS) {
            out.print(' ');
            lastSpaceNanos = System.nanoTime();
        }
        return out.checkError() || helper.isPresent() && helper.get().exitValue() == SIGPIPE_EXIT_CODE;
    }

    /** A helper that outlives the JVM keeps stdout open, so a parent that reads stdout to the end would hang. */
    private static Optional<Process> start(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.INHERIT);
            Process process = builder.start();
            try {
                Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
            } catch (IllegalStateException alreadyExiting) {
                process.destroy();
            }
            return Optional.of(process);
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }
}
