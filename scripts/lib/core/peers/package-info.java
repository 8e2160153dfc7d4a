/** Decides whether the nodes could still reach each other under another controller or another partition leader. */
package scripts.lib.core.peers;
