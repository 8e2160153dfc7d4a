/** Explains broker logs. */
package scripts.lib.cluster.logs;
