/** Makes Linux hold each connection of a process tree until crash-test has allowed or refused it. */
package scripts.crashtest.app.filter;
