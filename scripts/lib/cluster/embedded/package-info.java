/** Starts, stops and reconfigures Kafka nodes as local processes. */
package scripts.lib.cluster.embedded;
