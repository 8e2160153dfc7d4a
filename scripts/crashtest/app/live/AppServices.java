package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.calls.Dependency;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.logs.LogFile;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;

/** What surrounds the application in one session: its setup command, companions, dependencies and schema registry. */
final class AppServices {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    final AppRegistry registry;
    final List<Companion> companions = new CopyOnWriteArrayList<>();
    final AppSetup setup;
    final Session connection;
    final AppDirectories directories;

    private final Map<String, Dependency> proxies = new ConcurrentHashMap<>();

    /** A server that the setup command starts in the background runs until the end of the session. */
    private volatile Optional<ProcessTree> setupProcesses = Optional.empty();

    AppServices(AppSetup setup, Session connection, AppDirectories directories) throws IOException {
        this.setup = setup;
        this.connection = connection;
        this.directories = directories;
        registry = new AppRegistry(setup.services().registry());
    }

    /**
     * Runs the setup command, and starts the companions. Throws {@link Cli.Exit} if one of them fails.
     *
     * @param state the state directory of the first instance
     */
    void start(Path state, ConnectionGuard guard) throws IOException, InterruptedException {
        removeLeftOver();
        if (setup.services().setupCommand().isPresent()) {
            runSetup(setup.services().setupCommand().get(), state);
        }

        registry.registerOutputSchema(setup.outputTopics());
        for (Launcher launcher : setup.services().companions()) {
            int number = companions.size() + 1;
            Companion companion =
                    new Companion(number, launcher, connection, openLog("companion-" + number + ".log"), guard);
            companions.add(companion);
            companion.start(setup, directories, registry);
        }
    }

    /** Returns the log with this name in the run directory. */
    CapturedLog openLog(String name) {
        return connection.logs().open(directories.run().resolve(name));
    }

    private void removeLeftOver() {
        setup.launcher().removeLeftOver(directories.cluster());
        setup.services().companions().forEach(launcher -> launcher.removeLeftOver(directories.cluster()));
    }

    private void runSetup(String line, Path state) throws IOException, InterruptedException {
        Files.createDirectories(state);
        CapturedLog log = openLog("setup.log");
        ProcessBuilder builder = toShell(line, 1, state)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.original().toFile()));
        ProcessTree process = ProcessTree.ownedBy(directories.cluster(), builder);
        setupProcesses = Optional.of(process);

        OptionalInt exitCode = process.awaitRoot(setup.startupTimeout());
        if (exitCode.isEmpty()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The setup command didn't finish within "
                            + setup.startupTimeout().toSeconds()
                            + " s. Increase --startup-timeout, or use --companion for a program that keeps running.");
        }
        if (exitCode.getAsInt() != 0) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The setup command failed with exit code " + exitCode.getAsInt() + ". Its output is in "
                            + log.path()
                            + new LogFile(log, setup.secrets()).lastWords().replaceFirst("^:", ", and ends with:"));
        }
    }

    /** Prepares one of the user's shell commands, which gets the servers' own addresses instead of the proxies'. */
    ProcessBuilder toShell(String line, int instance, Path state) {
        Map<String, String> values = setup.placeholders(connection.addresses(), instance, state, realPlaceholders());
        ProcessBuilder builder =
                ProgramEnvironment.withoutClientFile(OperatingSystem.inShell(Placeholders.inShellLine(line, values)));
        builder.environment().put("KAFKA_BOOTSTRAP", connection.addresses());
        return builder;
    }

    /** Waits for the servers, which the setup command, a companion or a container may still be starting. */
    void awaitServers(RunningApp app) throws Exception {
        List<DeclaredDependency> servers = new ArrayList<>(setup.services().dependencies());
        registry.ownServer().ifPresent(servers::add);

        boolean mayStartLate = setupProcesses.isPresent() || !companions.isEmpty();
        for (DeclaredDependency server : servers) {
            if (mayStartLate || server.isOnlyPublished()) {
                String subject = "the dependency " + server.name() + " to accept connections";
                new AppWaits(app).await(subject, setup.startupTimeout(), server::isServed);
            }
        }
    }

    /** Gives each server a proxy. Throws {@link Cli.Exit} if a server can't be reached. */
    void startProxies(Calls calls) {
        for (DeclaredDependency declared : setup.services().dependencies()) {
            addProxy(declared.name(), declared.reach(Cli.INCOMPLETE), calls);
        }

        Optional<InetSocketAddress> server = registry.reach();
        if (server.isPresent()) {
            addProxy(RegistrySetup.NAME, server.get(), calls);
        }
        proxies.values().forEach(calls::add);
    }

    private void addProxy(String name, InetSocketAddress server, Calls calls) {
        proxies.put(name, new Dependency(name, setup.launcher().access(), server, calls));
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if a companion exits. */
    Void watchCompanions() throws InterruptedException {
        while (true) {
            companions.forEach(companion -> companion.requireRunning(setup.secrets()));
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    boolean hasProxyOn(int port) {
        return proxies.values().stream().anyMatch(proxy -> proxy.hasProxyOn(port));
    }

    private ServerAddress addressOf(Dependency dependency, int instance) throws IOException {
        return new ServerAddress(setup.launcher().access().host(), dependency.proxyPort(instance));
    }

    Optional<String> proxiedRegistryUrl(int instance) throws IOException {
        Dependency proxied = proxies.get(RegistrySetup.NAME);
        return registry.urlThrough(proxied == null ? Optional.empty() : Optional.of(addressOf(proxied, instance)));
    }

    Map<String, String> proxyPlaceholders(int instance) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (Dependency dependency : proxies.values()) {
            values.putAll(addressOf(dependency, instance).toPlaceholders(dependency.name()));
        }
        proxiedRegistryUrl(instance).ifPresent(url -> values.put(RegistrySetup.NAME, url));
        return values;
    }

    private Map<String, String> realPlaceholders() {
        Map<String, String> values = new HashMap<>();
        setup.services()
                .dependencies()
                .forEach(declared -> values.putAll(declared.address().toPlaceholders(declared.name())));
        registry.url.ifPresent(url -> values.put(RegistrySetup.NAME, url.toString()));
        return values;
    }

    void close() throws IOException, InterruptedException {
        try {
            for (Companion companion : companions) {
                companion.close();
            }
        } finally {
            companions.forEach(Companion::killForGood);
            setupProcesses.ifPresent(Program::kill);
            proxies.values().forEach(Dependency::close);
            registry.close();

            // Ctrl-C may have ended a "docker create" whose container the engine has created anyway.
            removeLeftOver();
        }
    }
}
