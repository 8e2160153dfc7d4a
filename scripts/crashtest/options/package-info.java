/** Declares and validates the options of crash-test. */
package scripts.crashtest.options;
