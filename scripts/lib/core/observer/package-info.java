/** Polls the nodes and the quorum, and passes the observations to Kafka's rules. */
package scripts.lib.core.observer;
