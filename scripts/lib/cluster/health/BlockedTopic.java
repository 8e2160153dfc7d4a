package scripts.lib.cluster.health;

/** An internal topic that doesn't exist yet, and that needs more brokers than the cluster has. */
public record BlockedTopic(InternalTopic topic, int replicationFactor, int brokerCount) {
    /** The topics that a broker creates when a client first uses a feature. */
    public enum InternalTopic {
        OFFSETS("__consumer_offsets", "offsets.topic.replication.factor", "consumer groups"),
        TRANSACTIONS("__transaction_state", "transaction.state.log.replication.factor", "transactions");

        final String topicName;
        final String replicationSetting;
        final String feature;

        InternalTopic(String topicName, String replicationSetting, String feature) {
            this.topicName = topicName;
            this.replicationSetting = replicationSetting;
            this.feature = feature;
        }
    }

    String describe() {
        return topic.feature + " can't work, because " + topic.topicName + " needs " + replicationFactor
                + " brokers and the cluster has " + brokerCount;
    }

    String advice() {
        return "add brokers or set " + topic.replicationSetting + "=" + brokerCount;
    }
}
