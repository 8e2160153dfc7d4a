/** Injects and reverts node and link faults during an experiment. */
package scripts.lib.faults.node;
