/** Compares the records that a program reports in its output with the log. */
package scripts.lib.checks.reported;
