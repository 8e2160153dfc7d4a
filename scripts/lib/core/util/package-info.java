/** Small value types without dependencies on other packages. */
package scripts.lib.core.util;
