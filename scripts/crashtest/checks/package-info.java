/** Judges a history. These checks apply to every family of faults. */
package scripts.crashtest.checks;
