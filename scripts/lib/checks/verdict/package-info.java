/** The result types that all checks share, and the JUnit report. */
package scripts.lib.checks.verdict;
