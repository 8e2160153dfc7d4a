/** The options of the commands that run consumers or several load tests. */
package scripts.lib.options.clients;
