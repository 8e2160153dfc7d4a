package scripts.lib.core.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;

/** Finds the process that listens on a port, so that an error message can name it. */
public final class PortOwner {
    private static final String DOCKER =
            "a Docker container. If it belongs to the lab's Docker cluster, stop it with 'docker compose -f"
                    + " compose/compose.yaml down' (add -v to delete its data too)";

    private PortOwner() {}

    /** Names the listener and says what to do about it. The text ends a sentence, but it has no final period. */
    public static String describe(int port) {
        Optional<ProcessHandle> listener =
                findPid(port).flatMap(ProcessHandle::of).or(() -> findNode(port));
        if (listener.isPresent()) {
            return describe(listener.get());
        }

        // Docker's proxy belongs to root, so the lookup doesn't show its PID to other users.
        String proxy = ".*docker-proxy .*-host-port " + port + " .*";
        boolean isDocker = ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").matches(proxy));
        String lookup = (OperatingSystem.IS_WINDOWS ? "" : "sudo ") + OperatingSystem.portLookupCommand(port);
        return isDocker
                ? DOCKER
                : "a process that your user can't see. To identify it, try '" + lookup + "' or 'docker ps'";
    }

    private static String describe(ProcessHandle listener) {
        Optional<Path> node = LocalProcess.markedPath(listener, LocalProcess.NODE);
        if (node.isPresent()) {
            String user = listener.info().user().orElse("another user");
            return "the cluster in " + Cli.printable(node.get().getParent()) + " (started by " + user + ", pid "
                    + listener.pid() + ")";
        }

        String command = listener.info().command().orElse("unknown command");
        String name = Cli.printable(Path.of(command).getFileName());

        // The Docker daemon listens itself if its proxy is disabled.
        if (name.matches("dockerd|docker-proxy")) {
            return DOCKER;
        }
        return "process " + listener.pid() + " (" + name
                + "). If that process is a Kafka broker, you can connect to it with --bootstrap-server. Otherwise,"
                + " stop it";
    }

    /** Finds a node of the lab without ss and lsof, which a small container may lack. */
    private static Optional<ProcessHandle> findNode(int port) {
        return LocalProcess.jvmsWith(LocalProcess.NODE, directory -> hasPort(directory, port))
                .findFirst();
    }

    private static boolean hasPort(Path nodeDirectory, int port) {
        try {
            String settings = Files.readString(nodeDirectory.resolve("server.properties"));
            return Pattern.compile("(?m)^(advertised\\.)?listeners=.*:" + port + "\\b")
                    .matcher(settings)
                    .find();
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<Long> findPid(int port) {
        if (OperatingSystem.IS_WINDOWS) {
            // The name of the state is translated, so a listener is recognized by its remote port 0.
            return lookUp(":" + port + " +\\S+:0 .* (\\d+)$", List.of("netstat", "-ano"));
        }

        // Linux has ss, and macOS has lsof.
        return lookUp("pid=(\\d+)", List.of("ss", "-ltnpH", "sport = :" + port))
                .or(() -> lookUp("^p(\\d+)", List.of("lsof", "-nP", "-iTCP:" + port, "-sTCP:LISTEN", "-Fp")));
    }

    /** The first group of the pattern matches the PID in the command's output. */
    private static Optional<Long> lookUp(String pidPattern, List<String> command) {
        Matcher pid = Pattern.compile(pidPattern, Pattern.MULTILINE).matcher(LocalProcess.output(command));
        return pid.find() ? Optional.of(Long.valueOf(pid.group(1))) : Optional.empty();
    }
}
