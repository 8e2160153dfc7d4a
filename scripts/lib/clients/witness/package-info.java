/** The proxy that records what brokers acknowledge and deliver to any client. */
package scripts.lib.clients.witness;
