/** Runs an application under test in a Docker container. */
package scripts.lib.experiments.container;
