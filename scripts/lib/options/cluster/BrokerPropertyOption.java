package scripts.lib.options.cluster;

import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.core.cli.HelpLayout;

/** The --broker-property option. */
public final class BrokerPropertyOption {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--broker-property",
            paramLabel = "KEY=VALUE",
            description =
                    "Start the nodes with this broker setting, such as min.insync.replicas=1. Repeat the option for"
                            + " several settings. The prefix broker: or controller: limits a KEY to the nodes with that"
                            + " role.")
    public Map<String, String> values = new LinkedHashMap<>();

    public BrokerProperties properties() {
        BrokerProperties properties = new BrokerProperties();
        properties.values.putAll(values);
        return properties;
    }
}
