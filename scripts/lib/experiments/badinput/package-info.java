/** Feeds an application bad records, a backlog, or records in new partitions. */
package scripts.lib.experiments.badinput;
