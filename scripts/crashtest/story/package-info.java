/** Tells what happened to one record, as far as a history shows it. */
package scripts.crashtest.story;
