package scripts.lib.cluster.runtime;

import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.ClusterSettings;

/** The topology and the Kafka version that an experiment needs. A component is null if any value will do. */
public record ClusterRequest(Integer nodes, Integer brokers, Integer controllers, String kafka) {
    public static final ClusterRequest ANY = new ClusterRequest(null, null, null, null);

    public ClusterSettings toOptions() {
        ClusterSettings options = new ClusterSettings();
        options.nodes = nodes;
        options.brokers = brokers;
        options.controllers = controllers;
        options.kafka = kafka == null ? BrokerJars.OWN : kafka;
        return options;
    }
}
