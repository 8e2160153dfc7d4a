/** Reads the thread dumps of the JVM and of Python, to find the line of code that waits for a call. */
package scripts.crashtest.stacks;
