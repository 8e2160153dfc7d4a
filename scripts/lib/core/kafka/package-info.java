/** Kafka's rules for partitions, nodes and the quorum. Nothing here knows about options, output or connecting. */
package scripts.lib.core.kafka;
