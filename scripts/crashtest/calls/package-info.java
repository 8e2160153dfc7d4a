/** Finds the application's calls in its traffic, and lets a fault intercept them. */
package scripts.crashtest.calls;
