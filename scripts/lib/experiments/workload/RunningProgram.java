package scripts.lib.experiments.workload;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.core.cli.Cli;

/** The process of a program of the user's own, with those that it has started. */
public final class RunningProgram {
    private static final Set<RunningProgram> ALL = ConcurrentHashMap.newKeySet();
    /** How long it may take to end when it is asked to. */
    private static final long GRACE_NANOS = 10_000_000_000L;

    private final Process process;
    private final Path output;
    private volatile ProgramExit ended;
    private volatile boolean isAskedToEnd;
    private boolean hadSeveral;

    /**
     * Starts it.
     *
     * @param values of what stands in braces in the command
     * @param output gets what it prints
     */
    public RunningProgram(ProgramCommand command, Map<String, String> values, Path output) {
        this.output = output;
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command.filled(values));
        builder.environment().put("KAFKA_BOOTSTRAP", values.get("bootstrap"));
        builder.environment().putIfAbsent("PYTHONUNBUFFERED", "1"); // else its last lines are lost with it
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new Cli.Exit(Cli.FAILED, "Cannot run " + command.option() + ": " + Cli.reason(e) + ".");
        }
        ALL.add(this);
        process.onExit().thenAccept(this::note);
    }

    private void note(Process over) {
        Instant at = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        if (!isAskedToEnd) {
            ended = new ProgramExit(over.exitValue(), at, output);
        }
    }

    /** Returns how it ended, if it did so by itself. */
    public Optional<ProgramExit> ended() {
        return Optional.ofNullable(ended);
    }

    /** Kills all programs that run, for a script that is ended at once. */
    public static void killAll() {
        ALL.forEach(program -> program.processes().forEach(ProcessHandle::destroyForcibly));
    }

    private List<ProcessHandle> processes() {
        return Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
    }

    /** Returns whether several of its processes could print when it was asked to end. */
    boolean hadSeveral() {
        return hadSeveral;
    }

    /** Asks it to end, and kills what is left of it after a while. */
    public void end() throws InterruptedException {
        isAskedToEnd = true;
        List<ProcessHandle> all = processes();
        hadSeveral |= OutputFollower.areSeveral(all.stream()); // it may be asked again when they are gone
        try {
            all.forEach(ProcessHandle::destroy);
            long deadline = System.nanoTime() + GRACE_NANOS;
            while (all.stream().anyMatch(ProcessHandle::isAlive) && System.nanoTime() - deadline < 0) {
                Thread.sleep(20);
            }
        } finally {
            all.forEach(ProcessHandle::destroyForcibly);
            ALL.remove(this);
        }
    }
}
