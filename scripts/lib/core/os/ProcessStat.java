package scripts.lib.core.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The state of a process on Linux. The start time in ticks and the boot ID identify it, even after a clock change.
 *
 * @param hasExited true for a zombie whose last thread has ended, and which therefore holds no port
 */
public record ProcessStat(long startTicks, String bootId, boolean hasExited) {
    // These are positions in /proc/PID/stat, counted from the field after the name of the process.
    private static final int STATE = 0;
    private static final int THREADS = 17;
    private static final int START_TICKS = 19;

    /** Returns nothing if the process is gone, or if the system has no /proc. */
    public static Optional<ProcessStat> of(ProcessHandle process) {
        try {
            // The name of the process is in parentheses, and may contain any byte.
            String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
            String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
            String bootId = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));

            boolean hasExited = fields[STATE].equals("Z") && fields[THREADS].equals("1");
            return Optional.of(new ProcessStat(Long.parseLong(fields[START_TICKS]), bootId.strip(), hasExited));
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }
}
