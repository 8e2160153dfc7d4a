package scripts.lib.experiments.workload;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;

/** The user's program in a lab or a matrix, with its output in a file. */
public final class RunningProgram {
    /** A program has this long to exit after SIGTERM before it is killed. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ProcessTree processes;
    private final CapturedLog log;
    private volatile ProgramExit exit;
    private volatile boolean isStopRequested;
    private boolean hadSeveralProcesses;

    /**
     * Starts the program.
     *
     * @param placeholders the values of the command's placeholders, which must include "bootstrap"
     * @param connection the run's connection to the tested cluster
     * @param output the file to which the program's stdout and stderr are appended, without their secrets
     */
    public RunningProgram(ProgramCommand command, Map<String, String> placeholders, Session connection, Path output) {
        log = connection.logs().open(output);

        ProcessBuilder builder =
                ProgramEnvironment.forCluster(OperatingSystem.inShell(command.expand(placeholders)), connection);
        builder.environment().put("KAFKA_BOOTSTRAP", placeholders.get("bootstrap"));
        // A Python program would otherwise lose its buffered output when it is killed.
        builder.environment().putIfAbsent("PYTHONUNBUFFERED", "1");
        builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.original().toFile()));
        builder.redirectInput(OperatingSystem.NULL_DEVICE);

        try {
            processes = new ProcessTree(builder);
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.FAILED, "Cannot run the command from " + command.option() + ": " + Cli.reason(e) + ".");
        }

        processes.root().onExit().thenAccept(this::recordExit);
    }

    private void recordExit(Process exited) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        if (!isStopRequested) {
            exit = new ProgramExit(exited.exitValue(), now, log.path(), log.original());
        }
    }

    /** Returns the program's exit if the program exited before it was asked to stop. */
    public Optional<ProgramExit> unexpectedExit() {
        return Optional.ofNullable(exit);
    }

    /** Returns true if several processes could write to the output file when the program was stopped. */
    public boolean hadSeveralProcesses() {
        return hadSeveralProcesses;
    }

    /** Sends SIGTERM to all of the program's processes, and kills any that don't exit in time. */
    public void stop() throws InterruptedException {
        isStopRequested = true;

        // This method may run again after the processes have exited, and that must not reset the flag.
        hadSeveralProcesses |= OutputFollower.maySeveralPrint(processes.processes(Program.Search.ORPHANS).stream());
        processes.stop(STOP_TIMEOUT);
    }
}
