/** Runs an application whose command starts with "docker run". */
package scripts.crashtest.app.container;
