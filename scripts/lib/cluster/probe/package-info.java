/** Tests which client requests a cluster can serve. */
package scripts.lib.cluster.probe;
