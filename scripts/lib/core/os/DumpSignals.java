package scripts.lib.core.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import scripts.lib.core.cli.OperatingSystem;

/** Sends the signals that ask for a thread dump, unless they could leave a core file. */
public final class DumpSignals {
    private static final Pattern WITHOUT_CORE_FILE = Pattern.compile("Max core file size +0 ");

    /** SIGQUIT is the third bit of the mask. */
    private static final Pattern CATCHES_QUIT = Pattern.compile("(?m)^SigCgt:\\s*\\p{XDigit}*[4-7c-f]$");

    private DumpSignals() {}

    /** Returns true if the process got SIGQUIT. */
    public static boolean quit(ProcessHandle process) throws IOException {
        return (!Files.isDirectory(Path.of("/proc/self")) || catchesQuit(process))
                && OperatingSystem.signal(process, "QUIT");
    }

    /** No process may react to the death of another. A filter such as tee keeps running, to pass the dump on. */
    public static void pause(Program program, List<ProcessHandle> dumped) throws IOException {
        for (ProcessHandle process : program.processes(Program.Search.KNOWN)) {
            if (dumped.contains(process) || process.children().findAny().isPresent()) {
                OperatingSystem.signal(process, "STOP");
            }
        }
    }

    /** Returns true if the process got SIGABRT. A paused process is resumed, so that it can handle the signal. */
    public static boolean abort(ProcessHandle process) throws IOException, InterruptedException {
        if (!preventCoreFile(process) || !OperatingSystem.signal(process, "ABRT")) {
            return false;
        }
        OperatingSystem.signal(process, "CONT");
        return true;
    }

    /** With -Xrs, a JVM would die of SIGQUIT, and could leave a core file. */
    private static boolean catchesQuit(ProcessHandle process) {
        return CATCHES_QUIT
                .matcher(LocalProcess.readProcFile(process, "status"))
                .find();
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
            String limits = Files.readString(Path.of("/proc", pid, "limits"));
            ProcessBuilder setLimit = new ProcessBuilder("prlimit", "--pid", pid, "--core=0");
            return WITHOUT_CORE_FILE.matcher(limits).find() || setLimit.start().waitFor() == 0;
        } catch (IOException unavailable) {
            return false;
        }
    }
}
