/** Checks whether a consumer group skipped or repeated records. */
package scripts.lib.checks.processing;
