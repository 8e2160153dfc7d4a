/** Repeats faults under different client settings for failover-matrix. */
package scripts.lib.experiments.matrix;
