/** What the failover drills of lab and crash-test share: the user's files, the silent host, and the advice. */
package scripts.lib.experiments.drill;
