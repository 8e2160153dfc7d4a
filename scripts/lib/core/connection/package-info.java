/** Connects to a cluster or to one of its nodes, and explains why a connection has failed. */
package scripts.lib.core.connection;
