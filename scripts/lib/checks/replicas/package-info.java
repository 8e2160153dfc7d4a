/** Compares the replicas of each partition. */
package scripts.lib.checks.replicas;
