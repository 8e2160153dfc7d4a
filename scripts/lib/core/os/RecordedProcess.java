//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7

package scripts.lib.core.os;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Decides whether a process is still the one that a node.json describes, and may therefore get its signals. */
public final class RecordedProcess {
    /** Marks a node's process, so that another program with the node's settings as its argument isn't taken for it. */
    static final String NODE_ARGUMENT = "-Dkraft-lab.node=";

    // These are positions in /proc/PID/stat, counted from the field after the name of the process.
    private static final int STAT_STATE = 0;
    private static final int STAT_THREADS = 17;
    private static final int STAT_START_TICKS = 19;

    private RecordedProcess() {}

    /** The process ID alone isn't enough, because another process may have reused it. */
    public static Optional<ProcessHandle> find(Map<String, Object> fields) {
        if (!(fields.get("pid") instanceof Number pid)) {
            return Optional.empty();
        }

        return ProcessHandle.of(pid.longValue()).filter(process -> {
            Map<String, Object> identity = identity(process);
            if (!identity.isEmpty() && fields.entrySet().containsAll(identity.entrySet())) {
                return true;
            }

            // An earlier release didn't record the ticks, but the command names the node's directory.
            String arguments = String.join(", ", process.info().arguments().orElse(new String[0]));
            String command = String.valueOf(fields.get("command"));
            boolean lacksMark = command.contains(NODE_ARGUMENT) && !arguments.contains(NODE_ARGUMENT);
            return fields.get("startTicks") == null && !lacksMark && command.endsWith(", " + arguments + "]");
        });
    }

    /**
     * Returns the boot ID and the start time in ticks, which a clock change doesn't affect. Without /proc, it
     * returns the start time that the kernel recorded. The map is empty if the process has exited or can't be
     * inspected.
     */
    public static Map<String, Object> identity(ProcessHandle process) {
        try {
            // The name of the process is in parentheses, and may contain spaces.
            String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] stat = line.substring(line.lastIndexOf(')') + 2).split(" ");

            // A killed node is a zombie until it is reaped, but it holds its ports until its last thread has ended.
            if (stat[STAT_STATE].equals("Z") && stat[STAT_THREADS].equals("1")) {
                return Map.of();
            }
            String bootId = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
            return Map.of("startTicks", JSON.std.anyFrom(stat[STAT_START_TICKS]), "bootId", bootId.strip());
        } catch (IOException notLinux) {
            Optional<Instant> started = process.info().startInstant();
            return started.isPresent() ? Map.of("started", started.get().toString()) : Map.of();
        }
    }
}
