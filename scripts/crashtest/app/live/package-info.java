/** Runs the real application: its processes, its proxies, its companions and the guard on its connections. */
package scripts.crashtest.app.live;
