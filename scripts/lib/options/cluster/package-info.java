/** The options of the commands that start or break the local cluster. */
package scripts.lib.options.cluster;
