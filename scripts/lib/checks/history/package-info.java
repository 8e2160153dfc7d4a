/** Stores everything that happens in a crash test, so that its verdict can be computed afterwards. */
package scripts.lib.checks.history;
