package scripts.crashtest.app.live;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.app.Launch;
import scripts.crashtest.app.config.ActiveSettings;
import scripts.crashtest.app.config.Setting;
import scripts.crashtest.app.container.ContainerLauncher;
import scripts.crashtest.app.container.DockerRun;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;

/** Starts a user's command, as processes or as a container. */
public final class Launcher {
    private static final Pattern PRIVILEGED = Pattern.compile("(.*/)?(sudo|su|doas|(podman|docker)(-compose)?)");
    private static final String SNAPS = "/snap/bin";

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

    public boolean areConnectionsVisible() {
        return container.map(ContainerLauncher::areConnectionsVisible).orElseGet(OwnedSockets::areVisible);
    }

    /**
     * Reads the program's files as they are now, because --setup may have written them.
     *
     * @param isApplication false for a companion, which the files in the working directory don't configure
     */
    ActiveSettings settings(boolean isApplication, boolean hasRegistry) {
        AppEnvironment environment = new AppEnvironment(command);
        Map<String, String> inherited = new HashMap<>(System.getenv());
        if (container.isPresent()) {
            inherited.keySet().retainAll(command.words());
        }

        AppConfiguration files = environment.configuration();
        Optional<String> registry = Optional.of("").filter(url -> hasRegistry);
        return new ActiveSettings(
                files.settings.stream()
                        .filter(setting -> !files.unnamedPlaces.contains(setting.place())
                                || (isApplication
                                        && (container.isEmpty()
                                                || !setting.place().endsWith(".env"))))
                        .toList(),
                files.scripts,
                files.frameworkProfiles(),
                String.join(" ", command.words()),
                inherited,
                environment.variables("", registry, Path.of(""), false).keySet());
    }

    /** Adds the passwords and tokens in the program's configuration files, whichever profile they belong to. */
    void collectSecrets(Secrets secrets) {
        ActiveSettings active = settings(true, false);
        Map<String, Set<String>> valuesByName = new HashMap<>();
        for (Setting setting : new AppEnvironment(command).configuration().settings) {
            valuesByName
                    .computeIfAbsent(setting.name(), _ -> new HashSet<>())
                    .addAll(List.of(active.expand(setting.value()), ActiveSettings.withDefaults(setting.value())));
        }
        new ProgramSecrets(secrets).collectSettings(valuesByName);
    }

    /** The filter keeps a process from gaining privileges, which some launchers need. */
    boolean canBeFiltered() {
        return container.isEmpty() && !PRIVILEGED.matcher(command.program()).matches() && !isSnap();
    }

    private boolean isSnap() {
        return command.program().startsWith(SNAPS + "/")
                || Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                        .filter(directory -> new File(directory, command.program()).canExecute())
                        .findFirst()
                        .filter(SNAPS::equals)
                        .isPresent();
    }

    Program start(Launch launch, ProcessTree.Starter starter) throws IOException {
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
                                ProcessBuilder.Redirect.appendTo(launch.log().toFile())),
                starter);
    }

    /** Removes whatever an earlier run has left, if that run got SIGKILL. */
    void removeLeftOver(Path owner) {
        ProcessTree.killLeftOver(owner);
        container.ifPresent(launcher -> launcher.removeLeftOver(owner));
    }
}
