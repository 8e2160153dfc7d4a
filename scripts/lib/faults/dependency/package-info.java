/** Puts a proxy in front of a server that an application depends on, reads its calls, and injects faults into them. */
package scripts.lib.faults.dependency;
