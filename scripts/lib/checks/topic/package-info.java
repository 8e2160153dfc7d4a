/** Checks a topic without a ledger. */
package scripts.lib.checks.topic;
