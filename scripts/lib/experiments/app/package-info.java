/** Runs the user's application behind proxies, feeds it records, and follows its progress and its output. */
package scripts.lib.experiments.app;
