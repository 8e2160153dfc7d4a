/** Decides how long to wait for an application. It sees the application and the time only through an interface. */
package scripts.lib.experiments.drain;
