/** Crashes, stops, pauses, adds and removes instances of the application. */
package scripts.crashtest.faults.process;
