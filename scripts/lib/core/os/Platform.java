package scripts.lib.core.os;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.OperatingSystem;

/**
 * The differences between Windows and the other systems that only the library needs. {@link OperatingSystem} has the
 * ones that a standalone script needs as well.
 */
public final class Platform {
    /** An exit status above 128 means that a signal killed the command. */
    private static final String RESTART_LOOP = "while \"$@\"; [ $? -gt 128 ]; do :; done";

    private static final long LOOKUP_TIMEOUT_SECONDS = 5;

    private Platform() {}

    /**
     * Returns true if a local broker survives the deletion of a topic. Kafka renames a partition's directory while its
     * files are open. Windows refuses that, and the broker then shuts down.
     */
    public static boolean canDeleteTopics() {
        return !OperatingSystem.IS_WINDOWS;
    }

    /** Returns true if nodes can use a class data sharing archive. Creating one needs sh and the list of processes. */
    public static boolean canArchiveClasses() {
        return !OperatingSystem.IS_WINDOWS;
    }

    /** Returns false for cmd.exe, which has neither single quotes nor backslash escapes. */
    public static boolean hasPosixShell() {
        return !OperatingSystem.IS_WINDOWS;
    }

    /** Returns a command that runs the given one again whenever a signal kills it. On Windows, it runs only once. */
    public static List<String> restartedAfterSignal(String name, List<String> command) {
        List<String> wrapped = new ArrayList<>();
        if (!OperatingSystem.IS_WINDOWS) {
            wrapped.addAll(List.of("sh", "-c", RESTART_LOOP, name));
        }
        wrapped.addAll(command);
        return wrapped;
    }

    /** Returns true if the shell certainly doesn't know this program. cmd.exe has no reliable way to tell. */
    public static boolean isUnknownProgram(String program) throws IOException, InterruptedException {
        if (OperatingSystem.IS_WINDOWS) {
            return false;
        }

        Process lookup = new ProcessBuilder("sh", "-c", "command -v -- \"$1\"", "sh", program)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return lookup.waitFor(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS) && lookup.exitValue() != 0;
    }

    /** Returns true for the process that Windows adds below a program to provide its console. */
    public static boolean isConsoleHost(ProcessHandle process) {
        return OperatingSystem.IS_WINDOWS && process.info().command().orElse("").endsWith("conhost.exe");
    }

    /** Returns true if a port that is bound without a listener refuses connections. On macOS, they hang. */
    public static boolean refusesAtBoundPorts() {
        return System.getProperty("os.name").equals("Linux");
    }

    /** Returns the name of the mechanism that kills a local process. */
    public static String killMechanism() {
        return OperatingSystem.IS_WINDOWS ? "TerminateProcess" : "SIGKILL";
    }

    /** Returns a command that the user can type to stop a process. */
    public static String stopCommand(long pid) {
        return OperatingSystem.IS_WINDOWS ? "taskkill /F /T /PID " + pid : "kill " + pid;
    }

    /** Returns the name that Maven Central uses for the native programs of this system, such as "linux-x86_64". */
    public static String mavenClassifier() {
        String name = System.getProperty("os.name");
        String system =
                name.startsWith("Mac") ? "osx" : name.toLowerCase(Locale.ROOT).replaceFirst(" .*", "");
        boolean isArm = System.getProperty("os.arch").equals("aarch64") && hasPosixShell();
        return system + (isArm ? "-aarch_64" : "-x86_64");
    }
}
