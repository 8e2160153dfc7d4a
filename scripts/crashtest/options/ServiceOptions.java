package scripts.crashtest.options;

import static scripts.lib.core.cli.Cli.require;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import scripts.crashtest.app.live.AppCommand;
import scripts.crashtest.app.live.DeclaredDependency;
import scripts.crashtest.app.live.Launcher;
import scripts.crashtest.app.live.RegistrySetup;
import scripts.crashtest.app.live.ServiceSetup;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.schema.SchemaFile;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;

/** The options of crash-test that describe the servers and programs around the application. */
final class ServiceOptions {
    private static final String BUILT_IN = "built-in";
    private static final String NONE = "none";

    @HelpLayout.Group("Options for databases and other services")
    @Option(
            names = "--dependency",
            paramLabel = "NAME=HOST:PORT",
            description = "Put a proxy in front of this server, such as a database, and test its failures. In the"
                    + " application's command, {NAME}, {NAME.host} and {NAME.port} give the proxy's address. You can"
                    + " repeat this option.")
    List<String> dependencies = new ArrayList<>();

    @Option(
            names = "--setup",
            paramLabel = "COMMAND",
            description = "Run this shell command before the application starts, and again before each run without"
                    + " faults. Use it to create or empty tables.")
    String setupCommand;

    @Option(
            names = "--companion",
            paramLabel = "COMMAND",
            description = "Also run this program, such as a second service or WireMock. The faults don't hit it. You"
                    + " can repeat this option.")
    List<String> companions = new ArrayList<>();

    @Option(
            names = "--registry",
            paramLabel = "URL|built-in|none",
            description = "The schema registry, whose URL the application gets as {registry}. If you use a schema or"
                    + " that placeholder, the default is built-in. With none, the records have no registry framing.")
    String registry;

    @Option(
            names = "--output-schema",
            paramLabel = "FILE",
            description = "The schema of the output's values, if the application doesn't register it.")
    String outputSchema;

    @Option(
            names = "--allow-address",
            paramLabel = "HOST:PORT",
            description =
                    "Let the application use this server, although it is on another machine or looks like another Kafka"
                            + " cluster. Otherwise, the run is refused. You can repeat this option.")
    List<String> allowedAddresses = new ArrayList<>();

    @Option(
            names = "--allow-unwatched",
            description = "Run although this system hides the connections of your programs, as Docker Desktop does, and"
                    + " without Linux's filter, which keeps sudo from working. They can then write made-up records"
                    + " to any server that their settings don't reveal.")
    boolean allowsUnwatched;

    /** Throws {@link Cli.Exit} if an option is invalid, or if a server that should already run doesn't. */
    ServiceSetup toSetup(InputPlan plan, Launcher application) throws IOException, InterruptedException {
        require(setupCommand == null || !setupCommand.isBlank(), "--setup is empty. Specify a shell command.");

        List<Launcher> launchers = new ArrayList<>();
        for (String line : companions) {
            require(!line.isBlank(), "--companion is empty. Specify a shell command.");
            launchers.add(new Launcher(List.of(line)));
        }

        List<DeclaredDependency> declared = DeclaredDependency.parseAll(dependencies);
        ServiceSetup setup = new ServiceSetup(
                declared,
                allowedAddresses.stream()
                        .map(text -> ServerAddress.parse(text, "--allow-address"))
                        .toList(),
                Optional.ofNullable(setupCommand),
                launchers,
                chooseRegistry(plan, application.command, declared),
                allowsUnwatched);
        if (setupCommand == null && companions.isEmpty()) {
            declared.forEach(dependency -> dependency.reach(Cli.USAGE));
        }
        requireWatched(
                application.areConnectionsVisible() && launchers.stream().allMatch(Launcher::areConnectionsVisible));
        return setup;
    }

    void requireWatched(boolean areConnectionsVisible) {
        if (!areConnectionsVisible && !allowsUnwatched) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "crash-test can't see your programs' connections on this system, so it couldn't keep made-up"
                            + " records away from other machines. Check that they use only test servers, and add"
                            + " --allow-unwatched.");
        }
    }

    private RegistrySetup chooseRegistry(InputPlan plan, AppCommand application, List<DeclaredDependency> declared) {
        boolean isNameTaken =
                declared.stream().anyMatch(dependency -> dependency.name().equals(RegistrySetup.NAME));
        boolean isMentioned = !isNameTaken
                && (application.mentions("{registry") || new AppCommand(companions).mentions("{registry}"));
        boolean isUsed =
                registry == null ? isMentioned || plan.hasSchema() || outputSchema != null : !registry.equals(NONE);
        require(
                !isUsed || !isNameTaken,
                "A dependency has the name 'registry'. Pass that server's URL to --registry instead.");
        require(isUsed || !isMentioned, "The command contains {registry}, which has no value with --registry none.");

        Optional<URI> url = hasOwnRegistry() ? Optional.of(parseUrl(registry)) : Optional.empty();
        return new RegistrySetup(isUsed, url, Optional.ofNullable(outputSchema).map(SchemaFile::read));
    }

    boolean hasOwnRegistry() {
        return registry != null && !registry.equals(BUILT_IN) && !registry.equals(NONE);
    }

    private static URI parseUrl(String text) {
        try {
            URI url = new URI(text);
            if (url.getHost() != null && String.valueOf(url.getScheme()).matches("https?")) {
                return url;
            }
        } catch (URISyntaxException e) {
            // The message below covers this too.
        }
        throw new Cli.Exit(Cli.USAGE, "--registry needs built-in, none, or a URL such as http://localhost:8081.");
    }
}
