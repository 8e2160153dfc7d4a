/** Feeds the application a bad record among valid ones. */
package scripts.crashtest.faults.badrecords;
