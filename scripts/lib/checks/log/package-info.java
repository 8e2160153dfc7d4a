/** Reads a topic's log for a check. */
package scripts.lib.checks.log;
