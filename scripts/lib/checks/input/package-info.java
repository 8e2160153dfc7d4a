/** Reads the files that contain a user's own records. */
package scripts.lib.checks.input;
