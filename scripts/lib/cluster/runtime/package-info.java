/** One interface to embedded, Docker and external clusters. */
package scripts.lib.cluster.runtime;
