/** Parses the events of a run once, upgrades those of earlier releases, and finds out whether they are complete. */
package scripts.lib.analysis.events;
