/** The producers and consumers that run during an experiment. */
package scripts.lib.experiments.workload;
