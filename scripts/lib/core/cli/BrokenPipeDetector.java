package scripts.lib.core.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.util.function.BooleanSupplier;

/** Notices that nobody reads stdout any more. */
public final class BrokenPipeDetector {
    private static final int SIGPIPE = 128 + 13;

    /** Returns whether the reader is gone, also while a script has nothing to print: GNU's tail ends then. */
    public static BooleanSupplier isGone(PrintWriter out) {
        String pid = "--pid=" + ProcessHandle.current().pid();
        var command = new ProcessBuilder("tail", pid, "-f", "/dev/null").redirectError(Redirect.DISCARD);
        try {
            Process tail = command.redirectOutput(Redirect.INHERIT).start();
            // Else it keeps stdout open until we are waited for, by a parent that may first read that to its end.
            Runtime.getRuntime().addShutdownHook(new Thread(tail::destroy));
            return () -> out.checkError() || !tail.isAlive() && tail.exitValue() == SIGPIPE;
        } catch (IOException | IllegalStateException none) {
            return out::checkError; // the next line that is printed shows it, too
        }
    }
}
