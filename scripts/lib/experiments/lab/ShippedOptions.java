package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.experiments.lab.ShippedFile.Kind;

/** The options that name the files that the user ships with a service and with its brokers. */
public final class ShippedOptions {
    @HelpLayout.Group("Your settings and objectives")
    @Option(
            names = "--producer-config",
            paramLabel = "FILE",
            description = "Give the built-in producer the timeouts, acks and batching in this properties file. Its"
                    + " addresses, credentials, paths and classes are set aside. See docs/guides/failover-drill.md.")
    private Path producerPath;

    @Option(
            names = "--consumer-config",
            paramLabel = "FILE",
            description = "Give the built-in consumers the timeouts and group settings in this file, in the same way.")
    private Path consumerPath;

    @Option(
            names = "--broker-config",
            paramLabel = "FILE",
            description =
                    "Give the embedded nodes the timeouts, replication factors and roles in this file, in the same"
                            + " way. They take precedence over --timeouts, and --broker-property takes precedence over"
                            + " them.")
    private Path brokerPath;

    @Option(
            names = "--controller-config",
            paramLabel = "FILE",
            description = "Start dedicated controllers with the settings in this file, in the same way. Without it, a"
                    + " broker's file with process.roles=broker gets controllers that have Kafka's defaults.")
    private Path controllerPath;

    ShippedFile producer = ShippedFile.NONE;
    ShippedFile consumer = ShippedFile.NONE;
    ShippedFile broker = ShippedFile.NONE;
    ShippedFile controller = ShippedFile.NONE;

    /** Call this once, because a pipe can't be read again. It reports the problems of all files together. */
    void readFiles() {
        List<String> problems = new ArrayList<>();
        producer = read(Kind.PRODUCER, producerPath, problems);
        consumer = read(Kind.CONSUMER, consumerPath, problems);
        broker = read(Kind.BROKER, brokerPath, problems);
        controller = read(Kind.BROKER, controllerPath, problems);
        Cli.require(problems.isEmpty(), String.join(" ", problems));
    }

    private static ShippedFile read(Kind kind, Path path, List<String> problems) {
        try {
            return path == null ? ShippedFile.NONE : ShippedFileReader.read(kind, path);
        } catch (Cli.Exit e) {
            problems.add(e.getMessage());
            return ShippedFile.NONE;
        }
    }

    boolean hasAnyFile() {
        return files().stream().anyMatch(file -> file.path().isPresent());
    }

    List<ShippedFile> files() {
        return List.of(producer, consumer, broker, controller);
    }
}
