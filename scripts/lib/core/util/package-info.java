/** Exit codes, waits, threads and small value types. Nothing here depends on another package. */
package scripts.lib.core.util;
