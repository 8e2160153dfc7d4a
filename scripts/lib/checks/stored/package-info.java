/** Converts between the results of the checks and the events that store them, in the formats of all releases. */
package scripts.lib.checks.stored;
