/** Measures the stalls of a writer, and records what the writer has covered. */
package scripts.lib.core.writes;
