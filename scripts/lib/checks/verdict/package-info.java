/** The results that all checks share, the rule that combines them, and their last line and JUnit report. */
package scripts.lib.checks.verdict;
