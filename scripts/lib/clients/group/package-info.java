/** The built-in consumer group and its ledger. */
package scripts.lib.clients.group;
