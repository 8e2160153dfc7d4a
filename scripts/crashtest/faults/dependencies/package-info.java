/** Injects faults into the connections to a database, an API or a schema registry. */
package scripts.crashtest.faults.dependencies;
