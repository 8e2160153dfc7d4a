/** Finds the calls that the application makes for one record, and tries each fault at each of them. */
package scripts.crashtest.faults.eachcall;
