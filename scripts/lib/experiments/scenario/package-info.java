/** Parses scenario files. */
package scripts.lib.experiments.scenario;
