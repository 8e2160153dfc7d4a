/** The steps of the lab command. */
package scripts.lib.experiments.lab;
