package scripts.lib.cluster.health;

import org.apache.kafka.common.TopicPartition;

/** One broker's copy of a partition. */
record BrokerReplica(TopicPartition partition, int broker) {}
