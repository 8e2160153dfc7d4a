/** Injects faults into Kafka's nodes, into their links, and into the application's requests to them. */
package scripts.crashtest.faults.kafka;
