/**
 * Reads and writes the JSON event stream, which docs/reference/events.md specifies. An event type with several writers
 * is defined by a record, such as {@code FaultEvent}. Its components are the JSON fields, and null components aren't
 * written.
 */
package scripts.lib.core.events;
