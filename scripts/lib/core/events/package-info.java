/** Reads and writes the JSON event stream. */
package scripts.lib.core.events;
