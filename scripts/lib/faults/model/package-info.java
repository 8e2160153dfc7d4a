/** Defines each kind of fault: its keyword, its target, its effect, and how to inject and revert it. */
package scripts.lib.faults.model;
