/** Checks that acknowledged records are in the log and that committed records were delivered. */
package scripts.lib.checks.delivery;
