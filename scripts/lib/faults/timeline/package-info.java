/** Determines from a run's events which fault was active when. */
package scripts.lib.faults.timeline;
