package scripts.crashtest.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import scripts.lib.experiments.drill.ShippedFileReader;

/** The options that name the files that the user ships with brokers and controllers. */
public final class NodeFiles {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--broker-config",
            paramLabel = "FILE",
            description =
                    "Give the nodes the timeouts, replication factors and roles in this properties file, instead of"
                            + " short timeouts. See docs/guides/failover-drill.md.")
    private Path brokerPath;

    @Option(
            names = "--controller-config",
            paramLabel = "FILE",
            description = "Start dedicated controllers with the settings in this file.")
    private Path controllerPath;

    @Option(names = "--slo", hidden = true, description = "Not supported. Use --max-stall.")
    private String objectives;

    @Option(
            names = {"--producer-config", "--consumer-config"},
            paramLabel = "FILE",
            hidden = true,
            description = "Not supported. The application has its own settings.")
    private List<Path> clientPaths = List.of();

    private ShippedFile broker = ShippedFile.NONE;
    private ShippedFile controller = ShippedFile.NONE;

    void rejectLabOptions() {
        Cli.require(
                objectives == null,
                "crash-test has no --slo. To limit the stall, use --max-stall, such as --max-stall 10s.");
        Cli.require(
                clientPaths.isEmpty(),
                "The application reads its own client settings. To test a properties file instead, run './jbang lab"
                        + " --scenario failover'.");
    }

    public boolean hasAny() {
        return brokerPath != null || controllerPath != null;
    }

    /** Call this once, because a pipe can't be read again. */
    public ShippedCluster read(Map<String, String> typedSettings) {
        List<String> problems = new ArrayList<>();
        broker = ShippedFileReader.readIfGiven(Kind.BROKER, brokerPath, problems);
        controller = ShippedFileReader.readIfGiven(Kind.BROKER, controllerPath, problems);
        Cli.require(problems.isEmpty(), String.join(" ", problems));
        return new ShippedCluster(broker, controller, typedSettings);
    }

    public List<ShippedFile> files() {
        return List.of(broker, controller);
    }

    Stream<Path> paths() {
        return Stream.concat(Stream.ofNullable(brokerPath), Stream.ofNullable(controllerPath));
    }
}
