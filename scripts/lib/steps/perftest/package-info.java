/** The sources of perf, which measures a producer's throughput and latency. */
package scripts.lib.steps.perftest;
