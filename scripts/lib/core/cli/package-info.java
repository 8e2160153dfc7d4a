/** Options, exit codes and terminal output, including the classes that are copied into the standalone scripts. */
package scripts.lib.core.cli;
