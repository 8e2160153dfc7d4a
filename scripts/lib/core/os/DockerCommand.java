package scripts.lib.core.os;

import java.io.*;
import java.nio.file.Files;
import java.util.*;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;

/**
 * Runs the docker command to its end: what compose does, docker-java cannot. Ctrl-C in the terminal does not reach it,
 * or compose would stop in the middle of a clean-up.
 */
public final class DockerCommand {
    private DockerCommand() {}

    /**
     * Returns what it printed on stdout. Throws an Exit when it fails, and an IOException when there is no such
     * command.
     */
    public static String run(Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        List<String> detached = new ArrayList<>(LocalProcess.detached());
        detached.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(detached).redirectInput(OperatingSystem.NULL_DEVICE);
        // The user's own project, profile or cluster id would make it another cluster than the one looked for.
        builder.environment().keySet().removeIf(k -> k.startsWith("COMPOSE_") || k.equals("CLUSTER_ID"));
        builder.environment().putAll(environment);

        String quoted = "'" + String.join(" ", command) + "'";
        File output = File.createTempFile("kraft-lab", ".out");
        File errors = File.createTempFile("kraft-lab", ".err");
        try {
            builder.redirectOutput(output).redirectError(errors);
            int code = await(builder.start(), quoted);
            if (code != 0) {
                String last = lastLine(Files.readString(errors.toPath()));
                throw new Cli.Exit(1, quoted + " failed with exit code " + code + ": " + last + ".");
            }
            return Files.readString(output.toPath());
        } finally {
            output.delete();
            errors.delete();
        }
    }

    private static int await(Process process, String quoted) throws InterruptedException {
        try {
            if (!process.waitFor(10, TimeUnit.MINUTES)) {
                throw new Cli.Exit(Cli.MISSED, quoted + " didn't finish within 10 minutes.");
            }
            return process.exitValue();
        } finally {
            end(process);
        }
    }

    private static String lastLine(String text) {
        return text.strip().lines().reduce((a, b) -> b).orElse("no output");
    }

    /** Ends it also when interrupted: otherwise it would make containers after the command that ends them. */
    private static void end(Process process) {
        if (!process.isAlive()) return;
        boolean interrupted = Thread.interrupted();
        // Compose is a child of docker, which does not always pass a signal on.
        List<ProcessHandle> all = new ArrayList<>(OperatingSystem.descendants(process.toHandle()));
        all.add(process.toHandle());
        all.forEach(ProcessHandle::destroy);
        interrupted |= LocalProcess.awaitEnd(all);
        if (interrupted) Thread.currentThread().interrupt();
    }
}
