/** Changes the input while the application is stopped. */
package scripts.crashtest.faults.downtime;
