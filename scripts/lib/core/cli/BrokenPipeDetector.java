package scripts.lib.core.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.util.function.BooleanSupplier;

/** Detects that the reader of stdout has closed the pipe. */
public final class BrokenPipeDetector {
    private static final int SIGPIPE_EXIT_CODE = 128 + 13;

    /**
     * Starts monitoring stdout, and returns a supplier that reports whether the pipe is broken. This works even
     * while the script prints nothing, because GNU tail exits as soon as its output has no reader.
     */
    public static BooleanSupplier monitor(PrintWriter out) {
        String pidOption = "--pid=" + ProcessHandle.current().pid();
        ProcessBuilder command = new ProcessBuilder("tail", pidOption, "-f", "/dev/null")
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.DISCARD);

        try {
            Process tail = command.start();
            // Without this hook, tail keeps stdout open until the parent process reaps the JVM. A parent that
            // first reads stdout to the end would wait forever.
            Runtime.getRuntime().addShutdownHook(new Thread(tail::destroy));
            return () -> out.checkError() || (!tail.isAlive() && tail.exitValue() == SIGPIPE_EXIT_CODE);
        } catch (IOException | IllegalStateException e) {
            // Without tail, the next write reveals the broken pipe.
            return out::checkError;
        }
    }
}
