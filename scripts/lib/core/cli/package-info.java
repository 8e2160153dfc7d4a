/** The command line: options, help, terminal output, and the masking of secrets in that output. */
package scripts.lib.core.cli;
