/** Reads an application's log, and finds its errors. */
package scripts.lib.crashtest.logs;
