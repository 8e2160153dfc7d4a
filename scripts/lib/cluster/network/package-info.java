/** The forwarder that can partition or delay traffic between nodes. It uses only the JDK. */
package scripts.lib.cluster.network;
