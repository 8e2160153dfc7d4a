/** The sources of watch-isr, which follows the in-sync replicas, the brokers and the active controller. */
package scripts.lib.steps.watchisr;
