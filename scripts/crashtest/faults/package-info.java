/** Defines what a family of faults brings, and what it sees of a run. Each family has a package below this one. */
package scripts.crashtest.faults;
