/** Stores everything that happens in a run, so that its verdict needs neither a cluster nor a clock. */
package scripts.crashtest.history;
