/** Files, locks, processes and the docker command. */
package scripts.lib.core.os;
