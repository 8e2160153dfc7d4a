/** The crash-test command: injects faults into the user's application, and reports what each one lost or duplicated. */
package scripts.lib.experiments.crash;
