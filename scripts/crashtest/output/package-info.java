/** Records the application's output, and finds the input record that each output record came from. */
package scripts.crashtest.output;
