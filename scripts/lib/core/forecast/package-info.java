/** Predicts what a stop of some nodes would do to the quorum and to the partitions. It sends no request. */
package scripts.lib.core.forecast;
