/** The measurements of consumer-perf. */
package scripts.lib.clients.perf;
