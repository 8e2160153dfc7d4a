/** Provides the input of an application under test, and records the application's output. */
package scripts.lib.checks.output;
