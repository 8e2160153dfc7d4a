/** Runs a scenario on a cluster while workloads use it, runs the checks, and records the run in a directory. */
package scripts.lib.experiments.engine;
