/** Delays, drops or rejects client requests. */
package scripts.lib.faults.wire;
