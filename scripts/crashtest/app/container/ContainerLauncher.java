package scripts.crashtest.app.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import scripts.crashtest.app.Launch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.Platform;
import scripts.lib.core.os.Program;

/** Starts the containers of one "docker run" command. Each start gets a new container, as in Kubernetes. */
public final class ContainerLauncher {
    private static final String OWNER_LABEL = "kraft-lab.crash-test";

    public final DockerRun command;
    public final AppNetwork network;

    private final EngineClient engine = new EngineClient();
    final NetworkMembers members = new NetworkMembers(engine);

    /** Throws {@link Cli.Exit} if the engine is unreachable, or lacks the image or the network. */
    public ContainerLauncher(DockerRun command) {
        this.command = command;
        Cli.require(Platform.hasPosixShell(), "crash-test can't run a container on Windows. Run it in WSL.");

        network = AppNetwork.find(engine, command.value("--network", "--net"), members);
        Cli.require(
                engine.hasImage(command.image()),
                "The Docker engine has no image '" + command.image() + "'. Build it, or run 'docker pull "
                        + command.image() + "'.");
    }

    /** In the host's network, only its owner can see a process's sockets, and that is usually root. */
    public boolean areConnectionsVisible() {
        return network.isLocal()
                && (!network.isHost() || System.getProperty("user.name").equals("root"));
    }

    /**
     * @param expand replaces the placeholders in a word of the command
     * @param assignments the variables that the user has set for the docker command
     */
    public Program start(Launch launch, UnaryOperator<String> expand, Map<String, String> assignments)
            throws IOException {
        shareWithContainer(launch.state());

        String state = launch.state().toString().replace("\"", "\"\"");
        List<String> options = new ArrayList<>(List.of(
                "--label=" + labelOf(launch.owner()),
                "--mount=type=bind,\"source=" + state + "\",\"target=" + state + "\""));
        if (command.value("--network", "--net").isEmpty()) {
            options.add("--network=" + network.name());
        }

        // A value on the command line would be visible to every user of the machine.
        Map<String, String> environment = new HashMap<>(launch.variables());
        environment.putAll(assignments);
        environment.keySet().stream()
                .filter(launch.variables()::containsKey)
                .forEach(name -> options.add("--env=" + name));

        String id = create(command.toCreateCommand(options, expand), environment, launch);
        members.add(id);
        return new Container(engine, id, network, launch.log());
    }

    /** The image may run as any user. A mount bypasses the parent directory, so that one keeps other users out. */
    static void shareWithContainer(Path state) throws IOException {
        Files.setPosixFilePermissions(state.getParent(), PosixFilePermissions.fromString("rwx------"));
        Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    private static String create(List<String> words, Map<String, String> environment, Launch launch)
            throws IOException {
        ProcessBuilder builder = ProgramEnvironment.withoutClientFile(words)
                .redirectInput(OperatingSystem.NULL_DEVICE)
                .redirectError(ProcessBuilder.Redirect.appendTo(launch.log().toFile()));
        builder.environment().putAll(environment);

        // An interrupt must not end this wait, or the container could appear after the cleanup.
        Process docker = builder.start();
        String id = new String(docker.getInputStream().readAllBytes(), UTF_8).strip();
        if (docker.onExit().join().exitValue() != 0) {
            throw new IOException("Docker couldn't create its container");
        }
        return id;
    }

    /** Removes the containers of this run, or of an earlier one that got SIGKILL. */
    public void removeLeftOver(Path owner) {
        engine.findByLabel(labelOf(owner)).forEach(engine::remove);
    }

    private static String labelOf(Path owner) {
        return OWNER_LABEL + "=" + LivePrograms.markOf(owner);
    }
}
