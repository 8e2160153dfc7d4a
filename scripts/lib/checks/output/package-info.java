/** Provides the input of an application under test, and compares the application's output with what it should be. */
package scripts.lib.checks.output;
