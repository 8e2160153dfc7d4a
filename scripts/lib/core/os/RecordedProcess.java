package scripts.lib.core.os;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Decides whether a process is still the one that a node.json describes, and may therefore get its signals. */
public final class RecordedProcess {
    /** Marks a node's process, so that another program with the node's settings as its argument isn't taken for it. */
    static final String NODE_ARGUMENT = "-Dkraft-lab.node=";

    private RecordedProcess() {}

    /** The process ID alone isn't enough, because another process may have reused it. */
    public static Optional<ProcessHandle> find(Map<String, Object> fields) {
        if (!(fields.get("pid") instanceof Number pid)) {
            return Optional.empty();
        }

        return ProcessHandle.of(pid.longValue()).filter(process -> {
            // A JSON parser returns a small number as an Integer, so the values are compared as text.
            Map<String, Object> identity = identity(process);
            if (!identity.isEmpty()
                    && identity.keySet().stream()
                            .allMatch(name -> (identity.get(name) + "").equals(fields.get(name) + ""))) {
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
        Optional<ProcessStat> stat = ProcessStat.of(process);
        if (stat.isPresent()) {
            return stat.get().hasExited()
                    ? Map.of()
                    : Map.of(
                            "startTicks",
                            stat.get().startTicks(),
                            "bootId",
                            stat.get().bootId());
        }

        Optional<Instant> started = process.info().startInstant();
        return started.isPresent() ? Map.of("started", started.get().toString()) : Map.of();
    }
}
