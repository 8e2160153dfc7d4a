/** Turns a judgement into one result, and shows that on the terminal, in HTML, in JSON and in JUnit's format. */
package scripts.crashtest.report;
