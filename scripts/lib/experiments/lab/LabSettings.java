package scripts.lib.experiments.lab;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.kafka.Acks;
import scripts.lib.options.cluster.BrokerPropertyOption;

/** The options that change the Kafka version and the durability settings of an experiment. */
public final class LabSettings {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--kafka",
            paramLabel = "VERSION",
            description = "Run this version of Kafka, such as 3.9.1 (default: " + BrokerJars.OWN
                    + "). The lab downloads it" + " from Maven Central the first time.")
    public String kafka;

    @Option(
            names = "--batch-replication",
            description = "Make the followers fetch in larger batches, which speeds up the load test on a small"
                    + " machine. Records are then replicated up to 25 ms later than with Kafka's own settings.")
    public boolean batchReplication;

    @Mixin
    public BrokerPropertyOption brokerProperties = new BrokerPropertyOption();

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--acks",
            converter = Acks.class,
            paramLabel = "1|all",
            description = "Use this acks setting in the built-in producer (default: the one in"
                    + " --command-config, or else all).")
    public String acks;

    @Option(
            names = "--flush",
            description =
                    "Create the lab's topics with flush.messages=1, so that the brokers flush every write to disk.")
    public boolean flush;

    /** Returns the options of create-topic, with a leading space unless there are none. */
    public String topicOptions() {
        return flush ? " --config flush.messages=1" : "";
    }
}
