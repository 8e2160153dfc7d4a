/** Reads an application's settings from its files, its command and its environment. */
package scripts.crashtest.app.config;
