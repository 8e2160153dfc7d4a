/** Reads an application's log, and finds its errors. */
package scripts.crashtest.logs;
