/** Finds problems in a cluster's metadata and predicts the impact of a restart. */
package scripts.lib.cluster.health;
