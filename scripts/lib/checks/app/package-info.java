/** Judges the history of a crash test. Nothing here needs a cluster or a clock. */
package scripts.lib.checks.app;
