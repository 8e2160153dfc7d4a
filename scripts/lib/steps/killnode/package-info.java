/** The sources of kill-node and start-node, which inject a fault into nodes and revert it. */
package scripts.lib.steps.killnode;
