/** Simulates a power cut by removing unflushed data from a node's logs. */
package scripts.lib.faults.power;
