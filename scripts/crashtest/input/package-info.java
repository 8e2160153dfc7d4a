/** Generates the input records, and feeds them to a topic or to an HTTP service. */
package scripts.crashtest.input;
