package scripts.crashtest.app.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.app.Launch;
import scripts.crashtest.app.container.ContainerLauncher;
import scripts.crashtest.app.container.DockerRun;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;

/** Starts a user's command, as processes or as a container. */
public final class Launcher {

    public final AppCommand command;
    public final Optional<ContainerLauncher> container;

    /** Throws {@link Cli.Exit} if the program or its image is missing. */
    public Launcher(List<String> words) throws IOException, InterruptedException {
        command = new AppCommand(words).withDockerWords();
        command.requireProgram();
        container = DockerRun.parse(command.withoutAssignments()).map(ContainerLauncher::new);
    }

    /** Returns where the proxies must listen for this program. */
    ProxyAccess access() {
        return container.map(launcher -> launcher.network.access()).orElse(ProxyAccess.LOOPBACK);
    }

    public boolean sharesHostNetwork() {
        return container.map(launcher -> launcher.network.isHost()).orElse(true);
    }

    boolean areConnectionsVisible() {
        return container.map(ContainerLauncher::areConnectionsVisible).orElseGet(TcpSockets::areVisible);
    }

    Program start(Launch launch) throws IOException {
        Files.createDirectories(launch.state());
        if (container.isPresent()) {
            return container
                    .get()
                    .start(
                            launch,
                            word -> Placeholders.inArgument(word, launch.placeholders()),
                            command.assignments(launch.placeholders()));
        }

        return ProcessTree.ownedBy(
                launch.owner(),
                command.toProcess(launch.placeholders(), launch.variables())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(launch.log().toFile())));
    }

    /** Removes whatever an earlier run has left, if that run got SIGKILL. */
    void removeLeftOver(Path owner) {
        ProcessTree.killLeftOver(owner);
        container.ifPresent(launcher -> launcher.removeLeftOver(owner));
    }
}
