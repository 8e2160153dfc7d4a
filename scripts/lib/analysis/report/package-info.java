/** Generates the HTML report and serves the dashboard. */
package scripts.lib.analysis.report;
