/** Tells what happened to one record, as far as a history shows it. */
package scripts.lib.crashtest.story;
