/** Gives the events their types, so that only one class knows the names of their fields. */
package scripts.lib.core.parsed;
