/** Tracks controller, leader and ISR changes at short intervals. */
package scripts.lib.cluster.leaders;
