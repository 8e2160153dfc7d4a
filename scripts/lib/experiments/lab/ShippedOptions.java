package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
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
            description = "Give the embedded nodes the timeouts in this file, in the same way. They take precedence"
                    + " over --timeouts, and --broker-property takes precedence over them.")
    private Path brokerPath;

    ShippedFile producer = ShippedFile.NONE;
    ShippedFile consumer = ShippedFile.NONE;
    ShippedFile broker = ShippedFile.NONE;

    /** Call this once, because a pipe can't be read again. */
    void readFiles() {
        producer = read(Kind.PRODUCER, producerPath);
        consumer = read(Kind.CONSUMER, consumerPath);
        broker = read(Kind.BROKER, brokerPath);
    }

    private static ShippedFile read(Kind kind, Path path) {
        return path == null ? ShippedFile.NONE : ShippedFile.read(kind, path);
    }

    List<ShippedFile> files() {
        return List.of(producer, consumer, broker);
    }
}
