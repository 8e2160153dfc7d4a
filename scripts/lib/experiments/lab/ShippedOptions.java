package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import scripts.lib.experiments.drill.ShippedFileReader;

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
        producer = ShippedFileReader.readIfGiven(Kind.PRODUCER, producerPath, problems);
        consumer = ShippedFileReader.readIfGiven(Kind.CONSUMER, consumerPath, problems);
        broker = ShippedFileReader.readIfGiven(Kind.BROKER, brokerPath, problems);
        controller = ShippedFileReader.readIfGiven(Kind.BROKER, controllerPath, problems);
        Cli.require(problems.isEmpty(), String.join(" ", problems));
    }

    boolean hasAnyFile() {
        return files().stream().anyMatch(file -> file.path().isPresent());
    }

    List<ShippedFile> files() {
        return List.of(producer, consumer, broker, controller);
    }
}
