package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.util.*;
import java.util.function.*;

/** The stdout or stderr of this process. Any other writer's destination is unknown, so it isn't a terminal. */
public final class StandardStream extends PrintWriter implements BooleanSupplier {
    public static final PrintWriter OUT = new StandardStream(System.out, UTF_8);
    public static final PrintWriter ERR = new StandardStream(System.err, UTF_8);

    private final String fileDescriptor;

    /** This is null until it is first needed, because finding it out starts a process. */
    private Boolean isTty;

    StandardStream(PrintStream stream, Charset charset) {
        super(stream, true, charset);
        fileDescriptor = stream == System.out ? "1" : "2";
    }

    /** Returns true if the stream is a terminal that supports cursor movement. */
    public static boolean isTerminal(PrintWriter stream) {
        // A Jupyter notebook cell claims to be a terminal, but it can't redraw lines.
        boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
        return !isNotebookCell() && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
    }

    /** Returns true if Jupyter runs this process, so that a person reads its output although it is a pipe. */
    public static boolean isNotebookCell() {
        return System.getenv("JPY_PARENT_PID") != null;
    }

    /** Returns true if this stream is connected to a terminal. */
    @Override
    public synchronized boolean getAsBoolean() {
        if (isTty == null) {
            isTty = isTty(fileDescriptor);
        }
        return isTty;
    }

    /**
     * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
     * terminals or, in newer Java versions, neither of them.
     */
    static boolean isTty(String fileDescriptor) {
        // On Windows, "test" would start any test.exe in the current directory.
        if (File.separatorChar != '/') {
            return false;
        }

        ProcessBuilder test = new ProcessBuilder("test", "-t", fileDescriptor).inheritIO();
        try {
            return test.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
