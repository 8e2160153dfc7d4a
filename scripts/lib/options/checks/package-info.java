/** The options that the commands with a check share, and the output that those options choose. */
package scripts.lib.options.checks;
